package io.stele.gateway.wire;

import io.netty.buffer.ByteBufAllocator;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.EventFlagsDecoder;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.WatchEventDecoder;

/**
 * Encodes the events of a WatchResponse straight from the node's frame, once for all watches that receive them.
 *
 * <pre>
 *   | 0x5A length Event | 0x5A length Event | ...
 *   Event:  | 0x08 type | 0x12 length KeyValue | 0x1A length prev KeyValue | 0x20 transition, of selector watches |
 * </pre>
 */
public final class EventsWriter {
    private static final int TAG_EVENT = 0x5A;
    private static final int TAG_TYPE = 0x08;
    private static final int TAG_PAIR = 0x12;
    private static final int TAG_PREVIOUS = 0x1A;
    private static final int TAG_TRANSITION = 0x20;
    private static final int TYPE_DELETE = 1;
    private static final int ENTERED = 1;
    private static final int LEFT = 2;

    private final WireBuffer out;
    private final WatchEventDecoder event = new WatchEventDecoder();
    private final KeyValueDecoder previous = new KeyValueDecoder();
    private final PairWriter pair = new PairWriter();
    private final PairWriter previousPair = new PairWriter();

    public EventsWriter(ByteBufAllocator allocator) {
        out = new WireBuffer(allocator);
    }

    /**
     * Encodes the next {@code count} events of the sequence. The caller owns the result.
     *
     * @param length the length of the node's frame, which is slightly more than the encoded events take
     */
    public WireMessage events(MessageSequence reply, long count, int length) {
        out.expect(length);
        for (long remaining = count; remaining > 0; remaining--) {
            event(reply);
        }
        return out.take();
    }

    private void event(MessageSequence reply) {
        reply.next(WatchEventDecoder.TEMPLATE_ID);
        event.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
        EventFlagsDecoder flags = event.flags();
        boolean deleted = flags.deleted() || flags.left();
        int transition = flags.left() ? LEFT : flags.entered() ? ENTERED : 0;
        boolean hasPrevious = flags.previous();
        pair.wrap(
                reply.buffer(),
                event.limit(),
                event.createRevision(),
                event.modRevision(),
                event.version(),
                event.lease());
        if (hasPrevious) {
            reply.next(KeyValueDecoder.TEMPLATE_ID);
            previous.wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version());
            previousPair.wrap(
                    reply.buffer(),
                    previous.limit(),
                    previous.createRevision(),
                    previous.modRevision(),
                    previous.version(),
                    previous.lease());
        }
        // As in etcd, a put that creates its key has no prev_kv, even if the same transaction deleted the key before.
        boolean isCreation = !deleted && event.createRevision() == event.modRevision();
        write(deleted ? TYPE_DELETE : 0, hasPrevious && !isCreation, transition);
    }

    private void write(int type, boolean hasPrevious, int transition) {
        int pairLength = pair.length();
        int previousLength = hasPrevious ? previousPair.length() : 0;
        int length = WireBuffer.fieldLength(type)
                + WireBuffer.fieldLength(transition)
                + WireBuffer.bytesLength(pairLength)
                + WireBuffer.bytesLength(previousLength);
        out.reserve(1 + WireBuffer.varintLength(length) + length);
        out.tag(TAG_EVENT);
        out.varint(length);
        out.field(TAG_TYPE, type);
        out.tag(TAG_PAIR);
        out.varint(pairLength);
        pair.write(out);
        if (hasPrevious) {
            out.tag(TAG_PREVIOUS);
            out.varint(previousLength);
            previousPair.write(out);
        }
        out.field(TAG_TRANSITION, transition);
    }
}
