package io.stele.gateway.node;

import io.grpc.Status;
import io.stele.transport.MessageSequence;

/** Receives the result of one request to the node: a reply or a failure, once, on the requesting thread. */
public interface ReplyHandler {
    /** The complete reply, positioned on its first message. It is valid only during this call. */
    void onReply(MessageSequence reply);

    void onFailure(Status status);

    /** A failure that the node reported, with its revision and term at the time. */
    default void onError(Status status, long revision, long raftTerm) {
        onFailure(status);
    }

    /** A frame of a long range other than the last. Other replies are assembled before {@link #onReply}. */
    default void onRangePart(MessageSequence part) {
        throw new IllegalStateException("no range was asked for");
    }
}
