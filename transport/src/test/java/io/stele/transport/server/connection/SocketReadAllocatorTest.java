package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class SocketReadAllocatorTest {
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final SocketReadAllocator buffers = new SocketReadAllocator();

    @Test
    void shouldReuseOnlyAReleasedBufferAndFreeItWithTheThread() throws Exception {
        FutureTask<Void> reads = new FutureTask<>(this::readOnSeveralConnections, null);
        Thread thread = new FastThreadLocalThread(reads);
        thread.start();
        thread.join();
        reads.get();
        assertEquals(0, allocator.metric().usedDirectMemory());
    }

    @Test
    void shouldKeepNoBufferOnAnotherKindOfThread() {
        assertTrue(busyConnection().allocate(allocator).release());
    }

    private void readOnSeveralConnections() {
        ByteBuf first = busyConnection().allocate(allocator).writeLong(1);
        first.release();
        ByteBuf quiet = buffers.newHandle().allocate(allocator);
        assertNotSame(first, quiet);
        quiet.release();

        ByteBuf held = busyConnection().allocate(allocator).writeLong(2);
        assertSame(first, held);
        busyConnection().allocate(allocator).writeLong(3).release();
        assertEquals(2, held.readLong());
        assertTrue(held.release());
    }

    @SuppressWarnings("deprecation") // ExtendedHandle inherits these methods from Handle
    private ExtendedHandle busyConnection() {
        ExtendedHandle handle = buffers.newHandle();
        while (handle.guess() < 64 * 1024) {
            handle.attemptedBytesRead(handle.guess());
            handle.lastBytesRead(handle.guess());
        }
        return handle;
    }
}
