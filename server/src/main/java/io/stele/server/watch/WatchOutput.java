package io.stele.server.watch;

import org.agrona.DirectBuffer;

/** Sends watch frames to client connections. */
public interface WatchOutput {

    /** Whether the connection can be sent events: the client has read most of the earlier ones. */
    boolean hasCapacity(long connectionId);

    /** Sends a frame, or does nothing and returns false if the connection is full. */
    boolean send(long connectionId, DirectBuffer buffer, int offset, int length);

    /** Sends a frame after all earlier ones; it is queued if the connection is full. */
    void reply(long connectionId, DirectBuffer buffer, int offset, int length);

    /** The term to put into frames. */
    long raftTerm();
}
