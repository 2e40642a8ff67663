package io.stele.transport.server.connection;

import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.stele.transport.server.LocalHandler;
import io.stele.transport.server.limit.MemoryBudget;
import io.stele.transport.server.port.Caller;

/** Opens in-process connections to a node. They carry the native protocol's frames without a socket. */
public interface LocalLink {
    /**
     * Opens a connection that is owned by this event loop: all calls must be made on it, and replies arrive on it.
     * Returns null if the node's connection limit is reached.
     */
    LocalConnection connect(EventLoop eventLoop, LocalHandler handler);

    /** I/O handlers for threads that take over this link's sockets: epoll or NIO, matching the link's threads. */
    IoHandlerFactory ioHandlers();

    /** Longest request frame that {@link LocalConnection#send} takes. */
    int frameLengthMax();

    /** Whether authentication is enabled, as last reported by the node. Thread-safe. */
    boolean requiresAuthentication();

    /** The leader as last reported by the node, or 0 if it knows of none. Thread-safe. */
    default long leaderId() {
        return 0;
    }

    /** False while the member warms up, although its metrics ports are open. Thread-safe. */
    default boolean areClientPortsOpen() {
        return true;
    }

    /** Whether the node uses {@link Caller#trace}. Thread-safe. */
    default boolean isTracing() {
        return false;
    }

    /** The member's memory budget, which all threads share. */
    MemoryBudget memory();
}
