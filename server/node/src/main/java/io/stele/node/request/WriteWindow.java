package io.stele.node.request;

import io.stele.consensus.RaftStatus;
import io.stele.node.envelope.Envelope;
import io.stele.node.envelope.Origin;
import io.stele.node.log.RaftSetup;
import io.stele.node.settings.NodeConfig;
import io.stele.transport.client.OverloadGate;

/**
 * Bounds the leader's unapplied entries. A write in the log must be applied even if its caller has left, and later
 * writes and linearizable reads wait for that. So the log takes what the leader applies in an election timeout, besides
 * what is on its way to a quorum. Other writes wait among the {@link HeldRequests}, where they can still be refused.
 *
 * <p>The time of recent applies bounds a sudden burst. Once there is a backlog, its {@link Pace} also counts the waits
 * for the disk and the node's other work. A follower measures the pace of its forwarded writes instead, so that it
 * refuses an overload itself. The leader leaves that to its followers, and refuses a forwarded write only if the
 * backlog grows well beyond what they aim at.
 */
final class WriteWindow {
    /** Places that only {@linkplain Envelope#isUrgent urgent} requests take. */
    private static final int RESERVED_COUNT = 512;

    /** One entry is replicated while the other is applied. */
    private static final int COUNT_MIN = 2;

    /** The entries whose apply time is averaged. */
    private static final int AVERAGED_COUNT = 64;

    private final RaftStatus raft;
    private final PendingProposals pending;
    private final OverloadGate gate;
    private final long electionTimeoutNs;
    private final WriteLatency latency;
    private Pace pace = new Pace();
    private RecentWork recent = new RecentWork();
    private SurgeDetector surge = new SurgeDetector();
    private boolean isLeader;
    private long applyNs;

    /** What a commit takes the leader when no entries queue on the peer links. */
    private long commitNs;

    // A follower sees the leader's backlog in its own forwarded writes.
    private long forwardedCount;
    private long answeredCount;
    private boolean isLeaderBehind;

    WriteWindow(RaftStatus raft, PendingProposals pending, OverloadGate gate, NodeConfig config) {
        this.raft = raft;
        this.pending = pending;
        this.gate = gate;
        electionTimeoutNs = config.electionTimeoutNs();
        latency = new WriteLatency(raft, config);
    }

    /** A longer apply than an election timeout says nothing more about the next ones. */
    void onApplied(long durationNs) {
        applyNs += (Math.min(durationNs, electionTimeoutNs) - applyNs) / AVERAGED_COUNT;
    }

    /** This follower has forwarded a write. */
    void onForwarded() {
        forwardedCount++;
    }

    /** The wait for a forwarded write has ended, with or without a reply. */
    void onForwardEnded() {
        forwardedCount--;
    }

    /** The leader has answered a forwarded write. */
    void onForwardAnswered(Envelope write, boolean isOverloaded, long waitedNs, long nowNs) {
        isLeaderBehind = isOverloaded || waitedNs > longWaitNs();
        if (isOverloaded) {
            pace.onRefusedByLeader(write, nowNs);
        } else {
            answeredCount++;
            pace.onLatency(latency.ofForwardedNs(waitedNs));
            pace.observe(write, nowNs);
        }
    }

    /** This leader has applied a write. */
    void onAnswered(Envelope write, long nowNs) {
        pace.onLatency(commitNs);
        pace.observe(write, nowNs);
    }

    /** {@code hasWaiting}: whether writes wait before the log, or before the link to the leader. */
    void afterApply(boolean hasWaiting, int waitingCount, int waitingForwardedCount, long nowNs) {
        if (gate.pollRefused()) {
            pace.onRefusedAtGate(nowNs);
        }
        if (raft.isLeader() != isLeader) {
            isLeader = raft.isLeader();
            pace = new Pace();
            recent = new RecentWork();
            surge = new SurgeDetector();
        }
        if (isLeader) {
            commitNs = latency.ofCommitNs(pending.commitLatencyNs());
            boolean isSlow = raft.commitIndex() > raft.appliedIndex() || pending.oldestAgeNs(nowNs) > longWaitNs();
            pace.onCycle(hasWaiting || isSlow, raft.appliedIndex(), nowNs);
            recent.onCycle(raft.appliedIndex(), nowNs);
            surge.onCycle(raft.lastIndex() + waitingCount, unappliedCount() + waitingCount, nowNs);
        } else {
            pace.onCycle(hasWaiting || (forwardedCount > 0 && isLeaderBehind), answeredCount, nowNs);
            recent.onCycle(raft.commitIndex(), nowNs);
            latency.onFollowerCycle(nowNs);
        }
        long aheadCount = begunCount() + waitingCount;
        pace.shareWith(gate, aheadCount, ownCount(aheadCount, waitingForwardedCount), shareCostNs(), nowNs);
    }

    /** A longer wait shows a backlog. In an overload of hurried callers, none lasts for an election timeout. */
    private long longWaitNs() {
        return pace.isOverloaded() ? Math.min(electionTimeoutNs, pace.missedTimeoutNs() / 2) : electionTimeoutNs;
    }

    /** Two commit latencies, so that the window doubles where it limits the pace itself. False unless this leads. */
    boolean isFullFor(Envelope request) {
        if (!raft.isLeader()) {
            return false;
        }
        long horizonNs = electionTimeoutNs + 2 * commitNs;
        long costNs = Math.max(applyNs, pace.costNs());
        long count = unappliedCount();
        boolean isFull = count >= RaftSetup.PENDING_MAX - RESERVED_COUNT
                || (count - COUNT_MIN) * costNs > horizonNs
                || raft.uncommittedBytes() > RaftSetup.UNCOMMITTED_BYTES_MAX;
        return pending.isFull() || (isFull && !request.isUrgent());
    }

    /** Whether a backlog has lasted long enough to have a pace. */
    boolean isBehind() {
        return pace.costNs() != 0;
    }

    /** Whether there is a backlog or an overload. Otherwise only a write whose deadline has passed is late. */
    boolean mayRefuse() {
        return isBehind() || pace.isOverloaded();
    }

    /** See {@link Pace#refusesNew}. The counts are those of the writes that wait before the log. */
    boolean refusesNew(Envelope request, int waitingCount, int waitingForwardedCount, long nowNs) {
        long aheadCount = begunCount() + waitingCount;
        long provenCostNs = recent.provenCostNs(aheadCount);
        if (isLeader && surge.exceeds(provenCostNs)) {
            pace.foresee(request, aheadCount, surge.growthCount(aheadCount) * provenCostNs, nowNs);
        }
        long ownCount = request.origin() == Origin.FORWARDED ? 0 : ownCount(aheadCount, waitingForwardedCount);
        return pace.refusesNew(request, aheadCount, ownCount * shareCostNs(), nowNs);
    }

    /** The writes of this member's own clients among those ahead. */
    private long ownCount(long aheadCount, int waitingForwardedCount) {
        return isLeader ? Math.max(0, aheadCount - pending.forwardedCount() - waitingForwardedCount) : aheadCount;
    }

    /** The time for one write of each voter. */
    private long shareCostNs() {
        return raft.membership().voterCount() * (isLeader ? pace.costNs() : recent.lastCostNs());
    }

    /** See {@link Pace#refusesOldest}. */
    boolean refusesOldest(Envelope request, long nowNs) {
        return pace.refusesOldest(request, begunCount(), nowNs);
    }

    private long begunCount() {
        return raft.isLeader() ? unappliedCount() : forwardedCount;
    }

    private long unappliedCount() {
        return raft.lastIndex() - raft.appliedIndex();
    }
}
