package io.stele.transport.peer;

import java.nio.channels.DatagramChannel;

/** Lets a thread sleep until a packet arrives on one of a link's sockets. */
@FunctionalInterface
public interface SocketWatcher {
    /**
     * Watches a socket. It may call back on the polling thread when a packet arrives, which saves the link from reading
     * the socket in every cycle.
     *
     * @return a task that stops watching; run it before closing the socket, whose descriptor may then be reused
     */
    Runnable watch(DatagramChannel channel, Runnable onPacket);

    /** Any thread. Wakes the polling thread, while another thread reads the sockets. */
    default void wake() {}

    /**
     * Whether the latest reports have ended or directly followed a sleep of the polling thread, so that a socket is
     * unlikely to hold a second datagram. A watcher that returns true must report a socket again for as long as it
     * holds one.
     */
    default boolean takeHasJustSlept() {
        return false;
    }

    /** Whether the polling thread has waited on the sockets since the last call, so that all arrivals were reported. */
    default boolean takeHasWaited() {
        return false;
    }
}
