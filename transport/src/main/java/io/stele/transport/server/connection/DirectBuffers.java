package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** Frames are decoded by memory address, but the JDK's TLS decrypts into heap buffers. */
final class DirectBuffers {
    private DirectBuffers() {}

    /** The buffer itself if it is off heap; otherwise a copy, and the buffer is released. */
    static ByteBuf offHeap(ByteBuf bytes, ByteBufAllocator allocator) {
        if (bytes.isDirect()) {
            return bytes;
        }
        try {
            return allocator.directBuffer(bytes.readableBytes()).writeBytes(bytes);
        } finally {
            bytes.release();
        }
    }
}
