package io.stele.server.node.request;

import java.util.concurrent.TimeUnit;

/**
 * Measures how fast new writes reach the leader. A loader that limits itself sends one for each reply, so only other
 * callers can keep them coming faster than the leader has ever applied them.
 */
final class ArrivalRate {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private boolean hasBegun;
    private long intervalBeganNs;
    private long countAtBegin;
    private long gapNs = Long.MAX_VALUE;

    /** {@code count} rises by one with each write that the leader accepts. */
    void onCycle(long count, long nowNs) {
        if (!hasBegun || nowNs - intervalBeganNs >= INTERVAL_NS) {
            gapNs = hasBegun ? (nowNs - intervalBeganNs) / Math.max(1, count - countAtBegin) : Long.MAX_VALUE;
            hasBegun = true;
            intervalBeganNs = nowNs;
            countAtBegin = count;
        }
    }

    /** Whether the writes of the last interval came faster than one in this time. */
    boolean exceeds(long costNs) {
        return gapNs < costNs;
    }
}
