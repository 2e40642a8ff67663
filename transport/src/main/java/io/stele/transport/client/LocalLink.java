package io.stele.transport.client;

import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;

/** The way to a node from within its own process: the frames of the native protocol, without a socket between. */
public interface LocalLink {
    /**
     * Opens a connection that belongs to one thread of Netty's: replies come on it, and all calls are made on it.
     * Returns null when the node takes no more connections.
     */
    LocalConnection connect(EventLoop eventLoop, LocalHandler handler);

    /**
     * Whether there is room for one more connection that stays open for what may come, as those of watches do. Some
     * places are kept for the others. Any thread.
     */
    boolean hasCapacityForLongLived();

    /** I/O handlers for threads that take over this link's sockets: epoll or NIO, matching the link's threads. */
    IoHandlerFactory ioHandlers();

    /** Longest request frame that {@link LocalConnection#send} takes. */
    int frameLengthMax();

    /** Whether authentication is enabled, as far as the node has told. Any thread. */
    boolean requiresAuthentication();

    /** False while the member warms up. Its metrics ports are open all the same. Any thread. */
    default boolean areClientPortsOpen() {
        return true;
    }
}
