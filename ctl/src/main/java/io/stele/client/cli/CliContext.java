package io.stele.client.cli;

import java.util.Map;

/** The environment, console, connections and clock of a run. Tests substitute fakes. */
record CliContext(Map<String, String> environment, Console console, Connection.Connector connector, Pause pause) {
    /** Sleeps. Tests substitute one that returns at once. */
    @FunctionalInterface
    interface Pause {
        void forNs(long ns);
    }
}
