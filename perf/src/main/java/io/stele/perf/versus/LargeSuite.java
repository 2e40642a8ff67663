package io.stele.perf.versus;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.KeySpace;
import io.stele.perf.load.Phase;
import io.stele.perf.load.Scenario;
import io.stele.perf.process.ServerProcess;
import io.stele.perf.space.DirectoryLength;
import io.stele.perf.versus.ClusterLoad.Measured;
import io.stele.perf.versus.LargePlan.Row;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * Loads a large store and measures its disk traffic, size, memory, restarts and behaviour with a cold page cache. The
 * servers alternate, and only one runs at a time, so that they do not share the page cache. Sizes and disk traffic are
 * those of the first member.
 */
public final class LargeSuite {
    private static final String PREFIX = "bench/";
    private static final int KEY_LENGTH = 32;
    private static final int CLIENTS = 256;
    private static final int COLD_GET_COUNT = 200;
    /** Of the 256 key ranges that the first two hexadecimal digits form, these are deleted: 90 %. */
    private static final int DELETED_RANGES = 230;

    private final LargePlan plan;
    private final List<Side> sides;
    private final ComparisonRunner runner;
    private final Scoreboard board;
    private final KeySpace keys;

    public LargeSuite(LargePlan plan, List<Side> sides, ComparisonRunner runner) {
        this.plan = plan;
        this.sides = sides;
        this.runner = runner;
        board = runner.board();
        keys = KeySpace.hashed(PREFIX, KEY_LENGTH, plan.keyCount(), plan.valueLength(), 1);
    }

    public void run() throws IOException, InterruptedException {
        ComparisonRunner.alternate(
                plan.rounds(), sides, (side, round) -> runner.withCluster(side, plan.members(), this::measure));
    }

    private void measure(BenchCluster cluster) throws IOException, InterruptedException {
        load(cluster);
        if (plan.rows().contains(Row.RESTART)) {
            restart(cluster);
        }
        if (plan.rows().contains(Row.WARM_GETS)) {
            warmGets(cluster);
        }
        if (plan.rows().contains(Row.COLD_GETS)) {
            coldGets(cluster);
        }
        if (plan.rows().contains(Row.COLD_PUTS)) {
            coldPuts(cluster);
        }
        if (plan.rows().contains(Row.DELETE)) {
            delete(cluster);
        }
    }

    private void load(BenchCluster cluster) throws IOException, InterruptedException {
        Side side = cluster.side();
        double storedBytes = (double) plan.keyCount() * (KEY_LENGTH + plan.valueLength());
        try (ClusterLoad load = connect(cluster)) {
            Measured puts = load.run(Phase.load(keys, CLIENTS, 1));
            long writtenBytes = cluster.members().get(0).writtenBytes();
            long directoryBytes = DirectoryLength.of(cluster.dataDirectory(0)).bytes();
            long memoryBytes = cluster.memoryBytes();
            if (plan.rows().contains(Row.RESTART)) {
                cluster.close(); // before the server can finish its background work
            }
            addLoad(side, "load", puts);
            board.add(side, "bytes written per byte stored", Unit.NUMBER, writtenBytes / storedBytes);
            board.add(side, "data directory per byte stored", Unit.NUMBER, directoryBytes / storedBytes);
            board.add(side, "peak anonymous memory during the load", Unit.BYTES, (double) memoryBytes);
        }
    }

    private void restart(BenchCluster cluster) throws IOException, InterruptedException {
        double afterKillNs = launchAndRead(cluster);
        try (GrpcCalls calls = calls(cluster)) {
            long count = calls.count(keys);
            if (count != keys.keyCount()) {
                throw new BenchException(
                        cluster.side().name() + " has " + count + " of " + keys.keyCount() + " keys after kill -9");
            }
        }
        cluster.stop();
        double cleanNs = launchAndRead(cluster);
        board.add(cluster.side(), "restart after kill -9, to the first read", Unit.TIME, afterKillNs);
        board.add(cluster.side(), "clean restart, to the first read", Unit.TIME, cleanNs);
        board.add(cluster.side(), "restart after kill -9 per clean restart", Unit.NUMBER, afterKillNs / cleanNs);
    }

