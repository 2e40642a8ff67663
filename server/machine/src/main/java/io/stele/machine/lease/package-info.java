/** Applies lease requests to the replicated state. The leader's timers are in {@code node.lease}. */
package io.stele.machine.lease;
