package io.stele.node.request;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The entries that a leader has applied, or a follower has seen committed, in each of the last seconds. They show what
 * a busy cluster is capable of.
 */
final class RecentWork {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int SECONDS = 32;

    /** A member that has lately done this many times a backlog's work is warm, and was near its capacity. */
    private static final int BACKLOGS_MIN = 4;

    private final long[] counts = new long[SECONDS];
    private int next;
    private boolean hasBegun;
    private long secondBeganNs;
    private long doneAtBegin;
    private long totalCount;
    private long bestCount;

    /** {@code doneCount} rises by one with each such entry. */
    void onCycle(long doneCount, long nowNs) {
        long elapsedNs = nowNs - secondBeganNs;
        if (hasBegun && elapsedNs < SECOND_NS) {
            return;
        }
        if (!hasBegun || elapsedNs >= SECONDS * SECOND_NS) {
            Arrays.fill(counts, 0);
        } else {
            counts[next] = doneCount - doneAtBegin;
            next = (next + 1) % SECONDS;
        }
        totalCount = 0;
        bestCount = 0;
        for (long count : counts) {
            totalCount += count;
            bestCount = Math.max(bestCount, count);
        }
        hasBegun = true;
        secondBeganNs = nowNs;
        doneAtBegin = doneCount;
    }

    /** The time for one entry in the last second, or that whole second if it had none. */
    long lastCostNs() {
        return SECOND_NS / Math.max(1, counts[(next + SECONDS - 1) % SECONDS]);
    }

    /** The time for one entry in the best second; 0 if the member has done too little to judge such a backlog. */
    long provenCostNs(long backlogCount) {
        return totalCount > BACKLOGS_MIN * backlogCount ? SECOND_NS / bestCount : 0;
    }
}
