package io.stele.node.watch;

import io.stele.protocol.Limit;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.SharedPool;
import org.agrona.DirectBuffer;

/** Sends watch frames to client connections. */
public interface WatchOutput {

    /** Whether the connection can be sent events: the client has read most of the earlier ones. */
    boolean hasCapacity(long connectionId);

    /** Sends a frame, or does nothing and returns false if the connection is full. */
    boolean send(long connectionId, DirectBuffer buffer, int offset, int length);

    /** Likewise for a frame whose events are in {@link #sharedPool}. */
    default boolean send(long connectionId, DirectBuffer head, int length, SharedBytes events) {
        DirectBuffer frame = events.joinedTo(head, 0, length);
        return send(connectionId, frame, 0, frame.capacity());
    }

    /** The pool for events that many connections get. Called once. */
    default SharedPool sharedPool() {
        return SharedPool.onHeap(1024 * 1024);
    }

    /** Whether long shared events must wait, so that the connection's thread has time for other clients. */
    default boolean isPacing(long connectionId) {
        return false;
    }

    /** Sends a frame after all earlier ones; it is queued if the connection is full. */
    void reply(long connectionId, DirectBuffer buffer, int offset, int length);

    /** A watch was refused at this limit. */
    default void onReached(Limit limit) {}

    /** The term to put into frames. */
    long raftTerm();
}
