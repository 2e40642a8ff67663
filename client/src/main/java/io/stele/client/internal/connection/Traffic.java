package io.stele.client.internal.connection;

import java.util.concurrent.TimeUnit;

/**
 * Tells whether a client moves so many bytes that its events and its replies would delay each other on one connection.
 * The bytes fill a bucket, which drains at a rate that any link carries. The traffic is heavy from when the bucket is
 * full until it is empty.
 */
public final class Traffic {
    private static final long BYTES_MAX = 1024 * 1024;

    /** At 16 KiB a second, a client is light again about a minute after it has become quiet. */
    private static final long BYTE_NS = TimeUnit.SECONDS.toNanos(1) / (16 * 1024);

    private long emptyNs;
    private boolean isHeavy;

    Traffic(long nowNs) {
        emptyNs = nowNs;
    }

    /** Returns whether the traffic has become heavy with these bytes. */
    public synchronized boolean add(long bytes, long nowNs) {
        boolean wasHeavy = isHeavy(nowNs);
        long leftNs = Math.max(0, emptyNs - nowNs) + Math.min(bytes, BYTES_MAX) * BYTE_NS;
        emptyNs = nowNs + Math.min(leftNs, BYTES_MAX * BYTE_NS);
        isHeavy = wasHeavy || leftNs >= BYTES_MAX * BYTE_NS;
        return isHeavy && !wasHeavy;
    }

    /** Makes the traffic heavy. */
    public void fill(long nowNs) {
        add(BYTES_MAX, nowNs);
    }

    public synchronized boolean isHeavy(long nowNs) {
        return isHeavy && emptyNs - nowNs > 0;
    }
}
