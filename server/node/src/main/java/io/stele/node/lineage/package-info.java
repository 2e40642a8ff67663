/** Which timelines a recovery or a restore has superseded, and the rule by which their members stop. */
package io.stele.node.lineage;
