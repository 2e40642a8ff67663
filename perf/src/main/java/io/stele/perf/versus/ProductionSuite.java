package io.stele.perf.versus;

import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.option.Usage;
import io.stele.perf.target.Targets;
import io.stele.perf.versus.Scoreboard.Unit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code stele-bench versus}: both servers as the manual sets them up, with mutual TLS and authentication. */
@Command(
        name = "versus",
        description = {
            "Starts three members each of Stele and etcd, with mutual TLS and a password user, and compares them.",
            "Stele is measured over gRPC, the Java client and its buffer API. CPU is that of all members. Rows:",
            "  start                    new members: start to ready, then 200 gRPC puts/s of 4 KB",
            "  gets                     linearizable gets of 4 KB, 256 at a time",
            "  lists                    lists of 500 values of 4 KB, 9 at a time",
            "  puts-small, puts-large   puts of 256 B, 256 at a time; of 4 KB, 64 at a time",
            "  updates                  guarded updates of 4 KB, 64 at a time",
            "  one-put                  puts of 1 KB, one at a time",
            "  light                    30 puts/s of 1 KB, for three times --duration",
            "Takes about 20 minutes by default. Exits with 1 if a request failed.",
            "The commands below make other comparisons."
        })
public final class ProductionSuite extends Suite<ProductionSuite.Row> {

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

    private static final int LARGE_LENGTH = 4096;
    private static final int LIST_KEYS = 500;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of each round. Default: 4s")
    private Duration duration = Duration.ofSeconds(4);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description = "Unmeasured load before each row except start. Default: 18s")
    private Duration warmUp = Duration.ofSeconds(18);

    @Option(names = "--members", paramLabel = "N", description = "Members of each cluster. Default: ${DEFAULT-VALUE}")
    private int members = 3;

    @Option(
            names = "--plaintext",
            paramLabel = "none|baseline|both",
            description = "The sides without TLS and authentication. Default: ${DEFAULT-VALUE}")
    private String plaintext = "none";

    private List<BenchCluster> clusters = List.of();

    public ProductionSuite() {
        super(Row.class, 3, 20_000);
    }

    @Override
    void check() {
        require(members > 0 && !duration.isZero(), "--members and --duration must be positive");
        checkOptions(() -> Usage.oneOf("--plaintext", plaintext, List.of("none", "baseline", "both")));
    }

    @Override
    boolean isSecure(Side side) {
        return plaintext.equals("none") || (plaintext.equals("baseline") && !side.isBaseline());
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
        for (Side side : sides) { // warms this client up, and lets bin/stele create its class data archive
            withCluster(side, 1, cluster -> send(cluster, timed(Operation.PUT, LARGE_LENGTH, 64)));
        }
        alternate(sides, side -> {
            BenchCluster cluster = configure(side, members);
            board.add(side, "new members, start to ready", Unit.TIME, (double) cluster.start());
            board.addPercentile(side, "new members, 200 puts/s", 50, send(cluster, paced(LARGE_LENGTH, 200)));
            delete(cluster);
        });
    }

    private void compare(String label, Phase phase) throws IOException, InterruptedException {
        if (clusters.isEmpty()) {
            clusters = start(sides, members);
        }
        if (phase.mix().needsData()) {
            for (BenchCluster cluster : clusters) {
                send(cluster, Phase.load(phase.keys(), 64, 1));
            }
        }
        compare(label, clusters, List.of("etcd", "stele", Targets.BUFFER), phase, warmUp);
    }

    private Phase timed(Operation operation, int valueLength, int clients) {
        return Phase.timed(operation, keys(valueLength), clients, duration, 1);
    }

    private Phase lists() {
        LoadKeys keys = new LoadKeys("bench/list/", KEY_LENGTH, LIST_KEYS, LARGE_LENGTH, 1);
        return Phase.timed(Operation.LIST, keys, ClusterLoad.CONNECTIONS, duration, 1);
    }

    private Phase paced(int valueLength, int rate) {
        return Phase.paced(keys(valueLength), IN_FLIGHT_MAX, rate, duration.multipliedBy(3), 1);
    }
}
