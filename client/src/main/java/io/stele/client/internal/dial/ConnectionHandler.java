package io.stele.client.internal.dial;

import io.stele.transport.dial.ServerHandler;

/** Receives the events of a client's connection, which is a socket or a {@link LinkConnection}. */
public interface ConnectionHandler extends ServerHandler {
    /** False for a connection that has only watches. */
    boolean carriesRequests();

    /** Whether streamed ranges use this connection. */
    boolean carriesStreams();

    /** A further part of a long reply has arrived on a link. */
    void onReceiving(long correlationId);

    /** Checks whether the cluster was restored, because a reply on a link had too low a revision. */
    void verifyTimeline();
}
