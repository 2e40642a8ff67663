package io.stele.perf.cli;

import io.stele.perf.load.Scenario;
import io.stele.perf.process.ScratchDirectory;
import io.stele.perf.report.Figures;
import io.stele.perf.report.SuiteReport;
import io.stele.perf.report.Summary;
import io.stele.perf.report.TextTable;
import io.stele.perf.versus.BenchCluster;
import io.stele.perf.versus.ClusterAdmin;
import io.stele.perf.versus.Side;
import java.io.IOException;
import java.nio.file.Files;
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
        try (ScratchDirectory directory = new ScratchDirectory("stele-versus")) {
            try {
                if (measure(contenders(directory.path())) > 0) {
                    return 1;
                }
                directory.onPassed();
                return 0;
            } finally {
                clusters.values().forEach(BenchCluster::close);
            }
        }
    }

    private List<Contender> contenders(Path directory) throws IOException, InterruptedException {
        if (comparison.equals("security")) {
            Contender peer = start("etcd-secured", ClusterAdmin.ETCD, directory, CLUSTER_MEMBERS, true);
            return List.of(
                    start("stele-secured", ClusterAdmin.STELE, directory, CLUSTER_MEMBERS, true),
                    start("stele-plaintext", ClusterAdmin.STELE, directory, CLUSTER_MEMBERS, false),
                    peer);
        }
        Contender peer = start("etcd", ClusterAdmin.ETCD, directory, 1, false);
        Contender stele = start("stele", ClusterAdmin.STELE, directory, 1, false);
        return List.of(stele, new Contender("stele-grpc", "etcd", stele.cluster), peer);
    }

    private Contender start(String name, ClusterAdmin admin, Path directory, int members, boolean isSecure)
            throws IOException, InterruptedException {
        boolean isEtcd = admin == ClusterAdmin.ETCD;
        String program = isEtcd
                ? etcd
                : Path.of(System.getProperty("stele.home", ""), "bin", "stele").toString();
        BenchCluster cluster =
                BenchCluster.start(new Side(admin, program, List.of()), directory.resolve(name), members, isSecure);
        clusters.put(name, cluster);
        return new Contender(name, isEtcd ? "etcd" : "stele", cluster);
    }

    /** Returns the number of failed requests. Gets come first, while all servers hold the same data. */
    private long measure(List<Contender> contenders) throws IOException, InterruptedException {
        SuiteReport suite =
                new SuiteReport(contenders.stream().map(Contender::name).toList());
        long errorCount = 0;
        for (Scenario scenario : List.of(Scenario.RANGE, Scenario.PUT)) {
            String item = scenario.lanes().get(0) + "-" + clients;
            for (int round = 1; round <= rounds; round++) {
                for (Contender contender : contenders) {
                    Summary summary = new RunProcedure(console, scenario, options(scenario, contender, round)).run();
                    suite.add(item, contender.name, summary);
                    errorCount += summary.errorCount();
                    console.out()
                            .println(SuiteCommand.line(round, item, contender.name, summary) + "  (reports "
                                    + summary.server() + ")");
                    console.out().flush();
                }
            }
        }
        List<List<String>> memory = new ArrayList<>();
        clusters.forEach((name, cluster) -> memory.add(List.of(name, Figures.bytes(cluster.memoryBytes()))));
        console.out()
                .print("\n" + suite.text() + "\n"
                        + TextTable.format(List.of("largest member", "peak anonymous memory"), memory));
        console.out().flush();
        if (report != null) {
            Files.writeString(report.resolve("index.html"), suite.html());
        }
        return errorCount;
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
