package io.stele.perf.cli;

import io.stele.perf.load.Scenario;
import io.stele.perf.report.Summary;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/** {@code stele-bench put|range|txn|mixed|list}: one run. */
@Command
final class LoadCommand extends ConsoleCommand {
    @Mixin
    private final LoadOptions options = new LoadOptions();

    @Mixin
    private AccessOptions access;

    private final Scenario scenario;

    LoadCommand(Scenario scenario) {
        this.scenario = scenario;
    }

    @Override
    public Integer call() throws Exception {
        try {
            options.access = access.toAccess();
            options.conclude(scenario);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage());
        }
        Summary summary = new RunProcedure(console(), scenario, options).run();
        out().print(ResultText.of(summary));
        if (options.report != null) {
            print("  report      " + options.report.resolve("index.html"));
        }
        return summary.operations() > 0 ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }
}
