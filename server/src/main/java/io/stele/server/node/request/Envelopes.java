package io.stele.server.node.request;

import io.stele.server.node.envelope.Envelope;
import java.util.Iterator;

/** Searches queues of requests. */
final class Envelopes {
    private Envelopes() {}

    /** Removes and returns the request with these IDs; null if there is none. */
    static Envelope remove(Iterable<Envelope> queue, long connectionId, long correlationId) {
        for (Iterator<Envelope> requests = queue.iterator(); requests.hasNext(); ) {
            Envelope request = requests.next();
            if (request.is(connectionId, correlationId)) {
                requests.remove();
                return request;
            }
        }
        return null;
    }
}
