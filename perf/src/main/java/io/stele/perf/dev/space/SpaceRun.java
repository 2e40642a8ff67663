package io.stele.perf.dev.space;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.DiskWatch;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.LoadRunner;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Target;
import io.stele.perf.platform.DirectoryLength;
import io.stele.perf.report.Figures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/**
 * Checks that a store releases disk space while it serves. Loads keys, overwrites them several times, deletes nine in
 * ten, compacts, and then watches the directory under a light load of puts.
 *
 * <p>Live bytes are the keys and values that the store must keep: the newest versions, and those that the light load
 * has overwritten since the last compaction.
 */
public final class SpaceRun {
    private static final int KEPT_OF = 10;
    private static final int LIGHT_SLOTS = 256;
    private static final long SECOND_NS = 1_000_000_000;
    private static final int REST_SECONDS_MAX = 30;

    /**
     * The settings of a space run.
     *
     * @param overwrites how often every key is overwritten.
     * @param slots concurrent operations while loading, overwriting and deleting.
     * @param rate puts per second while watching the directory.
     * @param ratio directory bytes per live byte at which the space counts as released.
     * @param seconds how long to wait for that.
     */
    public record Plan(Path dataDir, int overwrites, int slots, long rate, double ratio, long seconds, long seed) {}

    /**
     * The outcome of a space run.
     *
     * @param seconds from the compaction until the ratio was reached or the time was over.
     * @param ratio at the end, without the WAL's fixed part and the ballast.
     * @param putNs the slowest put meanwhile.
     * @param ownPutNs the slowest put of the seconds in which no plain fsync of the same disk took half as long.
     * @param fsyncNs the slowest plain fsync meanwhile.
     * @param restNs the slowest plain fsync in an equally long time afterwards, without load.
     */
    public record Outcome(
            double seconds, double ratio, boolean reached, long putNs, long ownPutNs, long fsyncNs, long restNs) {}

    private final Target target;
    private final LoadRunner runner;
    private final LoadKeys keys;
    private final Plan plan;
    private final PhaseListener progress;
    private final Consumer<String> lines;

    public SpaceRun(
            Target target,
            LoadRunner runner,
            LoadKeys keys,
            Plan plan,
            PhaseListener progress,
            Consumer<String> lines) {
        this.target = target;
        this.runner = runner;
        this.keys = keys;
        this.plan = plan;
        this.progress = progress;
        this.lines = lines;
    }

    public Outcome run() throws IOException, InterruptedException {
        runner.connect(keys);
        fill("load");
        for (int i = 1; i <= plan.overwrites(); i++) {
            fill("overwrite " + i);
            target.store().compact();
        }
        LoadKeys deleted = keys.allButOneOf(KEPT_OF);
        step(
                "delete",
                new Phase(
                        Mix.of(Operation.DELETE),
                        deleted,
                        plan.slots(),
                        deleted.keyCount(),
                        0,
                        0,
                        true,
                        false,
                        0,
                        plan.seed()));
        LoadKeys kept = keys.oneOf(KEPT_OF);
        if (runner.count(keys) != kept.keyCount()) {
            throw new BenchException(
                    "there are " + runner.count(keys) + " keys after deleting, not " + kept.keyCount());
        }
        target.store().compact();
        return watch(kept);
    }

    private void fill(String name) throws IOException, InterruptedException {
        step(name, Phase.load(keys, plan.slots(), plan.seed()));
    }

    private void step(String name, Phase phase) throws IOException, InterruptedException {
        PhaseResult result = runner.run(phase, progress);
        if (result.errorCount() > 0) {
            throw new BenchException(
                    name + ": " + String.join("; ", result.errors().keySet()));
        }
        lines.accept(String.format(
                Locale.ROOT,
                "%-12s %s operations in %.1f s, %s/s, slowest %s; directory %s",
                name,
                Figures.count(phase.total()),
                result.seconds(),
                Figures.count(result.throughput()),
                Figures.time(result.all().getMaxValue()),
                Figures.bytes(DirectoryLength.of(plan.dataDir()).bytes())));
    }

    private Outcome watch(LoadKeys kept) throws IOException, InterruptedException {
        try (DiskWatch disk = DiskWatch.begin(plan.dataDir().toAbsolutePath().getParent())) {
            return watch(kept, disk);
        }
    }

    private Outcome watch(LoadKeys kept, DiskWatch disk) throws IOException, InterruptedException {
        long pair = (long) kept.keyLength() + kept.valueLength();
        long beginNs = System.nanoTime();
        Histogram puts = new Histogram(3);
        long ownPutNs = 0;
        long fsyncNs = 0;
        lines.accept(
                "compacted; live bytes " + Figures.bytes(kept.keyCount() * pair) + ", puts at " + plan.rate() + "/s");
        while (true) {
            DirectoryLength directory = DirectoryLength.of(plan.dataDir());
            double seconds = (System.nanoTime() - beginNs) / 1e9;
            long live = (kept.keyCount() + puts.getTotalCount()) * pair;
            double ratio = (double) directory.withoutFixed() / live;
            lines.accept(String.format(
                    Locale.ROOT,
                    "%5.1f s  live %s; directory %s = %.2f ×; without fixed WAL files and reserve %s = %.2f ×; "
                            + "slowest put %s, plain fsync %s",
                    seconds,
                    Figures.bytes(live),
                    Figures.bytes(directory.bytes()),
                    (double) directory.bytes() / live,
                    Figures.bytes(directory.withoutFixed()),
                    ratio,
                    Figures.time(puts.getMaxValue()),
                    Figures.time(fsyncNs)));
            boolean reached = ratio <= plan.ratio();
            if (reached || seconds >= plan.seconds()) {
                TimeUnit.MILLISECONDS.sleep((long) (1000 * Math.min(seconds, REST_SECONDS_MAX)));
                return new Outcome(seconds, ratio, reached, puts.getMaxValue(), ownPutNs, fsyncNs, disk.slowestNs());
            }
            Histogram second = aSecondOfPuts(kept);
            long slowestFsyncNs = disk.slowestNs();
            if (slowestFsyncNs < second.getMaxValue() / 2) {
                ownPutNs = Math.max(ownPutNs, second.getMaxValue());
            }
            fsyncNs = Math.max(fsyncNs, slowestFsyncNs);
            puts.add(second);
        }
    }

    /** Latency counts from the send, because a late pacer is not the store's fault. */
    private Histogram aSecondOfPuts(LoadKeys kept) throws InterruptedException {
        Phase light = new Phase(
                Mix.of(Operation.PUT),
                kept,
                LIGHT_SLOTS,
                0,
                SECOND_NS,
                plan.rate(),
                false,
                false,
                0,
                System.nanoTime());
        PhaseResult result = runner.run(light, PhaseListener.NONE);
        if (result.errorCount() > 0) {
            throw new BenchException(
                    "puts failed: " + String.join("; ", result.errors().keySet()));
        }
        return result.service();
    }
}
