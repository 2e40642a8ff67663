package io.stele.perf.guard;

import io.stele.perf.load.ScrapedMetrics;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What a run may write before a member's disk is nearly full, with or without a quota. It follows the free space that
 * Stele's members report, and allows for all of them sharing one disk. etcd reports none.
 */
final class DiskBudget {
    private static final String FREE = "stele_disk_free_bytes";
    private static final String RESERVE = "stele_disk_reserve_bytes";

    /** A member writes a value to its WAL and to its page file. */
    private static final int COPIES = 2;

    private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(5);

    /** How fast other programs are assumed to fill a disk at most: a gigabyte a second. */
    private static final double FOREIGN_BYTES_PER_NS = 1;

    /** By endpoint, the free bytes that the run leaves. */
    private final Map<String, Double> floors = new HashMap<>();

    private double room = Double.POSITIVE_INFINITY;
    private long writtenAtLook;
    private long writtenAtTick;
    private long lookedNs;
    private volatile long limit = Long.MAX_VALUE;

    /** {@code written} is from before the pages were read. While no member answers, the limit stays. */
    void onLook(Map<String, ScrapedMetrics> pages, long written, long nowNs) {
        writtenAtLook = written;
        lookedNs = nowNs;
        pages.entrySet().stream()
                .filter(page -> page.getValue().values().containsKey(FREE))
                .mapToDouble(page -> page.getValue().value(FREE)
                        - floors.computeIfAbsent(page.getKey(), none -> floor(page.getValue(), pages.size())))
                .min()
                .ifPresent(least -> {
                    room = Math.max(0, least);
                    limit = written + (long) (room / COPIES / floors.size());
                });
    }

    /** A member refuses writes at its reserve, and each takes nearly as much at once for its next WAL segment. */
    private static double floor(ScrapedMetrics page, int members) {
        double reserves = (1 + members) * page.value(RESERVE);
        return reserves + Math.max(0, page.value(FREE) - reserves) * (100 - QuotaBudget.PERCENT_MAX) / 100;
    }

    /** Reading the metrics disturbs the measurement, so it is due only after a write, and often near the limit. */
    boolean isDue(long written, long nowNs) {
        boolean isWriting = written > writtenAtTick;
        writtenAtTick = written;
        boolean isOutdated = nowNs - lookedNs >= Math.max(LOOK_NS, (long) (room / FOREIGN_BYTES_PER_NS));
        return !floors.isEmpty() && isWriting && (written - writtenAtLook > room / 100 || isOutdated);
    }

    /** The free bytes that the run may still take. */
    double room() {
        return room;
    }

    /** The bound on the sum of the run's writes. */
    long limit() {
        return limit;
    }
}
