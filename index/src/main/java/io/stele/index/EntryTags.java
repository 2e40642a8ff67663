package io.stele.index;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AtomicBuffer;

/**
 * Says which entries of a map are current, so that a put need not touch the map. An entry gets a new tag when it is
 * added, and counts only while this table has that tag for its key. Any thread may {@link #find}; one does the rest.
 *
 * <pre>
 *   bit 63  62            39          0
 *   +-------+-------------+-----------+
 *   | 1     | fingerprint | serial    |    or 0 in a free slot
 *   +-------+-------------+-----------+
 * </pre>
 *
 * <p>A key's hash gives its fingerprint and a window of slots. A collision can outdate another key's entry, but never
 * make an outdated one current. A serial number returns after 2^40 entries, long after the sweeps have removed an
 * outdated one.
 *
 * <p>A plain table with the revision of the last put, by key hash, would not do: without fingerprints, puts of keys
 * that are never read would outdate the entries of other keys.
 */
public final class EntryTags {
    /** No entry has this tag. */
    public static final long NONE = 0;

    private static final int WINDOW_SLOTS = 16;
    private static final int SERIAL_BITS = 40;
    private static final long SERIAL_MASK = (1L << SERIAL_BITS) - 1;
    private static final long FACTOR = 0x9E37_79B9_7F4A_7C15L;

    private final AtomicBuffer slots;
    private final long windowCount;
    private long serial;

    /** Keeps the compiler from removing the loads. */
    @SuppressWarnings("UnusedVariable")
    private long loaded;

    /** Takes a buffer of zeros, with eight bytes for each of at least 16 slots. */
    public EntryTags(AtomicBuffer slots) {
        this.slots = slots;
        windowCount = slots.capacity() / Long.BYTES - WINDOW_SLOTS + 1L;
    }

    public static long hash(DirectBuffer key, int offset, int length) {
        long hash = mix(length);
        int at = 0;
        for (; at + Long.BYTES <= length; at += Long.BYTES) {
            hash = mix(hash ^ key.getLong(offset + at));
        }
        long tail = 0;
        for (; at < length; at++) {
            tail = (tail << Byte.SIZE) | (key.getByte(offset + at) & 0xFF);
        }
        return mix(mix(hash ^ tail));
    }

    /** The tag that the key's entry must have, or {@link #NONE}. */
    public long find(long hash) {
        int window = window(hash);
        for (int i = 0; i < WINDOW_SLOTS; i++) {
            long tag = slots.getLongAcquire(window + i * Long.BYTES);
            if ((tag & ~SERIAL_MASK) == fingerprint(hash)) {
                return tag;
            }
        }
        return NONE;
    }

    /** Outdates the key's entry. */
    public void revoke(long hash) {
        int window = window(hash);
        for (int i = 0; i < WINDOW_SLOTS; i++) { // to the end: a colliding key's tag may precede this key's
            if ((slots.getLong(window + i * Long.BYTES) & ~SERIAL_MASK) == fingerprint(hash)) {
                slots.putLongRelease(window + i * Long.BYTES, NONE);
            }
        }
    }

    /** Outdates the key's entry, and returns the tag for its next one. In a full window, another key loses its tag. */
    public long issue(long hash) {
        revoke(hash);
        int window = window(hash);
        int free = 0;
        while (free < WINDOW_SLOTS && slots.getLong(window + free * Long.BYTES) != NONE) {
            free++;
        }
        long tag = fingerprint(hash) | (++serial & SERIAL_MASK);
        int slot = free < WINDOW_SLOTS ? free : (int) (serial % WINDOW_SLOTS);
        slots.putLongRelease(window + slot * Long.BYTES, tag);
        return tag;
    }

    /** Loads the cache lines of the keys' windows. The loop is short, so that the misses overlap. */
    void load(long[] hashes, int count) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            int first = window(hashes[i]);
            int last = first + (WINDOW_SLOTS - 1) * Long.BYTES;
            sum += slots.getLong(first) + slots.getLong(first + BitUtil.CACHE_LINE_LENGTH) + slots.getLong(last);
        }
        loaded = sum;
    }

    private int window(long hash) {
        return (int) (((hash >>> Integer.SIZE) * windowCount) >>> Integer.SIZE) * Long.BYTES;
    }

    private static long fingerprint(long hash) {
        return (hash << SERIAL_BITS) | Long.MIN_VALUE;
    }

    private static long mix(long value) {
        return (value * FACTOR) ^ Math.multiplyHigh(value, FACTOR);
    }
}
