/**
 * The Raft core: a deterministic state machine without I/O, clock or threads. Start at {@code Raft}.
 *
 * <ul>
 *   <li>Vote messages carry the commit index and its term. A leader that removed itself may have a longer log than its
 *       only successor and refuse its vote forever. The refusal tells the successor that the removal is committed
 *       ({@code conversations/unaware-successor.txt}).
 *   <li>A removed member keeps running until it sees a leader of a later term, or for a few election timeouts, because
 *       its successors may need that vote.
 *   <li>A member without a configuration accepts no entries. The initial configuration is in no log entry, so a joining
 *       member starts from a snapshot.
 *   <li>Durability reports carry an epoch that changes with each truncation. Index and term alone cannot distinguish an
 *       entry from one that was truncated and later restored by a third leader.
 *   <li>{@code Ready.lostFrom} reports the first overwritten entry, even if it never reached the WAL, so the node can
 *       fail the pending proposals from that index on.
 *   <li>All proposals of a duty cycle leave in one append per follower. A leader deposed within the cycle sends
 *       nothing. Appends name entries by index, and the sender encodes them straight from the WAL.
 *   <li>Snapshots bypass the core's messages. A transfer can outlast a leader and still holds committed state, so the
 *       receiver calls {@code installSnapshot} in any term.
 * </ul>
 */
package io.stele.consensus;
