package io.stele.perf.versus;

import io.stele.perf.load.KeySpace;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Scenario;
import io.stele.perf.report.Figures;
import io.stele.perf.report.LoadCurves;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Offers puts at rising rates, in an open loop, to one server after the other, until each is overloaded. */
public final class LatencySuite {
    private static final int WARM_UP_CLIENTS = 256;
    private static final int IN_FLIGHT_MAX = 4096;
    private static final int KEY_LENGTH = 32;
    private static final double KEPT_UP_SHARE = 0.95;

    /** The protocols. etcd has only gRPC. */
    public enum Row {
        GRPC,
        NATIVE
    }

    /**
     * What is offered.
     *
     * @param rates puts per second, ascending
     * @param duration of each rate
     */
    public record Plan(
            Set<Row> rows,
            int members,
            List<Long> rates,
            Duration duration,
            Duration warmUp,
            long keyCount,
            int valueLength) {}

    private final Plan plan;
    private final LoadCurves curves;
    private final KeySpace keys;

    public LatencySuite(Plan plan, LoadCurves curves) {
        this.plan = plan;
        this.curves = curves;
        keys = new KeySpace("bench/", KEY_LENGTH, plan.keyCount, plan.valueLength, 1);
    }

    public void run(List<Side> sides, ComparisonRunner runner) throws IOException, InterruptedException {
        Scoreboard board = runner.board();
        for (Side side : sides) {
            for (Row row : side.admin() == ClusterAdmin.STELE ? plan.rows : Set.of(Row.GRPC)) {
                runner.withCluster(side, plan.members, cluster -> {
                    try (ClusterLoad load = new ClusterLoad(cluster, row == Row.NATIVE, board)) {
                        measure(row == Row.NATIVE ? "native" : "gRPC", load, board);
                    }
                });
            }
        }
    }

    private void measure(String protocol, ClusterLoad load, Scoreboard board) throws InterruptedException {
        load.connect(keys);
        if (!plan.warmUp.isZero()) {
            load.run(ClusterLoad.timed(Scenario.PUT, keys, WARM_UP_CLIENTS, plan.warmUp, 1));
        }
        for (long rate : plan.rates) {
            long durationNs = plan.duration.toNanos();
            ClusterLoad.Measured measured = load.run(
                    new Phase(Scenario.PUT, keys, IN_FLIGHT_MAX, 0, durationNs, rate, false, false, 0, 0, rate));
            PhaseResult result = measured.result();
            boolean isOverloaded = result.unsentCount() > 0 || result.throughput() < KEPT_UP_SHARE * rate;
            curves.add(
                    load.side().name() + " " + protocol,
                    new LoadCurves.Step(rate, result.throughput(), result.all(), isOverloaded));
            String label = Figures.count(rate) + " " + protocol + " puts/s, p99";
            board.add(load.side(), label, Scoreboard.Unit.TIME, measured.percentileNs(99), measured.cpuNsPerRequest());
            if (isOverloaded) {
                return;
            }
        }
    }
}
