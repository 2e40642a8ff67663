package io.stele.perf.cli;

import io.stele.perf.report.LoadCurves;
import io.stele.perf.versus.LatencySuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele-bench latency}: latency against offered load, for Stele and etcd. */
@Command(
        name = "latency",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts Stele and etcd on this machine, one after the other, and plots put latency against offered load.",
            "The loop is open: latency counts from when a put was due. A server's curve ends when it is overloaded.",
            "Rows: grpc and native, the protocols used for Stele. Exits with 1 if a request failed."
        })
final class LatencyCommand implements Callable<Integer> {
    @Mixin
    private SidesOptions options;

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
            converter = DurationConverter.class,
            description = "Length of the measurement at each rate. Default: 10s")
    private Duration duration = Duration.ofSeconds(10);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Unmeasured saturating load before each curve. Default: 18s")
    private Duration warmUp = Duration.ofSeconds(18);

    @Option(names = "--keys", paramLabel = "N", description = "Size of the key space. Default: ${DEFAULT-VALUE}")
    private long keys = 100_000;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "Length of a value. Default: ${DEFAULT-VALUE}")
    private int valueLength = 256;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Write the plot to index.html and latency.svg in this directory. Default: ${DEFAULT-VALUE}")
    private Path report = Path.of("latency-report");

    private final Console console;

    LatencyCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        options.require(
                members > 0 && keys > 0 && !duration.isZero() && rates.stream().allMatch(rate -> rate > 0),
                "--members, --keys, --duration and --rates must be positive");
        options.require(valueLength >= 0, "--value-size must not be negative");
        List<Long> ascending = rates.stream().distinct().sorted().toList();
        LatencySuite.Plan plan = new LatencySuite.Plan(
                options.rows(LatencySuite.Row.class), members, ascending, duration, warmUp, keys, valueLength);
        LoadCurves curves = new LoadCurves();
        return options.run(console, (sides, runner) -> {
            Path page = Files.createDirectories(report).resolve("index.html");
            new LatencySuite(plan, curves).run(sides, runner);
            String cluster = members == 1 ? "one member" : members + " members";
            Files.writeString(page, curves.html("Puts of " + valueLength + " bytes to " + cluster));
            Files.writeString(report.resolve("latency.svg"), curves.svg());
            console.out().print("\n" + curves.text() + "\nplot: " + page + "\n");
        });
    }
}
