package io.stele.perf.versus;

import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Phase;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Latency;
import io.stele.perf.report.SearchReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Offers puts at rising rates, in an open loop, to one server after the other, until each is overloaded. */
@Command(
        name = "latency",
        description = {
            "Starts Stele and etcd on this machine, one after the other, and plots put latency against offered load.",
            "The loop is open: latency counts from when a put was due. A server's curve ends when it is overloaded.",
            "Rows: grpc and native, the protocols used for Stele. Exits with 1 if a request failed."
        })
public final class LatencySuite extends Suite<LatencySuite.Row> {

    private static final int SLOTS = 4096;

    /** The protocols. etcd has only gRPC. */
    enum Row {
        GRPC,
        NATIVE
    }

    private final Map<String, List<SearchReport.Step>> curves = new LinkedHashMap<>();

    @Option(names = "--members", paramLabel = "N", description = "Members of each cluster. Default: ${DEFAULT-VALUE}")
    private int members = 3;

    @Option(
            names = "--rates",
            split = ",",
            paramLabel = "N",
            description = "Puts per second. Default: 500 to 200000 in steps of 1, 2, 5")
    private List<Long> rates = List.of(500L, 1_000L, 2_000L, 5_000L, 10_000L, 20_000L, 50_000L, 100_000L, 200_000L);

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "Length of the measurement at each rate. Default: 10s")
    private Duration duration = Duration.ofSeconds(10);

    @Option(names = "--warm-up", paramLabel = "TIME", description = "Unmeasured load at each rate. Default: 5s")
    private Duration warmUp = Duration.ofSeconds(5);

    @Option(names = "--value-size", paramLabel = "BYTES", description = "Length of a value. Default: ${DEFAULT-VALUE}")
    private int valueLength = 256;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Write the plot to latency.svg in this directory. Default: ${DEFAULT-VALUE}")
    private Path report = Path.of("latency-report");

    public LatencySuite() {
        super(Row.class, 1, 100_000);
    }

    @Override
    void check() {
        require(
                members > 0 && !duration.isZero() && rates.stream().allMatch(rate -> rate > 0),
                "--members, --duration and --rates must be positive");
        require(valueLength >= 0, "--value-size must not be negative");
    }

    @Override
    void run() throws IOException, InterruptedException {
        Path image = Files.createDirectories(report).resolve("latency.svg");
        alternate(sides, side -> {
            for (Row row : side.isStele() ? rows : Set.of(Row.GRPC)) {
                withCluster(side, members, cluster -> measure(cluster, row));
            }
        });
        print("\nplot: " + Files.writeString(image, SearchReport.svg(curves)));
    }

    private void measure(BenchCluster cluster, Row row) throws InterruptedException {
        LoadKeys keys = keys(valueLength);
        try (ClusterLoad load =
                new ClusterLoad(cluster, cluster.endpoints(), row == Row.NATIVE ? "stele" : "etcd", board)) {
            load.connect(keys);
            for (long rate : new TreeSet<>(rates)) {
                Phase puts = Phase.paced(keys, SLOTS, rate, duration, rate);
                if (!warmUp.isZero()) {
                    load.run(puts.lasting(warmUp.toNanos()));
                }
                ClusterLoad.Measured measured = load.run(puts);
                String label = Figures.count(rate) + " " + load.client() + " puts/s";
                board.addRate(load.side(), label, measured);
                board.addPercentile(load.side(), label, 50, measured);
                board.addPercentile(load.side(), label, 99, measured);
                Latency times = Latency.of(measured.result().all());
                var step = new SearchReport.Step(
                        rate, measured.result().throughput(), times.p50(), times.p99(), times.max(), null, Map.of());
                if (!step.isCarried() || measured.result().isBehind()) {
                    return;
                }
                curves.computeIfAbsent(load.side().name() + " " + load.client(), none -> new ArrayList<>())
                        .add(step);
            }
        }
    }
}
