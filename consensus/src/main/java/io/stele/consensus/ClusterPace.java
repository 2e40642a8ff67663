package io.stele.consensus;

import io.stele.consensus.progress.Progress;
import io.stele.consensus.progress.ProgressTable;

/** What the leader concludes from the round trips that it measures and the disk times that members report. */
final class ClusterPace {
    /** Saving a vote takes two fsyncs, and may wait for an earlier save. An entry needs two at most. */
    private static final int SYNCS_PER_REPLY = 4;

    /** In election timeouts. A disk that hangs reports ever longer times, and must not stretch a wait without end. */
    private static final int SYNC_TIME_MAX = 16;

    private final RaftState raft;
    private final ProgressTable progress;
    private final ProgressTable.Measure syncTicks = this::syncTicks;

    private final ProgressTable.Measure roundTripTicks = this::roundTripTicks;
    private final ProgressTable.Measure fullPeers = member -> WriteDelay.isOutOfSpace(member.delayTicks()) ? 1 : 0;
    private final ProgressTable.Measure fullPeersAndSelf;

    ClusterPace(RaftState raft, ProgressTable progress) {
        this.raft = raft;
        this.progress = progress;
        fullPeersAndSelf = member -> member.memberId() == raft.memberId() ? 1 : fullPeers.of(member);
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
        return progress.leastOfQuorum(hasOwnSpace ? fullPeers : fullPeersAndSelf) == 0;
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

    private boolean answers(Progress member) {
        return member.ackedRound() > 0 && member.silentTicks() <= raft.timer().baseTicks();
    }

    /** A member that reports low priority but no times counts as no faster than the leader. */
    private static long reported(Progress member, long ticks, long leaderTicks) {
        return Math.max(0, ticks >= 0 || member.hasNormalPriority() ? ticks : leaderTicks);
    }
}
