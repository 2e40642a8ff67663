package io.stele.transport.server;

import io.stele.transport.server.connection.LocalConnection;
import org.agrona.DirectBuffer;

/** Receives the replies of a {@link LocalConnection}, on that connection's thread. */
public interface LocalHandler {
    /** One reply frame, starting with its SBE header. The buffer is valid only during the call. */
    void onReply(DirectBuffer buffer, int offset, int length);

    /** Likewise for a frame that continues in bytes which other connections get too. */
    default void onReply(DirectBuffer head, int offset, int length, SharedBytes tail) {
        DirectBuffer frame = tail.joinedTo(head, offset, length);
        onReply(frame, 0, frame.capacity());
    }

    /** The node has closed the connection. No further call follows. */
    void onClosed(String reason);
}
