package io.stele.perf.guard;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.Store;
import io.stele.perf.load.Target;
import io.stele.perf.report.Figures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * The bytes that a run may still write. Each write is charged an estimate at once. Each refresh replaces the estimates
 * of older writes with the store's real size, and so also follows other writers and compactions.
 */
final class QuotaBudget {
    private static final int QUOTA_PERCENT_MAX = 80;
    private static final String QUOTA = "etcd_server_quota_backend_bytes";
    private static final String USED = "etcd_mvcc_db_total_size_in_use_in_bytes";

    private final Target target;
    private final long quota;
    private final boolean readsStatus;
    private final AtomicLong reserved = new AtomicLong();
    private final LongAdder written = new LongAdder();

    /** A store's size lags behind its writes, so it is trusted for those before the previous refresh. */
    private long writtenBefore;

    private volatile long limit = Long.MAX_VALUE;

    QuotaBudget(Target target, Consumer<String> notes) {
        this.target = target;
        List<Store.Space> known = new ArrayList<>(fromStatus());
        readsStatus = !known.isEmpty();
        known.addAll(fromMetrics());
        quota = known.stream()
                .mapToLong(Store.Space::quota)
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(0);
        if (quota == 0) {
            notes.accept("the store reports no quota in its status or metrics, so its space does not limit this run");
        }
        update(known);
    }

    void require(double bytes) {
        if (bytes > (double) limit) {
            throw new BenchException("the run would add about " + Figures.bytes(bytes)
                    + " of keys and history, and only " + Figures.bytes(limit) + " are free below " + QUOTA_PERCENT_MAX
                    + " % of the quota of " + Figures.bytes(quota)
                    + ", so nothing was written: choose a shorter run, fewer keys or smaller values");
        }
    }

    boolean tryWrite(long bytes) {
        if (reserved.addAndGet(bytes) <= limit) {
            return true;
        }
        reserved.addAndGet(-bytes);
        return false;
    }

    void onWritten(long bytes) {
        written.add(bytes);
    }

    /** While the store does not answer, the limit stays. A run that is not writing sends no request. */
    void refresh() {
        long writtenNow = written.sum();
        if (quota > 0 && reserved.get() > writtenBefore) {
            update(readsStatus ? fromStatus() : fromMetrics());
        }
        writtenBefore = writtenNow;
    }

    private void update(List<Store.Space> known) {
        if (quota > 0) {
            known.stream()
                    .mapToLong(Store.Space::used)
                    .max()
                    .ifPresent(used -> limit = writtenBefore + Math.max(0, quota / 100 * QUOTA_PERCENT_MAX - used));
        }
    }

    private List<Store.Space> fromStatus() {
        try {
            return List.of(target.store().space());
        } catch (BenchException e) {
            return List.of(); // some servers show it only to root, and the load reports an outage
        }
    }

    private List<Store.Space> fromMetrics() {
        return target.metrics().values().stream()
                .filter(page -> page.value(USED) > 0)
                .map(page -> new Store.Space((long) page.value(USED), (long) page.value(QUOTA)))
                .toList();
    }
}
