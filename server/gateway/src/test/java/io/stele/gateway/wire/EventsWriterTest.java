package io.stele.gateway.wire;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.WatchEventEncoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class EventsWriterTest {
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final EventsWriter writer = new EventsWriter(allocator);

    private WireMessage write(int count, int valueLength) {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        int length = 0;
        for (int i = 0; i < count; i++) {
            WatchEventEncoder event =
                    new WatchEventEncoder().wrapAndApplyHeader(frame, length, new MessageHeaderEncoder());
            event.createRevision(2).modRevision(2).version(1).lease(0);
            event.flags().clear();
            event.putKey(new byte[8], 0, 8).putValue(new byte[valueLength], 0, valueLength);
            length = event.limit();
        }
        return writer.events(new MessageSequence().wrap(frame, 0, length), count, length);
    }

    /** A long revision arrives in many frames, and all are kept until it is complete. */
    @Test
    void shouldSizeItsBuffersByTheCurrentFrameNotEarlierOnes() {
        write(60, 1024).close();
        List<WireMessage> kept = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            kept.add(write(1, 100));
        }
        long used = allocator.metric().usedDirectMemory();
        kept.forEach(WireMessage::close);
        assertTrue(used < 100 * 1024, used + " bytes");
    }
}
