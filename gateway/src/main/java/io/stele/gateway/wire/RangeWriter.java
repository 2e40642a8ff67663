package io.stele.gateway.wire;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.transport.MessageSequence;

/**
 * Encodes a RangeResponse as its pairs arrive from the node.
 *
 * <pre>
 *   | 0x0A length header | 0x12 length KeyValue | 0x12 length KeyValue | ... | 0x18 more | 0x20 count |
 * </pre>
 */
public final class RangeWriter {
    private static final int TAIL_LENGTH_MAX = 16;
    private static final int TAG_MORE = 0x18;
    private static final int TAG_COUNT = 0x20;

    private final WireBuffer out;
    private final PairWriter pair = new PairWriter();

    public RangeWriter(ByteBufAllocator allocator) {
        out = new WireBuffer(allocator);
    }

    /** The bytes encoded so far. */
    public int length() {
        return out.length();
    }

    /** Encodes the next {@code count} messages of the sequence, which must be pairs. */
    public void pairs(MessageSequence reply, long count) {
        for (long remaining = count; remaining > 0; remaining--) {
            pair.writeNext(reply, out);
        }
    }

    /** Completes the message. The caller owns it. */
    public WireMessage end(ResponseHeader header, boolean more, long count) {
        out.reserve(TAIL_LENGTH_MAX);
        out.field(TAG_MORE, more ? 1 : 0);
        out.field(TAG_COUNT, count);
        RangeResponse start = RangeResponse.newBuilder().setHeader(header).build();
        WireMessage message = out.take();
        message.addFirst(Unpooled.wrappedBuffer(start.toByteArray()));
        return message;
    }

    /** Takes the pairs encoded so far, without a header. The caller owns them. */
    public WireMessage part() {
        return out.take();
    }

    /** Discards the message. */
    public void release() {
        out.take().close();
    }
}
