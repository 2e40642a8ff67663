package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.load.BenchException;
import io.stele.perf.report.Figures;
import io.stele.perf.report.SuiteReport;
import io.stele.perf.report.Summary;
import io.stele.perf.report.TextTable;
import io.stele.perf.target.Targets;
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
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
            "Otherwise it measures the servers at --endpoints, or starts one of these sets:",
            "  protocols   one node each: Stele's Java client, its buffer API, Stele over gRPC, and etcd",
            "  cluster     three members each of Stele and etcd",
            "  security    three members each: Stele in plaintext, and both with mutual TLS and a password user",
            "  release     one node each of this build and of --release",
            "Exits with 1 if a request failed."
        })
final class VersusCommand extends GuardedCommand {
    private static final List<String> SETS = List.of("protocols", "cluster", "security", "release");
    private static final int CLUSTER_MEMBERS = 3;

    private record Load(String name, Shorthand shorthand, int clients) {}

    /** {@code cluster} is null for a server that was running already. */
    private record Contender(String name, String protocol, List<String> endpoints, BenchCluster cluster) {}

    @Parameters(arity = "0..1", paramLabel = "SET", description = "The servers to start.")
    private String set;

    @Option(
            names = "--endpoints",
            split = ",",
            paramLabel = "TARGET=HOST:PORT",
            description = "Such as stele=127.0.0.1:2379,etcd=127.0.0.1:3379; a target may have several.")
    private List<String> endpoints = List.of();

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

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of a run. Default: 10s; 4s with a SET")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description = "Unmeasured load before a run. Default: until JIT compilation settles."
                    + " With a SET, before the first round only: 18s")
    private Duration warmUp;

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

    @Mixin
    private AccessOptions access;

    private final List<Contender> contenders = new ArrayList<>();
    private SuiteReport results;
    private final Map<String, Experiment> experiments = new LinkedHashMap<>();
    private long failedCount;

    @Override
    boolean startsServers() {
        return endpoints.isEmpty();
    }

    @Override
    int run() throws IOException, InterruptedException {
        if (spec.commandLine().getParseResult().matchedArgs().isEmpty()) {
            return spec.subcommands()
                    .get(ProductionSuite.NAME)
                    .<ProductionSuite>getCommand()
                    .call();
        }
        require(set != null || !endpoints.isEmpty(), "Missing required option: '--endpoints', or one of " + SETS);
        require(set == null || SETS.contains(set), "expected one of " + SETS + " or a command, not '" + set + "'");
        require(set == null || endpoints.isEmpty(), "--endpoints cannot be combined with " + set);
        require("release".equals(set) == (release != null), "the set release and --release need each other");
        require(rounds > 0, "--rounds must be 1 or more, not " + rounds);
        require(clients > 0, "--clients must be positive");
        List<Load> loads = loads();
        for (Load load : loads) { // reports invalid options before the first run
            plan(load, "stele");
        }
        if (set != null) {
            return ComparisonRunner.run(spec.name(), out(), runner -> {
                Closeable cleanUp = this::closeExperiments;
                try (cleanUp) {
                    measureStarted(runner, loads);
                }
            });
        }
        Map<String, List<String>> targets = new LinkedHashMap<>();
        for (String endpoint : endpoints) {
            int equals = endpoint.indexOf('=');
            require(equals > 0, "--endpoints needs TARGET=HOST:PORT, not '" + endpoint + "'");
            targets.computeIfAbsent(endpoint.substring(0, equals), name -> new ArrayList<>())
                    .add(checked(() -> EndpointConverter.endpoint(endpoint.substring(equals + 1))));
            plan(loads.get(0), endpoint.substring(0, equals));
        }
        targets.forEach((name, members) -> contenders.add(new Contender(name, name, members, null)));
        results = new SuiteReport(List.copyOf(targets.keySet()));
        Closeable cleanUp = this::closeExperiments;
        try (cleanUp) {
            ComparisonRunner.alternate(rounds, loads, (load, round) -> {
                for (Contender contender : contenders) {
                    measure(load, contender, round);
                }
            });
            finish();
        }
        return failedCount == 0 ? 0 : 1;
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
        return only.isEmpty() && set != null && !set.equals("cluster");
    }

    private void measureStarted(ComparisonRunner runner, List<Load> loads) throws IOException, InterruptedException {
        Side stele = Side.stele(Side.thisBuild(), List.of());
        boolean isSecure = set.equals("security");
        int members = isSecure || set.equals("cluster") ? CLUSTER_MEMBERS : 1;
        Contender own = start(runner, isSecure ? "stele-secured" : "stele", stele, members, isSecure);
        if (isSecure) {
            start(runner, "stele-plaintext", stele, members, false);
        } else if (set.equals("protocols")) {
            contenders.add(new Contender(Targets.BUFFER, Targets.BUFFER, own.endpoints, own.cluster));
            contenders.add(new Contender("stele-grpc", "etcd", own.endpoints, own.cluster));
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

    private Contender start(ComparisonRunner runner, String name, Side side, int members, boolean isSecure)
            throws IOException, InterruptedException {
        BenchCluster cluster = runner.start(name, side, members, isSecure);
        Contender contender = new Contender(name, side.name(), cluster.endpoints(), cluster);
        contenders.add(contender);
        return contender;
    }

    private Summary measure(Load load, Contender contender, int round) throws IOException, InterruptedException {
        Plan plan = plan(load, contender.protocol);
        String name = (isGetsAndPuts() ? load.shorthand.label() : load.name) + "-" + contender.name;
        Experiment experiment = experiments.get(name);
        if (experiment == null) {
            var cluster = new AccessOptions.Connection(
                    contender.endpoints, contender.cluster == null ? access.toAccess() : contender.cluster.access());
            experiment = plan.engine.experiment(
                    console(), cluster, contender.protocol, plan.workload, plan.options.placement(plan.engine, rounds));
            experiments.put(name, experiment);
            experiment.prepare();
        } else {
            experiment.warmUp(set == null ? warmUp : Duration.ofSeconds(1));
        }
        Summary summary = plan.single.measure(
                experiment, report == null ? null : report.resolve(name + "-" + round), plan.options.reported());
        failedCount += summary.errorCount();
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

    private Plan plan(Load load, String protocol) {
        LoadOptions options = new LoadOptions();

        options.clients = load.clients;
        options.keySpace = load.shorthand == Shorthand.LIST ? 50_000 : keySpace;
        options.valueSize = load.shorthand == Shorthand.LIST ? 3 * 1024 : options.valueSize;
        options.duration = duration == null ? Duration.ofSeconds(set == null ? 10 : 4) : duration;
        options.warmUp = set != null && warmUp == null ? Duration.ofSeconds(18) : warmUp;
        EngineOptions engine = new EngineOptions();
        engine.target = protocol;
        engine.connections = Math.min(connections, load.clients);
        engine.ioThreads = ioThreads;
        engine.progress = progress;
        SingleRun single = new SingleRun();
        single.diskDir = load.name.equals("put-1") ? diskDir : null;
        return checked(() -> {
            Workload workload = options.workload(load.shorthand, List.of());
            engine.check(workload);
            single.check();
            return new Plan(options, workload, engine, single);
        });
    }

    private <T> T checked(Supplier<T> parsing) {
        try {
            return parsing.get();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }
}
