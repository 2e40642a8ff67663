package io.stele.perf.versus;

import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.platform.DeviceWrites;
import io.stele.perf.platform.DirectoryLength;
import io.stele.perf.versus.ClusterLoad.Measured;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Overwrites keys at a fixed rate while old revisions are compacted, as Kubernetes does, and measures what that costs
 * one member. The servers run one at a time.
 */
@Command(
        name = "churn",
        description = {
            "Loads one member of Stele and of etcd in turn, overwrites its keys at a fixed rate and compacts.",
            "Reports bytes written, directory size, memory, CPU, latency and the restart after kill -9.",
            "Needs Linux. Bytes written are those of the whole device, so keep the machine quiet. Rows:",
            "  uniform   every key is equally likely",
            "  skewed    key n is chosen with a probability of about 1/n",
            "  mixed     values of 100 B to 200 KB, each doubling equally likely",
            "Takes about 15 minutes by default. Exits with 1 if a request failed."
        })
public final class ChurnSuite extends Suite<ChurnSuite.Row> {
    /** How keys and value lengths are distributed. */
    enum Row {
        UNIFORM,
        SKEWED,
        MIXED
    }

    private static final int KEY_LENGTH = 32;
    private static final int MIXED_LENGTH_MIN = 100;
    private static final int MIXED_LENGTH_MAX = 200_000;

    private static final int CLIENTS = 64;
    private static final int CHECKED_GETS = 2_000;
    private static final Pattern WRITTEN = Pattern.compile("stele_disk_written_bytes_total\\{cause=\"(\\w+)\"} (\\d+)");

    private long seed;

    @Option(names = "--keys", paramLabel = "N", description = "Keys to load. Default: ${DEFAULT-VALUE}")
    private long keyCount = 100_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value, except in the mixed row. Default: ${DEFAULT-VALUE}")
    private int valueSize = 10_000;

