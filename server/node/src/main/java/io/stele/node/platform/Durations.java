package io.stele.node.platform;

import io.stele.transport.metrics.DurationBuckets;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** A histogram of durations with doubling buckets, like etcd's. One thread writes it, without blocking on readers. */
public final class Durations implements DurationBuckets {
    private final List<String> bounds;
    private final long firstBoundNs;
    private final int lastBucket;
    private final AtomicLongArray cells;

    private Durations(long firstBoundNs, int boundCount) {
        this.firstBoundNs = firstBoundNs;
        lastBucket = boundCount;
        bounds = bounds(firstBoundNs, boundCount);
        cells = new AtomicLongArray(boundCount + 2);
    }

    /** From 1 ms to 8 s. */
    public static Durations ofDisk() {
        return new Durations(TimeUnit.MILLISECONDS.toNanos(1), 14);
    }

    /** From 100 us to 13 s, which is beyond the request timeout. */
    public static Durations ofRequests() {
        return new Durations(TimeUnit.MICROSECONDS.toNanos(100), 18);
    }

    /** From 100 us to 3 s. */
    public static Durations ofNetwork() {
        return new Durations(TimeUnit.MICROSECONDS.toNanos(100), 16);
    }

    private static List<String> bounds(long firstNs, int count) {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            texts.add(BigDecimal.valueOf(firstNs << i, 9).stripTrailingZeros().toPlainString());
        }
        return List.copyOf(texts);
    }

    public void record(long ns) {
        // The bound with as many bits as ns, or the next one. A division would cost more than all the rest.
        int bucket = Math.max(0, Long.numberOfLeadingZeros(firstBoundNs) - Long.numberOfLeadingZeros(Math.max(0, ns)));
        bucket = Math.min(lastBucket, ns > firstBoundNs << bucket ? bucket + 1 : bucket);
        cells.lazySet(bucket, cells.getPlain(bucket) + 1);
        cells.lazySet(sum(), cells.getPlain(sum()) + ns);
    }

    /** Adds all durations to a histogram with the same bounds, and forgets them. Call it as the writer of both. */
    public void moveTo(Durations target) {
        assert firstBoundNs == target.firstBoundNs && lastBucket == target.lastBucket;
        for (int cell = 0; cell < cells.length(); cell++) {
            target.cells.lazySet(cell, target.cells.getPlain(cell) + cells.getPlain(cell));
            cells.lazySet(cell, 0);
        }
    }

    /** The upper bounds in seconds, formatted for the metrics page, without the final unbounded bucket. */
    @Override
    public List<String> bounds() {
        return bounds;
    }

    /** The number of durations in this bucket; not cumulative. */
    @Override
    public long count(int bucket) {
        return cells.get(bucket);
    }

    @Override
    public long sumNs() {
        return cells.get(sum());
    }

    private int sum() {
        return lastBucket + 1;
    }
}
