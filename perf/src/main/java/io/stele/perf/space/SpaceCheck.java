package io.stele.perf.space;

import io.stele.perf.check.Check;
import io.stele.perf.guard.Reservation;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.LoadRunner;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.SystemClock;
import io.stele.perf.load.Target;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.option.Usage;
import io.stele.perf.platform.DirectoryLength;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Checks that a store releases disk space while it serves. Loads keys, overwrites them several times, deletes nine in
 * ten, compacts, and then watches the directory under a light load of puts.
 *
 * <p>Live bytes are the keys and values that the store must keep: the newest versions, and those that the light load
 * has overwritten since the last compaction.
 */
@Command(
        name = "space",
        description = {
            "Measures how fast disk space is reclaimed after deletes and compaction.",
            "Loads and overwrites keys, deletes nine in ten, compacts, and then applies a light put load.",
            "Exits with 1 if the directory does not shrink to --ratio within --within, or if a put exceeds --put-max.",
            "Needs a new node or --whole-store, and uses no context unless --context names it.",
            "etcd needs a --quota-backend-bytes of 8 GiB."
        })
public final class SpaceCheck extends Check {
    private static final String PREFIX = "space/";
    private static final int KEY_LENGTH = 32;
    private static final int KEPT_OF = 10;
    private static final int CONNECTIONS_MAX = 8;
    private static final int LIGHT_SLOTS = 256;

    @Option(
            names = "--data-dir",
            required = true,
            paramLabel = "DIR",
            description = "The node's data directory, whose size is measured.")
    private Path dataDir;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Number of keys, a multiple of 10. Default: ${DEFAULT-VALUE}")
    private long keyCount = 1_000_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value. Default: 1KiB")
    private int valueSize = 1024;

    @Option(
            names = "--overwrites",
            paramLabel = "N",
            description = "Times to overwrite every key. Default: ${DEFAULT-VALUE}")
    private int overwrites = 5;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Concurrent requests while loading and deleting. Default: ${DEFAULT-VALUE}")
    private int inFlight = 256;

    @Option(names = "--rate", paramLabel = "N", description = "Background puts per second. Default: ${DEFAULT-VALUE}")
    private long rate = 200;

    @Option(
            names = "--ratio",
            paramLabel = "N",
            description =
                    "Target directory size per live byte, less fixed WAL files and ballast. Default: ${DEFAULT-VALUE}")
    private double ratio = 1.3;

    @Option(names = "--within", paramLabel = "TIME", description = "Time allowed to reach --ratio. Default: 60s")
    private Duration within = Duration.ofSeconds(60);

    @Option(names = "--put-max", paramLabel = "TIME", description = "Highest put latency allowed. Default: no limit")
    private Duration putMax;

    @Option(
            names = Reservation.WHOLE_STORE_FLAG,
            description = "Run on a store that has been used, and discard the history of all its keys.")
    private boolean compactsAny;

    private LoadRunner runner;
    private long putCount;
    private long slowestPutNs;
    private double seconds;

    /** Without the WAL's fixed part and the ballast. */
    private double lastRatio;

    /** It discards history, so no forgotten context may point it at a cluster. */
    @Override
    public boolean followsContext() {
        return false;
    }

    @Override
    public void checkOptions(int members) {
        Usage.require(members == 0, "space measures a running member, and takes no --members");
        Usage.require(Files.isDirectory(dataDir), "--data-dir is not a directory: " + dataDir);
        Usage.require(keyCount % KEPT_OF == 0, "--keys must be a multiple of 10, not " + keyCount);
        Usage.between("--keys", keyCount, KEPT_OF, 1_000_000_000L);
        Usage.between("--value-size", valueSize, 0, 1 << 20);
        Usage.between("--overwrites", overwrites, 0, Long.MAX_VALUE);
        Usage.between("--in-flight", inFlight, 1, 4096);
        Usage.between("--rate", rate, 1, 1_000_000);
        Usage.require(ratio > 0, "--ratio must be above 0, not " + ratio);
    }

    @Override
    public StoreFootprint footprint(Target target) {
        if (!compactsAny) {
            Reservation.requireNew(
                    target, "this command compacts the whole store, which " + Reservation.WHOLE_STORE_FLAG + " allows");
        }
        double bytes = (overwrites > 0 ? 2.0 : 1.0) * keyCount * Permit.storedBytes(KEY_LENGTH, valueSize);
        return new StoreFootprint(PREFIX, false, LoadKeys.shape(KEY_LENGTH - PREFIX.length()), 0, bytes);
    }

