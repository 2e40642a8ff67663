package io.stele.perf.versus;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.KeySpace;
import io.stele.perf.load.Phase;
import io.stele.perf.load.Scenario;
import io.stele.perf.report.Figures;
import io.stele.perf.versus.ClusterLoad.Measured;
import io.stele.perf.versus.EverydayPlan.Row;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Stele and etcd as most users run them: just started, lightly loaded, over gRPC, with large values, and idle. The
 * servers alternate in every round. gRPC connections are spread over all members.
 */
public final class EverydaySuite {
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

    private final EverydayPlan plan;
    private final List<Side> sides;
    private final ComparisonRunner runner;
    private final Scoreboard board;

    public EverydaySuite(EverydayPlan plan, List<Side> sides, ComparisonRunner runner) {
        this.plan = plan;
        this.sides = sides;
        this.runner = runner;
        board = runner.board();
    }

    public void run() throws IOException, InterruptedException {
        if (!Collections.disjoint(plan.rows(), List.of(Row.FIRST_REQUEST, Row.FIRST_PUTS, Row.LIGHT_LOAD))) {
            warmUpClient();
        }
        if (plan.rows().contains(Row.FIRST_REQUEST)) {
            ComparisonRunner.alternate(plan.rounds(), sides, (side, round) -> firstRequest(side));
        }
        onNewClusters(Row.FIRST_PUTS, this::firstPuts);
        onNewClusters(Row.LIGHT_LOAD, this::lightLoad);
        if (!Collections.disjoint(plan.rows(), SINGLE_MEMBER_ROWS)) {
            runner.withClusters(sides, 1, this::warmMember);
        }
        if (plan.rows().contains(Row.PUTS_4K)) {
            Phase puts = timed(Scenario.PUT, 4000, CLIENTS);
            runner.withClusters(
                    sides, CLUSTER_MEMBERS, all -> saturate("3 members, gRPC puts of 4 KB", all, false, puts, 1));
        }
        if (plan.rows().contains(Row.PUTS_512K)) {
            Phase puts = timed(Scenario.PUT, 512 * 1024, HUGE_VALUE_CLIENTS);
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
            try (GrpcCalls calls = new GrpcCalls(all.get(0).memberEndpoints().get(0));
                    ClusterLoad load = new ClusterLoad(all.get(0), false, board)) {
                calls.put("first");
                if (!plan.clientWarmUp().isZero()) {
                    load.run(timed(Scenario.PUT, VALUE_LENGTH, CLIENTS)
                            .lasting(plan.clientWarmUp().toNanos()));
                }
            }
        });
    }

    private void firstRequest(Side side) throws IOException, InterruptedException {
        BenchCluster cluster = runner.configure(side.name(), side, 1, false);
        try (GrpcCalls calls = new GrpcCalls(cluster.memberEndpoints().get(0))) {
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
            KeySpace keys = keys(plan.keyCount(), VALUE_LENGTH);
            Measured puts = load.run(ClusterLoad.counted(Scenario.PUT, keys, CLIENTS, plan.keyCount(), 1));
            String label = "3 new members, first " + Figures.count(plan.keyCount()) + " gRPC puts";
            board.add(load.side(), label, Unit.RATE, puts.result().throughput(), puts.cpuNsPerRequest());
        }
    }

    private void lightLoad(BenchCluster cluster) throws InterruptedException {
        KeySpace keys = keys(plan.keyCount(), LIGHT_VALUE_LENGTH);
        long windowNs = plan.window().toNanos();
        Phase puts = new Phase(Scenario.PUT, keys, LIGHT_CLIENTS_MAX, 0, windowNs, LIGHT_RATE, false, false, 0, 0, 1);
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
        if (plan.rows().contains(Row.GRPC_GETS) || plan.rows().contains(Row.NATIVE_GETS)) {
            for (BenchCluster cluster : clusters) {
                try (ClusterLoad load = new ClusterLoad(cluster, false, board)) {
                    load.run(Phase.load(keys(plan.keyCount(), VALUE_LENGTH), CLIENTS, 1));
                }
            }
        }
        for (Row row : SINGLE_MEMBER_ROWS) {
            if (plan.rows().contains(row)) {
                boolean isNative = row == Row.NATIVE_GETS || row == Row.NATIVE_PUTS;
                boolean isGet = row == Row.GRPC_GETS || row == Row.NATIVE_GETS;
                String label = "1 warm member, " + (isNative ? "native " : "gRPC ") + (isGet ? "gets" : "puts")
                        + (isNative ? " (etcd: gRPC)" : "");
                Phase phase = timed(isGet ? Scenario.RANGE : Scenario.PUT, VALUE_LENGTH, CLIENTS);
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
                if (!plan.warmUp().isZero()) {
                    load.run(phase.lasting(plan.warmUp().toNanos() / warmUpDivisor));
                }
            }
            ComparisonRunner.alternate(plan.rounds(), loads, (load, round) -> {
                Measured measured = load.run(phase);
                board.add(load.side(), label, Unit.RATE, measured.result().throughput(), measured.cpuNsPerRequest());
            });
        } finally {
            loads.forEach(ClusterLoad::close);
        }
    }

    private void idle(BenchCluster cluster) throws InterruptedException {
        Thread.sleep(plan.window().toMillis() / 2); // start-up work ends
        long beginNs = System.nanoTime();
        long cpuBeforeNs = cluster.cpuNs();
        Thread.sleep(plan.window().toMillis());
        double cores = (double) (cluster.cpuNs() - cpuBeforeNs) / (System.nanoTime() - beginNs);
        board.add(cluster.side(), "3 idle members, share of a core each", Unit.SHARE, cores / CLUSTER_MEMBERS);
    }

    private void revoke(BenchCluster cluster) {
        KeySpace keys = keys(plan.leaseKeyCount(), VALUE_LENGTH);
        try (GrpcCalls calls = new GrpcCalls(cluster.memberEndpoints().get(0))) {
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

    private static void requireOnAllMembers(BenchCluster cluster, KeySpace keys, long expected) {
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
        if (plan.rows().contains(row)) {
            ComparisonRunner.alternate(
                    plan.rounds(), sides, (side, round) -> runner.withCluster(side, CLUSTER_MEMBERS, step));
        }
    }

    private Phase timed(Scenario scenario, int valueLength, int clients) {
        return ClusterLoad.timed(scenario, keys(plan.keyCount(), valueLength), clients, plan.duration(), 1);
    }

    private static KeySpace keys(long count, int valueLength) {
        return new KeySpace("bench/", KEY_LENGTH, count, valueLength, 1);
    }
}
