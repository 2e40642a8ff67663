package io.stele.storage.file;

import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;

/** Allocates the targets of long file reads. */
public final class ReadBuffers {
    private ReadBuffers() {}

    /**
     * A direct buffer that begins at a cache line. A long one would otherwise begin 16 bytes into a page, and AMD's
     * processors copy from the start of a cached page to there at a fifth of their speed.
     */
    public static ByteBuffer allocate(int capacity) {
        return BufferUtil.allocateDirectAligned(capacity, BitUtil.CACHE_LINE_LENGTH);
    }
}
