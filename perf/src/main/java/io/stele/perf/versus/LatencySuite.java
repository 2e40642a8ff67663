package io.stele.perf.versus;

import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.report.Figures;
import io.stele.perf.report.LoadCurves;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
            "The floor is a server that only appends to a file, syncs it and replies, on the same host.",
            "Rows: grpc and native, the protocols used for Stele. Exits with 1 if a request failed."
        })
public final class LatencySuite extends Suite<LatencySuite.Row> {

    private static final int IN_FLIGHT_MAX = 4096;
    private static final int KEY_LENGTH = 32;

    /** The protocols. etcd has only gRPC. */
    enum Row {
        GRPC,
        NATIVE
    }

    private final LoadCurves curves = new LoadCurves();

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

    @Option(names = "--keys", paramLabel = "N", description = "Size of the key space. Default: ${DEFAULT-VALUE}")
    private long keyCount = 100_000;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "Length of a value. Default: ${DEFAULT-VALUE}")
    private int valueLength = 256;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Write the plot to index.html and latency.svg in this directory. Default: ${DEFAULT-VALUE}")
    private Path report = Path.of("latency-report");

    public LatencySuite() {
        super(Row.class);
    }

    @Override
    void check() {
        require(
                members > 0
                        && keyCount > 0
                        && !duration.isZero()
                        && rates.stream().allMatch(rate -> rate > 0),
                "--members, --keys, --duration and --rates must be positive");
        require(valueLength >= 0, "--value-size must not be negative");
    }

    @Override
    void run() throws IOException, InterruptedException {
        Path page = Files.createDirectories(report).resolve("index.html");
        for (Side side : sides) {
            for (Row row : side.admin() == ClusterAdmin.STELE ? rows : Set.of(Row.GRPC)) {
                runner.withCluster(side, members, cluster -> measure(cluster, row));
            }
        }
        measureCurve("floor", rate -> HostFloor.measure(runner.directory(), rate, duration, KEY_LENGTH + valueLength));
        String cluster = members == 1 ? "one member" : members + " members";
        Files.writeString(page, curves.html("Puts of " + valueLength + " bytes to " + cluster));
        Files.writeString(report.resolve("latency.svg"), curves.svg());
        print("\n" + curves.text() + "\nplot: " + page);
    }

    private void measure(BenchCluster cluster, Row row) throws IOException, InterruptedException {
        String protocol = row == Row.NATIVE ? "native" : "gRPC";
        LoadKeys keys = new LoadKeys("bench/", KEY_LENGTH, keyCount, valueLength, 1);
        try (ClusterLoad load = new ClusterLoad(cluster, row == Row.NATIVE, board)) {
            load.connect(keys);
            measureCurve(load.side().name() + " " + protocol, rate -> {
                Phase puts = new Phase(
                        Mix.of(Operation.PUT), keys, IN_FLIGHT_MAX, 0, duration.toNanos(), rate, false, false, 0, rate);
                if (!warmUp.isZero()) {
                    load.run(puts.lasting(warmUp.toNanos()));
                }
                ClusterLoad.Measured measured = load.run(puts);
                String label = Figures.count(rate) + " " + protocol + " puts/s, p99";
                board.add(
                        load.side(),
                        label,
                        Scoreboard.Unit.TIME,
                        measured.percentileNs(99),
                        measured.cpuNsPerRequest());
                PhaseResult result = measured.result();
                return LoadCurves.Step.of(
                        rate, result.throughput(), result.all(), result.counts().unsent());
            });
        }
    }

    @FunctionalInterface
    private interface Offer {
        LoadCurves.Step at(long rate) throws IOException, InterruptedException;
    }

    private void measureCurve(String name, Offer offer) throws IOException, InterruptedException {
        for (long rate : new TreeSet<>(rates)) {
            LoadCurves.Step step = offer.at(rate);
            curves.add(name, step);
            if (step.isOverloaded()) {
                return;
            }
        }
    }
}
