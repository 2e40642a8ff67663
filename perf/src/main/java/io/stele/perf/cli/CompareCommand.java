package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.answer.Regression;
import io.stele.perf.answer.Sections;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Target;
import io.stele.perf.option.Usage;
import io.stele.perf.report.Comparison;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import io.stele.perf.report.RunPage;
import io.stele.perf.report.Summary;
import io.stele.perf.report.Verdict;
import io.stele.perf.target.Targets;
import io.stele.perf.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stele-bench compare}: a candidate against a baseline, as saved runs or as two clusters. */
@Command(
        name = "compare",
        customSynopsis = {
            "stele-bench compare [OPTIONS] BEFORE[,BEFORE...] AFTER[,AFTER...]",
            "       stele-bench compare [OPTIONS] WORKLOAD --baseline-context=FILE"
        },
        description = {
            "Is it better, or did it regress? Compares saved runs, or runs a workload on two clusters in turns.",
            "The usual connection flags name the candidate, and the --baseline flags the other cluster.",
            "Both get the same client: the Java client if both are Stele, and otherwise gRPC.",
            "Exits with 1 for a regression beyond the noise and the tolerance, and with 3 if the runs cannot decide."
        })
final class CompareCommand extends WorkloadCommand {
    private static final int ROUNDS_MAX = 100;

    @Parameters(arity = "1..2", paramLabel = "ARGUMENT", description = "Two lists of reports, or one workload.")
    private List<String> arguments;

    @Option(
            names = "--tolerance",
            paramLabel = "PERCENT",
            description = "By how much a figure may be worse. Default: ${DEFAULT-VALUE}")
    private double tolerance = Regression.TOLERANCE_PERCENT_DEFAULT;

    @Option(names = "--rounds", paramLabel = "N", description = "Runs on each cluster. Default: ${DEFAULT-VALUE}")
    private int rounds = 10;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of each run. Default: ${DEFAULT-VALUE}")
    private String duration = "3s";

    @Option(names = "--details", description = "Also print every figure and check, and how the runs differ.")
    private boolean printsDetails;

    @Option(
            names = "--baseline-target",
            order = 117,
            paramLabel = "CLIENT",
            description = "Another client for the baseline. Default: the one of --target")
    private String baselineTarget;

    @Mixin
    private Baseline baseline;

    /** {@link AccessOptions} reads them by name. */
    static final class Baseline {
        @Option(names = "--baseline-context", order = 110, paramLabel = "FILE", description = "The baseline's context.")
        String context;

        @Option(names = "--baseline-endpoints", order = 111, paramLabel = "HOST:PORT", description = "Its members.")
        String endpoints;

        @Option(names = "--baseline-cacert", order = 112, paramLabel = "FILE", description = "Its CA bundle.")
        Path caFile;

        @Option(names = "--baseline-cert", order = 113, paramLabel = "FILE", description = "Its client certificate.")
        Path certFile;

        @Option(names = "--baseline-key", order = 114, paramLabel = "FILE", description = "That certificate's key.")
        Path keyFile;

        @Option(names = "--baseline-user", order = 115, paramLabel = "NAME[:PASSWORD]", description = "Its user.")
        String user;

        @Option(
                names = "--baseline-password",
                order = 116,
                paramLabel = "TEXT",
                description = "Default: the variable STELE_BENCH_BASELINE_PASSWORD")
        String password;
    }

    @Override
    int run() throws IOException, InterruptedException {
        require(tolerance >= 0, "--tolerance must not be negative");
        require(
                (arguments.size() == 1) == (baseline.context != null || baseline.endpoints != null),
                "give two reports, or a workload with --baseline-context or --baseline-endpoints");
        return arguments.size() == 1
                ? compareClusters()
                : compareSaved(paths(arguments.get(0)), paths(arguments.get(1)));
    }

    private static List<Path> paths(String reports) {
        return Stream.of(reports.split(",", -1)).map(Path::of).toList();
    }

    private int compareSaved(List<Path> baselines, List<Path> candidates) throws IOException {
        OldReport.setAside(engine.report, List.of("verdict.json"));
        List<Sections> before = read(baselines);
        List<Sections> after = read(candidates);
        var comparison = new Comparison(
                before.stream().map(Sections::run).toList(),
                after.stream().map(Sections::run).toList());
        return conclude(comparison, regression(comparison).ofRuns(before, after));
    }

