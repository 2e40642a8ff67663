package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.report.Summary;
import io.stele.perf.workload.Workload;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/** {@code stele-bench put|range|txn|delete|mixed|list}: one run of a workload that flags describe. */
@Command
final class LoadCommand extends GuardedCommand {
    @Mixin
    private LoadOptions options;

    @Mixin
    private SingleRun single;

    @Mixin
    private EngineOptions engine;

    @Mixin
    private AccessOptions access;

    private final Shorthand shorthand;

    LoadCommand(Shorthand shorthand) {
        this.shorthand = shorthand;
    }

    @Override
    int run() throws IOException, InterruptedException {
        Workload workload;
        try {
            workload = options.workload(shorthand, single.thresholds);
            engine.check(workload);
            single.check();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        try (Experiment experiment = engine.experiment(
                console(), access.connection(), engine.target, workload, options.placement(engine, 1))) {
            experiment.prepare();
            Summary summary = single.measure(experiment, engine.report, options.reported());
            print(ResultText.of(summary, engine.report));
            boolean isComplete =
                    summary.operations() > 0 && summary.errorCount() + summary.unsent() == 0 && !summary.stopped();
            if (options.keeps(shorthand, isComplete)) {
                experiment.keep();
            }
            if (workload.thresholds().isEmpty()) {
                // There is no threshold to check, and scripts that only want load rely on this.
                return isComplete ? 0 : 1;
            }
            return summary.verdict().exitCode();
        }
    }
}
