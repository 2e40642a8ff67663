package io.stele.gateway.wire;

import static io.stele.gateway.wire.WireBuffer.fieldLength;

import io.netty.buffer.ByteBufAllocator;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.TxnReplyDecoder;

/**
 * Encodes a PutResponse, or the TxnResponse to a guarded update or a batch of puts.
 *
 * <pre>
 *   | 0x0A length | 0x08 cluster | 0x10 member | 0x18 revision | 0x20 term | 0x28 leader |   0x12 length KeyValue |
 *                                                                                            only with prev_kv
 * </pre>
 */
public final class PutWriter {
    /** A response without its pair. */
    static final int FIXED_LENGTH_MAX = 128;
    /** The tag and the length of a field of under 128 bytes. */
    private static final int SHORT_PREFIX_LENGTH = 2;

    private static final int TAG_HEADER = 0x0A;
    private static final int TAG_CLUSTER_ID = 0x08;
    private static final int TAG_MEMBER_ID = 0x10;
    private static final int TAG_REVISION = 0x18;
    private static final int TAG_RAFT_TERM = 0x20;
    private static final int TAG_LEADER_ID = 0x28;
    private static final int TAG_SUCCEEDED = 0x10;
    private static final int TAG_OPERATION = 0x1A;
    private static final int TAG_OPERATION_PUT = 0x12;

    private PutWriter() {}

    /** Expects the sequence at the reply and leaves it after the reply's parts. */
    public static WireMessage write(ResponseHeader member, MessageSequence reply) {
        PutReplyDecoder decoder =
                new PutReplyDecoder().wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        WireBuffer out = begin(member, decoder.revision(), decoder.raftTerm());
        if (decoder.flags().previous()) {
            new PairWriter().writeNext(reply, out);
        }
        return out.take();
    }

    /**
     * Encodes the TxnResponse to puts without their previous pairs. Expects the sequence at the transaction's reply,
     * and does not move it. Returns null for any other reply.
     */
    public static WireMessage writeTxn(ResponseHeader member, MessageSequence reply) {
        TxnReplyDecoder txn =
                new TxnReplyDecoder().wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        PutReplyDecoder put = new PutReplyDecoder();
        MessageHeaderDecoder putHeader = new MessageHeaderDecoder();
        int position = reply.position();
        for (long remaining = txn.replyCount(); remaining > 0; remaining--) {
            if (RequestFrame.templateId(reply.buffer(), position) != PutReplyDecoder.TEMPLATE_ID
                    || put.wrapAndApplyHeader(reply.buffer(), position, putHeader)
                            .flags()
                            .previous()) {
                return null;
            }
            position = put.limit();
        }
        WireBuffer out = begin(member, txn.revision(), txn.raftTerm());
        out.field(TAG_SUCCEEDED, txn.flags().succeeded() ? 1 : 0);
        for (int at = reply.position(); at < position; at = put.limit()) {
            writeOperation(put.wrapAndApplyHeader(reply.buffer(), at, putHeader).revision(), out);
        }
        return out.take();
    }

    private static void writeOperation(long revision, WireBuffer out) {
        int headerLength = fieldLength(revision);
        out.reserve(headerLength + 3 * SHORT_PREFIX_LENGTH);
        out.tag(TAG_OPERATION);
        out.varint(headerLength + 2 * SHORT_PREFIX_LENGTH);
        out.tag(TAG_OPERATION_PUT);
        out.varint(headerLength + SHORT_PREFIX_LENGTH);
        out.tag(TAG_HEADER);
        out.varint(headerLength);
        out.field(TAG_REVISION, revision);
    }

    private static WireBuffer begin(ResponseHeader member, long revision, long raftTerm) {
        WireBuffer out = new WireBuffer(ByteBufAllocator.DEFAULT);
        header(member, revision, raftTerm, out);
        return out;
    }

    /** Writes the header of any response, and reserves space for a few more fields. */
    static void header(ResponseHeader member, long revision, long raftTerm, WireBuffer out) {
        out.reserve(FIXED_LENGTH_MAX);
        out.tag(TAG_HEADER);
        out.varint(headerLength(member, revision, raftTerm));
        out.field(TAG_CLUSTER_ID, member.getClusterId());
        out.field(TAG_MEMBER_ID, member.getMemberId());
        out.field(TAG_REVISION, revision);
        out.field(TAG_RAFT_TERM, raftTerm);
        out.field(TAG_LEADER_ID, member.getLeaderId());
    }

    static int headerLength(ResponseHeader member, long revision, long raftTerm) {
        return fieldLength(member.getClusterId())
                + fieldLength(member.getMemberId())
                + fieldLength(revision)
                + fieldLength(raftTerm)
                + fieldLength(member.getLeaderId());
    }
}
