package io.stele.node.queue;

import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import org.agrona.DirectBuffer;

/** Receives the final reply of one request. It may be called in the middle of an apply, so it must submit nothing. */
@FunctionalInterface
public interface ReplyListener {
    /** The arguments are valid during the call only. {@code reply} is null if the request ended without one. */
    void onReply(Envelope request, ErrorCode outcome, DirectBuffer reply, int offset);

    /** The text of a failed request's error. */
    static String errorText(ErrorCode outcome, DirectBuffer reply, int offset) {
        return reply == null
                ? outcome.name()
                : new ErrorReplyDecoder()
                        .wrapAndApplyHeader(reply, offset, new MessageHeaderDecoder())
                        .text();
    }
}
