package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.load.BenchException;
import io.stele.perf.report.Figures;
import io.stele.perf.report.SuiteReport;
import io.stele.perf.report.Summary;
import io.stele.perf.report.TextTable;
import io.stele.perf.versus.BenchCluster;
import io.stele.perf.versus.ComparisonRunner;
import io.stele.perf.versus.ProductionSuite;
import io.stele.perf.versus.Side;
import io.stele.perf.workload.Workload;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * {@code stele-bench versus}: every comparison of servers. This class runs the standard loads in alternating rounds;
 * the other workloads are its subcommands.
 *
 * <p>etcd 3.4 copies its read buffer for every read, at the length to which the largest write batch grew it. For its
 * best gets, restart it after the key space is loaded and run {@code --only get-256}.
 */
@Command(
        name = "versus",
        description = {
            "Compares servers in alternating rounds. Without arguments, runs the command production.",
            "Otherwise it starts one of these sets:",
            "  cluster     three members each of Stele and etcd",
            "  security    three members each: Stele in plaintext, and both with mutual TLS and a password user",
            "  release     one node each of this build and of --release",
            "Exits with 1 if a request failed."
        })
final class VersusCommand extends GuardedCommand {
    private static final List<String> SETS = List.of("cluster", "security", "release");
    private static final int CLUSTER_MEMBERS = 3;

    private record Load(String name, Shorthand shorthand, int clients) {}

    private record Contender(String name, BenchCluster cluster) {}