    /** The time until a linearizable get is answered, which includes any replay that follows "ready". */
    private double launchAndRead(BenchCluster cluster) throws IOException, InterruptedException {
        long beginNs = System.nanoTime();
        cluster.launch();
        try (GrpcCalls calls = calls(cluster)) {
            calls.get(PREFIX);
        }
        return (double) (System.nanoTime() - beginNs);
    }

    private void warmGets(BenchCluster cluster) throws InterruptedException {
        try (ClusterLoad load = connect(cluster)) {
            Phase gets = ClusterLoad.timed(Scenario.RANGE, keys, CLIENTS, plan.duration(), 2);
            load.run(gets.lasting(gets.durationNs()));
            addLoad(cluster.side(), "warm gets", load.run(gets));
        }
    }

    private void coldGets(BenchCluster cluster) throws IOException, InterruptedException {
        restartCold(cluster);
        try (ClusterLoad load = connect(cluster)) {
            long before = readBytes(cluster);
            Measured gets = load.run(ClusterLoad.counted(Scenario.RANGE, keys, 1, COLD_GET_COUNT, 4));
            double bytesPerGet = (double) (readBytes(cluster) - before) / COLD_GET_COUNT;
            board.add(cluster.side(), "disk read by a cold start", Unit.BYTES, (double) before / plan.members());
            board.add(cluster.side(), "disk read per cold get", Unit.BYTES, bytesPerGet);
            board.add(cluster.side(), "cold gets, p50", Unit.TIME, gets.percentileNs(50), gets.cpuNsPerRequest());
        }
    }

    private static long readBytes(BenchCluster cluster) throws IOException {
        long bytes = 0;
        for (ServerProcess member : cluster.members()) {
            bytes += member.readBytes();
        }
        return bytes;
    }

    private void coldPuts(BenchCluster cluster) throws IOException, InterruptedException {
        restartCold(cluster);
        try (ClusterLoad load = connect(cluster);
                GrpcCalls calls = calls(cluster)) {
            long term = calls.term();
            Measured puts = load.run(ClusterLoad.timed(Scenario.PUT, keys, CLIENTS, plan.duration(), 5));
            addLoad(cluster.side(), "cold puts", puts);
            if (plan.members() > 1) {
                board.add(cluster.side(), "cold puts, elections", Unit.NUMBER, (double) (calls.term() - term));
            }
        }
    }

    private void restartCold(BenchCluster cluster) throws IOException, InterruptedException {
        cluster.stop();
        for (int i = 0; i < plan.members(); i++) {
            PageCache.evict(cluster.dataDirectory(i));
        }
        board.add(cluster.side(), "cold restart, to the first read", Unit.TIME, launchAndRead(cluster));
    }

    private void delete(BenchCluster cluster) throws IOException, InterruptedException {
        ServerProcess member = cluster.members().get(0);
        board.add(cluster.side(), "anonymous memory before the deletes", Unit.BYTES, (double) member.anonymousBytes());
        try (GrpcCalls calls = calls(cluster)) {
            for (int range = 0; range < DELETED_RANGES; range++) {
                calls.delete(rangeStart(range), rangeStart(range + 1));
            }
            calls.compact();
        }
        Thread.sleep(plan.duration().toMillis());
        board.add(cluster.side(), "anonymous memory after deleting 90 %", Unit.BYTES, (double) member.anonymousBytes());
    }

    private static String rangeStart(int range) {
        return String.format(Locale.ROOT, "%s%02x", PREFIX, range);
    }

    private void addLoad(Side side, String label, Measured measured) {
        board.add(side, label, Unit.RATE, measured.result().throughput(), measured.cpuNsPerRequest());
        board.add(side, label + ", p99", Unit.TIME, measured.percentileNs(99));
        board.add(side, label + ", max", Unit.TIME, measured.percentileNs(100));
    }

    private ClusterLoad connect(BenchCluster cluster) {
        ClusterLoad load = new ClusterLoad(cluster, plan.isNative(), board);
        try {
            load.connect(keys);
            return load;
        } catch (RuntimeException e) {
            load.close();
            throw e;
        }
    }

    private static GrpcCalls calls(BenchCluster cluster) {
        return new GrpcCalls(cluster.memberEndpoints().get(0));
    }
}
