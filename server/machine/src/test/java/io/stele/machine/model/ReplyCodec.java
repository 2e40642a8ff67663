package io.stele.machine.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplyDecoder;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.CloseSessionReplyDecoder;
import io.stele.protocol.codec.CompactReplyDecoder;
import io.stele.protocol.codec.DeleteRangeReplyDecoder;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.LeaseGrantReplyDecoder;
import io.stele.protocol.codec.LeaseRevokeReplyDecoder;
import io.stele.protocol.codec.OpenSessionReplyDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.TxnReplyDecoder;
import java.util.List;
import org.agrona.DirectBuffer;

/** Decodes replies of the native protocol into {@link Reply}s. */
public final class ReplyCodec extends ReplyDecoder<Reply, Reply.Pair> {
    private final MessageSequence sequence = new MessageSequence();

    private long correlationId;

    /** Decodes a reply that consists of one frame. */
    public Reply decode(DirectBuffer buffer, int offset, int length) {
        correlationId = ReplySplitter.correlationId(buffer, offset);
        sequence.wrap(buffer, offset, length);
        Reply reply = read();
        if (sequence.next()) {
            throw new IllegalStateException("trailing bytes after the reply: message " + sequence.templateId());
        }
        return reply;
    }

    public long correlationId() {
        return correlationId;
    }

    private Reply read() {
        if (!sequence.next()) {
            throw new IllegalStateException("no reply");
        }
        DirectBuffer buffer = sequence.buffer();
        int at = sequence.bodyOffset();
        int block = sequence.blockLength();
        int version = sequence.version();
        switch (sequence.templateId()) {
            case PutReplyDecoder.TEMPLATE_ID,
                    RangeReplyDecoder.TEMPLATE_ID,
                    DeleteRangeReplyDecoder.TEMPLATE_ID,
                    TxnReplyDecoder.TEMPLATE_ID -> {
                return operation(sequence, sequence.templateId());
            }
            case CompactReplyDecoder.TEMPLATE_ID -> {
                return new Reply.Compact(new CompactReplyDecoder()
                        .wrap(buffer, at, block, version)
                        .revision());
            }
            case LeaseGrantReplyDecoder.TEMPLATE_ID -> {
                LeaseGrantReplyDecoder decoder = new LeaseGrantReplyDecoder().wrap(buffer, at, block, version);
                return new Reply.LeaseGrant(decoder.revision(), decoder.leaseId(), decoder.ttl());
            }
            case LeaseRevokeReplyDecoder.TEMPLATE_ID -> {
                return new Reply.LeaseRevoke(new LeaseRevokeReplyDecoder()
                        .wrap(buffer, at, block, version)
                        .revision());
            }
            case OpenSessionReplyDecoder.TEMPLATE_ID -> {
                OpenSessionReplyDecoder decoder = new OpenSessionReplyDecoder().wrap(buffer, at, block, version);
                return new Reply.OpenSession(decoder.revision(), decoder.sessionId(), decoder.slotCount());
            }
            case CloseSessionReplyDecoder.TEMPLATE_ID -> {
                return new Reply.CloseSession(new CloseSessionReplyDecoder()
                        .wrap(buffer, at, block, version)
                        .revision());
            }
            case ErrorReplyDecoder.TEMPLATE_ID -> {
                ErrorReplyDecoder decoder = new ErrorReplyDecoder().wrap(buffer, at, block, version);
                return new Reply.Refusal(decoder.code().value(), decoder.text(), decoder.revision());
            }
            default -> throw new IllegalStateException("unexpected message " + sequence.templateId());
        }
    }

    @Override
    protected Reply.Pair toPair(byte[] key, byte[] value, KeyValueDecoder numbers) {
        return new Reply.Pair(
                new String(key, ISO_8859_1),
                new String(value, ISO_8859_1),
                numbers.createRevision(),
                numbers.modRevision(),
                numbers.version(),
                numbers.lease());
    }

    @Override
    protected Reply toPut(Head head, Reply.Pair previous) {
        return new Reply.Put(head.revision(), previous);
    }

    @Override
    protected Reply toRange(Head head, List<Reply.Pair> pairs, long count, boolean more) {
        return new Reply.Range(head.revision(), count, more, pairs);
    }

    @Override
    protected Reply toDelete(Head head, long deleted, List<Reply.Pair> previous) {
        return new Reply.DeleteRange(head.revision(), deleted, previous);
    }

    @Override
    protected Reply toTxn(Head head, boolean succeeded, List<Reply> parts) {
        return new Reply.Txn(head.revision(), succeeded, parts);
    }
}
