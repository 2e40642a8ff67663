package io.stele.machine;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.OperationCounts;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.Txn;
import io.stele.machine.kv.YieldHook;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;

/** The request that is being applied or read, and the steps that both have in common. */
final class CurrentRequest {
    final MessageSequence sequence = new MessageSequence();
    private final KeySpace space;
    private final Txn txn;
    private final OperationCounts counts;

    CurrentRequest(StateParts state) {
        this(state, state.txn);
    }

    CurrentRequest(StateParts state, Txn txn) {
        space = state.space;
        this.txn = txn;
        counts = state.counts;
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

    /** The caller {@linkplain ReplyEncoder#finish finishes} the reply. */
    void executeTxn(int offset, int length, YieldHook hook, ReplyEncoder reply) {
        ApiError error = txn.prepare(sequence.buffer(), offset, length, hook);
        if (error == null) {
            txn.execute(offset, reply);
            counts.txns++;
        } else {
            fail(error, txn.correlationId(), reply);
        }
    }
}
