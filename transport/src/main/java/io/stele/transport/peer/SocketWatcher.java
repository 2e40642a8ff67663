package io.stele.transport.peer;

import java.nio.channels.DatagramChannel;

/** Lets the polling thread sleep until a link has something for it. */
@FunctionalInterface
public interface SocketWatcher {
    /**
     * Without a peer thread: ends each sleep of the polling thread for as long as the socket is readable.
     *
     * @param onReadable runs on the polling thread when that has found the socket readable
     * @return a task that stops watching; run it before closing the socket, whose descriptor may then be reused
     */
    Runnable watch(DatagramChannel channel, Runnable onReadable);

    /** Without a peer thread: whether this duty cycle can rely on those reports, and need not poll the sockets. */
    default boolean replacesPoll() {
        return false;
    }

    /** With a peer thread, which calls it: ends the current or the next sleep of the polling thread. */
    default void wake() {}
}
