package io.stele.perf.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.perf.option.Subcommand;
import io.stele.perf.workload.WorkloadFile;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code stele-bench example}: a workload file to start from. */
@Command(name = "example", description = "Prints an example workload to edit, or without a name lists them.")
final class ExampleCommand extends Subcommand {
    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The example to print.")
    private String name;

    @Override
    public Integer call() throws IOException {
        require(
                name == null || WorkloadFile.EXAMPLES.contains(name),
                "the examples are " + String.join(", ", WorkloadFile.EXAMPLES));
        print(
                name == null
                        ? String.join("\n", WorkloadFile.EXAMPLES)
                        : new String(WorkloadFile.example(name), UTF_8).strip());
        return 0;
    }
}
