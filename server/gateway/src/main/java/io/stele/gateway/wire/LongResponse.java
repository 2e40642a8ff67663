package io.stele.gateway.wire;

import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBufAllocator;
import io.stele.gateway.etcdserverpb.DeleteRangeResponse;
import io.stele.gateway.etcdserverpb.LeaseLeasesResponse;
import io.stele.gateway.etcdserverpb.LeaseStatus;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveResponse;
import io.stele.gateway.etcdserverpb.PutResponse;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.ResponseOp;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplyLengths;
import io.stele.protocol.codec.DeleteRangeReplyDecoder;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.LeaseItemDecoder;
import io.stele.protocol.codec.LeaseLeasesReplyDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.TxnReplyDecoder;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;

/**
 * Encodes the response to a long reply frame by frame. All that is not an item is encoded beforehand, from the reply's
 * {@link ReplyLengths}, and goes out between the items as they arrive:
 *
 * <pre>
 *   | header succeeded | 0x1A length 0x0A length header | pairs ... | more count | 0x1A length ... |
 *   '------------------ fixed ------------------------'            '---------- fixed ---------------
 * </pre>
 */
public final class LongResponse {
    private final ReplyLengths lengths;
    private final ResponseHeader member;
    private final MessageHeaderDecoder messageHeader = new MessageHeaderDecoder();
    private final LeaseItemDecoder lease = new LeaseItemDecoder();
    private final PairWriter pair = new PairWriter();
    private final WireBuffer out = new WireBuffer(ByteBufAllocator.DEFAULT);
    private final Body body;
    private int headCount;
    private Piece items;
    private long itemsLeft;
    private long writtenLength;

    /** Fixed bytes, or else a number of items of one repeated field. {@code isKeys}: they are bare keys. */
    @SuppressWarnings("ArrayRecordComponent") // pieces are not compared
    private record Piece(byte[] fixed, long itemCount, int tag, boolean isKeys) {}

    /** The content of one message. */
    private static final class Body {
        final ArrayDeque<Piece> pieces = new ArrayDeque<>();
        long length;

        Body fixed(MessageLite.Builder fields) {
            byte[] bytes = fields.build().toByteArray();
            pieces.add(new Piece(bytes, 0, 0, false));
            length += bytes.length;
            return this;
        }

        /** Makes this message a field of another. */
        Body asField(int fieldNumber) {
            byte[] prefix = new byte[1 + ReplyLengths.varintLength(length)];
            prefix[0] = (byte) tag(fieldNumber);
            for (int i = 1; i < prefix.length; i++) {
                prefix[i] = (byte) (((length >>> (7 * (i - 1))) & 0x7F) | (i < prefix.length - 1 ? 0x80 : 0));
            }
            pieces.addFirst(new Piece(prefix, 0, 0, false));
            length += prefix.length;
            return this;
        }
    }

    /** {@code member} has the IDs for the response's header. */
    public LongResponse(ReplyLengths lengths, ResponseHeader member) {
        this.lengths = lengths;
        this.member = member;
        MessageSequence heads = lengths.heads();
        heads.next();
        body = layOut(heads, false);
    }

    /** The length of the whole message. */
    public long length() {
        return body.length;
    }

    /**
     * The part of the message that a frame yields. The caller owns it. Throws if the frames do not have the announced
     * items, so that a client never takes a wrong message for a whole one.
     */
    public WireMessage translate(MessageSequence frame, boolean isLast) {
        out.expect(frame.limit() - frame.messageOffset());
        try {
            writeFixed();
            while (frame.next()) {
                if (frame.templateId() == KeyValueDecoder.TEMPLATE_ID
                        || frame.templateId() == LeaseItemDecoder.TEMPLATE_ID) {
                    writeItem(frame);
                    writeFixed();
                }
            }
            writtenLength += out.length();
            boolean isComplete = itemsLeft == 0;
            if (writtenLength > body.length || (isComplete ? writtenLength < body.length : isLast)) {
                throw new IllegalStateException("a reply of " + body.length + " bytes ended after " + writtenLength);
            }
            return out.take();
        } catch (RuntimeException | Error e) {
            out.take().close();
            throw e;
        }
    }

    private void writeFixed() {
        while (itemsLeft == 0 && !body.pieces.isEmpty()) {
            Piece next = body.pieces.poll();
            if (next.fixed == null) {
                items = next;
                itemsLeft = next.itemCount;
            } else {
                out.raw(next.fixed);
            }
        }
    }

