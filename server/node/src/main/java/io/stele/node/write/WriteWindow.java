package io.stele.node.write;

import io.stele.consensus.RaftStatus;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.RaftSetup;
import io.stele.node.queue.Envelope;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the leader's unapplied entries. A write in the log must be applied even if its caller has left, and later
 * writes and linearizable reads wait for that. So the log takes only what keeps the cluster busy. Other writes wait
 * among the {@link HeldRequests}, where they take turns and can still be refused. The window itself refuses nothing.
 *
 * <p>If the node thread is the bottleneck, the time of recent applies sets the window. If a disk, a link or a follower
 * is, entries stay in the log longer than the round trips and syncs explain, and their rate then sets it.
 */
final class WriteWindow {
    /** Places that only {@linkplain Envelope#isUrgent urgent} requests take. */
    private static final int RESERVED_COUNT = 512;

    /** One entry is replicated while the other is applied. */
    private static final int COUNT_MIN = 2;

    /** The entries whose apply time is averaged, so that one pause of the process does not close the window. */
    private static final int AVERAGED_COUNT = 64;

    /** The applies that may wait besides those on their way to a quorum: a few duty cycles, and CoDel's target. */
    private static final long APPLY_BACKLOG_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Recent applies do not foretell a burst of costly transactions, so their estimates close the window too. */
    private static final double TXN_COST_MAX = 0.25;

    private final RaftStatus raft;
    private final PendingProposals pending;
    private final long tickNs;
    private long applyNs;

    /** The entries that the log finishes within Raft's timeout for a reply; no limit unless the log has been slow. */
    private long countMax = Long.MAX_VALUE;

    WriteWindow(RaftStatus raft, PendingProposals pending, NodeConfig config) {
        this.raft = raft;
        this.pending = pending;
        tickNs = config.tickNs();
    }

    /** Any entry has been applied. An apply that fills the window alone says nothing more about the next ones. */
    void onApplied(long durationNs) {
        applyNs += (Math.min(durationNs, applyHorizonNs()) - applyNs) / AVERAGED_COUNT;
    }

    void onProposed(Envelope write) {
        write.placeInLog(unappliedCount());
    }

    /**
     * A write has been applied {@code waitNs} after its proposal. Raft's timeout for a reply is an election timeout and
     * twice what a write takes in an idle cluster, so a write that took half of it has queued. The limit then follows
     * the rate at which the entries before it were finished, for as long as writes wait.
     */
    void onAnswered(Envelope write, long waitNs, boolean hasWaiting) {
        long horizonNs = replyTimeoutNs();
        boolean isSlow = waitNs > horizonNs / 2 && (hasWaiting || pending.count() > 0);
        boolean isLimited = isSlow || (hasWaiting && countMax != Long.MAX_VALUE);
        countMax = isLimited ? write.placeInLog() * horizonNs / Math.max(1, waitNs) : Long.MAX_VALUE;
    }

    /** False unless this member leads. */
    boolean isFullFor(Envelope request, long nowNs) {
        if (!raft.isLeader()) {
            return false;
        }
        long count = unappliedCount() - COUNT_MIN;
        boolean isFull = count >= Math.min(countMax, RaftSetup.PENDING_MAX - RESERVED_COUNT)
                || count * applyNs > applyHorizonNs()
                || pending.txnCost() >= TXN_COST_MAX
                || (count >= 0 && pending.oldestAgeNs(nowNs) > replyTimeoutNs())
                || raft.uncommittedBytes() > RaftSetup.UNCOMMITTED_BYTES_MAX;
        return pending.isFull() || (isFull && !request.isUrgent());
    }

    /** Two commit latencies, because a write may have to wait for the batch before its own. */
    private long applyHorizonNs() {
        return APPLY_BACKLOG_NS + 2 * pending.commitLatencyNs();
    }

    private long replyTimeoutNs() {
        return raft.replyTimeoutTicks(raft.memberId()) * tickNs;
    }

    private long unappliedCount() {
        return raft.lastIndex() - raft.appliedIndex();
    }
}
