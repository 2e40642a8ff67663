package io.stele.perf.versus;

import io.grpc.Status;
import io.stele.harness.Program;
import io.stele.perf.load.BenchException;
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
import java.util.concurrent.Future;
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
    private static final int CLIENTS = 64;
    private static final int LIGHT_VALUE_LENGTH = 2048;
    private static final long CHANGE_NS_MAX = TimeUnit.SECONDS.toNanos(60);
    private static final long CHANGE_RETRY_MS = 200;

    enum Row {
        REPLACE_MEMBER,
        ROLLING_RESTART,
        RESTORE
    }

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each loaded value. Default: ${DEFAULT-VALUE}")
    private int valueSize = 10_000;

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
        super(Row.class, 1, 100_000);
    }

    @Override
    void check() {
        require(!interval.isZero(), "--interval must be positive");
        require(valueSize > 0 && valueSize <= VALUE_SIZE_MAX, "--value-size must be between 1 and " + VALUE_SIZE_MAX);
    }

    @Override
    void run() throws IOException, InterruptedException {
        for (Row row : rows) {
            onNewClusters(row == Row.RESTORE ? 1 : MEMBERS, cluster -> {
                send(cluster, Phase.load(keys(valueSize), CLIENTS, 1));
                switch (row) {
                    case REPLACE_MEMBER -> replaceMember(cluster);
                    case ROLLING_RESTART -> rollingRestart(cluster);
                    case RESTORE -> restore(cluster);
                }
                cluster.requireKeys(0, keys(valueSize), keyCount);
            });
        }
    }

    private void replaceMember(BenchCluster cluster) throws IOException, InterruptedException {
        int follower = cluster.follower();
        try (GrpcCalls admin = cluster.calls(follower == 0 ? 1 : 0);
                GrpcCalls old = cluster.calls(follower);
                ClusterLoad load = loadWithout(cluster, follower)) {
            long memberId = old.store().status().getHeader().getMemberId();
            onceHealthy(() -> admin.removeMember(memberId));
            cluster.deleteMember(follower);
            onceHealthy(() -> admin.addMember(cluster.peerUrl(follower)));
            Future<Long> joining = Pacing.start(() -> {
                long beginNs = System.nanoTime();
                cluster.start(follower, "--initial-cluster-state=existing");
                try (GrpcCalls joined = cluster.calls(follower)) {
                    onceHealthy(() -> joined.store().value("any"));
                }
                return System.nanoTime() - beginNs;
            });
            while (!joining.isDone()) {
                board.addFailures(
                        cluster.side(),
                        load.runUnchecked(paced(200, Duration.ofSeconds(1))).errors());
            }
            board.add(cluster.side(), "a replaced member serves after", Unit.TIME, (double)
                    Pacing.join(joining, "the new member did not start"));
        }
    }

    /** The load avoids the member whose turn it is, as a client that fails over does, and returns to it afterwards. */
    private void rollingRestart(BenchCluster cluster) throws InterruptedException {
        Histogram latency = Pacing.latencies();
        long failedCount = 0;
        for (int i = 0; i < MEMBERS; i++) {
            int member = i;
            try (ClusterLoad load = loadWithout(cluster, member)) {
                load.connect(keys(LIGHT_VALUE_LENGTH));
                Future<?> restart = Pacing.beside(() -> {
                    TimeUnit.NANOSECONDS.sleep(interval.toNanos() / 4);
                    cluster.members().get(member).stop();
                    cluster.start(member);
                });
                do {
                    PhaseResult puts = load.runUnchecked(paced(500, interval));
                    latency.add(puts.all());
                    failedCount += puts.errorCount();
                } while (!restart.isDone());
                Pacing.join(restart, "a member did not come back");
            }
        }
        board.add(cluster.side(), "rolling restart, put p99", Unit.TIME, (double) latency.getValueAtPercentile(99));
        board.add(cluster.side(), "rolling restart, slowest put", Unit.TIME, (double) latency.getMaxValue());
        // A put that is in flight when the leader changes may fail on either server, so this does not fail the run.
        board.add(cluster.side(), "rolling restart, failed puts", Unit.NUMBER, (double) failedCount);
    }

    private ClusterLoad loadWithout(BenchCluster cluster, int member) {
        List<String> others = new ArrayList<>(cluster.endpoints());
        others.remove(member);
        return new ClusterLoad(cluster, others, "etcd", board);
    }

    private void restore(BenchCluster cluster) throws IOException, InterruptedException {
        Path snapshot = directory.resolve("snapshot.db");
        try (GrpcCalls calls = cluster.calls(0)) {
            calls.saveSnapshot(snapshot);
        }
        cluster.deleteMember(0);
        Side side = cluster.side();
        List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString()));
        arguments.addAll(cluster.restoreFlags(0));
        long beginNs = System.nanoTime();
        Program.Result result =
                Program.of(side.isStele() ? side.program() : etcdutl).run(arguments);
        if (result.exitCode() != 0) {
            throw new BenchException(side.name() + " did not restore its snapshot: " + result.output());
        }
        cluster.start(0);
        board.add(side, "a snapshot is restored and served after", Unit.TIME, (double) (System.nanoTime() - beginNs));
        Files.delete(snapshot);
    }

    private Phase paced(long rate, Duration duration) {
        return Phase.paced(keys(LIGHT_VALUE_LENGTH), CLIENTS, rate, duration, 1);
    }

    /** Both servers refuse a change of members until the others have been connected for some seconds. */
    private static void onceHealthy(Runnable call) throws InterruptedException {
        long deadlineNs = System.nanoTime() + CHANGE_NS_MAX;
        while (true) {
            try {
                call.run();
                return;
            } catch (BenchException e) {
                if (Status.fromThrowable(e).getCode() != Status.Code.UNAVAILABLE
                        || System.nanoTime() - deadlineNs > 0) {
                    throw e;
                }
                Thread.sleep(CHANGE_RETRY_MS);
            }
        }
    }
}
