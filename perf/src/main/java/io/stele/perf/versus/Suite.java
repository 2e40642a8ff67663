package io.stele.perf.versus;

import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Phase;
import io.stele.perf.option.Subcommand;
import io.stele.perf.process.MemberHosts;
import io.stele.perf.process.ScratchDirectory;
import io.stele.perf.versus.ClusterLoad.Measured;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * A comparison of Stele and etcd. It starts their clusters in a scratch directory, lets them take turns, collects the
 * figures and ends every process. A subclass only says what to measure. {@code R} names its rows, which {@code --only}
 * selects.
 */
abstract class Suite<R extends Enum<R>> extends Subcommand {
    static final int VALUE_SIZE_MAX = 1 << 20;
    static final int KEY_LENGTH = 32;
    static final int IN_FLIGHT_MAX = 1024;

    /** A part of a comparison. */
    @FunctionalInterface
    interface Step<T> {
        void run(T subject) throws IOException, InterruptedException;
    }

    final Set<R> rows;
    final List<Side> sides = new ArrayList<>();
    Scoreboard board;
    Path directory;

    /** Where the members of later clusters run. Certificates are issued for loopback only. */
    MemberHosts hosts = MemberHosts.LOOPBACK;

    private final List<R> allRows;
    private final List<BenchCluster> running = new ArrayList<>();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measurements per row and server. Default: ${DEFAULT-VALUE}")
    int rounds;

    @Option(names = "--keys", paramLabel = "N", description = "Size of the key space. Default: ${DEFAULT-VALUE}")
    long keyCount;

    @Option(names = "--only", split = ",", paramLabel = "ROW", description = "The rows to measure. Default: all")
    private List<String> only = List.of();

