package io.stele.client;

import io.stele.protocol.codec.ErrorCode;
import org.agrona.DirectBuffer;

/** Receives the outcome of raw requests on a network thread. It must not block or throw. */
public interface ReplyHandler {

    /**
     * Receives one reply frame, never an ErrorReply, with its first SBE header at {@code offset}. It is valid only
     * during the call. More frames follow if {@link io.stele.protocol.ReplySplitter#isPartial} is true.
     */
    void onReply(long token, DirectBuffer buffer, int offset, int length);

    /** The request failed. No further call follows. */
    void onFailure(long token, ErrorCode code, Outcome outcome, String text);
}