    /** Sorted, because the charts show the middle one. */
    private static List<Sections> read(List<Path> reports) throws IOException {
        Map<Summary, Sections> runs = new LinkedHashMap<>();
        for (Path report : reports) {
            Sections read = Sections.read(report);
            runs.put(read.run(), read);
        }
        return runs.values().stream()
                .sorted(Comparator.comparingLong(each -> each.run().latency().p50()))
                .toList();
    }

    private int compareClusters() throws IOException, InterruptedException {
        if (engine.report != null) {
            Stream.of("", "baseline", "candidate").map(engine.report::resolve).forEach(OldReport::setAside);
        }
        require(
                rounds >= Regression.SAMPLES_MIN && rounds <= ROUNDS_MAX,
                "--rounds must be between " + Regression.SAMPLES_MIN + " and " + ROUNDS_MAX);
        Workload workload = workload(arguments.get(0), file -> file.override("duration", duration));
        require(workload.fleet() == null, "two fleets cannot take turns: run each with --report, and compare those");
        if (baselineTarget != null) {
            checkOptions(() -> Usage.oneOf("--baseline-target", baselineTarget, Targets.NAMES));
        }
        AccessOptions.Connection old = access.other("--baseline-", baseline.context);
        AccessOptions.Connection candidate = access.connection();
        String target = baselineTarget == null && engine.target.equals(Targets.AUTO)
                ? commonTarget(old, candidate)
                : engine.target;
        try (Experiment first = experiment(old, baselineTarget == null ? target : baselineTarget, workload, rounds);
                Experiment second = experiment(candidate, target, workload, rounds)) {
            first.prepare();
            second.prepare();
            Turns before = new Turns("baseline", first, first.beginReport(), new ArrayList<>());
            Turns after = new Turns("candidate", second, second.beginReport(), new ArrayList<>());
            boolean goesOn = true;
            for (int round = 1; round <= rounds && goesOn; round++) { // a steady drift favours neither
                goesOn = round % 2 == 1 ? take(before) && take(after) : take(after) && take(before);
            }
            if (after.results.isEmpty()) { // the first round was stopped
                print(ResultText.of(save(before), null));
                return Verdict.Status.INVALID.exitCode();
            }
            var comparison = new Comparison(List.of(save(before)), List.of(save(after)));
            return conclude(
                    comparison, regression(comparison).ofRounds(before.results, after.results, workload.thresholds()));
        }
    }

    /** Stele and etcd both speak gRPC. */
    private String commonTarget(AccessOptions.Connection one, AccessOptions.Connection other) {
        try (Target first = console().open(Targets.AUTO, one);
                Target second = console().open(Targets.AUTO, other)) {
            return first.protocol().equals(second.protocol()) ? first.protocol() : "etcd";
        }
    }

    private Regression regression(Comparison comparison) {
        return new Regression(tolerance, comparison.baselineName(), comparison.candidateName());
    }

    private record Turns(
            String name, Experiment experiment, Function<PhaseResult, Summary> report, List<PhaseResult> results) {}

    /** Returns whether the comparison can go on. */
    private boolean take(Turns turns) throws InterruptedException {
        PhaseResult result =
                turns.experiment.measure(turns.experiment.workload().pace().rate(), null, PhaseListener.NONE);
        turns.results.add(result);
        console()
                .err()
                .println(String.format(
                        Locale.ROOT,
                        "round %2d of %d  %-9s  %9s/s  %s",
                        turns.results.size(),
                        rounds,
                        turns.name,
                        Figures.count(result.throughput()),
                        Findings.times(result.all())));
        return !result.isStopped();
    }

    private Summary save(Turns turns) throws IOException {
        Summary summary = turns.report.apply(
                turns.results.stream().reduce(PhaseResult::then).orElseThrow());
        if (engine.report != null) {
            RunPage.write(Files.createDirectories(engine.report.resolve(turns.name)), summary);
        }
        return summary;
    }

    private int conclude(Comparison comparison, Verdict verdict) throws IOException {
        if (engine.report != null) {
            comparison.write(engine.report, verdict);
        }
        print(comparison.text(verdict));
        if (printsDetails) {
            print(comparison.details());
        }
        Verdict brief = new Verdict(verdict.status(), verdict.headline(), List.of(), List.of());
        print(ResultText.ending(printsDetails ? verdict : brief, engine.report));
        return verdict.exitCode();
    }
}
