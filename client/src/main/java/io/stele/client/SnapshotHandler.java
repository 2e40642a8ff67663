package io.stele.client;

import org.agrona.DirectBuffer;

/** Receives a snapshot's bytes in order. A slow handler has the same effect as a slow {@link KeyValueHandler}. */
public interface SnapshotHandler {
    /** Receives one chunk, valid only during the call. {@code remainingBytes} is an estimate; 0 marks the last. */
    void onPiece(DirectBuffer buffer, int offset, int length, long remainingBytes);
}
