package io.stele.node.leadership;

import io.stele.consensus.Leadership;
import io.stele.consensus.WriteDelay;
import java.util.concurrent.TimeUnit;

/** One voter's input to the {@link SuccessorRule}: what it reports, and what this member has seen of it. */
final class VoterRecord implements SuccessorRule.Voter {
    private final Leadership raft;
    private final long memberId;
    private final long tickNs;
    private long delayMs;
    private long priority;
    private long fitMs;
    private long unfitNs;
    private int setbacks;
    private long retryNs;
    private boolean keepsUp;

    /** The commit index that it has to reach next, and by when. */
    private long dueIndex;

    private long dueNs;

    VoterRecord(Leadership raft, long memberId, long tickNs, long nowNs) {
        this.raft = raft;
        this.memberId = memberId;
        this.tickNs = tickNs;
        onNewLeader(nowNs);
    }

    void onNewLeader(long nowNs) {
        unfitNs = nowNs;
        retryNs = nowNs;
        dueNs = nowNs;
        dueIndex = 0;
    }

    void onLeadershipEnded(boolean isSetback) {
        setbacks = isSetback ? setbacks + 1 : 0;
    }

    /** The voter counts as behind for a while, so that the leader tries another one, or serves in between. */
    void onTransferFailed(long nowNs) {
        setbacks++;
        retryNs = nowNs + replyTimeoutNs();
    }

    void measureAsLeader(long atLeastMs, long ownPriority) {
        delayMs = Math.max(reportedMs(), atLeastMs);
        priority = ownPriority;
    }

    void measureAsFollower(boolean isConnected, long nowNs) {
        priority = raft.leaderPriority(memberId);
        followLog(nowNs);
        delayMs = isConnected ? reportedMs() : WriteDelay.UNBOUNDED;
        if (!keepsUp || priority < 0 || nowNs - retryNs < 0) {
            delayMs = Math.max(delayMs, WriteDelay.BEHIND);
        }
    }

    void onBaseline(long baselineMs, long nowNs) {
        if (!SuccessorRule.isFit(this, baselineMs)) {
            unfitNs = nowNs;
        }
        fitMs = TimeUnit.NANOSECONDS.toMillis(nowNs - unfitNs);
    }

    /** A voter keeps up if it has each entry within a reply timeout of its commit. */
    private void followLog(long nowNs) {
        boolean isInTime = nowNs - dueNs < 0;
        if (!raft.hasCommittedInTerm()) {
            keepsUp = false;
        } else if (matchIndex() < dueIndex) {
            keepsUp &= isInTime;
        } else {
            keepsUp = isInTime || matchIndex() >= raft.commitIndex();
            dueIndex = raft.commitIndex();
            dueNs = nowNs + replyTimeoutNs();
        }
    }

    private long reportedMs() {
        long ticks = raft.writeTicksUnder(memberId);
        return WriteDelay.isBounded(ticks) ? TimeUnit.NANOSECONDS.toMillis(ticks * tickNs) : ticks;
    }

    private long replyTimeoutNs() {
        return raft.replyTimeoutTicks(memberId) * tickNs;
    }

    @Override
    public long memberId() {
        return memberId;
    }

    @Override
    public long delayMs() {
        return delayMs;
    }

    @Override
    public long priority() {
        return priority;
    }

    @Override
    public long matchIndex() {
        return raft.matchIndex(memberId);
    }

    @Override
    public long fitMs() {
        return fitMs;
    }

    @Override
    public int setbacks() {
        return setbacks;
    }
}