    @Override
    protected void offer() throws IOException, InterruptedException {
        LoadKeys keys = new LoadKeys(PREFIX, KEY_LENGTH, keyCount, valueSize, 1);
        int connections = Math.min(CONNECTIONS_MAX, inFlight);
        runner =
                closeLater(new LoadRunner(subject.target()::connect, connections, new SystemClock(), subject.permit()));
        runner.connect(keys);
        step("load", Phase.load(keys, inFlight, 1));
        if (DirectoryLength.of(dataDir).bytes() < keyCount * (KEY_LENGTH + valueSize)) {
            throw new BenchException("--data-dir is not the member's: " + dataDir + " is smaller than the loaded keys");
        }
        for (int i = 1; i <= overwrites; i++) {
            step("overwrite " + i, Phase.load(keys, inFlight, 1));
            subject.target().store().compact();
        }
        step("delete", Phase.load(Operation.DELETE, keys.allButOneOf(KEPT_OF), inFlight, 1));
        LoadKeys kept = keys.oneOf(KEPT_OF);
        if (runner.count(keys) != kept.keyCount()) {
            throw new BenchException(
                    "there are " + runner.count(keys) + " keys after deleting, not " + kept.keyCount());
        }
        subject.target().store().compact();
        long beginNs = System.nanoTime();
        for (look(kept, beginNs); lastRatio > ratio && seconds < (double) within.toSeconds(); look(kept, beginNs)) {
            // Latency counts from the send, because a late pacer is not the store's fault.
            Histogram puts = send("puts", Phase.paced(kept, LIGHT_SLOTS, rate, Duration.ofSeconds(1), putCount))
                    .service();
            putCount += puts.getTotalCount();
            slowestPutNs = Math.max(slowestPutNs, puts.getMaxValue());
        }
    }

    private PhaseResult send(String name, Phase phase) throws InterruptedException {
        PhaseResult result = runner.run(phase, PhaseListener.NONE);
        if (result.errorCount() > 0) {
            throw new BenchException(
                    name + ": " + String.join("; ", result.errors().keySet()));
        }
        return result;
    }

    private void step(String name, Phase phase) throws IOException, InterruptedException {
        PhaseResult result = send(name, phase);
        subject.progress()
                .accept(String.format(
                        Locale.ROOT,
                        "%-12s %s operations in %.1f s, %s/s, slowest %s; directory %s",
                        name,
                        Figures.count(phase.total()),
                        result.seconds(),
                        Figures.count(result.throughput()),
                        Figures.time(result.all().getMaxValue()),
                        Figures.bytes(DirectoryLength.of(dataDir).bytes())));
    }

    private void look(LoadKeys kept, long beginNs) throws IOException {
        DirectoryLength directory = DirectoryLength.of(dataDir);
        long live = (kept.keyCount() + putCount) * (KEY_LENGTH + valueSize);
        seconds = (System.nanoTime() - beginNs) / 1e9;
        lastRatio = (double) directory.withoutFixed() / live;
        subject.progress()
                .accept(String.format(
                        Locale.ROOT,
                        "%5.1f s  live %s; directory %s = %.2f ×; without fixed WAL files and reserve %s = %.2f ×",
                        seconds,
                        Figures.bytes(live),
                        Figures.bytes(directory.bytes()),
                        (double) directory.bytes() / live,
                        Figures.bytes(directory.withoutFixed()),
                        lastRatio));
    }

    @Override
    protected void report(Findings findings) {
        if (supervisor.isStopped()) {
            return;
        }
        String size = String.format(
                Locale.ROOT,
                "%.2f × live bytes %s %.1f s (wanted: %s within %d s)",
                lastRatio,
                lastRatio > ratio ? "still after" : "after",
                seconds,
                ratio,
                within.toSeconds());
        findings.figure("slowest put", putCount == 0 ? Figures.NONE : Figures.time(slowestPutNs));
        if (lastRatio > ratio) {
            findings.violation(size);
        } else {
            findings.figure("directory", size);
        }
        if (putMax != null && slowestPutNs > putMax.toNanos()) {
            findings.violation("a put took longer than " + Figures.time(putMax.toNanos()));
        }
    }
}
