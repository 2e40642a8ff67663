package io.stele.transport.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** Hands out the same direct buffer whenever its last user has released it. Even a pooled one costs some garbage. */
public final class ReusedBuffer {
    private ByteBuf kept;

    /** Returns an empty buffer of at least this capacity, which the caller must release. */
    public ByteBuf take(ByteBufAllocator allocator, int capacity) {
        if (kept == null || kept.refCnt() > 1 || kept.capacity() < capacity) {
            release();
            kept = allocator.directBuffer(capacity);
        }
        return kept.clear().retain();
    }

    public void release() {
        if (kept != null) {
            kept.release();
            kept = null;
        }
    }
}
