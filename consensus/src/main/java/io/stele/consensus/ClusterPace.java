package io.stele.consensus;

import io.stele.consensus.progress.Progress;
import io.stele.consensus.progress.ProgressTable;

/**
 * What the leader concludes from the round trips that it measures, and from what members report of their disks. A
 * report counts only while its member {@linkplain #answers answers}. A member without one ranks behind all others.
 */
final class ClusterPace {
    /** Saving a vote takes two fsyncs, and may wait for an earlier save. An entry needs two at most. */
    private static final int SYNCS_PER_REPLY = 4;

    /** In election timeouts. A disk that hangs reports ever longer times, and must not stretch a wait without end. */
    private static final int SYNC_TIME_MAX = 16;

    // A voter's rank in a quorum for writes, from best to worst
    private static final long HAS_SPACE = 0;
    private static final long FULL = 1;
    private static final long ABSENT = 2;

    private final RaftState raft;
    private final ProgressTable progress;
    private final ProgressTable.Measure syncTicks = this::syncTicks;

    private final ProgressTable.Measure roundTripTicks = this::roundTripTicks;
    private final ProgressTable.Measure spaceIfLeaderHasSpace = member -> spaceRank(member, HAS_SPACE);
    private final ProgressTable.Measure spaceIfLeaderIsFull = member -> spaceRank(member, FULL);

    ClusterPace(RaftState raft, ProgressTable progress) {
        this.raft = raft;
        this.progress = progress;
    }

    /** The leader's own timeouts follow the round trip to the nearest quorum that answers. */
    void onRoundTrip() {
        long ticks = progress.leastOfQuorum(roundTripTicks);
        if (ticks != Long.MAX_VALUE) {
            raft.timer().roundTripTicks(ticks);
        }
    }

    /** See {@link Leadership#writeTicksUnder}. */
    long writeTicksUnder(Progress member) {
        long ticks = Math.max(0, raft.delayTicks());
        if (member.memberId() != raft.memberId()) {
            long lateTicks = member.silentTicks() - 2L * raft.config().heartbeatTicks();
            ticks = Math.max(reported(member, member.delayTicks(), ticks % WriteDelay.NO_SPACE), lateTicks);
        }
        // If no leader could add data, a full one is as good as any. One that has to go still prefers space.
        if (WriteDelay.isOutOfSpace(ticks)
                && !isLeaving()
                && !awaitsReports()
                && !hasQuorumWithSpace(!WriteDelay.isOutOfSpace(raft.delayTicks()))) {
            ticks -= WriteDelay.NO_SPACE;
        }
        return Math.max(ticks, Math.min(progress.leastOfQuorum(syncTicks), WriteDelay.NO_SPACE));
    }

    private boolean isLeaving() {
        return raft.delayTicks() >= WriteDelay.UNBOUNDED || !raft.membership().isVoter(raft.memberId());
    }

    /** See {@link RaftStatus#hasQuorumWithSpace}. */
    boolean hasQuorumWithSpace(boolean hasOwnSpace) {
        return progress.leastOfQuorum(hasOwnSpace ? spaceIfLeaderHasSpace : spaceIfLeaderIsFull) == HAS_SPACE;
    }

    /** See {@link RaftStatus#needsFullFollower}. */
    boolean needsFullFollower() {
        return progress.leastOfQuorum(spaceIfLeaderHasSpace) == FULL;
    }

    /** See {@link RaftStatus#awaitsReports}. */
    boolean awaitsReports() {
        for (int i = 0; i < progress.count(); i++) {
            Progress member = progress.at(i);
            if (member.memberId() != raft.memberId() && !member.isLearner() && !answers(member) && !isSilent(member)) {
                return true;
            }
        }
        return false;
    }

    /** A member that is fenced or shutting down does not report whether its disk is full. */
    private long spaceRank(Progress member, long leaderRank) {
        if (member.memberId() == raft.memberId()) {
            return leaderRank;
        }
        if (!answers(member) || member.delayTicks() >= WriteDelay.UNBOUNDED) {
            return ABSENT;
        }
        return WriteDelay.isOutOfSpace(member.delayTicks()) ? FULL : HAS_SPACE;
    }

    /**
     * See {@link RaftStatus#replyTimeoutTicks}. Writes stop during a transfer, so an fsync of the member counts as one
     * election timeout at most, unless the quorum is as slow.
     */
    long replyTimeoutTicks(Progress member) {
        long electionTicks = raft.config().electionTicks();
        long ofQuorum = progress.leastOfQuorum(syncTicks);
        long sync = Math.max(Math.min(member.syncTicks(), electionTicks), ofQuorum == Long.MAX_VALUE ? 0 : ofQuorum);
        long roundTrip = Math.max(member.roundTrip().ticks(), raft.timer().roundTripTicks());
        return electionTicks + 2 * roundTrip + SYNCS_PER_REPLY * Math.min(sync, SYNC_TIME_MAX * electionTicks);
    }

    private long syncTicks(Progress member) {
        if (member.memberId() == raft.memberId()) {
            return Math.max(0, raft.syncTicks());
        }
        return answers(member) ? reported(member, member.syncTicks(), raft.syncTicks()) : Long.MAX_VALUE;
    }

    private long roundTripTicks(Progress member) {
        if (member.memberId() == raft.memberId()) {
            return 0;
        }
        return answers(member) && member.roundTrip().isMeasured()
                ? member.roundTrip().ticks()
                : Long.MAX_VALUE;
    }

    /** Whether the member has reported to this leader, and has not fallen silent since. */
    private boolean answers(Progress member) {
        return member.ackedRound() > 0 && !isSilent(member);
    }

    /** See {@link RaftStatus#isSilent}. */
    boolean isSilent(Progress member) {
        return member.memberId() != raft.memberId()
                && member.silentTicks() > raft.timer().baseTicks();
    }

    /** A member that reports low priority but no times counts as no faster than the leader. */
    private static long reported(Progress member, long ticks, long leaderTicks) {
        return Math.max(0, ticks >= 0 || member.hasNormalPriority() ? ticks : leaderTicks);
    }
}
