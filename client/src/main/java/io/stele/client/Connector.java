package io.stele.client;

import io.stele.client.ClientContext.Endpoint;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.ServerHandler;

/** Opens a client's connections, and owns the network threads on which their handlers and timers run. */
interface Connector {
    /** Starts to connect, in plaintext if {@code tls} is null. The handler receives the result. */
    void open(Endpoint endpoint, Dialer.Security tls, ServerHandler handler);

    /** Runs a task on a network thread. With one thread, tasks run in the order of submission. */
    void execute(Runnable task);

    /** Runs a task on a network thread after a delay, unless the threads have ended. */
    void schedule(Runnable task, long delayNs);

    boolean inNetworkThread();

    /** Closes all connections, after sending what is queued, and stops the threads. */
    void close();
}
