package io.stele.transport.peer;

import java.util.concurrent.TimeUnit;

/** Tells from a path's round trips whether it has a queue. The target and the interval are those of CoDel. */
final class QueueDelay {
    /** Less delay than this is no sign of a queue. */
    static final long TARGET_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Fewer late samples in a row may be jitter. */
    private static final int LATE_COUNT_MIN = 4;

    /** The route may have changed after this time. */
    private static final long BASE_AGE_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private boolean hasSample;
    private long baseNs;
    private long baseExpiryNs;
    private long latestNs;
    private long lateCount;
    private long lateSinceNs;

    /**
     * @param heldNs the part that may have passed in the two hosts: a busy member is no reason to send less
     * @param isLoaded whether the stream itself may fill a queue, so that a longer sample cannot be the new base
     */
    void add(long roundTripNs, long heldNs, boolean isLoaded, long nowNs) {
        boolean isBase = !hasSample || roundTripNs <= baseNs || (!isLoaded && nowNs - baseExpiryNs >= 0);
        if (isBase) {
            baseNs = roundTripNs;
        }
        if (isBase || isLoaded) {
            baseExpiryNs = nowNs + BASE_AGE_NS_MAX;
        }
        hasSample = true;
        latestNs = roundTripNs - heldNs;
        if (lateCount == 0) {
            lateSinceNs = nowNs;
        }
        lateCount = isLate() ? lateCount + 1 : 0;
    }

    /** The round trip with empty queues; 0 before the first sample. */
    long baseNs() {
        return baseNs;
    }

    /** Whether the latest sample has waited on the path. Longer paths vary more. */
    boolean isLate() {
        return latestNs - baseNs > Math.max(TARGET_NS, baseNs / 8);
    }

    boolean hasStandingQueue(long nowNs) {
        return lateCount >= LATE_COUNT_MIN && nowNs - lateSinceNs >= INTERVAL_NS;
    }
}
