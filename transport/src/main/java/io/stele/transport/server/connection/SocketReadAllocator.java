package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.stele.transport.socket.ReusedBuffer;

/**
 * Gives the long reads of a thread's connections one {@link ReusedBuffer}, of at most Netty's 64 KiB. With the heap
 * of a small container, Netty would allocate, zero and free a buffer for each of them.
 */
final class SocketReadAllocator implements RecvByteBufAllocator {
    private static final int POOLED_CAPACITY_MAX = 16 * 1024;

    /** As Netty's own allocator has it for sockets. */
    private static final int READS_MAX = 16;

    private static final FastThreadLocal<ReusedBuffer> REUSED = new FastThreadLocal<>() {
        @Override
        protected ReusedBuffer initialValue() {
            return new ReusedBuffer();
        }

        @Override
        protected void onRemoval(ReusedBuffer buffer) {
            buffer.release();
        }
    };

    private final RecvByteBufAllocator sizes = new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(READS_MAX);

    @Override
    public ExtendedHandle newHandle() {
        return new Reads((ExtendedHandle) sizes.newHandle());
    }

    private static final class Reads extends DelegatingHandle implements ExtendedHandle {
        Reads(ExtendedHandle sizes) {
            super(sizes);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            // Any other thread would never release its buffer.
            return guess() > POOLED_CAPACITY_MAX && FastThreadLocalThread.currentThreadWillCleanupFastThreadLocals()
                    ? REUSED.get().take(allocator, guess())
                    : super.allocate(allocator);
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return ((ExtendedHandle) delegate()).continueReading(mayHaveMore);
        }
    }
}
