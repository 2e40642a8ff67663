package io.stele.storage.page.access;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Blocks whose page or run was written, or has passed its first-touch check, since the store was opened. Bits are never
 * cleared. The node thread sets those of pages. Any reader sets those of runs, and one that is lost while the array
 * grows only costs a second check.
 */
public final class VerifiedBlocks {
    private volatile AtomicLongArray bits = new AtomicLongArray(0);

    /** Node thread only. */
    public void capacity(int blocks) {
        AtomicLongArray old = bits;
        int words = (blocks + 63) >>> 6;
        if (words > old.length()) {
            AtomicLongArray grown = new AtomicLongArray(Math.max(words, old.length() * 2));
            for (int i = 0; i < old.length(); i++) {
                grown.setPlain(i, old.getPlain(i));
            }
            bits = grown;
        }
    }

    boolean contains(int block) {
        AtomicLongArray array = bits;
        int word = block >>> 6;
        return word < array.length() && (array.getAcquire(word) & (1L << block)) != 0;
    }

    boolean containsAll(int block, int count) {
        for (int i = block; i < block + count; i++) {
            if (!contains(i)) {
                return false;
            }
        }
        return true;
    }

    public void add(int block, int count) {
        AtomicLongArray array = bits;
        for (int i = block, end = block + count; i < end && i >>> 6 < array.length(); i = (i | 63) + 1) {
            long bits = -1L >>> (Long.SIZE - Math.min(Long.SIZE - (i & 63), end - i)) << i;
            array.getAndAccumulate(i >>> 6, bits, (a, b) -> a | b);
        }
    }
}
