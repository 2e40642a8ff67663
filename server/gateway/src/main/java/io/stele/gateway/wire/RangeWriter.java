package io.stele.gateway.wire;

import io.netty.buffer.ByteBufAllocator;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.RangeReplyDecoder;

/**
 * Encodes one frame of a range as a RangeResponse. Only the last frame of a range has the header and the count.
 *
 * <pre>
 *   | 0x0A length header | 0x12 length KeyValue | 0x12 length KeyValue | ... | 0x18 more | 0x20 count |
 * </pre>
 */
public final class RangeWriter {
    private static final int TAIL_LENGTH_MAX = 16;
    private static final int TAG_MORE = 0x18;
    private static final int TAG_COUNT = 0x20;

    private RangeWriter() {}

    /** Expects the sequence at the reply and leaves it after the reply's pairs. The caller owns the result. */
    public static WireMessage write(ResponseHeader member, MessageSequence reply) {
        RangeReplyDecoder range =
                new RangeReplyDecoder().wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        boolean isLast = !range.flags().partial();
        WireBuffer out = new WireBuffer(ByteBufAllocator.DEFAULT);
        out.expect(reply.limit() - reply.messageOffset() + PutWriter.FIXED_LENGTH_MAX);
        if (isLast) {
            PutWriter.header(member, range.revision(), range.raftTerm(), out);
        }
        PairWriter pair = new PairWriter();
        for (long remaining = range.kvCount(); remaining > 0; remaining--) {
            pair.writeNext(reply, out);
        }
        if (isLast) {
            out.reserve(TAIL_LENGTH_MAX);
            out.field(TAG_MORE, range.flags().more() ? 1 : 0);
            out.field(TAG_COUNT, range.count());
        }
        return out.take();
    }
}
