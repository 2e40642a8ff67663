package io.stele.perf.versus;

import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.load.Store;
import io.stele.perf.report.Figures;
import io.stele.perf.versus.ClusterLoad.Measured;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Stele and etcd as most users run them: just started, lightly loaded, with large values, and idle. The
 * servers alternate in every round. gRPC connections are spread over all members.
 */
@Command(
        name = "everyday",
        description = {
            "Starts Stele and etcd on this machine and compares them in everyday states, in alternating rounds.",
            "gRPC connections are spread over all members. CPU is that of all members together. Rows:",
            "  first-request   one member: start to ready, then connecting and one gRPC put",
            "  first-puts      three new members: the first --keys gRPC puts, 256 at a time",
            "  light-load      three new members: 500 gRPC puts/s of 2 KB, for two windows",
            "  puts-512k       three warm members: gRPC puts of 512 KiB, 18 at a time",
            "  idle            three members: CPU in one window, half a window after the start",
            "  revoke          three members: revoking a lease with --lease-keys keys",
            "Takes about 20 minutes by default. Exits with 1 if a request failed."
        })
public final class EverydaySuite extends Suite<EverydaySuite.Row> {
    /** The parts of the suite, in the order in which they run. */
    enum Row {
        FIRST_REQUEST,
        FIRST_PUTS,
        LIGHT_LOAD,
        PUTS_512K,
        IDLE,
        REVOKE
    }

    private static final int CLUSTER_MEMBERS = 3;
    private static final int CLIENTS = 256;
    private static final int VALUE_LENGTH = 256;
    private static final int LIGHT_RATE = 500;
    private static final int LIGHT_VALUE_LENGTH = 2000;
    private static final int HUGE_VALUE_CLIENTS = 18;
    private static final long LEASE = 1;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of each round of puts-512k. Default: 4s")
    private Duration duration = Duration.ofSeconds(4);

    @Option(names = "--warm-up", paramLabel = "TIME", description = "Unmeasured load before puts-512k. Default: 6s")
    private Duration warmUp = Duration.ofSeconds(6);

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
            names = "--lease-keys",
            paramLabel = "N",
            description = "Keys of the revoked lease. Default: ${DEFAULT-VALUE}")
    private long leaseKeys = 200_000;

    public EverydaySuite() {
        super(Row.class, 3, 100_000);
    }

    @Override
    void check() {
        require(
                leaseKeys > 0 && !duration.isZero() && !window.isZero(),
                "--lease-keys, --duration and --window must be positive");
    }

    @Override
    void run() throws IOException, InterruptedException {
        if (!Collections.disjoint(rows, List.of(Row.FIRST_REQUEST, Row.FIRST_PUTS, Row.LIGHT_LOAD))) {
            for (Side side : sides) {
                withCluster(side, 1, this::warmUpClient);
            }
        }
        for (Row row : rows) {
            switch (row) {
                case FIRST_REQUEST -> alternate(sides, this::firstRequest);
                case FIRST_PUTS -> onNewClusters(CLUSTER_MEMBERS, this::firstPuts);
                case LIGHT_LOAD -> onNewClusters(CLUSTER_MEMBERS, this::lightLoad);
                case PUTS_512K -> hugePuts();
                case IDLE -> onNewClusters(CLUSTER_MEMBERS, this::idle);
                case REVOKE -> onNewClusters(CLUSTER_MEMBERS, this::revoke);
            }
        }
    }

    /** Also lets {@code bin/stele} create its class data archive, which happens once per build. */
    private void warmUpClient(BenchCluster cluster) throws InterruptedException {
        try (GrpcCalls calls = cluster.calls(0)) {
            calls.store().put("first", "");
        }
        if (!clientWarmUp.isZero() && cluster.side().equals(sides.get(0))) {
            send(cluster, Phase.timed(Operation.PUT, keys(VALUE_LENGTH), CLIENTS, clientWarmUp, 1));
        }
    }

    private void firstRequest(Side side) throws IOException, InterruptedException {
        BenchCluster cluster = configure(side, 1);
        try (GrpcCalls calls = cluster.calls(0)) {
            long readyNs = cluster.launch();
            long beginNs = System.nanoTime();
            long cpuBeforeNs = cluster.cpuNs();
            calls.store().put("first", "");
            double tookNs = (double) (System.nanoTime() - beginNs);
            double cpuNs = (double) (cluster.cpuNs() - cpuBeforeNs);
            board.add(side, "1 member, start to ready", Unit.TIME, (double) readyNs);
            board.add(side, "1 member, connect and first gRPC put", Unit.TIME, tookNs, cpuNs);
            delete(cluster);
        }
    }

    private void firstPuts(BenchCluster cluster) throws InterruptedException {
        try (ClusterLoad load = new ClusterLoad(cluster, board)) {
            Measured puts = load.run(ClusterLoad.counted(Operation.PUT, keys(VALUE_LENGTH), CLIENTS, keyCount, 1));
            board.addRate(load.side(), "3 new members, first " + Figures.count(keyCount) + " gRPC puts", puts);
        }
    }

    private void lightLoad(BenchCluster cluster) throws InterruptedException {
        long windowNs = window.toNanos();
        Phase puts = Phase.paced(keys(LIGHT_VALUE_LENGTH), IN_FLIGHT_MAX, LIGHT_RATE, window, 1);
        try (ClusterLoad load = new ClusterLoad(cluster, board)) {
            for (String half : List.of("first", "next")) {
                Measured measured = load.run(puts);
                String label = "3 new members, 500 gRPC puts/s of 2 KB, " + half + " " + Figures.time(windowNs);
                board.addPercentile(load.side(), label, 99, measured);
                board.add(load.side(), label + ", CPU", Unit.TIME, (double) measured.cpuNs());
                puts = puts.lasting(windowNs);
            }
        }
    }

    private void hugePuts() throws IOException, InterruptedException {
        List<BenchCluster> clusters = start(sides, CLUSTER_MEMBERS);
        Phase puts = Phase.timed(Operation.PUT, keys(512 * 1024), HUGE_VALUE_CLIENTS, duration, 1);
        compare("3 members, puts of 512 KiB", clusters, List.of("etcd"), puts, warmUp);
        for (BenchCluster cluster : clusters) {
            delete(cluster);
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
        LoadKeys keys = new LoadKeys("bench/", KEY_LENGTH, leaseKeys, VALUE_LENGTH, 1);
        try (GrpcCalls calls = cluster.calls(0)) {
            calls.putWithLease(keys, LEASE);
            IntStream.range(0, CLUSTER_MEMBERS).forEach(member -> cluster.requireKeys(member, keys, leaseKeys));
            long beginNs = System.nanoTime();
            long cpuBeforeNs = cluster.cpuNs();
            Store.await(calls.store().revoke(LEASE));
            double tookNs = (double) (System.nanoTime() - beginNs);
            IntStream.range(0, CLUSTER_MEMBERS).forEach(member -> cluster.requireKeys(member, keys, 0));
            String label = "3 members, revoke a lease with " + Figures.count(keys.keyCount()) + " keys";
            board.add(cluster.side(), label, Unit.TIME, tookNs, (double) (cluster.cpuNs() - cpuBeforeNs));
        }
    }
}
