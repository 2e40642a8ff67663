package io.stele.client;

import org.agrona.DirectBuffer;

/**
 * Receives the pairs of a streamed range in order. A slow handler applies back pressure to the server and delays the
 * client's other streams and callbacks, but not its timeouts or keep-alives.
 */
public interface KeyValueHandler {

    /** Receives one pair. The view is valid only during the call. */
    void onPair(KeyValueView pair);

    /** A pair that is read directly from the receive buffer. */
    interface KeyValueView {
        /** The buffer that holds the key and the value. */
        DirectBuffer buffer();

        /** Where the key begins in {@link #buffer}, after the prefix of a namespace. */
        int keyOffset();

        /** The key's number of bytes, without the prefix of a namespace. */
        int keyLength();

        /** Where the value begins in {@link #buffer}. */
        int valueOffset();

        /** The value's number of bytes, which is 0 if only keys were requested. */
        int valueLength();

        /** The revision of the put that created the key. */
        long createRevision();

        /** The revision of the key's last change. */
        long modRevision();

        /** The number of puts since the key was created, including the first. */
        long version();

        /** The ID of the lease that the key is attached to, or 0. */
        long lease();

        /** Returns a copy that remains valid after the call. */
        KeyValue copy();
    }
}
