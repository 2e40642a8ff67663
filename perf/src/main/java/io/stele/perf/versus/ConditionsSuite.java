package io.stele.perf.versus;

import io.stele.harness.Program;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.process.MemberHosts;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Stele and etcd on hosts that are not ideal. A script that runs as root provides the slow disk and the networks. */
@Command(
        name = "conditions",
        description = {
            "Compares Stele and etcd over gRPC where the host or the network is bad. Select one row with --only:",
            "  busy-host     one member beside eight busy processes: puts, and a start after kill -9",
            "  cold-data     one member: gets of uncached 10 KB values, and 100 puts/s beside them",
            "  lossy-link, far-members, narrow-link",
            "                three members: 200 puts/s of 2 KB, then puts of 10 KB, 256 at a time",
            "Start all but busy-host with system-tests/bench/hard-conditions, which sets up the disk or network.",
            "Exits with 1 if Stele is further behind etcd than a row allows."
        })
public final class ConditionsSuite extends Suite<ConditionsSuite.Row> {
    enum Row {
        BUSY_HOST,
        COLD_DATA,
        LOSSY_LINK,
        FAR_MEMBERS,
        NARROW_LINK
    }

    /** A figure that must be no worse than a multiple of etcd's. */
    private record Floor(String label, Unit unit, double multiple) {}

    private static final int STEADY_LENGTH = 2048;
    private static final int LARGE_LENGTH = 10_000;
    private static final int SPINNERS = 8;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of each load and warm-up. Default: 12s")
    private Duration duration = Duration.ofSeconds(12);

    @Option(names = "--namespaces", paramLabel = "PREFIX", description = "Of the members' network namespaces.")
    private String namespaces;

    @Option(
            names = "--evict",
            paramLabel = "PROGRAM",
            description = "Takes a process ID and a directory, and drops its files from the page cache.")
    private String evict;

    private final Set<Floor> floors = new LinkedHashSet<>();

    public ConditionsSuite() {
        super(Row.class, 1, 200_000);
    }

    @Override
    void check() {
        require(!duration.isZero(), "--duration must be positive");
        require(rows.size() == 1, "select one row with --only");
        require(
                rows.contains(Row.BUSY_HOST) || (rows.contains(Row.COLD_DATA) ? evict : namespaces) != null,
                "start this row with system-tests/bench/hard-conditions");
    }

    @Override
    void run() throws IOException, InterruptedException {
        hosts = new MemberHosts(namespaces);
        // Warms this client up, or the first server would pay for that.
        withCluster(sides.get(0), 1, cluster -> send(cluster, saturating(256, 64)));
        switch (rows.iterator().next()) {
            case BUSY_HOST -> onNewClusters(1, this::measureBusyHost);
            case COLD_DATA -> onNewClusters(1, this::measureColdData);
            case LOSSY_LINK, FAR_MEMBERS -> onNewClusters(3, cluster -> measureNetwork(cluster, 1));
            case NARROW_LINK -> onNewClusters(3, cluster -> measureNetwork(cluster, 0.9));
        }
        if (sides.size() > 1 && !sides.get(1).isStele()) {
            floors.forEach(floor -> board.require(sides.get(0), floor.label, floor.unit, floor.multiple));
        }
    }

    private void measureBusyHost(BenchCluster cluster) throws IOException, InterruptedException {
        send(cluster, saturating(256, 256));
        send(cluster, saturating(STEADY_LENGTH, 64));
        List<Process> spinners = new ArrayList<>();
        try {
            while (spinners.size() < SPINNERS) { // each ends with this process at the latest
                spinners.add(new ProcessBuilder("sh", "-c", "while kill -0 $PPID; do :; done").start());
            }
            addLatency(
                    cluster,
                    "500 puts/s",
                    send(cluster, paced(keys(STEADY_LENGTH), 500)).result(),
                    1.2);
            add(
                    cluster,
                    new Floor("saturating puts", Unit.RATE, 1.2),
                    send(cluster, saturating(STEADY_LENGTH, 64)).result().throughput());
            cluster.close();
            add(cluster, new Floor("ready after kill -9", Unit.TIME, 2), (double) cluster.launch());
            addLatency(
                    cluster,
                    "then 200 puts/s",
                    send(cluster, paced(keys(STEADY_LENGTH), 200)).result(),
                    Double.POSITIVE_INFINITY);
        } finally {
            spinners.forEach(Process::destroyForcibly);
        }
    }

    private void measureColdData(BenchCluster cluster) throws IOException, InterruptedException {
        Phase gets = Phase.timed(Operation.GET, keys(LARGE_LENGTH), 32, duration, 1);
        Phase puts = paced(new LoadKeys("bench/one/", KEY_LENGTH, 1, 256, 1), 100);
        send(cluster, Phase.load(gets.keys(), 64, 1));
        send(cluster, gets);
        addLatency(cluster, "100 puts/s alone", send(cluster, puts).result(), Double.POSITIVE_INFINITY);

        Program.Result evicted = Program.of(evict)
                .run(
                        Long.toString(cluster.members().get(0).pid()),
                        cluster.dataDirectory(0).toString());
        if (evicted.exitCode() != 0) {
            throw new BenchException("cannot empty the page cache: " + evicted.output());
        }
        try (ClusterLoad readers = new ClusterLoad(cluster, board)) {
            Future<PhaseResult> reading = Pacing.start(() -> readers.runUnchecked(gets));
            addLatency(
                    cluster, "100 puts/s beside cold gets", send(cluster, puts).result(), 0.25);
            PhaseResult read = Pacing.join(reading, "the cold gets failed");
            board.addFailures(cluster.side(), read.errors());
            add(cluster, new Floor("cold gets", Unit.RATE, 5), read.throughput());
        }
    }

    /** Requests may fail here, but no more of Stele's than of etcd's. */
    private void measureNetwork(BenchCluster cluster, double rateMultiple) throws InterruptedException {
        try (GrpcCalls calls = cluster.calls(0);
                ClusterLoad load = new ClusterLoad(cluster, board)) {
            long term = calls.term();
            PhaseResult warmUp = load.runUnchecked(saturating(STEADY_LENGTH, 64));
            PhaseResult steady = load.runUnchecked(paced(keys(STEADY_LENGTH), 200));
            PhaseResult saturated = load.runUnchecked(saturating(LARGE_LENGTH, 256));
            addLatency(cluster, "200 puts/s", steady, 1.2);
            add(cluster, new Floor("saturating puts", Unit.RATE, rateMultiple), saturated.throughput());
            add(cluster, new Floor("failed puts", Unit.NUMBER, 1), (double)
                    (warmUp.errorCount() + steady.errorCount() + saturated.errorCount()));
            add(cluster, new Floor("elections", Unit.NUMBER, 1), (double) (calls.term() - term));
        }
    }

    private void addLatency(BenchCluster cluster, String label, PhaseResult result, double p99Multiple) {
        board.add(cluster.side(), label + ", p50", Unit.TIME, (double)
                result.all().getValueAtPercentile(50));
        add(cluster, new Floor(label + ", p99", Unit.TIME, p99Multiple), (double)
                result.all().getValueAtPercentile(99));
    }

    private void add(BenchCluster cluster, Floor floor, double value) {
        floors.add(floor);
        board.add(cluster.side(), floor.label, floor.unit, value);
    }

    private Phase saturating(int valueLength, int clients) {
        return Phase.timed(Operation.PUT, keys(valueLength), clients, duration, 1);
    }

    private Phase paced(LoadKeys keys, int rate) {
        return Phase.paced(keys, IN_FLIGHT_MAX, rate, duration, 1);
    }
}
