package io.stele.perf.cli;

import io.stele.perf.guard.Interruption;
import io.stele.perf.guard.Reservation;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.SystemClock;
import io.stele.perf.load.Target;
import java.io.IOException;
import picocli.CommandLine.ParameterException;

/** A command that may write to a store that it did not start. A signal lets it save its result and clean up. */
abstract class GuardedCommand extends ConsoleCommand {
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

    final Reservation reserve(Target target, StoreFootprint footprint) {
        return Reservation.of(target, footprint, new SystemClock(), console().err()::println);
    }

    final Supervisor supervisor(Reservation reservation) {
        return new Supervisor(new SystemClock(), reservation, startsServers());
    }

    final void requirePrefix(String flag, String prefix) {
        require(prefix.matches("[!-~]+"), flag + " must be printable ASCII without spaces");
    }
}
