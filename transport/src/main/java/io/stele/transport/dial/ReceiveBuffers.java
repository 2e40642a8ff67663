package io.stele.transport.dial;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.stele.transport.socket.ReusedBuffer;

/** Gives one channel's reads a {@link ReusedBuffer}, which doubles whenever a read has filled it. */
final class ReceiveBuffers extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int CAPACITY_MIN = 2048;
    private static final int CAPACITY_MAX = 64 * 1024;

    /** As Netty's own allocator has it for sockets. */
    private static final int READS_MAX = 16;

    private final ReusedBuffer buffer = new ReusedBuffer();
    private int capacity = CAPACITY_MIN;

    ReceiveBuffers() {
        super(READS_MAX);
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                if (lastBytesRead() >= capacity) {
                    capacity = Math.min(CAPACITY_MAX, 2 * capacity);
                }
                return buffer.take(allocator, capacity);
            }

            @Override
            public int guess() {
                return capacity;
            }
        };
    }

    void release() {
        buffer.release();
    }
}
