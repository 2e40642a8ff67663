package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.answer.RateSearch;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.report.Figures;
import io.stele.perf.report.SearchReport;
import io.stele.perf.report.Summary;
import io.stele.perf.workload.Setting;
import io.stele.perf.workload.Threshold;
import io.stele.perf.workload.Workload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stele-bench search}: the highest rate that keeps the thresholds. */
@Command(
        name = "search",
        description = {
            "How much can the cluster take? Finds the highest rate that keeps the thresholds, to within 5%%.",
            "It starts at the workload's rate, and overloads the cluster on the way unless --max-rate prevents that.",
            "Exits with 1 if no rate passes, and with 3 if something other than the cluster ended the search."
        })
final class SearchCommand extends WorkloadCommand {
    private static final int FIRST_RATE_DEFAULT = 100;

    @Parameters(paramLabel = "WORKLOAD", description = WORKLOAD)
    private String source;

    @Option(names = "--p99", paramLabel = "TIME", description = "The highest p99. Default: the workload's thresholds")
    private String p99;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of each step. Default: ${DEFAULT-VALUE}")
    private String duration = "10s";

    @Option(names = "--max-rate", paramLabel = "N", description = "The highest rate to try. Default: no limit")
    private long rateMax = Workload.RATE_MAX;

    private final TreeMap<Long, Summary> runs = new TreeMap<>();

    /** "nodes" or "clients" if their number gives the rate, else null. */
    private String population;

    private long populationPerRate;

    @Override
    int run() throws IOException, InterruptedException {
        require(rateMax > 0 && rateMax <= Workload.RATE_MAX, "--max-rate must be between 1 and " + Workload.RATE_MAX);
        Workload workload = workloadAt(0);
        require(
                workload.thresholds().stream().anyMatch(each -> each.kind() == Threshold.Kind.LATENCY),
                "give --p99, or a workload with a threshold on latency");
        try (Experiment shared = population != null ? null : experiment(access.connection(), workload, 1)) {
            if (shared != null) {
                shared.prepare();
            }
            RateSearch.Trial trial = rate -> shared == null ? measurePopulation(rate) : measure(shared, rate);
            SearchReport found = new RateSearch(
                            trial,
                            workload.thresholds(),
                            step -> print((!"clients".equals(population)
                                            ? ""
                                            : "%15s  ".formatted(populationAt(step.offered())))
                                    + step.text()))
                    .run(workload.pace().rate(), rateMax);
            Summary shown = runs.ceilingEntry(found.rate()).getValue();
            if (engine.report != null) {
                found.write(engine.report, shown);
            }
            print("\n" + shown.title() + ": " + shown.load() + "\n"
                    + ResultText.ending(found.verdict(), engine.report));
            if (population != null && found.rate() > 0) {
                print("The highest step that passed had " + populationAt(found.rate()) + ".");
            }
            return found.verdict().exitCode();
        }
    }

    private String populationAt(long rate) {
        return Figures.count(rate * populationPerRate) + " " + population;
    }

    /** A rate of 0 gives the first step. */
    private Workload workloadAt(long rate) throws IOException {
        return workload(source, file -> {
            file.override("duration", duration);
            file.openLoop(FIRST_RATE_DEFAULT);
            file.overrideThresholds(p99 == null ? List.of() : List.of(new Setting("--p99", "p99 < " + p99)));
            file.scaleTo(
                    Math.min(rateMax, rate > 0 ? rate : file.workload().pace().rate()));
            population = file.hasFleet() ? "clients" : file.hasPopulation() ? "nodes" : null;
            populationPerRate = file.populationPerRate();
        });
    }

    /** More nodes or clients also have more keys, so each step loads its own. */
    private PhaseResult measurePopulation(long rate) throws InterruptedException {
        try (Experiment experiment = experiment(access.connection(), workloadAt(rate), 1)) {
            experiment.prepare();
            warmUp = null; // the flag is for the JVMs, and later steps need only the workload's own
            return measure(experiment, rate);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private PhaseResult measure(Experiment experiment, long rate) throws InterruptedException {
        Function<PhaseResult, Summary> report = experiment.beginReport();
        PhaseResult result = experiment.measure(rate, null, PhaseListener.NONE);
        runs.put(rate, report.apply(result));
        return result;
    }
}