    @Option(
            names = "--servers",
            split = ",",
            paramLabel = "stele|etcd",
            description = "The servers to measure. Default: both")
    private List<String> servers = List.of("stele", "etcd");

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "The etcd executable. Default: etcd on the PATH")
    private String etcd = "etcd";

    @Option(names = "--stele", paramLabel = "PROGRAM", description = "The Stele executable. Default: this build's")
    private String stele =
            Path.of(System.getProperty("stele.home", ""), "bin", "stele").toString();

    @Option(
            names = "--release",
            paramLabel = "PROGRAM",
            description = "The stele executable of an earlier release, to measure in etcd's place.")
    private String release;

    @Option(
            names = "--retention",
            paramLabel = "TIME",
            description = "History that both servers keep, in whole seconds; 0 keeps everything. Default: 10s")
    private Duration retention = Duration.ofSeconds(10);

    @Option(names = "--flag", description = "An extra flag for Stele, as --flag=--name=value; repeatable.")
    private List<String> flags = List.of();

    /** With the defaults of the common options. */
    Suite(Class<R> rowType, int rounds, long keyCount) {
        this.rounds = rounds;
        this.keyCount = keyCount;
        rows = EnumSet.noneOf(rowType);
        allRows = List.of(rowType.getEnumConstants());
    }

    /** Checks the workload's own options. */
    abstract void check();

    abstract void run() throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        require(
                !(spec.parent().userObject() instanceof Suite)
                        || spec.parent()
                                .commandLine()
                                .getParseResult()
                                .matchedArgs()
                                .isEmpty(),
                "options belong after the workload's name");
        List<String> names = allRows.stream()
                .map(row -> row.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .toList();
        for (String name : only.isEmpty() ? names : only) {
            require(names.contains(name), "--only accepts " + String.join(", ", names) + ", not '" + name + "'");
            rows.add(allRows.get(names.indexOf(name)));
        }
        require(rounds > 0 && keyCount > 0, "--rounds and --keys must be positive");
        require(retention.toNanosPart() == 0, "--retention must be whole seconds");
        check();
        for (String server : servers) {
            require(List.of("stele", "etcd").contains(server), "--servers accepts stele, etcd, not '" + server + "'");
        }
        Side baseline = release == null ? new Side("etcd", etcd, List.of()) : new Side("release", release, List.of());
        Stream.of(new Side("stele", stele, flags), baseline)
                .filter(side -> servers.contains(side.isBaseline() ? "etcd" : "stele"))
                .forEach(sides::add);
        require(!sides.isEmpty(), "--servers needs stele, etcd or both");
        return runAndScore();
    }

    /** Returns 1 and keeps the servers' logs if a request failed. */
    private int runAndScore() throws IOException, InterruptedException {
        board = new Scoreboard(out());
        try (ScratchDirectory scratch = new ScratchDirectory("stele-" + spec.name())) {
            directory = scratch.path();
            try {
                run();
            } finally {
                running.forEach(BenchCluster::close);
            }
            if (!board.isEmpty()) {
                print("\n" + board.text().stripTrailing());
                print("\nhistory retention: " + (retention.isZero() ? "unlimited" : retention.toSeconds() + " s"));
            }
            if (board.failedCount() > 0) {
                return 1;
            }
            scratch.onPassed();
            return 0;
        }
    }

    /** Gives each contender one turn per round, so that other activity on the machine affects all alike. */
    final <T> void alternate(List<T> contenders, Step<T> turn) throws IOException, InterruptedException {
        for (int round = 0; round < rounds; round++) {
            for (T contender : contenders) {
                turn.run(contender);
            }
        }
    }

    /** Whether the side's clusters have mutual TLS and authentication. */
    boolean isSecure(Side side) {
        return false;
    }

    /** A cluster whose members have not been started. They run until it is deleted or the comparison ends. */
    final BenchCluster configure(Side side, int members) throws IOException {
        BenchCluster cluster =
                new BenchCluster(side, directory.resolve(side.name()), members, isSecure(side), hosts, retention);
        running.add(cluster);
        return cluster;
    }

    /** Starts a cluster of each side, and returns when they have leaders. */
    final List<BenchCluster> start(List<Side> these, int members) throws IOException, InterruptedException {
        List<BenchCluster> clusters = new ArrayList<>();
        for (Side side : these) {
            BenchCluster cluster = configure(side, members);
            cluster.start();
            clusters.add(cluster);
        }
        return clusters;
    }

    /** Kills the members and deletes their data. The logs stay. */
    final void delete(BenchCluster cluster) throws IOException {
        cluster.deleteData();
        running.remove(cluster);
    }

    /** Runs the step on a new cluster, and deletes the cluster. */
    final void withCluster(Side side, int members, Step<BenchCluster> step) throws IOException, InterruptedException {
        BenchCluster cluster = start(List.of(side), members).get(0);
        step.run(cluster);
        delete(cluster);
    }

    /** Runs the step in each round on a new cluster of each side, of which only one runs at a time. */
    final void onNewClusters(int members, Step<BenchCluster> step) throws IOException, InterruptedException {
        alternate(sides, side -> withCluster(side, members, step));
    }

    /** Runs one phase over new gRPC connections. */
    final Measured send(BenchCluster cluster, Phase phase) throws InterruptedException {
        return send(cluster, "etcd", phase);
    }

    final Measured send(BenchCluster cluster, String protocol, Phase phase) throws InterruptedException {
        try (ClusterLoad load = new ClusterLoad(cluster, cluster.endpoints(), protocol, board)) {
            load.connect(phase.keys());
            return load.run(phase);
        }
    }

    /**
     * Warms each client of each cluster up, and then lets them take turns. etcd has only gRPC. A saturating load is
     * judged by its rate, a paced one by its p99, and a single client by its p50.
     */
    final void compare(String label, List<BenchCluster> clusters, List<String> protocols, Phase phase, Duration warmUp)
            throws IOException, InterruptedException {
        List<ClusterLoad> loads = new ArrayList<>();
        try {
            for (BenchCluster cluster : clusters) {
                for (String protocol : cluster.side().isStele() ? protocols : List.of("etcd")) {
                    loads.add(new ClusterLoad(cluster, cluster.endpoints(), protocol, board));
                }
            }
            for (ClusterLoad load : loads) {
                load.connect(phase.keys());
                if (!warmUp.isZero()) {
                    load.run(phase.lasting(warmUp.toNanos()));
                }
            }
            alternate(loads, load -> {
                String row = label + ", " + load.client();
                if (phase.openLoop() || phase.slots() == 1) {
                    board.addPercentile(load.side(), row, phase.openLoop() ? 99 : 50, load.run(phase));
                } else {
                    board.addRate(load.side(), row, load.run(phase));
                }
            });
        } finally {
            loads.forEach(ClusterLoad::close);
        }
    }

    final LoadKeys keys(int valueLength) {
        return new LoadKeys("bench/keys/", KEY_LENGTH, keyCount, valueLength, 1);
    }
}
