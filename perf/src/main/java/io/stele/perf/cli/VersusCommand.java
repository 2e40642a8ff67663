package io.stele.perf.cli;

import io.stele.perf.load.Scenario;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Summary;
import io.stele.perf.report.TextTable;
import io.stele.perf.versus.BenchCluster;
import io.stele.perf.versus.ComparisonRunner;
import io.stele.perf.versus.Side;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stele-bench versus}: starts Stele and etcd and measures them in alternating rounds. */
@Command(
        name = "versus",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts Stele and etcd on this machine and compares gets, puts and memory in alternating rounds.",
            "protocols: one node each; Stele's native protocol, Stele over gRPC, and etcd.",
            "security: three members each; secured Stele, plaintext Stele, and secured etcd. Secured means mutual TLS",
            "for clients and peers, and a password user with a prefix permission.",
            "Takes about four minutes by default. Exits with 1 if a request failed."
        })
final class VersusCommand implements Callable<Integer> {
    private static final int CLUSTER_MEMBERS = 3;
    private static final Duration RECONNECT_WARM_UP = Duration.ofSeconds(1);

    private record Contender(String name, String protocol, BenchCluster cluster) {}

    @Parameters(paramLabel = "protocols|security", description = "The comparison to run.")
    private String comparison;

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "The etcd executable. Default: etcd on the PATH")
    private String etcd = "etcd";

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measurements per load and server. Default: ${DEFAULT-VALUE}")
    private int rounds = 3;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Length of each measurement. Default: 4s")
    private Duration duration = Duration.ofSeconds(4);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Unmeasured load before the first round of each load and server. Default: 18s")
    private Duration warmUp = Duration.ofSeconds(18);

    @Option(names = "--clients", paramLabel = "N", description = "Concurrent requests. Default: ${DEFAULT-VALUE}")
    private int clients = 256;

    @Option(names = "--key-space", paramLabel = "N", description = "Number of distinct keys. Default: ${DEFAULT-VALUE}")
    private long keySpace = 100_000;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Write index.html and each run's report to this directory.")
    private Path report;

    @Spec
    private CommandSpec spec;

    private final Console console;
    private final Map<String, BenchCluster> clusters = new LinkedHashMap<>();

    VersusCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!List.of("protocols", "security").contains(comparison)) {
            throw new ParameterException(
                    spec.commandLine(), "expected protocols or security, not '" + comparison + "'");
        }
        if (rounds < 1 || clients < 1 || keySpace < 1 || duration.isZero()) {
            throw new ParameterException(
                    spec.commandLine(), "--rounds, --clients, --key-space and --duration must be positive");
        }
        return ComparisonRunner.run(spec.name(), console.out(), this::measure);
    }

    private List<Contender> contenders(ComparisonRunner runner) throws IOException, InterruptedException {
        Side stele = Side.stele(Side.thisBuild(), List.of());
        if (comparison.equals("security")) {
            Contender peer = start(runner, "etcd-secured", Side.etcd(etcd), CLUSTER_MEMBERS, true);
            return List.of(
                    start(runner, "stele-secured", stele, CLUSTER_MEMBERS, true),
                    start(runner, "stele-plaintext", stele, CLUSTER_MEMBERS, false),
                    peer);
        }
        Contender peer = start(runner, "etcd", Side.etcd(etcd), 1, false);
        Contender own = start(runner, "stele", stele, 1, false);
        return List.of(own, new Contender("stele-grpc", "etcd", own.cluster), peer);
    }

    private Contender start(ComparisonRunner runner, String name, Side side, int members, boolean isSecure)
            throws IOException, InterruptedException {
        BenchCluster cluster = runner.start(name, side, members, isSecure);
        clusters.put(name, cluster);
        return new Contender(name, side.name(), cluster);
    }

    /** Gets come first, while all servers hold the same data. */
    private void measure(ComparisonRunner runner) throws IOException, InterruptedException {
        List<Contender> contenders = contenders(runner);
        LoadComparison loads = new LoadComparison(
                console, contenders.stream().map(Contender::name).toList());
        for (Scenario scenario : List.of(Scenario.RANGE, Scenario.PUT)) {
            String load = scenario.lanes().get(0) + "-" + clients;
            ComparisonRunner.alternate(rounds, contenders, (contender, round) -> {
                Summary summary =
                        loads.measure(round, load, contender.name, scenario, options(scenario, contender, round));
                runner.board().addFailures(contender.cluster.side(), summary.errors());
            });
        }
        loads.finish(report);
        List<List<String>> memory = new ArrayList<>();
        clusters.forEach((name, cluster) -> memory.add(List.of(name, Figures.bytes(cluster.memoryBytes()))));
        console.out().print("\n" + TextTable.format(List.of("largest member", "peak anonymous memory"), memory));
    }

    private LoadOptions options(Scenario scenario, Contender contender, int round) {
        LoadOptions options = new LoadOptions();
        options.target = contender.protocol;
        options.endpoints = contender.cluster.endpoints();
        options.access = contender.cluster.access();
        options.clients = clients;
        options.keySpace = keySpace;
        options.duration = duration;
        options.warmUp = round == 1 ? warmUp : RECONNECT_WARM_UP;
        options.report = report == null ? null : report.resolve(scenario.label() + "-" + contender.name + "-" + round);
        options.conclude(scenario);
        return options;
    }
}
