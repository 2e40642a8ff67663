/** The leader's lease timers, which propose expiries and checkpoints. */
package io.stele.server.node.lease;
