package io.stele.gateway.node;

import io.grpc.Status;
import io.stele.protocol.MessageSequence;
import io.stele.transport.server.ReplyPace;
import org.agrona.DirectBuffer;

/** Receives the result of one request to the node: a reply or a failure, once, on the requesting thread. */
public interface ReplyHandler {
    /** The complete reply, positioned on its first message. It is valid only during this call. */
    void onReply(MessageSequence reply);

    void onFailure(Status status);

    /** A failure that the node reported, with its revision and term at the time. */
    default void onError(Status status, long revision, long raftTerm) {
        onFailure(status);
    }

    /**
     * A frame other than the last, of a range, a snapshot or a reply whose lengths were announced. The frames of any
     * other reply are joined before {@link #onReply}.
     */
    default void onPart(MessageSequence part) {
        throw new IllegalStateException("no long reply was asked for");
    }

    /** Whether it can handle the frames that {@link io.stele.protocol.CutFrameDescriptor} describes. */
    default boolean takesCutFrames() {
        return false;
    }

    /** The next bytes of the values that were cut from the last frame, even if that went to {@link #onReply}. */
    default void onValuePiece(DirectBuffer buffer, int offset, int length) {
        throw new IllegalStateException("no cut frame was asked for");
    }

    /** Whether pieces of the last frame's values are still to come. */
    default boolean awaitsValues() {
        return false;
    }

    /** See {@link io.stele.gateway.call.ResponseSink#timeoutNs}. The node begins no request that would be too late. */
    default long timeoutNs() {
        return 0;
    }

    /** See {@link io.stele.gateway.call.ResponseSink#spentNs}. The node tells callers apart by their whole timeouts. */
    default long spentNs() {
        return 0;
    }

    /** The flow control for the reply to the request that is being sent; null if the reply is known to be short. */
    default ReplyPace pace() {
        return null;
    }
}
