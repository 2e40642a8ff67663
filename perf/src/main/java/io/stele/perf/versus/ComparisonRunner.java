package io.stele.perf.versus;

import io.stele.perf.process.MemberHosts;
import io.stele.perf.process.ScratchDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a comparison of servers. It starts their clusters in a scratch directory, lets the contenders take turns,
 * collects the figures and ends every process. A comparison only says what to measure.
 */
public final class ComparisonRunner {
    /** A part of a comparison. */
    @FunctionalInterface
    public interface Step<T> {
        void run(T subject) throws IOException, InterruptedException;
    }

    /** One contender's measurement in a round. Rounds count from 1. */
    @FunctionalInterface
    public interface Turn<T> {
        void run(T contender, int round) throws IOException, InterruptedException;
    }

    private final Path directory;
    private final Scoreboard board;
    private final List<BenchCluster> clusters = new ArrayList<>();
    private MemberHosts hosts = MemberHosts.LOOPBACK;

    private ComparisonRunner(Path directory, Scoreboard board) {
        this.directory = directory;
        this.board = board;
    }

    /** Runs the comparison and prints its scoreboard. Returns 1 and keeps the servers' logs if a request failed. */
    public static int run(String name, PrintWriter out, Step<ComparisonRunner> comparison)
            throws IOException, InterruptedException {
        try (ScratchDirectory scratch = new ScratchDirectory("stele-" + name)) {
            ComparisonRunner runner = new ComparisonRunner(scratch.path(), new Scoreboard(out));
            try {
                comparison.run(runner);
            } finally {
                runner.clusters.forEach(BenchCluster::close);
            }
            if (!runner.board.isEmpty()) {
                out.print("\n" + runner.board.text());
            }
            out.flush();
            if (runner.board.failedCount() > 0) {
                return 1;
            }
            scratch.onPassed();
            return 0;
        }
    }

    /** Gives each contender one turn per round, so that other activity on the machine affects all alike. */
    public static <T> void alternate(int rounds, List<T> contenders, Turn<T> turn)
            throws IOException, InterruptedException {
        for (int round = 1; round <= rounds; round++) {
            for (T contender : contenders) {
                turn.run(contender, round);
            }
        }
    }

    /** Where the members of later clusters run. Certificates are issued for loopback only. */
    void hosts(MemberHosts value) {
        hosts = value;
    }

    Path directory() {
        return directory;
    }

    public Scoreboard board() {
        return board;
    }

    /** Starts a cluster that runs until the comparison ends, and returns when it has a leader. */
    public BenchCluster start(String name, Side side, int members, boolean isSecure)
            throws IOException, InterruptedException {
        BenchCluster cluster = configure(name, side, members, isSecure);
        cluster.start();
        return cluster;
    }

    /** A cluster whose members have not been started. */
    BenchCluster configure(String name, Side side, int members, boolean isSecure) throws IOException {
        BenchCluster cluster = new BenchCluster(side, directory.resolve(name), members, isSecure, hosts);
        clusters.add(cluster);
        return cluster;
    }

    /** Runs the step on a new cluster, and deletes the cluster. */
    void withCluster(Side side, int members, Step<BenchCluster> step) throws IOException, InterruptedException {
        withClusters(List.of(side), members, all -> step.run(all.get(0)));
    }

    /** Runs the step on a new cluster of each side at once, and deletes the clusters. */
    void withClusters(List<Side> sides, int members, Step<List<BenchCluster>> step)
            throws IOException, InterruptedException {
        List<BenchCluster> started = new ArrayList<>();
        for (Side side : sides) {
            started.add(start(side.name(), side, members, false));
        }
        step.run(started);
        for (BenchCluster cluster : started) {
            delete(cluster);
        }
    }

    /** Kills the members and deletes their data. The logs stay. */
    void delete(BenchCluster cluster) throws IOException {
        cluster.deleteData();
        clusters.remove(cluster);
    }
}
