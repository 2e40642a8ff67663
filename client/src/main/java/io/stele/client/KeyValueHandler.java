package io.stele.client;

import org.agrona.DirectBuffer;

/**
 * Receives the pairs of a streamed range in order. A slow handler applies back pressure to the server and delays the
 * client's other streams and callbacks, but not its timeouts or keep-alives.
 */
public interface KeyValueHandler {

    /** One pair. The view is valid during the call only. */
    void onPair(KeyValueView pair);

    /** A pair that is read directly from the receive buffer. */
    interface KeyValueView {
        /** The buffer that key and value are in. */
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
