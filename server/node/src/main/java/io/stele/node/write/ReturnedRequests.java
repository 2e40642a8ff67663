package io.stele.node.write;

import io.stele.node.queue.Envelope;
import io.stele.node.queue.PeerConnections;
import io.stele.node.queue.RequestQueue;
import io.stele.node.queue.Responder;
import io.stele.protocol.ApiError;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.server.limit.MemoryAccount;

/**
 * Forwarded requests that had no effect here because this member is no longer the leader, or is transferring
 * leadership. Each goes back whole, so a follower can send it to the next leader without keeping a copy of every write.
 */
final class ReturnedRequests {
    /** Bytes that may wait for the link. Beyond that, the client is told that the leader changed. */
    private static final long BYTES_MAX = 4L * HeldRequests.BYTES_MAX;

    private final PeerConnections connections;
    private final Responder responder;
    private final RequestQueue<Envelope> waiting = RequestQueue.of(new MemoryAccount(BYTES_MAX));

    ReturnedRequests(PeerConnections connections, Responder responder) {
        this.connections = connections;
        this.responder = responder;
    }

    void add(Envelope request) {
        if (waiting.isEmpty() && trySend(request)) {
            return;
        }
        if (!waiting.offer(request.retain())) {
            responder.fail(request, ApiError.LEADER_CHANGED);
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Tries each request again, because one follower's full link must not delay the others. */
    int doWork(long nowNs) {
        int count = waiting.count();
        for (int i = 0; i < count; i++) {
            Envelope request = waiting.poll();
            if (request.isExpired(nowNs)) {
                responder.release(request, ErrorCode.UNAVAILABLE); // the follower has timed it out too
            } else if (!trySend(request)) {
                waiting.add(request);
            }
        }
        return count - waiting.count();
    }

    private boolean trySend(Envelope request) {
        if (connections.sendBack(request) == SendResult.BACK_PRESSURED) {
            return false;
        }
        responder.release(request, ErrorCode.CANCELLED);
        return true;
    }
}
