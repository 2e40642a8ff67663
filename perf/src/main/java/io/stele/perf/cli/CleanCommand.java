package io.stele.perf.cli;

import io.stele.perf.guard.Cleanup;
import io.stele.perf.load.Target;
import io.stele.perf.option.Usage;
import io.stele.perf.target.Targets;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stele-bench clean}: removes what earlier runs have left. */
@Command(
        name = "clean",
        description = {
            "Removes the keys and leases of runs that kept them or were killed, and nothing else.",
            "It cannot tell a killed run from one that is still going."
        })
final class CleanCommand extends GuardedCommand {
    @Parameters(
            defaultValue = "bench/",
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "Where to look. Default: ${DEFAULT-VALUE}")
    private String prefix;

    @Mixin
    private AccessOptions access;

    @Override
    int run() {
        checkOptions(() -> Usage.prefix("the prefix", prefix));
        try (Target target = console().open(Targets.AUTO, access.connection())) {
            List<String> cleaned = Cleanup.clean(target.store(), prefix);
            print(
                    cleaned.isEmpty()
                            ? "no run has left anything under " + prefix
                            : "removed the runs at " + String.join(", ", cleaned));
        }
        return 0;
    }
}
