package io.stele.perf.versus;

import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.target.Targets;
import io.stele.perf.versus.ClusterLoad.Measured;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Stele and etcd as the manual sets them up: three members, with mutual TLS and authentication. */
@Command(
        name = ProductionSuite.NAME,
        description = {
            "Compares three members each of Stele and etcd, with mutual TLS and a password user. The default.",
            "Stele is measured over gRPC, the Java client and its buffer API. CPU is that of all members. Rows:",
            "  start                    new members: start to ready, then 200 gRPC puts/s of 4 KB",
            "  gets                     linearizable gets of 4 KB, 256 at a time",
            "  lists                    lists of 500 values of 4 KB, 9 at a time",
            "  puts-small, puts-large   puts of 256 B, 256 at a time; of 4 KB, 64 at a time",
            "  updates                  guarded updates of 4 KB, 64 at a time",
            "  one-put                  puts of 1 KB, one at a time",
            "  light                    30 puts/s of 1 KB, for three times --duration",
            "Takes about 20 minutes by default. Exits with 1 if a request failed."
        })
public final class ProductionSuite extends Suite<ProductionSuite.Row> {
    public static final String NAME = "production";

    /** In the order in which they run: reads come before writes, while both servers hold the same data. */
    enum Row {
        START,
        GETS,
        LISTS,
        PUTS_SMALL,
        PUTS_LARGE,
        UPDATES,
        ONE_PUT,
        LIGHT
    }

    private static final int MEMBERS = 3;
    private static final int KEY_LENGTH = 32;
    private static final int LARGE_LENGTH = 4096;
    private static final int LIST_KEYS = 500;
    private static final int IN_FLIGHT_MAX = 1024;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measurements per row and server. Default: ${DEFAULT-VALUE}")
    private int rounds = 3;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of each round. Default: 4s")
    private Duration duration = Duration.ofSeconds(4);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description = "Unmeasured load before each row except start. Default: 18s")
    private Duration warmUp = Duration.ofSeconds(18);

    @Option(names = "--keys", paramLabel = "N", description = "Size of the key space. Default: ${DEFAULT-VALUE}")
    private long keyCount = 20_000;

    private final List<BenchCluster> clusters = new ArrayList<>();

    public ProductionSuite() {
        super(Row.class);
    }

    @Override
    void check() {
        require(rounds > 0 && keyCount > 0 && !duration.isZero(), "--rounds, --keys and --duration must be positive");
    }

    @Override
    void run() throws IOException, InterruptedException {
        for (Row row : rows) {
            switch (row) {
                case START -> compareStarts();
                case GETS -> compare("gets of 4 KB", timed(Operation.GET, LARGE_LENGTH, 256));
                case LISTS -> compare("lists of 2 MB", lists());
                case PUTS_SMALL -> compare("puts of 256 B", timed(Operation.PUT, 256, 256));
                case PUTS_LARGE -> compare("puts of 4 KB", timed(Operation.PUT, LARGE_LENGTH, 64));
                case UPDATES -> compare("guarded updates of 4 KB", timed(Operation.TXN, LARGE_LENGTH, 64));
                case ONE_PUT -> compare("one client's put", timed(Operation.PUT, 1024, 1));
                case LIGHT -> compare("30 puts/s", paced(1024, 30));
            }
        }
        for (BenchCluster cluster : clusters) {
            board.add(cluster.side(), "peak held memory of a member", Unit.BYTES, (double) cluster.memoryBytes());
        }
    }

    private void compareStarts() throws IOException, InterruptedException {
        Phase puts = paced(LARGE_LENGTH, 200);
        for (Side side : sides) { // warms this client up, and lets bin/stele create its class data archive
            BenchCluster unmeasured = runner.start(side.name(), side, 1, true);
            runOnce(unmeasured, timed(Operation.PUT, LARGE_LENGTH, 64));
            runner.delete(unmeasured);
        }
        ComparisonRunner.alternate(rounds, sides, (side, round) -> {
            BenchCluster cluster = runner.configure(side.name(), side, MEMBERS, true);
            board.add(side, "new members, start to ready", Unit.TIME, (double) cluster.start());
            Measured first = runOnce(cluster, puts);
            board.add(side, "new members, 200 puts/s, p50", Unit.TIME, first.percentileNs(50), first.cpuNsPerRequest());
            runner.delete(cluster);
        });
    }

    private Measured runOnce(BenchCluster cluster, Phase phase) throws InterruptedException {
        try (ClusterLoad load = new ClusterLoad(cluster, false, board)) {
            load.connect(phase.keys());
            return load.run(phase);
        }
    }

    private void compare(String label, Phase phase) throws IOException, InterruptedException {
        if (clusters.isEmpty()) {
            for (Side side : sides) {
                clusters.add(runner.start(side.name(), side, MEMBERS, true));
            }
        }
        List<ClusterLoad> loads = new ArrayList<>();
        try {
            for (BenchCluster cluster : clusters) {
                if (phase.mix().needsData()) {
                    runOnce(cluster, Phase.load(phase.keys(), 64, 1));
                }
                loads.add(new ClusterLoad(cluster, false, board));
                if (cluster.side().admin() == ClusterAdmin.STELE) {
                    loads.add(new ClusterLoad(cluster, true, board));
                    loads.add(new ClusterLoad(cluster, cluster.memberEndpoints(), Targets.BUFFER, board));
                }
            }
            for (ClusterLoad load : loads) {
                load.connect(phase.keys());
                if (!warmUp.isZero()) {
                    load.run(phase.lasting(warmUp.toNanos()));
                }
            }
            ComparisonRunner.alternate(rounds, loads, (load, round) -> measure(label, load, phase));
        } finally {
            loads.forEach(ClusterLoad::close);
        }
    }

    /** A saturating load is judged by its rate, a paced one by its p99, and a single client by its p50. */
    private void measure(String label, ClusterLoad load, Phase phase) throws InterruptedException {
        Measured measured = load.run(phase);
        String row = label + ", " + load.client();
        double cpuNs = measured.cpuNsPerRequest();
        if (phase.openLoop() || phase.slots() == 1) {
            int percentile = phase.openLoop() ? 99 : 50;
            board.add(load.side(), row + ", p" + percentile, Unit.TIME, measured.percentileNs(percentile), cpuNs);
        } else {
            board.add(load.side(), row, Unit.RATE, measured.result().throughput(), cpuNs);
        }
    }

    private Phase timed(Operation operation, int valueLength, int clients) {
        return ClusterLoad.timed(operation, keys(valueLength), clients, duration, 1);
    }

    private Phase lists() {
        LoadKeys keys = new LoadKeys("bench/list/", KEY_LENGTH, LIST_KEYS, LARGE_LENGTH, 1);
        return ClusterLoad.timed(Operation.LIST, keys, ClusterLoad.CONNECTIONS, duration, 1);
    }

    private Phase paced(int valueLength, int rate) {
        long durationNs = 3 * duration.toNanos();
        return new Phase(
                Mix.of(Operation.PUT), keys(valueLength), IN_FLIGHT_MAX, 0, durationNs, rate, false, false, 0, 1);
    }

    private LoadKeys keys(int valueLength) {
        return new LoadKeys("bench/keys/", KEY_LENGTH, keyCount, valueLength, 1);
    }
}
