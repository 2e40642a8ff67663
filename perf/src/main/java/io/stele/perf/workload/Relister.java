package io.stele.perf.workload;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.BesideLane;
import io.stele.perf.load.Clock;
import io.stele.perf.load.Companion;
import io.stele.perf.load.ErrorTally;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Operation;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Store;
import io.stele.perf.load.Target;
import java.util.List;

/**
 * Lists all keys periodically, in pages at one revision, as an API server does to fill its cache. Half a period later,
 * it may compact the store to that revision.
 */
public final class Relister implements Companion {
    private final Workload workload;
    private final LoadKeys keys;
    private final Target target;
    private final Clock clock;
    private final Clock.Repetition turns;
    private final BesideLane latencies = new BesideLane(Workload.RELIST_LANE);
    private volatile ErrorTally errors = new ErrorTally();
    private long turn;
    private long listedRevision;
    private long compactedRevision;

    /** Starts at once, and owns the target. */
    public Relister(Workload workload, LoadKeys keys, Target target, Clock clock) {
        this.workload = workload;
        this.keys = keys;
        this.target = target;
        this.clock = clock;
        turns = clock.every(workload.relists().period().toNanos() / 2, this::takeTurn);
    }

    private synchronized void takeTurn() {
        boolean lists = turn++ % 2 == 0;
        try {
            if (lists) {
                list();
            } else if (workload.relists().compacts() && listedRevision > compactedRevision) {
                compactedRevision = listedRevision;
                target.store().compact(listedRevision);
            }
        } catch (BenchException e) {
            errors.add((lists ? "relist: " : "compaction: ") + e.getMessage());
        }
    }

    private void list() {
        long beginNs = clock.nanoTime();
        String to = new String(keys.to(), ISO_8859_1);
        Store.Page page = target.store().page(new String(keys.from(), ISO_8859_1), to, workload.listLimit(), 0);
        listedRevision = page.revision();
        long count = page.keys().size();
        while (page.hasMore() && !page.keys().isEmpty()) {
            String next = page.keys().get(page.keys().size() - 1) + '\0';
            page = target.store().page(next, to, workload.listLimit(), listedRevision);
            count += page.keys().size();
        }
        latencies.record(clock.nanoTime() - beginNs);
        if (count < keys.keyCount()
                && workload.mix().needsData()
                && !workload.mix().has(Operation.DELETE)) {
            throw new BenchException("keys were missing");
        }
    }

    @Override
    public List<BesideLane> lanes() {
        return List.of(latencies);
    }

    @Override
    public void begin(boolean hasOthers) {
        latencies.reset();
        errors = new ErrorTally();
    }

    /** Waits for a list that is under way. */
    @Override
    public synchronized PhaseResult addTo(PhaseResult result) {
        return result.withErrors(errors.reasons());
    }

    @Override
    public void close() {
        try (target) {
            turns.close();
        }
    }
}
