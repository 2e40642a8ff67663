package io.stele.perf.guard;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.Permit;
import io.stele.perf.load.ScrapedMetrics;
import io.stele.perf.load.Store;
import io.stele.perf.load.Target;
import io.stele.perf.report.Figures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * The bytes that a run may still write. Each write is charged an estimate at once. Each refresh replaces the estimates
 * of older writes with the store's real size, and so also follows other writers and compactions.
 */
final class QuotaBudget {
    static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** etcd copies a leaf of up to four values to add one, and its file keeps the earlier copies as free pages. */
    private static final int COPIED_VALUES_MAX = 2 + 3 + 4;

    private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);
    static final int PERCENT_MAX = 80;
    private static final String QUOTA = "etcd_server_quota_backend_bytes";
    private static final String FILE = "etcd_mvcc_db_total_size_in_bytes";
    private static final String USED = "etcd_mvcc_db_total_size_in_use_in_bytes";

    private final Target target;
    private final StoreFootprint footprint;
    private final long quota;
    private final boolean countsFreePages;
    private final boolean readsStatus;
    private final DiskBudget disk = new DiskBudget();
    private final AtomicLong reserved = new AtomicLong();
    private final LongAdder written = new LongAdder();
    private final LongAdder writes = new LongAdder();

    /** By how much the largest member exceeded the one that gives the status. Any member raises the alarm. */
    private final long excess;

    /** A store's reported size lags behind, so it is assumed to include only the writes before the previous refresh. */
    private long writtenBefore;

    private long writesBefore;
    private long refreshedNs;
    private long reservedAtLook;
    private volatile long limit = Long.MAX_VALUE;

    QuotaBudget(Target target, StoreFootprint footprint, long nowNs, Consumer<String> notes) {
        this.target = target;
        this.footprint = footprint;
        refreshedNs = nowNs;
        countsFreePages = target.countsFreePages();
        List<Store.Space> known = new ArrayList<>(fromStatus());
        OptionalLong ofStatus = largest(known);
        readsStatus = ofStatus.isPresent();
        Map<String, ScrapedMetrics> pages = target.metrics();
        disk.onLook(pages, 0, nowNs);
        known.addAll(fromMetrics(pages));
        quota = known.stream()
                .mapToLong(Store.Space::quota)
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(0);
        long usedMax = largest(known).orElse(0);
        excess = usedMax - ofStatus.orElse(usedMax);
        if (quota == 0) {
            notes.accept("the store reports no quota in its status or metrics, so its space does not limit this run");
        } else {
            limit = room(usedMax - excess, 0);
        }
    }

    void require(double bytes) {
        if (bytes >= disk.room()) {
            throw new BenchException("a member's disk has only " + Figures.bytes(disk.room()) + " to spare"
                    + (bytes > 0 ? " for about " + Figures.bytes(bytes) + " of keys and history" : "")
                    + ", so nothing was written: free some space, or write less");
        }
        if (bytes >= (double) limit) { // a full store does not even get the marker
            throw new BenchException("the run would add about " + Figures.bytes(bytes)
                    + " of keys and history, and only " + Figures.bytes(limit) + " are free below " + PERCENT_MAX
                    + " % of the quota of " + Figures.bytes(quota)
                    + ", so nothing was written: choose a shorter run, fewer keys or smaller values"
                    + (countsFreePages ? "; etcd also counts free pages, until it is defragmented" : ""));
        }
    }

    boolean tryWrite(long bytes) {
        if (reserved.addAndGet(bytes) + (countsFreePages ? COPIED_VALUES_MAX * bytes : 0)
                <= Math.min(limit, disk.limit())) {
            return true;
        }
        reserved.addAndGet(-bytes);
        return false;
    }

    void onWritten(long bytes) {
        written.add(bytes);
        writes.increment();
    }

    /**
     * Other runs spend the same space, so a run that writes fast also refreshes whenever it has written one percent of
     * the quota. While the store does not answer, the limit stays. A run that is not writing sends no request.
     */
    void onTick(long nowNs) {
        long writtenNow = written.sum();
        long writesNow = writes.sum();
        if (disk.isDue(writtenNow, nowNs)) {
            disk.onLook(target.metrics(), writtenNow, nowNs);
        }
        if (nowNs - refreshedNs >= REFRESH_NS) {
            if (quota > 0 && reserved.get() > writtenBefore) {
                look().ifPresent(used -> limit = writtenBefore + room(used, writesBefore));
            }
            refreshedNs = nowNs;
            writtenBefore = writtenNow;
            writesBefore = writesNow;
        } else if (quota > 0 && reserved.get() - reservedAtLook > quota / 100) {
            look().ifPresent(used -> limit = Math.min(limit, written.sum() + room(used, writesNow)));
        }
    }

    private OptionalLong look() {
        reservedAtLook = reserved.get();
        return largest(readsStatus ? fromStatus() : fromMetrics(target.metrics()));
    }

    private OptionalLong largest(List<Store.Space> known) {
        return known.stream()
                .mapToLong(countsFreePages ? Store.Space::fileLength : Store.Space::used)
                .max();
    }

    /** The store's size does not show the tombstones that the clean-up will add. */
    private long room(long used, long writeCount) {
        long tombstones = Math.min(footprint.keys(), writeCount) * Permit.tombstoneBytes(footprint.keyLength());
        return Math.max(0, quota / 100 * PERCENT_MAX - used - excess - tombstones);
    }

    private List<Store.Space> fromStatus() {
        try {
            return List.of(target.store().space());
        } catch (BenchException e) {
            return List.of(); // some servers show it only to root, and the load reports an outage
        }
    }

    private static List<Store.Space> fromMetrics(Map<String, ScrapedMetrics> pages) {
        return pages.values().stream()
                .filter(page -> page.value(USED) > 0)
                .map(page ->
                        new Store.Space((long) page.value(USED), (long) page.value(FILE), (long) page.value(QUOTA)))
                .toList();
    }
}
