package io.stele.perf.cli;

import io.stele.perf.option.Subcommand;

/** A command that needs the {@link Console} of the command line. */
abstract class ConsoleCommand extends Subcommand {
    final Console console() {
        return ((BenchCommand) spec.root().userObject()).console();
    }
}
