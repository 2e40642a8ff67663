package io.stele.transport.server;

import io.stele.protocol.TimelineMark;
import io.stele.transport.server.connection.LocalLink;
import io.stele.transport.server.limit.AcceptedSocket;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.limit.MemoryBudget;
import io.stele.transport.server.port.Caller;
import org.agrona.DirectBuffer;

/**
 * The node's interface to all client connections. Only the node thread polls it and sends on it.
 *
 * <p>A connection's requests arrive in the order in which they were sent, except that an {@link IoReader} may answer
 * or delay point reads. Replies leave in the order of {@link #send}.
 *
 * <p>Every delivered request must get a final reply that is not flagged partial, because unanswered
 * requests count against the connection's limit.
 */
public interface ClientLink extends AutoCloseable {

    /** Delivers at most {@code limit} events; returns how many. */
    int poll(ClientHandler handler, int limit);

    /**
     * Whether the connection comes from within the process, as the gateway's do; also after it has closed.
     * Any thread.
     */
    default boolean isLocal(long connectionId) {
        return false;
    }

    /** When the request that {@link #poll} is delivering arrived, as {@link System#nanoTime}; 0 if unknown. */
    default long receivedNs() {
        return 0;
    }

    /** How long after its arrival the caller of that request waits; 0 if it has set no limit. */
    default long timeoutNs() {
        return 0;
    }

    /** How long that caller had waited before the arrival, such as for the request's upload or for room in the link. */
    default long spentNs() {
        return 0;
    }

    /** The sender of the request that {@link #poll} is delivering: the same instance while it is unchanged. */
    default Caller caller() {
        return Caller.ANONYMOUS;
    }

    /**
     * Queues one reply frame, starting with its SBE header. Returns a {@link io.stele.protocol.SendResult}:
     * {@code QUEUED}, {@code CLOSED}, or {@code BACK_PRESSURED} if the connection or the link is full. In that case
     * nothing was queued, and the wake-up hook is called when there is capacity again.
     */
    int send(long connectionId, DirectBuffer buffer, int offset, int length);

    /**
     * Likewise for a frame that continues in an entry of {@link #sharedPool}. It is also refused while
     * {@link #isPacing}, unless it is short.
     */
    default int send(long connectionId, DirectBuffer head, int offset, int length, SharedBytes tail) {
        DirectBuffer frame = tail.joinedTo(head, offset, length);
        return send(connectionId, frame, 0, frame.capacity());
    }

    /**
     * Queues a frame with gaps for its long values. The link copies the values in, and closes them. After false the
     * caller still owns them, and must fill the gaps itself.
     */
    default boolean trySend(long connectionId, DirectBuffer frame, int length, LentValues values) {
        return false;
    }

    /** The pool for bytes that many connections get. The node asks for it once. */
    default SharedPool sharedPool() {
        return SharedPool.onHeap(1024 * 1024);
    }

    /**
     * Whether the connection's thread has too many shared bytes to write to accept more. It wakes the node when it has
     * written them.
     */
    default boolean isPacing(long connectionId) {
        return false;
    }

    /** The flow control of one reply; null if only its connection's queue paces it. */
    default ReplyPace pace(long connectionId, long correlationId) {
        return null;
    }

    /** Whether the replies of all sockets leave memory for a long one. If not, the node is woken when some are sent. */
    default boolean hasMemoryForLongReply() {
        return true;
    }

    /** The member's memory budget. The node asks for it once. */
    default MemoryBudget memory() {
        return new MemoryBudget(MemoryBudget.FULL_BYTES);
    }

    /** The account for what the node keeps for this connection. */
    default ClientBudget.Holder holder(long connectionId) {
        return ClientBudget.UNCHARGED;
    }

    /**
     * From now on, the writes of these clients wait as they do when the node does not poll. So do the requests behind
     * such a write on a socket. The requests that the link has taken already are still delivered.
     */
    default void holdBack(HeldWriters writers) {}

    /** While true, a client must authenticate before the link buffers a long request from it. */
    default void requireAuthentication(boolean value) {}

    /** Reports the leader that the member knows of, or 0, for {@link LocalLink#leaderId}. */
    default void reportLeader(long memberId) {}

    /** Reports a change of the timeline that the member serves. Call before any reply from it is sent. */
    default void reportTimeline(TimelineMark timeline) {}

    /**
     * Reports how many writes the log or the leader has answered. While that rises, the link tells the clients that it
     * holds back that the member is busy, and not hung.
     */
    default void reportAnsweredWrites(long count) {}

    /** Protects the caller's connection from eviction; see {@link AcceptedSocket}. */
    default void onAuthenticated(Caller caller) {}

    /** From now on, each I/O thread offers its requests to a reader from this factory before the node gets them. */
    default void readOnIoThreads(IoReader.Factory readers) {}

    /** Wakes the network threads for what was queued since the last flush. Called once a duty cycle. */
    void flush();

    /** Bytes queued for the connection and not yet taken by its socket. */
    long queuedBytes(long connectionId);

    /**
     * Requests a call of the wake-up hook when the socket takes more of the connection's queue. Check
     * {@link #queuedBytes} again afterwards, since the queue may just have drained.
     */
    default void wakeWhenTaken(long connectionId) {}

    /** The longest frame that this client accepts; 0 if the connection is gone. */
    int frameLengthMax(long connectionId);

    /** Closes a connection after its queued replies, with a Goodbye. {@code reasonCode} is a GoodbyeReason's value. */
    void close(long connectionId, int reasonCode, String reason);

    @Override
    void close();
}
