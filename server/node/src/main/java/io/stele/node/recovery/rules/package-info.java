/**
 * The records of timelines, incarnations and recoveries, their bytes, and the pure rules that decide from them. They
 * depend on no other package of the node, so the log, the peers, the commands and {@code IdentityModelTest} can all use
 * them.
 */
package io.stele.node.recovery.rules;
