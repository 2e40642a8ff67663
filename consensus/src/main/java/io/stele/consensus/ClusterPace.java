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
        return Math.max(reported(member, member.diskTicks(), raft.diskTicks()), progress.leastOfQuorum(syncTicks));
    }

    /** See {@link RaftStatus#replyTimeoutTicks}. */
    long replyTimeoutTicks(Progress member) {
        return timeoutTicks(member, 0);
    }

    /**
     * For one step of a leadership transfer, which also waits for the target's disk. Writes and lease expiry stop
     * meanwhile, so an fsync of the target counts as one election timeout at most, unless the quorum is as slow.
     */
    long transferTimeoutTicks(Progress target) {
        return timeoutTicks(target, Math.min(target.syncTicks(), raft.config().electionTicks()));
    }

    private long timeoutTicks(Progress member, long syncTicksMin) {
        long electionTicks = raft.config().electionTicks();
        long ofQuorum = progress.leastOfQuorum(syncTicks);
        long sync = Math.max(syncTicksMin, ofQuorum == Long.MAX_VALUE ? 0 : ofQuorum);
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

    /**
     * Releases up to 0.5.0 report only whether they are healthy. One that is not counts as no faster than the leader.
     */
    private static long reported(Progress member, long ticks, long leaderTicks) {
        return Math.max(0, ticks >= 0 || member.hasNormalPriority() ? ticks : leaderTicks);
    }
}
