package io.stele.simulator;

import io.stele.server.cli.LogSetup;

/** Turns off the logs of simulated nodes: the timeline replaces them, and formatting them slows a run down. */
public final class NodeLogs {
    private NodeLogs() {}

    /** Synchronized, because runs start on several threads and logging cannot be configured concurrently. */
    public static synchronized void silence() {
        LogSetup.level("off");
    }
}
