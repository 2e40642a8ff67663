package io.stele.ctl;

import io.stele.ctl.command.Command;
import io.stele.ctl.command.CommandLine;
import io.stele.ctl.command.CommandRunner;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Words;
import java.util.List;

/*
 * stelectl shell: runs one command per line over one connection, from a pipe or a terminal. The launcher says which, in
 * the property stele.terminal. JLine is loaded only for a terminal.
 */
final class Shell {
    static final String TERMINAL_PROPERTY = "stele.terminal";
    private static final String PROMPT = "stele> ";

    private Shell() {}

    static int run(Invocation invocation) {
        CommandRunner runner = invocation.runner();
        if (runner.inShell()) {
            throw new CliException(CliException.ERROR, "already in a shell");
        }
        invocation.requireArguments(0, "shell takes no arguments; it reads commands from standard input");
        if (Boolean.getBoolean(TERMINAL_PROPERTY)) {
            try (TerminalLines terminal = new TerminalLines(invocation)) {
                runner.enterShell(terminal);
                loop(runner);
            }
            return 0;
        }
        runner.enterShell(prompt -> runner.console().readLine());
        return loop(runner) ? 0 : CliException.ERROR;
    }

    /** True if all commands succeeded. */
    private static boolean loop(CommandRunner runner) {
        boolean succeeded = true;
        while (true) {
            String line = runner.lines().next(PROMPT);
            if (line == null) {
                return succeeded;
            }
            String command = Words.trim(line);
            if (command.isEmpty() || command.startsWith("#")) {
                continue;
            }
            if (command.equals("exit") || command.equals("quit")) {
                return succeeded;
            }
            int exitCode = run(runner, command);
            if (exitCode == CliException.BROKEN_PIPE) {
                throw new CliException(exitCode, "");
            }
            succeeded &= exitCode == 0;
        }
    }

    private static int run(CommandRunner runner, String line) {
        CommandLine command;
        try {
            command = CommandLine.parse(CommandTable.ROOT, Words.split(line));
        } catch (CliException e) {
            int exitCode = CommandRunner.report(runner.console(), e);
            if (!Boolean.getBoolean(TERMINAL_PROPERTY) && meansTransaction(line)) {
                throw new CliException(
                        CliException.ERROR, "exiting the shell: the following lines may belong to the invalid txn");
            }
            return exitCode;
        }
        return runner.run(command);
    }

    /** Whether an invalid line was meant as a txn. In a pipe its branches follow, and must not run as commands. */
    private static boolean meansTransaction(String line) {
        Command intended = CommandLine.guessCommand(CommandTable.ROOT, List.of(line.split("\\s+")));
        return intended != null && intended.name().equals("txn");
    }
}
