package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.report.Summary;
import io.stele.perf.workload.Setting;
import io.stele.perf.workload.Workload;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stele-bench run}: one run of a workload file. */
@Command(
        name = "run",
        description = {
            "Does the cluster carry my load? Runs a workload, and checks its thresholds.",
            "Exits with 1 if a request failed or a threshold was missed, and with 3 if the run is invalid."
        })
final class RunCommand extends WorkloadCommand {
    @Parameters(paramLabel = "WORKLOAD", description = WORKLOAD)
    private String source;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of the run. Default: the workload's")
    private String duration;

    @Option(names = "--dry-run", description = "Check the workload and print its settings, without connecting.")
    private boolean isDry;

    @Mixin
    private SingleRun single;

    @Override
    int run() throws IOException, InterruptedException {
        Workload workload = workload(source, file -> {
            single.check();
            file.override("duration", duration);
            file.overrideThresholds(single.thresholds.stream()
                    .map(text -> new Setting("--threshold", text))
                    .toList());
        });
        if (isDry) {
            workload.options().forEach((name, value) -> print(name + ": " + (value.isEmpty() ? "none" : value)));
            return 0;
        }
        try (Experiment experiment = experiment(access.connection(), workload, 1)) {
            experiment.prepare();
            Summary summary = single.measure(experiment, engine.report, Map.of());
            print(ResultText.of(summary, engine.report));
            return summary.verdict().exitCode();
        }
    }
}
