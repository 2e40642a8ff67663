package io.stele.node.request;

import java.util.concurrent.TimeUnit;

/**
 * Tells a surge of new writes at the leader from a loader that limits itself. The rate of arrivals alone does not,
 * because such a loader answers a batch of replies with a batch of writes. But its backlog stays near its former peak.
 */
final class SurgeDetector {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int INTERVALS = 20;

    /** The longest backlog in each of the last intervals. */
    private final long[] peakCounts = new long[INTERVALS];

    private int next;
    private boolean hasBegun;
    private long intervalBeganNs;
    private long acceptedAtBegin;
    private long peakCount;
    private long formerPeakCount;
    private long gapNs = Long.MAX_VALUE;

    /** {@code acceptedCount} rises by one with each write that the leader accepts. */
    void onCycle(long acceptedCount, long backlogCount, long nowNs) {
        peakCount = Math.max(peakCount, backlogCount);
        if (hasBegun && nowNs - intervalBeganNs < INTERVAL_NS) {
            return;
        }
        gapNs = hasBegun ? (nowNs - intervalBeganNs) / Math.max(1, acceptedCount - acceptedAtBegin) : Long.MAX_VALUE;
        peakCounts[next] = peakCount;
        next = (next + 1) % INTERVALS;
        formerPeakCount = 0;
        for (int i = 0; i < INTERVALS / 2; i++) {
            formerPeakCount = Math.max(formerPeakCount, peakCounts[(next + i) % INTERVALS]);
        }
        hasBegun = true;
        intervalBeganNs = nowNs;
        acceptedAtBegin = acceptedCount;
        peakCount = 0;
    }

    /** Whether the writes of the last interval came faster than one in this time. */
    boolean exceeds(long costNs) {
        return gapNs < costNs;
    }

    /** How much longer this backlog is than any in the second before the last. */
    long growthCount(long backlogCount) {
        return backlogCount - formerPeakCount;
    }
}
