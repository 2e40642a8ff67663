package io.stele.perf.versus;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.stele.harness.Program;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code stele-bench versus operations}: what an operator does to a cluster that holds data. */
@Command(
        name = "operations",
        description = {
            "Loads Stele and etcd in turn, and compares them in an operator's tasks. All load uses gRPC. Rows:",
            "  replace-member    three members: an empty member replaces a follower, beside 200 puts/s",
            "  rolling-restart   three members: each gets SIGTERM and is started again, beside 500 puts/s",
            "  restore           one member: from the start of a snapshot's restore until the member is ready"
        })
public final class OperationsSuite extends Suite<OperationsSuite.Row> {
    private static final int MEMBERS = 3;
    private static final int KEY_LENGTH = 32;
    private static final int CLIENTS = 64;
    private static final int LIGHT_VALUE_LENGTH = 2048;
    private static final long CHANGE_NS_MAX = TimeUnit.SECONDS.toNanos(60);
    private static final long CHANGE_RETRY_MS = 200;

    enum Row {
        REPLACE_MEMBER,
        ROLLING_RESTART,
        RESTORE
    }

    @Option(names = "--keys", paramLabel = "N", description = "Keys to load. Default: ${DEFAULT-VALUE}")
    private long keyCount = 100_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each loaded value. Default: ${DEFAULT-VALUE}")
    private int valueSize = 10_000;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measurements per row and server. Default: ${DEFAULT-VALUE}")
    private int rounds = 1;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            description = "Time from one member's restart to the next. Default: 20s")
    private Duration interval = Duration.ofSeconds(20);

    @Option(
            names = "--etcdutl",
            paramLabel = "PROGRAM",
            description = "Restores etcd's snapshot; etcdctl for etcd 3.4. Default: ${DEFAULT-VALUE}")
    private String etcdutl = "etcdutl";

    public OperationsSuite() {
        super(Row.class);
    }

    @Override
    void check() {
        require(rounds > 0 && keyCount > 0 && !interval.isZero(), "--rounds, --keys and --interval must be positive");
        require(valueSize > 0 && valueSize <= VALUE_SIZE_MAX, "--value-size must be between 1 and " + VALUE_SIZE_MAX);
    }

    @Override
    void run() throws IOException, InterruptedException {
        for (Row row : rows) {
            ComparisonRunner.alternate(
                    rounds,
                    sides,
                    (side, round) -> runner.withCluster(side, row == Row.RESTORE ? 1 : MEMBERS, cluster -> {
                        LoadKeys keys = keys(valueSize);
                        try (ClusterLoad load = new ClusterLoad(cluster, false, board)) {
                            load.run(
                                    new Phase(Mix.of(Operation.PUT), keys, CLIENTS, keyCount, 0, 0, true, false, 0, 1));
                        }
                        switch (row) {
                            case REPLACE_MEMBER -> replaceMember(cluster);
                            case ROLLING_RESTART -> rollingRestart(cluster);
                            case RESTORE -> restore(cluster);
                        }
                        try (GrpcCalls calls = cluster.calls()) {
                            long count = calls.count(keys);
                            if (count != keyCount) {
                                throw new BenchException(side.name() + " has " + count + " of " + keyCount + " keys");
                            }
                        }
                    }));
        }
    }

    private void replaceMember(BenchCluster cluster) throws IOException, InterruptedException {
        int follower = cluster.follower();
        List<String> others = endpointsWithout(cluster, follower);
        String endpoint = cluster.memberEndpoints().get(follower);
        try (GrpcCalls admin = new GrpcCalls(others.get(0));
                GrpcCalls old = new GrpcCalls(endpoint);
                ClusterLoad load = new ClusterLoad(cluster, others, false, board)) {
            long memberId = old.status().getHeader().getMemberId();
            onceHealthy(() -> admin.removeMember(memberId));
            cluster.deleteMember(follower);
            onceHealthy(() -> admin.addMember(cluster.peerUrl(follower)));
            FutureTask<Long> joining = inBackground(() -> {
                long beginNs = System.nanoTime();
                cluster.start(follower, "--initial-cluster-state=existing");
                try (GrpcCalls joined = new GrpcCalls(endpoint)) {
                    onceHealthy(() -> joined.get("any"));
                }
                return System.nanoTime() - beginNs;
            });
            while (!joining.isDone()) {
                board.addFailures(
                        cluster.side(),
                        load.runUnchecked(paced(200, Duration.ofSeconds(1))).errors());
            }
            board.add(cluster.side(), "a replaced member serves after", Unit.TIME, (double) resultOf(joining));
        }
    }

    /** The load avoids the member whose turn it is, as a client that fails over does, and returns to it afterwards. */
    private void rollingRestart(BenchCluster cluster) throws InterruptedException {
        Histogram latency = Pacing.latencies();
        long failedCount = 0;
        for (int i = 0; i < MEMBERS; i++) {
            int member = i;
            try (ClusterLoad load = new ClusterLoad(cluster, endpointsWithout(cluster, member), false, board)) {
                load.connect(keys(LIGHT_VALUE_LENGTH));
                FutureTask<Long> restart = inBackground(() -> {
                    TimeUnit.NANOSECONDS.sleep(interval.toNanos() / 4);
                    cluster.members().get(member).stop();
                    cluster.start(member);
                    return 0L;
                });
                do {
                    PhaseResult puts = load.runUnchecked(paced(500, interval));
                    latency.add(puts.all());
                    failedCount += puts.errorCount();
                } while (!restart.isDone());
                resultOf(restart);
            }
        }
        board.add(cluster.side(), "rolling restart, put p99", Unit.TIME, (double) latency.getValueAtPercentile(99));
        board.add(cluster.side(), "rolling restart, slowest put", Unit.TIME, (double) latency.getMaxValue());
        // A put that is in flight when the leader changes may fail on either server, so this does not fail the run.
        board.add(cluster.side(), "rolling restart, failed puts", Unit.NUMBER, (double) failedCount);
    }

    private static List<String> endpointsWithout(BenchCluster cluster, int member) {
        List<String> others = new ArrayList<>(cluster.memberEndpoints());
        others.remove(member);
        return others;
    }

    private void restore(BenchCluster cluster) throws IOException, InterruptedException {
        Path snapshot = runner.directory().resolve("snapshot.db");
        try (GrpcCalls calls = cluster.calls()) {
            calls.saveSnapshot(snapshot);
        }
        cluster.deleteMember(0);
        Side side = cluster.side();
        List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString()));
        arguments.addAll(cluster.restoreFlags(0));
        long beginNs = System.nanoTime();
        Program.Result result = Program.of(side.admin() == ClusterAdmin.STELE ? side.program() : etcdutl)
                .run(arguments);
        if (result.exitCode() != 0) {
            throw new BenchException(side.name() + " did not restore its snapshot: " + result.output());
        }
        cluster.start(0);
        board.add(side, "a snapshot is restored and served after", Unit.TIME, (double) (System.nanoTime() - beginNs));
        Files.delete(snapshot);
    }

    private LoadKeys keys(int valueLength) {
        return new LoadKeys("bench/", KEY_LENGTH, keyCount, valueLength, 1);
    }

    private Phase paced(long rate, Duration duration) {
        return new Phase(
                Mix.of(Operation.PUT),
                keys(LIGHT_VALUE_LENGTH),
                CLIENTS,
                0,
                duration.toNanos(),
                rate,
                false,
                false,
                0,
                1);
    }

    /** Both servers refuse a change of members until the others have been connected for some seconds. */
    private static void onceHealthy(Runnable call) throws InterruptedException {
        long deadlineNs = System.nanoTime() + CHANGE_NS_MAX;
        while (true) {
            try {
                call.run();
                return;
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.UNAVAILABLE || System.nanoTime() - deadlineNs > 0) {
                    throw e;
                }
                Thread.sleep(CHANGE_RETRY_MS);
            }
        }
    }

    private static FutureTask<Long> inBackground(Callable<Long> work) {
        FutureTask<Long> task = new FutureTask<>(work);
        Thread thread = new Thread(task, "operator");
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    private static long resultOf(FutureTask<Long> task) throws InterruptedException {
        try {
            return task.get();
        } catch (ExecutionException e) {
            throw new BenchException(
                    "a member did not come back: " + e.getCause().getMessage(), e);
        }
    }
}
