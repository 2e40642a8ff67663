package io.stele.perf.cli;

import io.stele.perf.dev.space.SpaceRun;
import io.stele.perf.guard.Reservation;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.LoadRunner;
import io.stele.perf.load.Permit;
import io.stele.perf.load.SystemClock;
import io.stele.perf.load.Target;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.report.Figures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele-bench space}: whether disk space comes back by itself while the store serves. */
@Command(
        name = "space",
        description = {
            "Measures how fast disk space is reclaimed after deletes and compaction.",
            "Loads and overwrites keys, deletes nine in ten, compacts, and then applies a light put load.",
            "Exits with 1 if the directory does not shrink to --ratio within --within, or if a put exceeds",
            "--put-max while a plain fsync on the same disk does not.",
            "Needs a new node or --whole-store; etcd needs a --quota-backend-bytes of 8 GiB."
        })
final class SpaceCommand extends GuardedCommand {
    private static final int KEPT_OF = 10;
    private static final int CONNECTIONS_MAX = 8;
    private static final String PREFIX = "space/";

    @Option(
            names = "--data-dir",
            required = true,
            paramLabel = "DIR",
            description = "The node's data directory, whose size is measured.")
    private Path dataDir;

    @Option(
            names = "--target",
            paramLabel = "stele|etcd",
            description = "Protocol: stele (native) or etcd (gRPC). Default: ${DEFAULT-VALUE}")
    private String target = "stele";

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT",
            converter = EndpointConverter.class,
            description = "The node. Default: ${DEFAULT-VALUE}")
    private String endpoint = "127.0.0.1:2379";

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
            names = "--progress",
            paramLabel = "auto|always|never",
            description = "Show a progress line. Default: ${DEFAULT-VALUE}")
    private String progress = "auto";

    @Option(
            names = Reservation.WHOLE_STORE_FLAG,
            description = "Run on a store that has been used, and discard the history of all its keys.")
    private boolean compactsAny;

    @Mixin
    private AccessOptions access;

    @Override
    int run() throws IOException, InterruptedException {
        check();
        int connections = Math.min(CONNECTIONS_MAX, inFlight);
        LoadKeys keys = new LoadKeys(PREFIX, 32, keyCount, valueSize, 1);
        var plan = new SpaceRun.Plan(dataDir, overwrites, inFlight, rate, ratio, within.toSeconds(), 1);
        ProgressLine live = console().progress(progress);
        live.begin("space " + target);
        try (Target opened = console().targets().open(target, List.of(endpoint), access.toAccess(), connections, 1)) {
            print("space " + opened.describe() + ": " + Figures.count(keyCount) + " keys of " + keys.keyLength()
                    + " B, values of " + valueSize + " B");
            if (!compactsAny) {
                Reservation.requireNew(
                        opened,
                        "this command compacts the whole store, which " + Reservation.WHOLE_STORE_FLAG + " allows");
            }
            double bytes = (overwrites > 0 ? 2.0 : 1.0) * keyCount * Permit.storedBytes(keys.keyLength(), valueSize);
            StoreFootprint footprint =
                    new StoreFootprint(PREFIX, false, LoadKeys.shape(keys.keyLength() - PREFIX.length()), 0, bytes);
            try (Reservation reservation = reserve(opened, footprint);
                    LoadRunner runner = new LoadRunner(opened::connect, connections, new SystemClock(), reservation)) {
                return verdict(new SpaceRun(opened, runner, keys, plan, live, this::print).run());
            }
        } finally {
            live.end();
        }
    }

    private int verdict(SpaceRun.Outcome outcome) {
        boolean isSlow = putMax != null && outcome.ownPutNs() > putMax.toNanos();
        print(String.format(
                Locale.ROOT,
                "%s × live bytes %s %.1f s (wanted: %s within %d s)",
                Figures.count(Math.rint(outcome.ratio() * 100) / 100),
                outcome.reached() ? "after" : "still after",
                outcome.seconds(),
                ratio,
                within.toSeconds()));
        print(String.format(
                Locale.ROOT,
                "slowest put %s%s where the disk was not as slow itself, of all %s; slowest plain fsync %s, "
                        + "afterwards %s",
                Figures.time(outcome.ownPutNs()),
                putMax == null ? "" : " (wanted: " + Figures.time(putMax.toNanos()) + ")",
                Figures.time(outcome.putNs()),
                Figures.time(outcome.fsyncNs()),
                Figures.time(outcome.restNs())));
        return outcome.reached() && !isSlow ? 0 : 1;
    }

    private void check() {
        require(
                target.equals("stele") || target.equals("etcd"),
                "--target must be stele or etcd, not '" + target + "'");
        require(Files.isDirectory(dataDir), "--data-dir is not a directory: " + dataDir);
        require(keyCount >= KEPT_OF && keyCount % KEPT_OF == 0, "--keys must be a multiple of 10, not " + keyCount);
        require(keyCount <= 1_000_000_000L, "--keys must be 1000000000 or less, not " + keyCount);
        require(valueSize <= 1 << 20, "--value-size must be 1 MiB or less, not " + valueSize);
        require(overwrites >= 0, "--overwrites must be 0 or more, not " + overwrites);
        require(inFlight >= 1 && inFlight <= 4096, "--in-flight must be between 1 and 4096, not " + inFlight);
        require(rate >= 1 && rate <= 1_000_000, "--rate must be between 1 and 1000000, not " + rate);
        require(ratio > 0, "--ratio must be above 0, not " + ratio);
        require(
                List.of("auto", "always", "never").contains(progress),
                "--progress must be auto, always or never, not '" + progress + "'");
    }
}
