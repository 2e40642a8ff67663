package io.stele.perf.versus;

import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.platform.DirectoryLength;
import io.stele.perf.platform.PageCache;
import io.stele.perf.process.ServerProcess;
import io.stele.perf.versus.ClusterLoad.Measured;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Loads a large store and measures its disk traffic, size, memory, restarts and behaviour with a cold page cache. The
 * servers alternate, and only one runs at a time, so that they do not share the page cache. Sizes and disk traffic are
 * those of the first member.
 */
@Command(
        name = "large",
        description = {
            "Loads Stele and etcd in turn with keys of 32 bytes in random order, 256 at a time, and compares them.",
            "Needs Linux, GNU dd, and three times the data per member in the temporary directory. Rows:",
            "  load        always measured: rate, bytes written, data directory and memory",
            "  restart     kill -9 at the end of the load, then a clean restart",
            "  warm-gets   random gets, after a warm-up of the same length",
            "  cold-gets   200 gets, one at a time, after a restart without the store's files in the page cache",
            "  cold-puts   random puts after such a restart; with several members also the elections",
            "  delete      memory before and after deleting 90 %% of the keys and compacting",
            "Takes about an hour by default. Exits with 1 if a request failed."
        })
public final class LargeSuite extends Suite<LargeSuite.Row> {
    /** The parts of the suite, in the order in which they run. */
    enum Row {
        LOAD,
        RESTART,
        WARM_GETS,
        COLD_GETS,
        COLD_PUTS,
        DELETE
    }

    private static final int MEMBERS_MAX = 7;

    private static final String PREFIX = "bench/";
    private static final int CLIENTS = 256;
    private static final int COLD_GET_COUNT = 200;
    /** Of the 256 key ranges that the first two hexadecimal digits form, these are deleted: 90 %. */
    private static final int DELETED_RANGES = 230;

    private LoadKeys keys;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value. Default: ${DEFAULT-VALUE}")
    private int valueSize = 512;

    @Option(names = "--members", paramLabel = "N", description = "Members of each cluster. Default: ${DEFAULT-VALUE}")
    private int members = 1;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Length of warm-gets and cold-puts, and of the wait after the deletes. Default: 10s")
    private Duration duration = Duration.ofSeconds(10);

    @Option(names = "--native", description = "Drive Stele over its native protocol. Default: gRPC for both")
    private boolean isNative;

    public LargeSuite() {
        super(Row.class, 1, 10_000_000);
    }

    @Override
    void check() {
        require(!duration.isZero(), "--duration must be positive");
        require(members > 0 && members <= MEMBERS_MAX, "--members must be between 1 and " + MEMBERS_MAX);
        require(valueSize <= VALUE_SIZE_MAX, "--value-size must be at most " + VALUE_SIZE_MAX);
        keys = LoadKeys.hashed(PREFIX, KEY_LENGTH, keyCount, valueSize, 1);
    }

    @Override
    void run() throws IOException, InterruptedException {
        onNewClusters(members, this::measure);
    }

    private void measure(BenchCluster cluster) throws IOException, InterruptedException {
        load(cluster);
        if (rows.contains(Row.RESTART)) {
            restart(cluster);
        }
        if (rows.contains(Row.WARM_GETS)) {
            warmGets(cluster);
        }
        if (rows.contains(Row.COLD_GETS)) {
            coldGets(cluster);
        }
        if (rows.contains(Row.COLD_PUTS)) {
            coldPuts(cluster);
        }
        if (rows.contains(Row.DELETE)) {
            deleteKeys(cluster);
        }
    }

