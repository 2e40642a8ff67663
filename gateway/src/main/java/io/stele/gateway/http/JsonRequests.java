package io.stele.gateway.http;

import io.stele.gateway.call.Requests;
import io.stele.gateway.call.ResponseSink;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** What a caller has sent in one go, taken up as fast as the answers to it are read. */
final class JsonRequests<Q> {
    /** Removed as they are taken up: they may be long, and their answers far away. */
    private final Queue<Q> messages;

    private final Requests<Q> requests;
    private final ResponseSink<?> answer;
    private boolean isGoingOn;
    private boolean hasEnded;

    JsonRequests(List<Q> messages, Requests<Q> requests, ResponseSink<?> answer) {
        this.messages = new ArrayDeque<>(messages);
        this.requests = requests;
        this.answer = answer;
    }

    void resume() {
        if (isGoingOn || hasEnded) {
            return; // one that was answered at once
        }
        isGoingOn = true;
        while (!messages.isEmpty() && !answer.isOver() && requests.takesMore(answer.isReady())) {
            requests.onRequest(messages.remove());
        }
        isGoingOn = false;
        if (messages.isEmpty()) {
            hasEnded = true;
            requests.onEnd();
        }
    }
}
