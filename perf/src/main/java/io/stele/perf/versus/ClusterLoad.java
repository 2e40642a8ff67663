package io.stele.perf.versus;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.LoadRunner;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Target;
import io.stele.perf.target.Targets;
import java.util.List;

/** Connections to all members of a cluster, and load over them with the members' CPU time. */
final class ClusterLoad implements AutoCloseable {
    /** Divides evenly over one and three members. */
    static final int CONNECTIONS = 9;

    /** A phase's result, and the CPU time that all members used meanwhile. */
    record Measured(PhaseResult result, long cpuNs) {
        double cpuNsPerRequest() {
            return (double) cpuNs / Math.max(1, result.all().getTotalCount());
        }
    }

    private final BenchCluster cluster;
    private final Scoreboard board;

    private final Target target;
    private final LoadRunner runner;

    /** Uses gRPC, which connects with the first request. */
    ClusterLoad(BenchCluster cluster, Scoreboard board) {
        this(cluster, cluster.endpoints(), "etcd", board);
    }

    /** The Java client keeps its default connections. */
    ClusterLoad(BenchCluster cluster, List<String> endpoints, String protocol, Scoreboard board) {
        this.cluster = cluster;
        this.board = board;
        target = Targets.open(protocol, endpoints, cluster.access(), protocol.equals("etcd") ? CONNECTIONS : 0, 1);
        try {
            runner = new LoadRunner(target, target.connections());
        } catch (RuntimeException e) {
            target.close();
            throw e;
        }
    }

    /** A closed loop over random keys that ends after so many requests. */
    static Phase counted(Operation operation, LoadKeys keys, int clients, long total, long seed) {
        return new Phase(Mix.of(operation), keys, clients, total, 0, 0, false, false, 0, seed);
    }

    /** What a row calls the client. */
    String client() {
        return switch (target.protocol()) {
            case "etcd" -> "gRPC";
            case Targets.BUFFER -> "buffer API";
            default -> "native";
        };
    }

    Side side() {
        return cluster.side();
    }

    /** Opens every connection with one serializable get. */
    void connect(LoadKeys keys) {
        runner.connect(keys);
    }

    /** For load during which a member is down: it has no CPU time to read, and the caller judges the failures. */
    PhaseResult runUnchecked(Phase phase) throws InterruptedException {
        return runner.run(phase, PhaseListener.NONE);
    }

    Measured run(Phase phase) throws InterruptedException {
        long beforeNs = cluster.cpuNs();
        PhaseResult result = runUnchecked(phase);
        long cpuNs = cluster.cpuNs() - beforeNs;
        board.addFailures(side(), result.errors());
        result.invalid().forEach(reason -> board.print(side(), "INVALID: " + reason));
        if (phase.mix().has(Operation.GET) && result.counts().empty() > 0) {
            throw new BenchException(
                    side().name() + " did not find " + result.counts().empty() + " keys that were put");
        }
        return new Measured(result, cpuNs);
    }

    @Override
    public void close() {
        runner.close();
        target.close();
    }
}
