package io.stele.client.internal.connection;

import java.util.concurrent.TimeUnit;

/**
 * Tells a busy client from a light one. Each request earns some time, which then runs down. So a client is busy with a
 * hundred requests more than five a second, and light again at most a minute after it has slowed down. Far from the
 * cluster, a caller that waits for each reply would take long to get there, so a steady run of requests counts too.
 */
final class Activity {
    private static final long REQUEST_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long BUSY_NS = 100 * REQUEST_NS;
    private static final long EARNED_NS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** A run has no gap longer than what a request earns. It is steady with so many requests over so much time. */
    private static final int RUN_COUNT_MIN = 20;

    private static final long RUN_NS_MIN = TimeUnit.SECONDS.toNanos(1);

    private long endNs;
    private long runStartNs;
    private long runEndNs;
    private long runCount;

    Activity(long nowNs) {
        endNs = nowNs;
        runStartNs = nowNs;
        runEndNs = nowNs;
    }

    /** Returns whether a light client is busy with these requests. */
    synchronized boolean add(int requestCount, long nowNs) {
        if (nowNs - runEndNs > REQUEST_NS) {
            runStartNs = nowNs;
            runCount = 0;
        }
        runEndNs = nowNs;
        runCount += requestCount;
        boolean isSteady = runCount >= RUN_COUNT_MIN && nowNs - runStartNs >= RUN_NS_MIN;

        long earnedNs =
                Math.min(EARNED_NS_MAX, Math.max(isSteady ? BUSY_NS : 0, leftNs(nowNs) + requestCount * REQUEST_NS));
        endNs = nowNs + earnedNs;
        return earnedNs >= BUSY_NS;
    }

    /** How long a busy client stays so without further requests. */
    synchronized long leftNs(long nowNs) {
        return Math.max(0, endNs - nowNs);
    }
}
