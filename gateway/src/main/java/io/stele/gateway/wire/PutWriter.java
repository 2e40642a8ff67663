package io.stele.gateway.wire;

import static io.stele.gateway.wire.WireBuffer.fieldLength;

import io.netty.buffer.ByteBufAllocator;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.PutReplyDecoder;

/**
 * Encodes a PutResponse.
 *
 * <pre>
 *   | 0x0A length | 0x08 cluster | 0x10 member | 0x18 revision | 0x20 term |   0x12 length KeyValue |
 *                                                                              only with prev_kv
 * </pre>
 */
public final class PutWriter {
    private static final int HEADER_LENGTH_MAX = 64;
    private static final int TAG_HEADER = 0x0A;
    private static final int TAG_CLUSTER_ID = 0x08;
    private static final int TAG_MEMBER_ID = 0x10;
    private static final int TAG_REVISION = 0x18;
    private static final int TAG_RAFT_TERM = 0x20;

    private PutWriter() {}

    /** Expects the sequence at the reply and leaves it after the reply's parts. */
    public static WireMessage write(long clusterId, long memberId, MessageSequence reply) {
        PutReplyDecoder decoder =
                new PutReplyDecoder().wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        long revision = decoder.revision();
        long raftTerm = decoder.raftTerm();
        WireBuffer out = new WireBuffer(ByteBufAllocator.DEFAULT);
        out.reserve(HEADER_LENGTH_MAX);
        out.tag(TAG_HEADER);
        out.varint(fieldLength(clusterId) + fieldLength(memberId) + fieldLength(revision) + fieldLength(raftTerm));
        out.field(TAG_CLUSTER_ID, clusterId);
        out.field(TAG_MEMBER_ID, memberId);
        out.field(TAG_REVISION, revision);
        out.field(TAG_RAFT_TERM, raftTerm);
        if (decoder.flags().previous()) {
            new PairWriter().writeNext(reply, out);
        }
        return out.take();
    }
}
