package io.stele.server.node.request;

import io.stele.server.node.envelope.Envelope;
import java.util.ArrayDeque;

/** The reads of one connection that have not started. */
final class ConnectionReads {
    final long connectionId;

    /** Whether the connection is in the queue of those with deferred reads. */
    boolean isDeferring;

    private final ArrayDeque<Envelope> waiting = new ArrayDeque<>();

    ConnectionReads(long connectionId) {
        this.connectionId = connectionId;
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    void defer(Envelope request) {
        waiting.add(request.retain());
    }

    /** The request that has waited longest. */
    Envelope pollWaiting() {
        return waiting.poll();
    }

    /** Removes the waiting request with this correlation ID; null if there is none. */
    Envelope removeWaiting(long correlationId) {
        return Envelopes.remove(waiting, connectionId, correlationId);
    }
}
