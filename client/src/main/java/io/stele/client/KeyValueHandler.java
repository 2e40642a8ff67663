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

        int keyOffset();

        int keyLength();

        int valueOffset();

        int valueLength();

        long createRevision();

        long modRevision();

        long version();

        long lease();

        /** Returns a copy that remains valid after the call. */
        KeyValue copy();
    }
}
