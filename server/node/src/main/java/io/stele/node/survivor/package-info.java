/** The pure rules that say from which member a cluster continues when Raft can elect none. */
package io.stele.node.survivor;
