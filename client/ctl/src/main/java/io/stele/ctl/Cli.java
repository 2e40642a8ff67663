package io.stele.ctl;

import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.CommandLine;
import io.stele.ctl.command.CommandRunner;
import io.stele.ctl.command.Connection;
import io.stele.ctl.platform.RawArguments;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * stelectl: a command-line client with etcdctl's grammar, output and exit codes, over Stele's native protocol.
 *
 * <p>A command runs for milliseconds, so class loading dominates its time. No library parses its arguments or writes
 * its JSON, and only the shell loads JLine.
 */
public final class Cli {
    private Cli() {}

    /** Exits with the command's exit code. */
    public static void main(String[] arguments) {
        if (arguments.length == 1 && arguments[0].equals(Training.ARGUMENT)) {
            Training.run();
            return;
        }
        Console console = Console.standard();
        CliContext context = new CliContext(System.getenv(), console, Connection::new, ns -> LockSupport.parkNanos(ns));
        int exitCode = run(List.of(RawArguments.of(arguments, RawArguments.COMMAND_LINE)), context);
        Runtime.getRuntime().halt(exitCode);
    }

    /** Runs one command line and returns its exit code. */
    static int run(List<String> words, CliContext context) {
        try {
            if (!words.isEmpty() && words.get(0).equals(Completion.ARGUMENT)) {
                Completion.complete(words.subList(1, words.size()), context.console());
                return 0;
            }
            CommandLine line = CommandLine.parse(CommandTable.ROOT, words);
            try (CommandRunner runner =
                    new CommandRunner(context, Environment.values(context.environment(), line, context.console()))) {
                return runner.run(line);
            }
        } catch (CliException e) {
            return CommandRunner.report(context.console(), e);
        }
    }
}
