/**
 * The leader's lease timers, which propose expiries and checkpoints, and the requests that only they can answer.
 *
 * <p>The TTL is replicated; the deadline lives only in the leader's off-heap timer wheels ({@code LeaseKeeper}). A
 * keep-alive waits for a read index and moves the deadline, and no lease expires while a keep-alive from before its
 * deadline waits. An expiry is a log entry that carries the term and the lease's last log index, so a stale expiry has
 * no effect. Long leases checkpoint their remaining TTL every few minutes, and their next renewal goes through the log.
 * The lease clock stops during a process pause, and nothing expires or renews until a quorum has confirmed the leader
 * again.
 */
package io.stele.node.lease;
