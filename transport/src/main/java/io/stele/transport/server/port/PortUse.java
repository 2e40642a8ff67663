package io.stele.transport.server.port;

/** The purpose of a port, which decides the protocols that it serves. */
public enum PortUse {
    /** All client protocols. */
    CLIENTS,
    /** All client protocols except HTTP, which has its own port. */
    CLIENTS_WITHOUT_HTTP,
    /** Only HTTP. */
    HTTP,
    /** Only health checks and metrics. */
    METRICS,
    /** Members and joining members, over the native protocol. */
    MEMBERS;

    /** Whether the port serves the native protocol. */
    public boolean isNative() {
        return this != HTTP && this != METRICS;
    }
}
