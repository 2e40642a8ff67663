package io.stele.client;

import java.util.concurrent.TimeUnit;

/**
 * Tells a busy client from a light one. Each request earns some time, which then runs down. So a client becomes busy with
 * a hundred requests more than five a second, and is light again at most a minute after it has slowed down.
 */
final class Activity {
    private static final long REQUEST_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long BUSY_NS = 100 * REQUEST_NS;
    private static final long EARNED_NS_MAX = TimeUnit.MINUTES.toNanos(1);

    private long endNs;

    Activity(long nowNs) {
        endNs = nowNs;
    }

    /** Returns whether a light client is busy with these requests. */
    synchronized boolean add(int requestCount, long nowNs) {
        long earnedNs = Math.min(EARNED_NS_MAX, leftNs(nowNs) + requestCount * REQUEST_NS);
        endNs = nowNs + earnedNs;
        return earnedNs >= BUSY_NS;
    }

    /** How long a busy client stays so without further requests. */
    synchronized long leftNs(long nowNs) {
        return Math.max(0, endNs - nowNs);
    }
}
