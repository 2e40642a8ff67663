package io.stele.transport.peer;

import java.util.concurrent.TimeUnit;

/** Detects from round-trip times whether packets queue on a path. The target and the interval are those of CoDel. */
final class QueueDelay {
    /** A shorter extra delay does not count as queueing. */
    static final long TARGET_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Fewer late samples in a row may be jitter. */
    private static final int LATE_COUNT_MIN = 4;

    /** The base round trip is measured again after this time, because the route may have changed. */
    private static final long BASE_AGE_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private boolean hasSample;
    private long baseNs;
    private long baseExpiryNs;
    private long latestNs;
    private long lateCount;
    private long lateSinceNs;

    /**
     * @param heldNs the time that the two hosts may have added, which is subtracted so that a busy member does not look
     *     like a congested path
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

    /** Whether the latest round trip shows queueing. The margin grows with the base, since longer paths vary more. */
    boolean isLate() {
        return latestNs - baseNs > Math.max(TARGET_NS, baseNs / 8);
    }

    boolean hasStandingQueue(long nowNs) {
        return lateCount >= LATE_COUNT_MIN && nowNs - lateSinceNs >= INTERVAL_NS;
    }
}