    @Parameters(arity = "0..1", paramLabel = "SET", description = "The servers to start.")
    private String set;

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "The etcd executable. Default: etcd on the PATH")
    private String etcd = "etcd";

    @Option(names = "--no-etcd", description = "Start only the Stele servers of the set.")
    private boolean isWithoutEtcd;

    @Option(names = "--release", paramLabel = "PROGRAM", description = "The stele executable of an earlier release.")
    private String release;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "NAME",
            description = "Of put-1, put-256, get-256, txn-256, list-50k. Default: all, but only get-256 and put-256"
                    + " with a SET other than cluster")
    private List<String> only = List.of();

    @Option(names = "--rounds", paramLabel = "N", description = "Runs per load and server. Default: ${DEFAULT-VALUE}")
    private int rounds = 3;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of a run. Default: 4s")
    private Duration duration = Duration.ofSeconds(4);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description = "Unmeasured load before the first round. Default: 18s")
    private Duration warmUp = Duration.ofSeconds(18);

    @Option(names = "--clients", paramLabel = "N", description = "Concurrent requests. Default: ${DEFAULT-VALUE}")
    private int clients = 256;

    @Option(names = "--key-space", paramLabel = "N", description = "Number of distinct keys. Default: ${DEFAULT-VALUE}")
    private long keySpace = 100_000;

    @Option(names = "--connections", paramLabel = "N", description = "Connections of the clients. Default: as for put")
    private int connections;

    @Option(names = "--io-threads", paramLabel = "N", description = "Network threads of the client. Default: 1")
    private int ioThreads = 1;

    @Option(names = "--disk-dir", paramLabel = "DIR", description = "Compare put-1 with a write and fdatasync there.")
    private Path diskDir;

    @Option(names = "--report", paramLabel = "DIR", description = "Write index.html and each run's report there.")
    private Path report;

    @Option(names = "--progress", paramLabel = "auto|always|never", description = "Show a progress line. Default: auto")
    private String progress = "auto";

    private final List<Contender> contenders = new ArrayList<>();
    private SuiteReport results;
    private final Map<String, Experiment> experiments = new LinkedHashMap<>();

    @Override
    boolean startsServers() {
        return true;
    }

    @Override
    int run() throws IOException, InterruptedException {
        if (spec.commandLine().getParseResult().matchedArgs().isEmpty()) {
            return spec.subcommands()
                    .get(ProductionSuite.NAME)
                    .<ProductionSuite>getCommand()
                    .call();
        }
        require(
                set != null && SETS.contains(set),
                "expected a command or one of " + SETS + (set == null ? "" : ", not '" + set + "'"));
        require("release".equals(set) == (release != null), "the set release and --release need each other");
        require(rounds > 0, "--rounds must be 1 or more, not " + rounds);
        require(clients > 0, "--clients must be positive");
        List<Load> loads = loads();
        for (Load load : loads) { // reports invalid options before the first run
            plan(load);
        }
        return ComparisonRunner.run(spec.name(), out(), runner -> {
            Closeable cleanUp = this::closeExperiments;
            try (cleanUp) {
                measureStarted(runner, loads);
            }
        });
    }

    private List<Load> loads() {
        Load gets = new Load("get-" + clients, Shorthand.RANGE, clients);
        Load puts = new Load("put-" + clients, Shorthand.PUT, clients);
        List<Load> all = Stream.of(
                        new Load("put-1", Shorthand.PUT, 1),
                        puts,
                        gets,
                        new Load("txn-" + clients, Shorthand.TXN, clients),
                        new Load("list-50k", Shorthand.LIST, 1))
                .distinct()
                .toList();
        List<String> names = all.stream().map(Load::name).toList();
        only.forEach(name ->
                require(names.contains(name), "--only accepts " + String.join(", ", names) + ", not '" + name + "'"));
        if (isGetsAndPuts()) {
            return List.of(gets, puts); // gets first, while all servers hold the same data
        }
        return all.stream()
                .filter(load -> only.isEmpty() || only.contains(load.name))
                .toList();
    }

    private boolean isGetsAndPuts() {
        return only.isEmpty() && !set.equals("cluster");
    }

    private void measureStarted(ComparisonRunner runner, List<Load> loads) throws IOException, InterruptedException {
        Side stele = Side.stele(Side.thisBuild(), List.of());
        boolean isSecure = set.equals("security");
        int members = isSecure || set.equals("cluster") ? CLUSTER_MEMBERS : 1;
        start(runner, isSecure ? "stele-secured" : "stele", stele, members, isSecure);
        if (isSecure) {
            start(runner, "stele-plaintext", stele, members, false);
        }
        if (release != null) {
            start(runner, "release", Side.stele(release, List.of()), members, false);
        } else if (!isWithoutEtcd) {
            start(runner, isSecure ? "etcd-secured" : "etcd", Side.etcd(etcd), members, isSecure);
        }
        results = new SuiteReport(contenders.stream().map(Contender::name).toList());
        for (Load load : loads) {
            ComparisonRunner.alternate(
                    rounds,
                    contenders,
                    (contender, round) -> runner.board()
                            .addFailures(
                                    contender.cluster.side(),
                                    measure(load, contender, round).errors()));
        }
        finish();
        List<List<String>> memory = contenders.stream()
                .map(each -> List.of(each.name, Figures.bytes(each.cluster.memoryBytes())))
                .toList();
        out().print("\n" + TextTable.format(List.of("largest member", "peak held memory"), memory));
    }

    private void start(ComparisonRunner runner, String name, Side side, int members, boolean isSecure)
            throws IOException, InterruptedException {
        contenders.add(new Contender(name, runner.start(name, side, members, isSecure)));
    }

    private Summary measure(Load load, Contender contender, int round) throws IOException, InterruptedException {
        Plan plan = plan(load);
        String name = (isGetsAndPuts() ? load.shorthand.label() : load.name) + "-" + contender.name;
        Experiment experiment = experiments.get(name);
        if (experiment == null) {
            var cluster = new AccessOptions.Connection(contender.cluster.endpoints(), contender.cluster.access());
            String client = contender.cluster.side().name();
            experiment = plan.engine.experiment(
                    console(), cluster, client, plan.workload, plan.options.placement(plan.engine, rounds));
            experiments.put(name, experiment);
            experiment.prepare();
        } else {
            experiment.warmUp(Duration.ofSeconds(1));
        }
        Summary summary = plan.single.measure(
                experiment, report == null ? null : report.resolve(name + "-" + round), plan.options.reported());
        results.add(load.name, contender.name, summary);
        print("round " + round + "  " + load.name + "  " + contender.name + "  " + Figures.count(summary.throughput())
                + "/s  p50 " + Figures.time(summary.latency().p50()) + "  p99 "
                + Figures.time(summary.latency().p99())
                + (summary.disk() == null
                        ? ""
                        : "  fdatasync p50 " + Figures.time(summary.disk().p50()))
                + (summary.errorCount() == 0 ? "" : "  errors " + Figures.count(summary.errorCount())) + "  (reports "
                + summary.server() + ")");
        if (summary.stopped()) {
            finish();
            throw new BenchException(summary.invalid().get(0));
        }
        summary.invalid().forEach(reason -> print("INVALID  " + reason));
        return summary;
    }

    /** Each load keeps its keys through all rounds. */
    private void closeExperiments() {
        if (!experiments.isEmpty()) {
            Experiment first =
                    experiments.remove(experiments.keySet().iterator().next());
            try (first) {
                closeExperiments();
            }
        }
    }

    private void finish() throws IOException {
        print("\n" + results.text().stripTrailing());
        if (report != null) {
            print("report  "
                    + Files.writeString(Files.createDirectories(report).resolve("index.html"), results.html()));
        }
    }

    private record Plan(LoadOptions options, Workload workload, EngineOptions engine, SingleRun single) {}

    private Plan plan(Load load) {
        LoadOptions options = new LoadOptions();
        options.clients = load.clients;
        options.keySpace = load.shorthand == Shorthand.LIST ? 50_000 : keySpace;
        options.valueSize = load.shorthand == Shorthand.LIST ? 3 * 1024 : options.valueSize;
        options.duration = duration;
        options.warmUp = warmUp;
        EngineOptions engine = new EngineOptions();
        engine.connections = Math.min(connections, load.clients);
        engine.ioThreads = ioThreads;
        engine.progress = progress;
        SingleRun single = new SingleRun();
        single.diskDir = load.name.equals("put-1") ? diskDir : null;
        try {
            Workload workload = options.workload(load.shorthand, List.of());
            engine.check(workload);
            single.check();
            return new Plan(options, workload, engine, single);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }
}
