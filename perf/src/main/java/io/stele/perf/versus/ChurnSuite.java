package io.stele.perf.versus;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.KeySpace;
import io.stele.perf.load.Phase;
import io.stele.perf.load.Scenario;
import io.stele.perf.space.DirectoryLength;
import io.stele.perf.versus.ClusterLoad.Measured;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/**
 * Overwrites keys at a fixed rate while old revisions are compacted, as Kubernetes does, and measures what that costs
 * one member. The servers run one at a time.
 */
public final class ChurnSuite {
    private static final int CLIENTS = 64;
    private static final int CHECKED_GETS = 2_000;
    private static final Pattern WRITTEN = Pattern.compile("stele_disk_written_bytes_total\\{cause=\"(\\w+)\"} (\\d+)");

    private final ChurnPlan plan;
    private final List<Side> sides;
    private final ComparisonRunner runner;
    private final Scoreboard board;
    private long seed;

    public ChurnSuite(ChurnPlan plan, List<Side> sides, ComparisonRunner runner) {
        this.plan = plan;
        this.sides = sides;
        this.runner = runner;
        board = runner.board();
    }

    public void run() throws IOException, InterruptedException {
        for (ChurnPlan.Row row : plan.rows()) {
            for (Side side : sides) {
                seed = 0;
                runner.withCluster(side, 1, cluster -> {
                    String label = row.name().toLowerCase(Locale.ROOT) + ": ";
                    churn(cluster, plan.keysOf(row), label);
                    restart(cluster, plan.keysOf(row), label);
                });
            }
        }
    }

    private void churn(BenchCluster cluster, KeySpace keys, String label) throws IOException, InterruptedException {
        Side side = cluster.side();
        try (ClusterLoad load = new ClusterLoad(cluster, plan.isNative(), board);
                GrpcCalls calls = new GrpcCalls(cluster.memberEndpoints().get(0))) {
            load.connect(keys);
            Measured loaded = load.run(Phase.load(keys, CLIENTS, ++seed));
            board.add(side, label + "load", Unit.RATE, loaded.result().throughput(), loaded.cpuNsPerRequest());
            if (plan.history() > 0) {
                load.run(ClusterLoad.counted(Scenario.PUT, keys, CLIENTS, plan.history(), ++seed));
            }
            runCycles(load, calls, keys, plan.warmUpCycles());

            DeviceWrites device = new DeviceWrites(cluster.dataDirectory(0));
            double writtenBefore = device.bytes();
            Map<String, Long> causesBefore = writtenByCause(cluster);
            Totals totals = runCycles(load, calls, keys, plan.cycles());
            Map<String, Long> causes = writtenByCause(cluster);
            double written = device.bytes() - writtenBefore;

            board.add(side, label + "bytes written per byte put", Unit.NUMBER, written / (double) totals.putBytes);
            causes.forEach((cause, bytes) -> {
                double share = (double) (bytes - causesBefore.get(cause)) / (double) totals.putBytes;
                board.add(side, label + "of these, " + cause, Unit.NUMBER, share);
            });
            long directoryBytes = DirectoryLength.of(cluster.dataDirectory(0)).bytes();
            board.add(side, label + "data directory", Unit.BYTES, (double) directoryBytes);
            board.add(side, label + "peak anonymous memory", Unit.BYTES, (double) cluster.memoryBytes());
            double cpuNs =
                    (double) totals.cpuNs / (double) (totals.early.getTotalCount() + totals.late.getTotalCount());
            board.add(side, label + "CPU per put", Unit.TIME, cpuNs);
            board.add(side, label + "p99 just after a compaction", Unit.TIME, p99(totals.early));
            board.add(side, label + "p99 otherwise", Unit.TIME, p99(totals.late));
        }
    }

    /** Each cycle ends with a compaction. Its first quarter therefore runs beside the previous one's work. */
    private Totals runCycles(ClusterLoad load, GrpcCalls calls, KeySpace keys, int count) throws InterruptedException {
        Totals totals = new Totals();
        long quarterNs = plan.interval().toNanos() / 4;
        for (int cycle = 0; cycle < count; cycle++) {
            totals.add(load.run(overwrites(keys, quarterNs)), totals.early);
            totals.add(load.run(overwrites(keys, 3 * quarterNs)), totals.late);
            calls.compactKeeping(plan.history());
        }
        return totals;
    }

    private Phase overwrites(KeySpace keys, long durationNs) {
        return new Phase(Scenario.PUT, keys, CLIENTS, 0, durationNs, plan.rate(), false, false, 0, 0, ++seed);
    }

    private void restart(BenchCluster cluster, KeySpace keys, String label) throws IOException, InterruptedException {
        cluster.close();
        long beginNs = System.nanoTime();
        cluster.launch();
        try (GrpcCalls calls = new GrpcCalls(cluster.memberEndpoints().get(0));
                ClusterLoad load = new ClusterLoad(cluster, plan.isNative(), board)) {
            long count = calls.count(keys);
            board.add(
                    cluster.side(), label + "restart after kill -9", Unit.TIME, (double) (System.nanoTime() - beginNs));
            if (count != keys.keyCount()) {
                throw new BenchException(
                        cluster.side().name() + " has " + count + " of " + keys.keyCount() + " keys after kill -9");
            }
            load.run(ClusterLoad.counted(Scenario.RANGE, keys, CLIENTS, CHECKED_GETS, ++seed));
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
            putBytes += measured.result().byteCount();
            cpuNs += measured.cpuNs();
        }
    }
}
