package io.stele.simulator.cli;

import io.stele.settings.Version;
import io.stele.simulator.Goals;
import io.stele.simulator.Ports;
import io.stele.simulator.Verdict;
import io.stele.simulator.Violation;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.simulator.cluster.ClusterSimulation;
import io.stele.simulator.single.Simulation;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The simulator: whole clusters in one thread, from seeds, with faults and checks. */
@Command(
        name = "stele-sim",
        mixinStandardHelpOptions = true,
        version = "stele-sim " + Version.NUMBER,
        sortOptions = false,
        subcommands = SweepCommand.class,
        description = {
            "Runs whole clusters, their network and their disks in one thread, from seeds, with faults and checks.",
            "One seed is one run, always the same. Without options: two hundred seeds.",
            "",
            "A run continues after a violation, and prints each one with the command that replays it.",
            "Exit code 0: nothing was violated. 1: a check was violated, or a long series never reached a fault",
            "or a situation. 200 seeds must reach all faults and the common situations, and 1000 the uncommon ones.",
            ""
        })
public final class SimCommand implements Callable<Integer> {
    private static final long SEEDS_DEFAULT = 200;
    private static final int LINES_ON_FAILURE = 200;

    @Option(names = "--cluster", description = "run clusters: the default")
    private boolean cluster;

    @Option(names = "--node", description = "run single nodes, with more disk faults")
    private boolean node;

    @Option(names = "--seed", paramLabel = "N", description = "run one seed; if it fails, print the last events")
    private Long seed;

    @Option(
            names = {"--trace", "--timeline"},
            description = "with --seed: print every event")
    private boolean trace;

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            description = "run the seeds from A to B",
            converter = SeedRange.class)
    private SeedRange.Value seeds;

    @Option(
            names = "--hours",
            paramLabel = "H",
            description = "run for H wall-clock hours, from a random seed or --from")
    private Double hours;

    @Option(names = "--from", paramLabel = "N", description = "first seed for --hours")
    private Long from;

    @Option(names = "--twice", description = "run each seed twice and compare the traces")
    private boolean twice;

    @Option(names = "--threads", paramLabel = "T", description = "parallel runs (default: one for each core)")
    private int threads = Runtime.getRuntime().availableProcessors();

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new SimCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (cluster && node) {
            throw new CommandLine.ParameterException(spec.commandLine(), "use either --cluster or --node");
        }
        if (seed != null) {
            return runOne(seed);
        }
        long first = seeds != null ? seeds.first() : from != null ? from : hours != null ? System.nanoTime() >>> 8 : 1;
        long last = seeds != null ? seeds.last() : hours != null ? Long.MAX_VALUE : first + SEEDS_DEFAULT - 1;
        long deadlineNs = hours == null ? Long.MAX_VALUE : (long) (hours * 3_600_000_000_000L);
        Series series = new Series(node ? "node seed" : "cluster seed", goals(), true, this::run, this::replay);
        return new Campaign(threads, deadlineNs).run(series, first, last);
    }

    private Goals goals() {
        return node ? Simulation.GOALS : ClusterSimulation.GOALS;
    }

    private String replay(long number) {
        return "bin/stele-sim " + (node ? "--node " : "") + "--seed " + number;
    }

    private Verdict run(long number) {
        Verdict verdict = run(number, null);
        if (!twice || !verdict.passed()) {
            return verdict;
        }
        Verdict again = run(number, null);
        return again.traceHash() == verdict.traceHash()
                ? verdict
                : new Verdict(
                        verdict.name(),
                        new Violation("determinism", "two runs of one seed differ"),
                        again.traceHash(),
                        verdict.coverage());
    }

    private Verdict run(long number, Consumer<String> listener) {
        return node
                ? Simulation.run(number, Ports.NO_BUGS, listener)
                : ClusterSimulation.run(number, ClusterPorts.NO_BUGS, listener);
    }

    private int runOne(long number) {
        ArrayDeque<String> lastLines = new ArrayDeque<>();
        Consumer<String> listener = trace
                ? System.out::println
                : line -> {
                    lastLines.add(line);
                    if (lastLines.size() > LINES_ON_FAILURE) {
                        lastLines.poll();
                    }
                };
        Verdict verdict = run(number, listener);
        if (verdict.passed()) {
            System.out.printf(Locale.ROOT, "trace %016x%n", verdict.traceHash());
            Report.printReached(goals(), verdict.coverage());
            System.out.println(verdict.name() + ": nothing was violated");
            return 0;
        }
        lastLines.forEach(System.out::println);
        System.out.printf(Locale.ROOT, "trace %016x%n", verdict.traceHash());
        Report.violation(verdict, replay(number) + " --trace");
        return 1;
    }
}