    private void writeItem(MessageSequence frame) {
        if (itemsLeft-- == 0) {
            throw new IllegalStateException("a reply has more items than were announced");
        }
        if (frame.templateId() == LeaseItemDecoder.TEMPLATE_ID) {
            long id = lease.wrapAndApplyHeader(frame.buffer(), frame.messageOffset(), messageHeader)
                    .leaseId();
            out.reserve(2 + WireBuffer.fieldLength(id));
            out.tag(items.tag);
            out.varint(WireBuffer.fieldLength(id));
            out.field(LeaseStatus.ID_FIELD_NUMBER << 3, id);
        } else if (items.isKeys) {
            pair.writeKey(frame, items.tag, out);
        } else {
            pair.writeCurrent(frame, items.tag, out);
        }
    }

    /** Lays out the head that the sequence is on, and moves past the heads of its parts. */
    private Body layOut(MessageSequence heads, boolean isNested) {
        DirectBuffer buffer = heads.buffer();
        int at = heads.messageOffset();
        int head = headCount++;
        ResponseHeader header = header(heads, isNested);
        Body part = new Body();
        switch (heads.templateId()) {
            case RangeReplyDecoder.TEMPLATE_ID -> {
                var range = new RangeReplyDecoder().wrapAndApplyHeader(buffer, at, messageHeader);
                part.fixed(RangeResponse.newBuilder().setHeader(header));
                addItems(part, head, RangeResponse.KVS_FIELD_NUMBER, false);
                part.fixed(
                        RangeResponse.newBuilder().setMore(range.flags().more()).setCount(range.count()));
            }
            case PutReplyDecoder.TEMPLATE_ID -> {
                part.fixed(PutResponse.newBuilder().setHeader(header));
                addItems(part, head, PutResponse.PREV_KV_FIELD_NUMBER, false);
            }
            case DeleteRangeReplyDecoder.TEMPLATE_ID -> {
                var delete = new DeleteRangeReplyDecoder().wrapAndApplyHeader(buffer, at, messageHeader);
                part.fixed(DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(delete.deleted()));
                addItems(part, head, DeleteRangeResponse.PREV_KVS_FIELD_NUMBER, false);
            }
            case LeaseTimeToLiveReplyDecoder.TEMPLATE_ID -> {
                var ttl = new LeaseTimeToLiveReplyDecoder().wrapAndApplyHeader(buffer, at, messageHeader);
                var fields = LeaseTimeToLiveResponse.newBuilder().setHeader(header);
                part.fixed(fields.setID(ttl.leaseId()).setTTL(ttl.ttl()).setGrantedTTL(ttl.grantedTtl()));
                addItems(part, head, LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER, true);
            }
            case LeaseLeasesReplyDecoder.TEMPLATE_ID -> {
                part.fixed(LeaseLeasesResponse.newBuilder().setHeader(header));
                addItems(part, head, LeaseLeasesResponse.LEASES_FIELD_NUMBER, false);
            }
            case TxnReplyDecoder.TEMPLATE_ID ->
                layOutTxn(part, heads, isNested ? ResponseHeader.getDefaultInstance() : header);
            default -> throw new MalformedMessageException("message " + heads.templateId() + " in a long reply");
        }
        return part;
    }

    private void layOutTxn(Body part, MessageSequence heads, ResponseHeader header) {
        var txn = new TxnReplyDecoder().wrapAndApplyHeader(heads.buffer(), heads.messageOffset(), messageHeader);
        part.fixed(TxnResponse.newBuilder()
                .setHeader(header)
                .setSucceeded(txn.flags().succeeded()));
        for (long left = txn.replyCount(); left > 0; left--) {
            heads.next();
            int field = switch (heads.templateId()) {
                case RangeReplyDecoder.TEMPLATE_ID -> ResponseOp.RESPONSE_RANGE_FIELD_NUMBER;
                case PutReplyDecoder.TEMPLATE_ID -> ResponseOp.RESPONSE_PUT_FIELD_NUMBER;
                case DeleteRangeReplyDecoder.TEMPLATE_ID -> ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER;
                default -> ResponseOp.RESPONSE_TXN_FIELD_NUMBER;
            };
            Body operation = layOut(heads, true).asField(field).asField(TxnResponse.RESPONSES_FIELD_NUMBER);
            part.pieces.addAll(operation.pieces);
            part.length += operation.length;
        }
    }

    private void addItems(Body part, int head, int fieldNumber, boolean isKeys) {
        part.pieces.add(new Piece(null, lengths.itemCount(head), tag(fieldNumber), isKeys));
        part.length += lengths.itemsLength(head);
    }

    /** All replies begin alike. Inside a transaction, etcd's headers carry only the revision. */
    private ResponseHeader header(MessageSequence heads, boolean isNested) {
        var head = new PutReplyDecoder().wrap(heads.buffer(), heads.bodyOffset(), heads.blockLength(), heads.version());
        var header = isNested ? ResponseHeader.newBuilder() : member.toBuilder().setRaftTerm(head.raftTerm());
        return header.setRevision(head.revision()).build();
    }

    private static int tag(int fieldNumber) {
        return fieldNumber << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }
}
