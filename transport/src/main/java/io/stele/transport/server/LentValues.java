package io.stele.transport.server;

import org.agrona.MutableDirectBuffer;

/**
 * The long values that the node leaves out of a frame, for the connection's I/O thread to copy from the store. The
 * store reuses no space until they are closed. So the thread copies them at once, without waiting for the client to
 * read.
 */
public interface LentValues extends AutoCloseable {
    /** Why a connection is closed after {@link #copyTo} has failed. */
    String FAILURE = "the member cannot read the values of a response";

    int count();

    /** Where a value belongs in the frame. The offsets ascend. */
    int offset(int index);

    int length(int index);

    /**
     * Fills the values into the frame, and verifies them. After false, neither this frame nor a later one may reach the
     * client, which would not notice that one is missing. The store itself reports damage to the node.
     */
    boolean copyTo(MutableDirectBuffer buffer, int frameOffset);

    @Override
    void close();
}
