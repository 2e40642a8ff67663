package io.stele.transport.server;

import org.agrona.DirectBuffer;

/** Receives client events on the polling thread. */
public interface ClientHandler {

    /** A connection finished its handshake. */
    void onConnected(long connectionId);

    /**
     * One request frame, already validated by {@link io.stele.protocol.RequestFrame}, with its first SBE header at
     * {@code offset}. The buffer is valid only during the call.
     */
    void onRequest(long connectionId, DirectBuffer buffer, int offset, int length);

    /** The connection is gone; nothing more can be sent to it. */
    void onDisconnected(long connectionId);
}
