package io.stele.client;

import io.stele.client.ClientContext.Endpoint;
import io.stele.client.internal.EventLoop;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.ServerHandler;
import org.jspecify.annotations.Nullable;

/** Opens a client's connections, and owns the network threads on which their handlers and timers run. */
interface Connector extends EventLoop {
    /** Starts to connect, in plaintext if {@code tls} is null. The handler receives the result. */
    void open(Endpoint endpoint, Dialer.@Nullable Security tls, ServerHandler handler);

    /** The calling thread may be about to send many requests. They can wait briefly for {@link #endBatch}. */
    default void beginBatch() {}

    default void endBatch() {}

    /** Closes all connections, after sending what is queued, and stops the threads. */
    void close();
}
