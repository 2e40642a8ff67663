/**
 * What the node's threads run on: the time of a cycle, the budget and pace of background work, idle strategies, and
 * everything in this module that calls Linux or the JDK's internals, each call with a fallback. It knows nothing of
 * Raft or of keys.
 */
package io.stele.node.platform;
