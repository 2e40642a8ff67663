package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.answer.RateSearch;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.report.SearchReport;
import io.stele.perf.report.Stage;
import io.stele.perf.report.Summary;
import io.stele.perf.workload.Setting;
import io.stele.perf.workload.Threshold;
import io.stele.perf.workload.Workload;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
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

    @Override
    int run() throws IOException, InterruptedException {
        require(rateMax > 0 && rateMax <= Workload.RATE_MAX, "--max-rate must be between 1 and " + Workload.RATE_MAX);
        Workload workload = workload(source, file -> {
            file.override("duration", duration);
            file.openLoop(FIRST_RATE_DEFAULT);
            file.overrideThresholds(p99 == null ? List.of() : List.of(new Setting("--p99", "p99 < " + p99)));
            file.override(
                    "rate",
                    String.valueOf(Math.min(rateMax, file.workload().pace().rate())));
        });
        require(
                workload.thresholds().stream().anyMatch(each -> each.kind() == Threshold.Kind.LATENCY),
                "give --p99, or a workload with a threshold on latency");
        try (Experiment experiment = experiment(access.connection(), workload, 1)) {
            experiment.prepare();
            TreeMap<Long, Summary> runs = new TreeMap<>();
            RateSearch.Trial trial = rate -> {
                Supplier<List<Stage>> stages = experiment.watchStages();
                PhaseResult result = experiment.measure(rate, null, PhaseListener.NONE);
                runs.put(rate, summary(experiment, result, stages.get()));
                return result;
            };
            SearchReport found = new RateSearch(trial, workload.thresholds(), step -> print(step.text()))
                    .run(workload.pace().rate(), rateMax);
            Summary shown = runs.ceilingEntry(found.rate()).getValue();
            if (engine.report != null) {
                found.write(engine.report, shown);
            }
            print("\n" + shown.title() + ": " + shown.load() + "\n"
                    + ResultText.ending(found.verdict(), engine.report));
            return found.verdict().exitCode();
        }
    }
}
