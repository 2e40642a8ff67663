package io.stele.simulator;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns off the logs of simulated nodes: the trace replaces them, and formatting them slows a run down. */
public final class NodeLogs {
    private NodeLogs() {}

    /** Synchronized, because runs start on several threads and logging cannot be configured concurrently. */
    public static synchronized void silence() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        context.getLogger("io.stele").setLevel(Level.OFF);
    }
}
