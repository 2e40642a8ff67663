package io.stele.gateway.http;

import io.stele.gateway.call.Requests;
import io.stele.gateway.call.ResponseSink;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** Feeds the requests of one HTTP body to a call, no faster than the client reads the responses. */
final class JsonRequests<Q> {
    /** Each is removed when it starts, so that a long request is not retained until its response. */
    private final Queue<Q> messages;

    private final Requests<Q> requests;
    private final ResponseSink<?> sink;
    private boolean isResuming;
    private boolean hasEnded;

    JsonRequests(List<Q> messages, Requests<Q> requests, ResponseSink<?> sink) {
        this.messages = new ArrayDeque<>(messages);
        this.requests = requests;
        this.sink = sink;
    }

    void resume() {
        if (isResuming || hasEnded) {
            return; // re-entered by a request that completed immediately
        }
        isResuming = true;
        while (!messages.isEmpty() && !sink.isOver() && requests.takesMore(sink.isReady())) {
            requests.onRequest(messages.remove());
        }
        isResuming = false;
        if (messages.isEmpty()) {
            hasEnded = true;
            requests.onEnd();
        }
    }
}