    @Option(
            names = "--value-size-max",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Values then have any size from --value-size to this.")
    private Integer valueSizeMax;

    @Option(
            names = "--history",
            paramLabel = "N",
            description = "Revisions that each compaction keeps. Default: ${DEFAULT-VALUE}")
    private long history = 20_000;

    @Option(names = "--rate", paramLabel = "N", description = "Overwrites per second. Default: ${DEFAULT-VALUE}")
    private long rate = 1_000;

    @Option(names = "--interval", paramLabel = "TIME", description = "Time between compactions. Default: 20s")
    private Duration interval = Duration.ofSeconds(20);

    @Option(
            names = "--warm-up-cycles",
            paramLabel = "N",
            description = "Unmeasured intervals. Default: ${DEFAULT-VALUE}")
    private int warmUpCycles = 2;

    @Option(names = "--cycles", paramLabel = "N", description = "Measured intervals. Default: ${DEFAULT-VALUE}")
    private int cycles = 4;

    @Option(names = "--native", description = "Drive Stele over its native protocol. Default: gRPC for both")
    private boolean isNative;

    public ChurnSuite() {
        super(Row.class);
    }

    @Override
    void check() {
        valueSizeMax = valueSizeMax == null ? valueSize : valueSizeMax;
        require(
                keyCount > 0 && rate > 0 && cycles > 0 && valueSize > 0 && interval.toMillis() > 0,
                "--keys, --rate, --cycles, --value-size and --interval must be positive");
        require(history >= 0 && warmUpCycles >= 0, "--history and --warm-up-cycles must not be negative");
        require(
                valueSize <= valueSizeMax && valueSizeMax <= VALUE_SIZE_MAX,
                "--value-size must be at most --value-size-max, and both at most " + VALUE_SIZE_MAX);
    }

    @Override
    void run() throws IOException, InterruptedException {
        for (Row row : rows) {
            for (Side side : sides) {
                seed = 0;
                runner.withCluster(side, 1, cluster -> {
                    String label = row.name().toLowerCase(Locale.ROOT) + ": ";
                    churn(cluster, keysOf(row), label);
                    restart(cluster, keysOf(row), label);
                });
            }
        }
    }

    private LoadKeys keysOf(Row row) {
        boolean isMixed = row == Row.MIXED;
        LoadKeys keys = LoadKeys.hashed("bench/", KEY_LENGTH, keyCount, isMixed ? MIXED_LENGTH_MAX : valueSizeMax, 1)
                .withValuesFrom(isMixed ? MIXED_LENGTH_MIN : valueSize);
        return row == Row.SKEWED ? keys.skewed() : keys;
    }

    private void churn(BenchCluster cluster, LoadKeys keys, String label) throws IOException, InterruptedException {
        Side side = cluster.side();
        try (ClusterLoad load = new ClusterLoad(cluster, isNative, board);
                GrpcCalls calls = cluster.calls()) {
            load.connect(keys);
            Measured loaded = load.run(Phase.load(keys, CLIENTS, ++seed));
            board.add(side, label + "load", Unit.RATE, loaded.result().throughput(), loaded.cpuNsPerRequest());
            if (history > 0) {
                load.run(ClusterLoad.counted(Operation.PUT, keys, CLIENTS, history, ++seed));
            }
            runCycles(load, calls, keys, warmUpCycles);

            DeviceWrites device = new DeviceWrites(cluster.dataDirectory(0));
            double writtenBefore = device.bytes();
            Map<String, Long> causesBefore = writtenByCause(cluster);
            Totals totals = runCycles(load, calls, keys, cycles);
            Map<String, Long> causes = writtenByCause(cluster);
            double written = device.bytes() - writtenBefore;

            board.add(side, label + "bytes written per byte put", Unit.NUMBER, written / (double) totals.putBytes);
            causes.forEach((cause, bytes) -> {
                double share = (double) (bytes - causesBefore.get(cause)) / (double) totals.putBytes;
                board.add(side, label + "of these, " + cause, Unit.NUMBER, share);
            });
            long directoryBytes = DirectoryLength.of(cluster.dataDirectory(0)).bytes();
            board.add(side, label + "data directory", Unit.BYTES, (double) directoryBytes);
            board.add(side, label + "peak held memory", Unit.BYTES, (double) cluster.memoryBytes());
            double cpuNs =
                    (double) totals.cpuNs / (double) (totals.early.getTotalCount() + totals.late.getTotalCount());
            board.add(side, label + "CPU per put", Unit.TIME, cpuNs);
            board.add(side, label + "p99 just after a compaction", Unit.TIME, p99(totals.early));
            board.add(side, label + "p99 otherwise", Unit.TIME, p99(totals.late));
        }
    }

    /** Each cycle ends with a compaction. Its first quarter therefore runs beside the previous one's work. */
    private Totals runCycles(ClusterLoad load, GrpcCalls calls, LoadKeys keys, int count) throws InterruptedException {
        Totals totals = new Totals();
        long quarterNs = interval.toNanos() / 4;
        for (int cycle = 0; cycle < count; cycle++) {
            totals.add(load.run(overwrites(keys, quarterNs)), totals.early);
            totals.add(load.run(overwrites(keys, 3 * quarterNs)), totals.late);
            calls.compactKeeping(history);
        }
        return totals;
    }

    private Phase overwrites(LoadKeys keys, long durationNs) {
        return new Phase(Mix.of(Operation.PUT), keys, CLIENTS, 0, durationNs, rate, false, false, 0, ++seed);
    }

    private void restart(BenchCluster cluster, LoadKeys keys, String label) throws IOException, InterruptedException {
        cluster.close();
        long beginNs = System.nanoTime();
        cluster.launch();
        try (GrpcCalls calls = cluster.calls();
                ClusterLoad load = new ClusterLoad(cluster, isNative, board)) {
            long count = calls.count(keys);
            board.add(
                    cluster.side(), label + "restart after kill -9", Unit.TIME, (double) (System.nanoTime() - beginNs));
            requireAllKeys(cluster, keys, count);
            load.run(ClusterLoad.counted(Operation.GET, keys, CLIENTS, CHECKED_GETS, ++seed));
        }
    }

    /** Empty for a server without these metrics. */
    private static Map<String, Long> writtenByCause(BenchCluster cluster) throws IOException {
        URI metrics = URI.create("http://" + cluster.memberEndpoints().get(0) + "/metrics");
        Map<String, Long> causes = new LinkedHashMap<>();
        try (InputStream page = metrics.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            Matcher line = WRITTEN.matcher(new String(page.readAllBytes(), StandardCharsets.UTF_8));
            while (line.find()) {
                causes.put(line.group(1), Long.parseLong(line.group(2)));
            }
        }
        return causes;
    }

    private static double p99(Histogram latencies) {
        return (double) latencies.getValueAtPercentile(99);
    }

    private static final class Totals {
        final Histogram early = new Histogram(3);
        final Histogram late = new Histogram(3);
        long putBytes;
        long cpuNs;

        void add(Measured measured, Histogram latencies) {
            latencies.add(measured.result().all());
            putBytes += measured.result().counts().bytes();
            cpuNs += measured.cpuNs();
        }
    }
}
