package io.stele.client.internal.codec;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import org.agrona.BitUtil;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * A client's unused long arrays. It holds no more of a length than were in use at once, and the garbage collector may
 * take them when the heap is short.
 */
public final class ArrayPool {
    /** Each power of two has this many sizes, so at most a fifth of an array is unused. */
    private static final int STEPS = 4;

    private final long bytesMax;
    private SoftReference<FreeArrays> arrays = new SoftReference<>(null);

    private static final class FreeArrays {
        final Int2ObjectHashMap<ArrayDeque<byte[]>> byLength = new Int2ObjectHashMap<>();
        long bytes;
    }

    public ArrayPool(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns an array of at least this length, with any content. */
    byte[] take(int lengthMin) {
        int step = Integer.highestOneBit(lengthMin) / STEPS;
        int length = Math.max(lengthMin, BitUtil.align(lengthMin, step));
        synchronized (this) {
            FreeArrays free = arrays.get();
            ArrayDeque<byte[]> same = free == null ? null : free.byLength.get(length);
            if (free != null && same != null && !same.isEmpty()) {
                free.bytes -= length;
                return same.pop();
            }
        }
        return new byte[length];
    }

    /** A full pool starts over, because it may be full of lengths that are no longer in use. */
    synchronized void give(byte[] array) {
        FreeArrays free = arrays.get();
        if (free == null || free.bytes > bytesMax) {
            free = new FreeArrays();
            arrays = new SoftReference<>(free);
        }
        free.bytes += array.length;
        free.byLength
                .computeIfAbsent(array.length, length -> new ArrayDeque<>())
                .push(array);
    }
}
