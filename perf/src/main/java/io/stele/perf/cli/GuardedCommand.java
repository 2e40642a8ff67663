package io.stele.perf.cli;

import io.stele.perf.guard.Interruption;
import io.stele.perf.option.Subcommand;
import java.io.IOException;
import picocli.CommandLine.ParameterException;

/** A command that may write to a store that it did not start. A signal lets it save its result and clean up. */
abstract class GuardedCommand extends Subcommand {
    /** Returns the exit code. */
    abstract int run() throws IOException, InterruptedException;

    /** A signal kills the servers that a command has started, and deletes their data. */
    boolean startsServers() {
        return false;
    }

    @Override
    public final Integer call() {
        Interruption interruption = startsServers() ? null : new Interruption();
        try (interruption) {
            return runAndComplain();
        }
    }

    /** After a signal, the JVM ends as soon as this returns. */
    private int runAndComplain() {
        try {
            OldReport.setAside(
                    spec.commandLine(),
                    spec.root().commandLine().getParseResult().expandedArgs());
            return run();
        } catch (ParameterException e) {
            throw e;
        } catch (IOException | InterruptedException | RuntimeException e) {
            return BenchCommand.complain(e, spec.commandLine());
        } finally {
            out().flush();
        }
    }

    final Console console() {
        return ((BenchCommand) spec.root().userObject()).console();
    }
}
