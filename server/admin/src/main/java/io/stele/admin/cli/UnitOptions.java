package io.stele.admin.cli;

import io.stele.admin.systemd.SystemdUnit;
import io.stele.settings.ConfigException;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The flags of the commands that start the host's service. */
final class UnitOptions {
    @Option(names = "--no-start", description = "Do not stop or start the systemd service.")
    private boolean noStart;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    private Duration timeout;
    private SystemdUnit.Programs standIn;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "10m",
            description = "How long to wait until the member votes and has a backup (default: ${DEFAULT-VALUE}).")
    void timeout(String text) {
        try {
            timeout = HostFile.duration("--timeout", text);
        } catch (ConfigException e) {
            throw new CommandLine.ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    /** For a test: these programs take the place of systemd. */
    void standIn(SystemdUnit.Programs programs) {
        standIn = programs;
    }

    SystemdUnit of(HostFile file) {
        return new SystemdUnit(file.path(), !noStart, timeout, standIn, file::onChange, file::print);
    }
}
