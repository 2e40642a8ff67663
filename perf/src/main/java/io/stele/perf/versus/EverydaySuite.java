package io.stele.perf.versus;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.report.Figures;
import io.stele.perf.versus.ClusterLoad.Measured;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Stele and etcd as most users run them: just started, lightly loaded, over gRPC, with large values, and idle. The
 * servers alternate in every round. gRPC connections are spread over all members.
 */
@Command(
        name = "everyday",
        description = {
            "Starts Stele and etcd on this machine and compares them in everyday states, in alternating rounds.",
            "gRPC connections are spread over all members. CPU is that of all members together. Rows:",
            "  first-request              one member: start to ready, then connecting and one gRPC put",
            "  first-puts                 three new members: the first --keys gRPC puts, 256 at a time",
            "  light-load                 three new members: 500 gRPC puts/s of 2 KB, for two windows",
            "  grpc-gets, grpc-puts       one warm member, 256 requests at a time",
            "  native-gets, native-puts   the same, with Stele's native protocol",
            "  puts-4k, puts-512k         three warm members: gRPC puts, 256 and 18 at a time",
            "  idle                       three members: CPU in one window, half a window after the start",
            "  revoke                     three members: revoking a lease with --lease-keys keys",
            "Takes about 25 minutes by default. Exits with 1 if a request failed."
        })
public final class EverydaySuite extends Suite<EverydaySuite.Row> {
    /** The parts of the suite, in the order in which they run. */
    enum Row {
        FIRST_REQUEST,
        FIRST_PUTS,
        LIGHT_LOAD,
        GRPC_GETS,
        NATIVE_GETS,
        GRPC_PUTS,
        NATIVE_PUTS,
        PUTS_4K,
        PUTS_512K,
        IDLE,
        REVOKE
    }

