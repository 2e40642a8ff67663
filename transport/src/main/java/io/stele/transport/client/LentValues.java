package io.stele.transport.client;

import org.agrona.MutableDirectBuffer;

/**
 * The values that a frame lacks, which the connection's I/O thread copies from the store. The store reuses no space
 * until they are closed, so they are copied when the thread gets them, and not when the client reads.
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
     * client, which would not notice the hole. The store itself reports damage to the node.
     */
    boolean copyTo(MutableDirectBuffer buffer, int frameOffset);

    @Override
    void close();
}
