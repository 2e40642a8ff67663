package io.stele.consensus;

/**
 * Decides when a member campaigns. The configured timeout is the least that it waits; the rest is measured.
 *
 * <pre>
 *   always          1 to 2 configured timeouts, drawn at random
 *   with a leader   + 1 round trip, in which a lost packet is sent again
 *   after a defeat  + 1 round trip, in which the winner learns that it leads
 *   in a pre-vote   + 1 round trip, during which it repeats its requests
 *   after a vote    + 1 round trip, + 1.5 times what saving the vote took, because other voters have to save theirs,
 *                   + 1 configured timeout after one election without a winner, and 3 after more
 * </pre>
 *
 * <p>The timer stands still while the term and vote are being saved. Failed pre-votes do not lengthen it, so a cluster
 * that was without a quorum for long elects as quickly as any other.
 *
 * <p>A member waits for the saves of others only while one of them reports that it is saving. Otherwise the voter that
 * it waits for has stopped or is cut off.
 */
final class ElectionTimer {
    private static final int DOUBLINGS_MAX = 2;

    /** In configured timeouts. Replies that were held up make the round trip seem longer than it is. */
    private static final int ROUND_TRIP_MAX = 32;

    /** The same bound while the member only waits, where too high an estimate would delay a failover. */
    private static final int IDLE_ROUND_TRIP_MAX = 2;

    /** In configured timeouts. A save during which the disk hung says nothing about a rival's. */
    private static final long SAVE_MAX = 32;

    /** A saving voter reports once in a configured timeout. This many reports in a row may be lost. */
    private static final long LOST_REPORTS_MAX = 4;

    /** What the member waits for. */
    private enum Wait {
        NOTHING,
        HEARTBEAT,
        HEARTBEAT_OF_STOPPED_LEADER,
        PRE_VOTES,
        OUTCOME
    }

    private final RaftConfig config;
    private final Jitter jitter;
    private int elapsed;
    private int drawn;
    private long deferredUntil;
    private long awaitedRivalId;
    private int awaitedSince;
    private int saveReportedAt;
    private int roundTripTicks;
    private int saveTicks;

    /** The longest save since this member last knew a leader. */
    private int longestSaveTicks;

    private int votesWithoutLeader;
    private Wait wait;

    ElectionTimer(RaftConfig config, Jitter jitter) {
        this.config = config;
        this.jitter = jitter;
        reset();
    }

    /** Starts again with a new random timeout. */
    void reset() {
        restart(Wait.NOTHING);
        drawn = config.electionTicks() + jitter.below(config.electionTicks());
    }

    private void restart(Wait next) {
        elapsed = 0;
        deferredUntil = 0;
        awaitedRivalId = 0;
        saveReportedAt = 0;
        saveTicks = 0;
        wait = next;
    }

    void tick(boolean isSaving) {
        if (isSaving) {
            saveTicks = Math.min(saveTicks + 1, Limits.ELECTION_TICKS_MAX);
            longestSaveTicks = Math.max(longestSaveTicks, saveTicks);
        } else if (elapsed < Integer.MAX_VALUE) {
            elapsed++;
        }
    }

    /** This member has heard from the leader, or has become it. */
    void onLeader() {
        restart(Wait.HEARTBEAT);
        votesWithoutLeader = 0;
        longestSaveTicks = 0;
    }

    /** The leader's process appears to have exited, so a single missed heartbeat starts an election. */
    void onLeaderStopped() {
        wait = Wait.HEARTBEAT_OF_STOPPED_LEADER;
    }

    void onPreVote() {
        restart(Wait.PRE_VOTES);
    }

    /** This member has cast its vote of the term, for itself or another. */
    void onVote() {
        restart(Wait.OUTCOME);
        votesWithoutLeader = Math.min(votesWithoutLeader + 1, DOUBLINGS_MAX + 1);
    }

    /** The votes that this candidate did not get may have elected another, whose heartbeat is a round trip away. */
    void onElectionLost() {
        restart(Wait.HEARTBEAT);
    }

    /** Ends the longer wait after a vote. */
    void stopAwaitingOutcome() {
        if (awaitsOutcome()) {
            wait = Wait.NOTHING;
        }
    }

    /**
     * Delays the campaign after granting a pre-vote. The rival asks for no votes until it has saved its own, and a
     * campaign meanwhile would split them. Only the first rival gets that time, so that rivals cannot block campaigns.
     */
    void defer(long rivalId) {
        if (deferredUntil == 0) {
            awaitedRivalId = rivalId;
            awaitedSince = elapsed;
            saveReportedAt = elapsed;
        } else if (rivalId == awaitedRivalId && elapsed - awaitedSince > baseTicks()) {
            awaitedRivalId = 0; // it still asks, so it is not saving
        }
        deferredUntil = (long) elapsed + config.electionTicks() / 2;
    }

    /** Another voter is still saving its term or vote. */
    void onSaveReport() {
        saveReportedAt = elapsed;
    }

    void roundTripTicks(long ticks) {
        roundTripTicks = (int) Math.min(ticks, (long) ROUND_TRIP_MAX * config.electionTicks());
    }

    int roundTripTicks() {
        return roundTripTicks;
    }

    /** How long to wait for a reply that needs no disk. */
    int baseTicks() {
        return config.electionTicks() + 2 * roundTripTicks;
    }

    int elapsed() {
        return elapsed;
    }

    boolean isDue() {
        return elapsed >= Math.max(deferredUntil, timeoutTicks()) && !awaitsSave();
    }

    /** This member's own saves bound the wait, because a voter whose disk hangs reports for ever. */
    private boolean awaitsSave() {
        long electionTicks = config.electionTicks();
        if (elapsed - saveReportedAt >= LOST_REPORTS_MAX * electionTicks + drawn + roundTripTicks) {
            return false;
        }
        // The pre-vote travels to the rival, the rival saves its vote, and its request travels back.
        long rivalTicks = Math.min(longestSaveTicks, SAVE_MAX * electionTicks) + replyTicks() + electionTicks / 2;
        return (awaitsOutcome() && elapsed < timeoutTicks() + saveTicks * 3L / 2)
                || (awaitedRivalId != 0 && elapsed - awaitedSince < rivalTicks);
    }

    private long timeoutTicks() {
        long timeout = (long) drawn + replyTicks();
        return switch (wait) {
            case NOTHING -> drawn;
            case HEARTBEAT, PRE_VOTES -> timeout;
            case HEARTBEAT_OF_STOPPED_LEADER -> config.heartbeatTicks() + 1L;
            case OUTCOME -> timeout + ((1L << (votesWithoutLeader - 1)) - 1) * config.electionTicks();
        };
    }

    boolean hasRecentContact() {
        return wait != Wait.HEARTBEAT_OF_STOPPED_LEADER && elapsed < config.electionTicks();
    }

    /** Whether the answer to this member's campaign or vote may still be on its way. */
    boolean isFresh() {
        return elapsed <= config.electionTicks() / 2 + replyTicks();
    }

    /** Whether this member has voted, and has neither seen a leader nor campaigned since. */
    boolean awaitsOutcome() {
        return wait == Wait.OUTCOME;
    }

    private int replyTicks() {
        return wait == Wait.PRE_VOTES
                ? roundTripTicks
                : Math.min(roundTripTicks, IDLE_ROUND_TRIP_MAX * config.electionTicks());
    }
}