    private static final int CLUSTER_MEMBERS = 3;
    private static final int CLIENTS = 256;
    private static final int KEY_LENGTH = 32;
    private static final int VALUE_LENGTH = 256;
    private static final int LIGHT_RATE = 500;
    private static final int LIGHT_VALUE_LENGTH = 2000;
    private static final int LIGHT_CLIENTS_MAX = 1024;
    private static final int HUGE_VALUE_CLIENTS = 18;
    private static final List<Row> SINGLE_MEMBER_ROWS =
            List.of(Row.GRPC_GETS, Row.NATIVE_GETS, Row.GRPC_PUTS, Row.NATIVE_PUTS);

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measurements per row and server. Default: ${DEFAULT-VALUE}")
    private int rounds = 3;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Length of each round of the warm rows. Default: 4s")
    private Duration duration = Duration.ofSeconds(4);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description = "Unmeasured load before each warm row; a third of it for puts-512k. Default: 18s")
    private Duration warmUp = Duration.ofSeconds(18);

    @Option(
            names = "--client-warm-up",
            paramLabel = "TIME",
            description = "Load on a throwaway server before the rows of new members. Default: 8s")
    private Duration clientWarmUp = Duration.ofSeconds(8);

    @Option(
            names = "--window",
            paramLabel = "TIME",
            description = "Length of a window of light-load and idle. Default: 40s")
    private Duration window = Duration.ofSeconds(40);

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Size of the key space, and puts of first-puts. Default: ${DEFAULT-VALUE}")
    private long keyCount = 100_000;

    @Option(
            names = "--lease-keys",
            paramLabel = "N",
            description = "Keys of the revoked lease. Default: ${DEFAULT-VALUE}")
    private long leaseKeys = 200_000;

    public EverydaySuite() {
        super(Row.class);
    }

    @Override
    void check() {
        require(
                rounds > 0 && keyCount > 0 && leaseKeys > 0 && !duration.isZero() && !window.isZero(),
                "--rounds, --keys, --lease-keys, --duration and --window must be positive");
    }

    @Override
    void run() throws IOException, InterruptedException {
        if (!Collections.disjoint(rows, List.of(Row.FIRST_REQUEST, Row.FIRST_PUTS, Row.LIGHT_LOAD))) {
            warmUpClient();
        }
        if (rows.contains(Row.FIRST_REQUEST)) {
            ComparisonRunner.alternate(rounds, sides, (side, round) -> firstRequest(side));
        }
        onNewClusters(Row.FIRST_PUTS, this::firstPuts);
        onNewClusters(Row.LIGHT_LOAD, this::lightLoad);
        if (!Collections.disjoint(rows, SINGLE_MEMBER_ROWS)) {
            runner.withClusters(sides, 1, this::warmMember);
        }
        if (rows.contains(Row.PUTS_4K)) {
            Phase puts = timed(Operation.PUT, 4000, CLIENTS);
            runner.withClusters(
                    sides, CLUSTER_MEMBERS, all -> saturate("3 members, gRPC puts of 4 KB", all, false, puts, 1));
        }
        if (rows.contains(Row.PUTS_512K)) {
            Phase puts = timed(Operation.PUT, 512 * 1024, HUGE_VALUE_CLIENTS);
            // A third of the warm-up, because this load fills the disk at hundreds of megabytes a second.
            runner.withClusters(
                    sides, CLUSTER_MEMBERS, all -> saturate("3 members, gRPC puts of 512 KiB", all, false, puts, 3));
        }
        onNewClusters(Row.IDLE, this::idle);
        onNewClusters(Row.REVOKE, this::revoke);
    }

    /** Also lets {@code bin/stele} create its class data archive, which happens once per build. */
    private void warmUpClient() throws IOException, InterruptedException {
        runner.withClusters(sides, 1, all -> {
            try (GrpcCalls calls = all.get(0).calls();
                    ClusterLoad load = new ClusterLoad(all.get(0), false, board)) {
                calls.put("first");
                if (!clientWarmUp.isZero()) {
                    load.run(timed(Operation.PUT, VALUE_LENGTH, CLIENTS).lasting(clientWarmUp.toNanos()));
                }
            }
        });
    }

    private void firstRequest(Side side) throws IOException, InterruptedException {
        BenchCluster cluster = runner.configure(side.name(), side, 1, false);
        try (GrpcCalls calls = cluster.calls()) {
            long readyNs = cluster.launch();
            long beginNs = System.nanoTime();
            long cpuBeforeNs = cluster.cpuNs();
            calls.put("first");
            double tookNs = (double) (System.nanoTime() - beginNs);
            double cpuNs = (double) (cluster.cpuNs() - cpuBeforeNs);
            board.add(side, "1 member, start to ready", Unit.TIME, (double) readyNs);
            board.add(side, "1 member, connect and first gRPC put", Unit.TIME, tookNs, cpuNs);
            runner.delete(cluster);
        }
    }

    private void firstPuts(BenchCluster cluster) throws InterruptedException {
        try (ClusterLoad load = new ClusterLoad(cluster, false, board)) {
            LoadKeys keys = keys(keyCount, VALUE_LENGTH);
            Measured puts = load.run(ClusterLoad.counted(Operation.PUT, keys, CLIENTS, keyCount, 1));
            String label = "3 new members, first " + Figures.count(keyCount) + " gRPC puts";
            board.add(load.side(), label, Unit.RATE, puts.result().throughput(), puts.cpuNsPerRequest());
        }
    }

    private void lightLoad(BenchCluster cluster) throws InterruptedException {
        LoadKeys keys = keys(keyCount, LIGHT_VALUE_LENGTH);
        long windowNs = window.toNanos();
        Phase puts =
                new Phase(Mix.of(Operation.PUT), keys, LIGHT_CLIENTS_MAX, 0, windowNs, LIGHT_RATE, false, false, 0, 1);
        try (ClusterLoad load = new ClusterLoad(cluster, false, board)) {
            for (String half : List.of("first", "next")) {
                Measured measured = load.run(puts);
                String label = "3 new members, 500 gRPC puts/s of 2 KB, " + half + " " + Figures.time(windowNs);
                board.add(
                        load.side(), label + ", p99", Unit.TIME, measured.percentileNs(99), measured.cpuNsPerRequest());
                board.add(load.side(), label + ", CPU", Unit.TIME, (double) measured.cpuNs());
                puts = puts.lasting(windowNs);
            }
        }
    }

    /** Gets come first, while both servers hold the same data. */
    private void warmMember(List<BenchCluster> clusters) throws IOException, InterruptedException {
        if (rows.contains(Row.GRPC_GETS) || rows.contains(Row.NATIVE_GETS)) {
            for (BenchCluster cluster : clusters) {
                try (ClusterLoad load = new ClusterLoad(cluster, false, board)) {
                    load.run(Phase.load(keys(keyCount, VALUE_LENGTH), CLIENTS, 1));
                }
            }
        }
        for (Row row : SINGLE_MEMBER_ROWS) {
            if (rows.contains(row)) {
                boolean isNative = row == Row.NATIVE_GETS || row == Row.NATIVE_PUTS;
                boolean isGet = row == Row.GRPC_GETS || row == Row.NATIVE_GETS;
                String label = "1 warm member, " + (isNative ? "native " : "gRPC ") + (isGet ? "gets" : "puts")
                        + (isNative ? " (etcd: gRPC)" : "");
                Phase phase = timed(isGet ? Operation.GET : Operation.PUT, VALUE_LENGTH, CLIENTS);
                saturate(label, clusters, isNative, phase, 1);
            }
        }
    }

    private void saturate(String label, List<BenchCluster> clusters, boolean isNative, Phase phase, int warmUpDivisor)
            throws IOException, InterruptedException {
        List<ClusterLoad> loads = new ArrayList<>();
        try {
            for (BenchCluster cluster : clusters) {
                ClusterLoad load = new ClusterLoad(cluster, isNative, board);
                loads.add(load);
                load.connect(phase.keys());
                if (!warmUp.isZero()) {
                    load.run(phase.lasting(warmUp.toNanos() / warmUpDivisor));
                }
            }
            ComparisonRunner.alternate(rounds, loads, (load, round) -> {
                Measured measured = load.run(phase);
                board.add(load.side(), label, Unit.RATE, measured.result().throughput(), measured.cpuNsPerRequest());
            });
        } finally {
            loads.forEach(ClusterLoad::close);
        }
    }

    private void idle(BenchCluster cluster) throws InterruptedException {
        Thread.sleep(window.toMillis() / 2); // start-up work ends
        long beginNs = System.nanoTime();
        long cpuBeforeNs = cluster.cpuNs();
        Thread.sleep(window.toMillis());
        double cores = (double) (cluster.cpuNs() - cpuBeforeNs) / (System.nanoTime() - beginNs);
        board.add(cluster.side(), "3 idle members, share of a core each", Unit.SHARE, cores / CLUSTER_MEMBERS);
    }

    private void revoke(BenchCluster cluster) {
        LoadKeys keys = keys(leaseKeys, VALUE_LENGTH);
        try (GrpcCalls calls = cluster.calls()) {
            long lease = calls.putWithLease(keys);
            requireOnAllMembers(cluster, keys, keys.keyCount());
            long beginNs = System.nanoTime();
            long cpuBeforeNs = cluster.cpuNs();
            calls.revoke(lease);
            double tookNs = (double) (System.nanoTime() - beginNs);
            requireOnAllMembers(cluster, keys, 0);
            String label = "3 members, revoke a lease with " + Figures.count(keys.keyCount()) + " keys";
            board.add(cluster.side(), label, Unit.TIME, tookNs, (double) (cluster.cpuNs() - cpuBeforeNs));
        }
    }

    private static void requireOnAllMembers(BenchCluster cluster, LoadKeys keys, long expected) {
        for (String endpoint : cluster.memberEndpoints()) {
            try (GrpcCalls calls = new GrpcCalls(endpoint)) {
                long count = calls.count(keys);
                if (count != expected) {
                    throw new BenchException("member " + endpoint + " has " + count + " keys, not " + expected);
                }
            }
        }
    }

    /** Measures a selected row on new clusters, of which only one runs at a time. */
    private void onNewClusters(Row row, ComparisonRunner.Step<BenchCluster> step)
            throws IOException, InterruptedException {
        if (rows.contains(row)) {
            ComparisonRunner.alternate(rounds, sides, (side, round) -> runner.withCluster(side, CLUSTER_MEMBERS, step));
        }
    }

    private Phase timed(Operation operation, int valueLength, int clients) {
        return ClusterLoad.timed(operation, keys(keyCount, valueLength), clients, duration, 1);
    }

    private static LoadKeys keys(long count, int valueLength) {
        return new LoadKeys("bench/", KEY_LENGTH, count, valueLength, 1);
    }
}
