package io.stele.consensus;

import org.agrona.collections.LongArrayList;

/**
 * Decides when a member campaigns. With {@code drawn} between one and two configured timeouts, the member waits
 *
 * <pre>
 *   for a leader       drawn + round trip
 *   for an election    drawn + 2 * pace, doubled for each earlier term that it has voted in since it knew a leader
 * </pre>
 *
 * <p>The pace is what one step of an election takes: a round trip and a save of the term and vote. The timer stands
 * still during this member's own save. Failed pre-votes begin no term, so a cluster that was without a quorum for long
 * elects as quickly as any other.
 */
final class ElectionTimer {
    /** By default, the longest wait on fast disks is then etcd's usual one of 1 to 2 s. */
    private static final int DOUBLINGS_MAX = 2;

    /** In configured timeouts. A disk or a network that hung says nothing about the next election. */
    private static final long PACE_MAX = 32;

    /** In configured timeouts. Replies that were held up must not delay a failover for long. */
    private static final long ROUND_TRIP_MAX = 2;

    /** What the member waits for. */
    private enum Wait {
        LEADER,
        STOPPED_LEADER,
        /** The vote request of a member whose pre-vote it has granted. */
        RIVAL,
        /** The winner of the election that it has voted in. */
        WINNER
    }

    private final RaftConfig config;
    private final Jitter jitter;
    private final LongArrayList yieldedTo = new LongArrayList();
    private Wait wait = Wait.LEADER;
    private int elapsed;
    private int drawn;
    private int roundTripTicks;
    private long paceTicks;
    private int votesWithoutLeader;

    ElectionTimer(RaftConfig config, Jitter jitter) {
        this.config = config;
        this.jitter = jitter;
        paceTicks = ROUND_TRIP_MAX * config.electionTicks(); // nothing is measured yet
        reset();
    }

    /** Starts the current wait again, with a new random timeout. */
    void reset() {
        restart(wait == Wait.STOPPED_LEADER ? Wait.LEADER : wait);
        drawn = config.electionTicks() + jitter.below(config.electionTicks());
    }

    private void restart(Wait next) {
        wait = next;
        elapsed = 0;
    }

    void tick(boolean isSaving) {
        if (isSaving) {
            paceTicks++;
        } else if (elapsed < Integer.MAX_VALUE) {
            elapsed++;
        }
    }

    /** This member has heard from the leader, or has become it. Until it times a save, it expects two fsyncs. */
    void onLeader(long syncTicks) {
        restart(Wait.LEADER);
        paceTicks = roundTripTicks + 2 * Math.max(0, syncTicks);
        votesWithoutLeader = 0;
        yieldedTo.clear();
    }

    /** The leader's process appears to have exited, so a single missed heartbeat starts an election. */
    void onLeaderStopped() {
        wait = Wait.STOPPED_LEADER;
    }

    /** A later term has ended the election that this member waited for. */
    void onLaterTerm() {
        restart(Wait.LEADER);
    }

    void onPreVote() {
        restart(Wait.LEADER);
    }

    /** This member has cast its vote of the term, for itself or another, and begins to save it. */
    void onVote() {
        restart(Wait.WINNER);
        paceTicks = roundTripTicks;
        votesWithoutLeader = Math.min(votesWithoutLeader + 1, DOUBLINGS_MAX + 1);
        yieldedTo.clear();
    }

    /** Lets each rival go first once between two votes. A rival that cannot win must not block this member. */
    boolean tryYield(long rivalId) {
        if (yieldedTo.containsLong(rivalId)) {
            return false;
        }
        yieldedTo.addLong(rivalId);
        restart(Wait.RIVAL);
        return true;
    }

    void roundTripTicks(long ticks) {
        roundTripTicks = (int) Math.min(ticks, PACE_MAX * config.electionTicks());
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
        return elapsed >= timeoutTicks();
    }

    private long timeoutTicks() {
        long pace = Math.min(paceTicks, PACE_MAX * config.electionTicks());
        return switch (wait) {
            case LEADER -> drawn + Math.min(roundTripTicks, ROUND_TRIP_MAX * config.electionTicks());
            case STOPPED_LEADER -> config.heartbeatTicks() + 1L;
            case RIVAL, WINNER -> doubled(drawn + 2 * pace);
        };
    }

    private long doubled(long ticks) {
        return ticks << Math.max(0, votesWithoutLeader - 1);
    }

    boolean hasRecentContact() {
        return wait != Wait.STOPPED_LEADER && elapsed < config.electionTicks();
    }

    /** A pre-candidate repeats its requests and insists on the tie-break this long. Then it is a rival's turn. */
    boolean isInFirstHalf() {
        return elapsed < timeoutTicks() / 2;
    }

    /**
     * Whether this member has voted in an election that may still succeed: until the winner's heartbeat could have
     * arrived. Saves do not count, because a rival that asks has waited at its own pace, which may be newer. The
     * candidate that got the vote has had its turn, and must wait for the whole timeout.
     */
    boolean awaitsWinner(boolean isAskedByOwnCandidate) {
        return wait == Wait.WINNER && elapsed < (isAskedByOwnCandidate ? timeoutTicks() : doubled(baseTicks()));
    }

    /**
     * Whether this member has just let another pre-candidate go first, after an election that failed. Rivals keep
     * asking while a member saves its vote and awaits the winner. If it then granted all their pre-votes, they would
     * begin the next term together, whatever timeouts they have drawn. A save that took no longer than the interval of
     * their requests delays no pre-candidate, and turns for rivals that cannot win would only delay the election.
     */
    boolean awaitsRivalOtherThan(long memberId) {
        return wait == Wait.RIVAL
                && votesWithoutLeader > 0
                && paceTicks - roundTripTicks > config.heartbeatTicks()
                && elapsed < baseTicks()
                && yieldedTo.getLong(yieldedTo.size() - 1) != memberId;
    }
}
