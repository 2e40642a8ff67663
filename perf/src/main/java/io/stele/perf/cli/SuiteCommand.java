package io.stele.perf.cli;

import io.stele.perf.load.Scenario;
import io.stele.perf.versus.ComparisonRunner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code stele-bench suite}: the standard loads against running servers, in alternating rounds.
 *
 * <p>etcd 3.4 copies its read buffer for every read, at the length to which the largest write batch grew it. For its
 * best gets, restart it after the key space is loaded and run {@code --only get-256}.
 */
@Command(
        name = "suite",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Runs puts (1 and 256 in flight), gets, txns and a large list against each target in turn, and "
                + "prints the medians and their ratios.")
final class SuiteCommand implements Callable<Integer> {
    /** A named load. */
    private record Item(String name, Scenario scenario, List<String> options) {}

    private static final List<Item> ITEMS = List.of(
            new Item("put-1", Scenario.PUT, List.of("--clients=1")),
            new Item("put-256", Scenario.PUT, List.of("--clients=256")),
            new Item("get-256", Scenario.RANGE, List.of("--clients=256")),
            new Item("txn-256", Scenario.TXN, List.of("--clients=256")),
            new Item("list-50k", Scenario.LIST, List.of("--clients=1", "--key-space=50000", "--value-size=3KiB")));

    @Option(
            names = "--endpoints",
            split = ",",
            required = true,
            paramLabel = "TARGET=HOST:PORT",
            description = "Such as stele=127.0.0.1:2379,etcd=127.0.0.1:3379; a target may have several.")
    private List<String> endpoints = List.of();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measurements per load and target. Default: ${DEFAULT-VALUE}")
    private int rounds = 3;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Length of each measurement. Default: 10s")
    private Duration duration = Duration.ofSeconds(10);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Unmeasured load before each run. Default: 3s to 20s, until JIT compilation settles")
    private Duration warmUp;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "NAME",
            description = "Run only these loads: put-1, put-256, get-256, txn-256, list-50k.")
    private List<String> only = List.of();

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Connections that the clients share. Default: up to 8")
    private int connections;

    @Option(names = "--io-threads", paramLabel = "N", description = "Network threads of the client. Default: 1")
    private int ioThreads = 1;

    @Option(
            names = "--disk-dir",
            paramLabel = "DIR",
            description = "Compare put-1 with a plain write and fdatasync in this directory.")
    private Path diskDir;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Write index.html and each run's report to this directory.")
    private Path report;

    @Option(
            names = "--progress",
            paramLabel = "auto|always|never",
            description = "Show a progress line. Default: ${DEFAULT-VALUE}")
    private String progress = "auto";

    @Mixin
    private AccessOptions access;

    @Spec
    private CommandSpec spec;

    private final Console console;

    SuiteCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws Exception {
        Map<String, List<String>> targets = targets();
        List<Item> items = items();
        LoadComparison loads = new LoadComparison(console, List.copyOf(targets.keySet()));
        for (Item item : items) {
            concluded(item, "stele", List.of("127.0.0.1:1"), 0); // reports invalid options before the first run
        }
        ComparisonRunner.alternate(rounds, items, (item, round) -> {
            for (Map.Entry<String, List<String>> target : targets.entrySet()) {
                LoadOptions options = concluded(item, target.getKey(), target.getValue(), round);
                loads.measure(round, item.name(), target.getKey(), item.scenario(), options);
            }
        });
        loads.finish(report);
        return CommandLine.ExitCode.OK;
    }

    private Map<String, List<String>> targets() {
        Map<String, List<String>> targets = new LinkedHashMap<>();
        for (String endpoint : endpoints) {
            int equals = endpoint.indexOf('=');
            if (equals <= 0) {
                throw wrong("--endpoints needs TARGET=HOST:PORT, not '" + endpoint + "'");
            }
            targets.computeIfAbsent(endpoint.substring(0, equals), name -> new ArrayList<>())
                    .add(endpoint.substring(equals + 1));
        }
        if (rounds < 1) {
            throw wrong("--rounds must be 1 or more, not " + rounds);
        }
        return targets;
    }

    private List<Item> items() {
        List<Item> chosen = new ArrayList<>(ITEMS);
        if (!only.isEmpty()) {
            List<String> names = ITEMS.stream().map(Item::name).toList();
            for (String name : only) {
                if (!names.contains(name)) {
                    throw wrong("--only accepts " + String.join(", ", names) + ", not '" + name + "'");
                }
            }
            chosen.removeIf(item -> !only.contains(item.name()));
        }
        return chosen;
    }

    private LoadOptions concluded(Item item, String target, List<String> members, int round) {
        LoadOptions options =
                CommandLine.populateCommand(new LoadOptions(), item.options().toArray(new String[0]));
        options.target = target;
        options.access = access.toAccess();
        options.endpoints = members;
        options.duration = duration;
        options.warmUp = warmUp;
        options.connections = Math.min(connections, options.clients);
        options.ioThreads = ioThreads;
        options.progress = progress;
        options.diskDir = item.name().equals("put-1") ? diskDir : null;
        options.report = report == null ? null : report.resolve(item.name() + "-" + target + "-" + round);
        try {
            options.conclude(item.scenario());
        } catch (IllegalArgumentException e) {
            throw wrong(e.getMessage());
        }
        return options;
    }

    private ParameterException wrong(String why) {
        return new ParameterException(spec.commandLine(), why);
    }
}
