package io.stele.node.leadership;

import io.stele.consensus.WriteDelay;
import java.util.List;

/**
 * Decides which member should lead, as a pure function of each voter's write delay and priority.
 *
 * <p>The <em>baseline</em> is the least delay of any voter. A voter is <em>fit</em> below twice the baseline, and the
 * successor is the fit voter of the highest priority. The leader hands over if its own delay is four times the
 * baseline, or its priority is lower. A successor has neither reason, so it stays while the delays stay.
 */
final class SuccessorRule {
    /** The threshold: no leader is replaced for a shorter delay. */
    static final long SLOW_MS = 500;

    /** From this delay on, a transfer does not wait for the back-off. */
    static final long OVERDUE_MS = 2_000;

    static final long BACK_OFF_MS = 10_000;
    static final long BACK_OFF_MS_MAX = 64 * BACK_OFF_MS;

    /** An election costs about five fsyncs, and those of busy disks vary widely. */
    private static final int SPEED_UP_MIN = 4;

    /** What the leader knows of a voter, or of itself. */
    interface Voter {
        long memberId();

        /** How long a write would wait under it, or one of the larger values of {@link WriteDelay}. */
        long delayMs();

        long priority();

        long matchIndex();

        /** For how long it has been fit without a break. */
        long fitMs();

        /** How often in a row it has led only briefly, or has failed to take over. */
        int setbacks();
    }

    enum Reason {
        DELAY,
        PRIORITY
    }

    record Choice(long successorId, Reason reason) {}

    private SuccessorRule() {}

    /**
     * Returns null if the leader stays.
     *
     * @param isLasting whether the leader's delay is more than a single slow moment
     */
    static Choice decide(Voter leader, boolean isLasting, List<? extends Voter> followers) {
        long baselineMs = baselineMs(leader, followers);
        Reason reason = isLasting && leader.delayMs() >= SPEED_UP_MIN * baselineMs ? Reason.DELAY : Reason.PRIORITY;
        Voter best = null;
        boolean isAnyDue = false;
        for (int i = 0; i < followers.size(); i++) {
            Voter voter = followers.get(i);
            if (isFit(voter, baselineMs)) {
                boolean isDue = isDue(voter, leader, reason);
                isAnyDue |= isDue;
                // Once a slow leader may go, a lesser successor would only cost a second transfer.
                if ((isDue || reason == Reason.DELAY) && (best == null || outranks(voter, best))) {
                    best = voter;
                }
            }
        }
        return isAnyDue ? new Choice(best.memberId(), reason) : null;
    }

    static long baselineMs(Voter leader, List<? extends Voter> followers) {
        long leastMs = leader.delayMs();
        for (int i = 0; i < followers.size(); i++) {
            leastMs = Math.min(leastMs, followers.get(i).delayMs());
        }
        return Math.max(leastMs, SLOW_MS / SPEED_UP_MIN);
    }

    static boolean isFit(Voter voter, long baselineMs) {
        return voter.delayMs() < SPEED_UP_MIN / 2 * baselineMs;
    }

    /** A leader that serves well can afford one more step of the back-off, unless it is not meant to lead at all. */
    private static boolean isDue(Voter voter, Voter leader, Reason reason) {
        return switch (reason) {
            case DELAY -> leader.delayMs() >= OVERDUE_MS || voter.fitMs() >= backOffMs(voter.setbacks());
            case PRIORITY ->
                voter.priority() > leader.priority()
                        && WriteDelay.isBounded(voter.delayMs())
                        && voter.fitMs() >= backOffMs(voter.setbacks() + (leader.priority() > 0 ? 1 : 0));
        };
    }

    private static long backOffMs(int steps) {
        return steps == 0 ? 0 : Math.min(BACK_OFF_MS << Math.min(steps - 1, Integer.SIZE), BACK_OFF_MS_MAX);
    }

    private static boolean outranks(Voter voter, Voter other) {
        if (voter.priority() != other.priority()) {
            return voter.priority() > other.priority();
        }
        return voter.matchIndex() != other.matchIndex()
                ? voter.matchIndex() > other.matchIndex()
                : voter.delayMs() < other.delayMs();
    }
}
