package io.stele.gateway.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A gRPC client of a cluster that follows etcd neither sends calls nor backs off. */
final class HeldConnectionTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ByteBuf received = Unpooled.buffer();
    private final AtomicBoolean isHeld = new AtomicBoolean(true);
    private final AtomicBoolean isServed = new AtomicBoolean();

    @BeforeEach
    void hold() {
        channel.freezeTime();
        HeldConnection.hold(channel, received, isHeld::get, () -> isServed.set(true));
        pass(9_000);
        assertNull(channel.readOutbound());
        assertFalse(isServed.get());
    }

    @Test
    void shouldServeAtTheTakeOver() {
        isHeld.set(false);
        pass(50);
        assertTrue(isServed.get());
        pass(20_000);
        assertTrue(channel.isActive());
        assertNull(channel.readOutbound());
    }

    @Test
    void shouldEndAsASuccessBeforeTheClientTimesOut() {
        pass(3_000);
        ByteBuf frames = channel.readOutbound();
        assertEquals(Http2FrameTypes.SETTINGS, frames.getByte(3));
        assertEquals(Http2FrameTypes.GO_AWAY, frames.getByte(9 + 3));
        assertEquals(9 + 9 + frames.getMedium(9), frames.readableBytes());
        assertEquals(0, frames.getLong(9 + 9));
        assertFalse(channel.isActive() || isServed.get());
        assertEquals(0, received.refCnt());
    }

    private void pass(int ms) {
        for (int i = 0; i < ms; i += 10) {
            channel.advanceTimeBy(10, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
        }
    }
}
