package io.stele.transport.client;

import org.agrona.DirectBuffer;

/**
 * The node's side of all client connections: the client port. Polled and written by one thread, the node's.
 *
 * <p>Requests of one connection arrive in the order in which they were sent; replies leave in the order of
 * {@link #send}. Every request that was delivered is to be answered by at least one reply, the last of which is not
 * flagged partial: unanswered requests count against the connection's limit.
 */
public interface ClientLink extends AutoCloseable {

    /** Delivers at most {@code limit} events; returns how many. */
    int poll(ClientHandler handler, int limit);

    /** Whether the connection comes from within the process, as the gateway's do; also after it has closed. */
    default boolean isLocal(long connectionId) {
        return false;
    }

    /** When the request that {@link #poll} is delivering arrived, as {@link System#nanoTime}; 0 if unknown. */
    default long receivedNs() {
        return 0;
    }

    /** The sender of the request that {@link #poll} is delivering: the same instance while it is unchanged. */
    default Caller caller() {
        return Caller.ANONYMOUS;
    }

    /**
     * Queues one reply frame (SBE header first). Returns a {@link io.stele.transport.SendResult}: 1 if queued,
     * {@code BACK_PRESSURED} when the connection or the link is full (nothing was queued; the wake-up hook is called
     * when there is room again), {@code CLOSED}.
     */
    int send(long connectionId, DirectBuffer buffer, int offset, int length);

    /** While true, a client must authenticate before the link buffers a long request of it. */
    default void requireAuthentication(boolean value) {}

    /** The caller's connection no longer gives way to others; see {@link ConnectionSlot}. */
    default void onAuthenticated(Caller caller) {}

    /** Wakes the network threads for what was queued since the last flush. Called once a duty cycle. */
    void flush();

    /** Bytes queued for the connection and not yet taken by its socket. */
    long queuedBytes(long connectionId);

    /**
     * Has the wake-up hook called when the socket takes more of what is queued for the connection. Look at
     * {@link #queuedBytes} once more afterwards: it may just have taken the last of it.
     */
    default void wakeWhenTaken(long connectionId) {}

    /** Longest frame that this client takes; 0 when the connection is gone. */
    int frameLengthMax(long connectionId);

    /** Closes one connection after what is queued for it, telling the client why (a number of GoodbyeReason). */
    void close(long connectionId, int reasonCode, String reason);

    @Override
    void close();
}
