/** The in-memory connection to the node, and translation between etcd's messages and native ones. */
package io.stele.gateway.node;