    private void load(BenchCluster cluster) throws IOException, InterruptedException {
        Side side = cluster.side();
        double storedBytes = (double) keyCount * (KEY_LENGTH + valueSize);
        Measured puts = send(cluster, protocol(cluster), Phase.load(keys, CLIENTS, 1));
        long writtenBytes = cluster.members().get(0).writtenBytes();
        long directoryBytes = DirectoryLength.of(cluster.dataDirectory(0)).bytes();
        long memoryBytes = cluster.memoryBytes();
        if (rows.contains(Row.RESTART)) {
            cluster.close(); // before the server can finish its background work
        }
        addLoad(side, "load", puts);
        board.add(side, "bytes written per byte stored", Unit.NUMBER, writtenBytes / storedBytes);
        board.add(side, "data directory per byte stored", Unit.NUMBER, directoryBytes / storedBytes);
        board.add(side, "peak held memory during the load", Unit.BYTES, (double) memoryBytes);
    }

    private void restart(BenchCluster cluster) throws IOException, InterruptedException {
        double afterKillNs = launchAndRead(cluster);
        cluster.requireKeys(0, keys, keyCount);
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
        try (GrpcCalls calls = cluster.calls(0)) {
            calls.store().value(PREFIX);
        }
        return (double) (System.nanoTime() - beginNs);
    }

    private void warmGets(BenchCluster cluster) throws InterruptedException {
        Phase gets = Phase.timed(Operation.GET, keys, CLIENTS, duration, 2);
        send(cluster, protocol(cluster), gets.lasting(gets.durationNs()));
        addLoad(cluster.side(), "warm gets", send(cluster, protocol(cluster), gets));
    }

    private void coldGets(BenchCluster cluster) throws IOException, InterruptedException {
        restartCold(cluster);
        try (ClusterLoad load = new ClusterLoad(cluster, cluster.endpoints(), protocol(cluster), board)) {
            load.connect(keys);
            long before = readBytes(cluster);
            Measured gets = load.run(ClusterLoad.counted(Operation.GET, keys, 1, COLD_GET_COUNT, 4));
            double bytesPerGet = (double) (readBytes(cluster) - before) / COLD_GET_COUNT;
            board.add(cluster.side(), "disk read by a cold start", Unit.BYTES, (double) before / members);
            board.add(cluster.side(), "disk read per cold get", Unit.BYTES, bytesPerGet);
            board.addPercentile(cluster.side(), "cold gets", 50, gets);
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
        try (GrpcCalls calls = cluster.calls(0)) {
            long term = calls.term();
            Measured puts = send(cluster, protocol(cluster), Phase.timed(Operation.PUT, keys, CLIENTS, duration, 5));
            addLoad(cluster.side(), "cold puts", puts);
            if (members > 1) {
                board.add(cluster.side(), "cold puts, elections", Unit.NUMBER, (double) (calls.term() - term));
            }
        }
    }

    private void restartCold(BenchCluster cluster) throws IOException, InterruptedException {
        cluster.stop();
        for (int i = 0; i < members; i++) {
            PageCache.evict(cluster.dataDirectory(i));
        }
        board.add(cluster.side(), "cold restart, to the first read", Unit.TIME, launchAndRead(cluster));
    }

    private void deleteKeys(BenchCluster cluster) throws IOException, InterruptedException {
        ServerProcess member = cluster.members().get(0);
        board.add(cluster.side(), "held memory before the deletes", Unit.BYTES, (double) member.heldBytes());
        try (GrpcCalls calls = cluster.calls(0)) {
            for (int range = 0; range < DELETED_RANGES; range++) {
                calls.store().delete(rangeStart(range), rangeStart(range + 1));
            }
            calls.store().compact();
        }
        Thread.sleep(duration.toMillis());
        board.add(cluster.side(), "held memory after deleting 90 %", Unit.BYTES, (double) member.heldBytes());
    }

    private static String rangeStart(int range) {
        return String.format(Locale.ROOT, "%s%02x", PREFIX, range);
    }

    private void addLoad(Side side, String label, Measured measured) {
        board.addRate(side, label, measured);
        board.addPercentile(side, label, 99, measured);
        board.addPercentile(side, label, 100, measured);
    }

    private String protocol(BenchCluster cluster) {
        return isNative && cluster.side().isStele() ? "stele" : "etcd";
    }
}
