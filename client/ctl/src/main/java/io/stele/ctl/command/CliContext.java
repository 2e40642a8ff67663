package io.stele.ctl.command;

import io.stele.ctl.text.Console;
import java.util.Map;

/** The environment, console, connections and clock of a run. Tests substitute fakes. */
public record CliContext(
        Map<String, String> environment, Console console, Connection.Connector connector, Pause pause) {
    /** Sleeps. Tests substitute one that returns at once. */
    @FunctionalInterface
    public interface Pause {
        void forNs(long ns);
    }
}
