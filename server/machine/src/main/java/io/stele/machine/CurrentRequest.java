package io.stele.machine;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;

/** The request that is being applied or read, and the steps that both have in common. */
final class CurrentRequest {
    final MessageSequence sequence = new MessageSequence();
    private final KeySpace space;

    CurrentRequest(StateParts state) {
        space = state.space;
    }

    /** The first field of every request. */
    long correlationId() {
        return ReplySplitter.correlationId(sequence.buffer(), sequence.messageOffset());
    }

    void fail(ApiError error, long correlationId, ReplyEncoder reply) {
        if (reply != null) {
            reply.error(error, correlationId, space.revision());
        }
    }
}
