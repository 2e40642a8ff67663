package io.stele.protocol;

import io.stele.protocol.codec.DeleteRangeReplyDecoder;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.TxnReplyDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Decodes the replies to puts, ranges, deletions and transactions. A subclass builds its own result types.
 *
 * @param <R> the result of an operation
 * @param <P> a key-value pair
 */
public abstract class ReplyDecoder<R, P> {
    /** The header of a reply. {@code isNested} is set for the parts of a transaction. */
    public record Head(long revision, long raftTerm, boolean isNested) {}

    private final PutReplyDecoder put = new PutReplyDecoder();
    private final RangeReplyDecoder range = new RangeReplyDecoder();
    private final KeyValueDecoder pair = new KeyValueDecoder();

    /** The decoder is good for the revisions, the version and the lease. */
    protected abstract P toPair(byte[] key, byte[] value, KeyValueDecoder numbers);

    /** {@code previous} is null unless it was requested and existed. */
    protected abstract R toPut(Head head, P previous);

    protected abstract R toRange(Head head, List<P> pairs, long count, boolean more);

    protected abstract R toDelete(Head head, long deleted, List<P> previous);

    protected abstract R toTxn(Head head, boolean succeeded, List<R> parts);

    /** Decodes the reply at the sequence's message, which must have this template, and moves past its parts. */
    protected final R operation(MessageSequence reply, int templateId) {
        expect(reply, templateId);
        return decode(reply, false);
    }

    private R decode(MessageSequence reply, boolean isNested) {
        DirectBuffer buffer = reply.buffer();
        int at = reply.bodyOffset();
        switch (reply.templateId()) {
            case PutReplyDecoder.TEMPLATE_ID -> {
                put.wrap(buffer, at, reply.blockLength(), reply.version());
                return toPut(
                        new Head(put.revision(), put.raftTerm(), isNested),
                        put.flags().previous() ? pair(reply) : null);
            }
            case RangeReplyDecoder.TEMPLATE_ID -> {
                range.wrap(buffer, at, reply.blockLength(), reply.version());
                Head head = new Head(range.revision(), range.raftTerm(), isNested);
                return toRange(
                        head,
                        pairs(reply, range.kvCount()),
                        range.count(),
                        range.flags().more());
            }
            case DeleteRangeReplyDecoder.TEMPLATE_ID -> {
                var delete = new DeleteRangeReplyDecoder().wrap(buffer, at, reply.blockLength(), reply.version());
                Head head = new Head(delete.revision(), delete.raftTerm(), isNested);
                return toDelete(head, delete.deleted(), pairs(reply, delete.kvCount()));
            }
            case TxnReplyDecoder.TEMPLATE_ID -> {
                var txn = new TxnReplyDecoder().wrap(buffer, at, reply.blockLength(), reply.version());
                List<R> parts = new ArrayList<>();
                for (long remaining = txn.replyCount(); remaining > 0; remaining--) {
                    if (!reply.next()) {
                        throw new MalformedMessageException("transaction's reply ends too early");
                    }
                    parts.add(decode(reply, true));
                }
                return toTxn(
                        new Head(txn.revision(), txn.raftTerm(), isNested),
                        txn.flags().succeeded(),
                        parts);
            }
            default -> throw new MalformedMessageException("message " + reply.templateId() + " in a reply");
        }
    }

    /** Copies the next messages, which must be key-value pairs, into an unmodifiable list. */
    protected final List<P> pairs(MessageSequence reply, long count) {
        if (count == 1) {
            return Collections.singletonList(pair(reply));
        }
        List<P> pairs = new ArrayList<>((int) Math.min(count, 1024));
        for (long remaining = count; remaining > 0; remaining--) {
            pairs.add(pair(reply));
        }
        return Collections.unmodifiableList(pairs);
    }

    /** Copies the next message, which must be a key-value pair. */
    public final P pair(MessageSequence reply) {
        reply.next(KeyValueDecoder.TEMPLATE_ID);
        pair.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        byte[] key = new byte[pair.keyLength()];
        pair.getKey(key, 0, key.length);
        byte[] value = new byte[pair.valueLength()];
        pair.getValue(value, 0, value.length);
        return toPair(key, value, pair);
    }

    public static void expect(MessageSequence reply, int templateId) {
        if (reply.templateId() != templateId) {
            throw new MalformedMessageException("expected message " + templateId + ", got " + reply.templateId());
        }
    }
}
