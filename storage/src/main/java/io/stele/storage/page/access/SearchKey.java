package io.stele.storage.page.access;

import io.stele.storage.page.layout.PageDescriptor;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The key of the operation under way, copied so that every compare works on one buffer class, and followed by zeros
 * so that eight bytes can be read at any place within it.
 */
public final class SearchKey {
    private static final int PADDING_BYTES = 8;
    private static final long HASH_FACTOR = 0x9E37_79B9_7F4A_7C15L;

    private UnsafeBuffer bytes = new UnsafeBuffer(new byte[1024]);
    private int length;

    public UnsafeBuffer bytes() {
        return bytes;
    }

    public int length() {
        return length;
    }

    public void set(DirectBuffer buffer, int offset, int keyLength) {
        if (bytes.capacity() < keyLength + PADDING_BYTES) {
            bytes = new UnsafeBuffer(new byte[PageDescriptor.KEY_LENGTH_MAX + PADDING_BYTES]);
        }
        buffer.getBytes(offset, bytes, 0, keyLength);
        bytes.putLong(keyLength, 0L);
        length = keyLength;
    }

    /** For caches; its high bits are the best. */
    public long hash() {
        long hash = length;
        for (int at = 0; at < length; at += Long.BYTES) {
            hash = (hash ^ bytes.getLong(at)) * HASH_FACTOR;
            hash ^= hash >>> Integer.SIZE;
        }
        return hash * HASH_FACTOR;
    }

    /** Four bytes from {@code position} on, zero padded, biased so that a signed comparison gives key order. */
    int head(int position) {
        return bytes.getInt(position, ByteOrder.BIG_ENDIAN) ^ Integer.MIN_VALUE;
    }

    /** Compares this key's first {@code prefixLength} bytes with those of another key known to be that long. */
    int comparePrefix(UnsafeBuffer other, int otherOffset, int prefixLength) {
        int common = Math.min(length, prefixLength);
        int order = compare(bytes, 0, common, other, otherOffset, common, 0);
        return order != 0 ? order : Integer.compare(common, prefixLength);
    }

    /** Compares with another key; both are known to agree in the first {@code from} bytes. */
    public int compareTo(UnsafeBuffer other, int otherOffset, int otherLength, int from) {
        return compare(bytes, 0, length, other, otherOffset, otherLength, from);
    }

    /** Lexicographic order of unsigned bytes, eight at a time; a prefix comes first. */
    public static int compare(
            UnsafeBuffer a, int aOffset, int aLength, UnsafeBuffer b, int bOffset, int bLength, int from) {
        int common = Math.min(aLength, bLength);
        int i = from;
        for (; i < common && common >= Long.BYTES; i += Long.BYTES) {
            int at = Math.min(i, common - Long.BYTES); // the last word overlaps the one before
            long left = a.getLong(aOffset + at, ByteOrder.BIG_ENDIAN);
            long right = b.getLong(bOffset + at, ByteOrder.BIG_ENDIAN);
            if (left != right) {
                return Long.compareUnsigned(left, right);
            }
        }
        for (; i < common; i++) {
            int left = a.getByte(aOffset + i) & 0xFF;
            int right = b.getByte(bOffset + i) & 0xFF;
            if (left != right) {
                return left - right;
            }
        }
        return aLength - bLength;
    }

    /** How many leading bytes two keys share. */
    public static int commonPrefix(UnsafeBuffer a, int aOffset, int aLength, UnsafeBuffer b, int bOffset, int bLength) {
        int common = Math.min(aLength, bLength);
        int i = 0;
        for (; i < common && common >= Long.BYTES; i += Long.BYTES) {
            int at = Math.min(i, common - Long.BYTES); // the last word overlaps the one before
            long difference =
                    a.getLong(aOffset + at, ByteOrder.BIG_ENDIAN) ^ b.getLong(bOffset + at, ByteOrder.BIG_ENDIAN);
            if (difference != 0) {
                return at + Long.numberOfLeadingZeros(difference) / Byte.SIZE;
            }
        }
        while (i < common && a.getByte(aOffset + i) == b.getByte(bOffset + i)) {
            i++;
        }
        return Math.min(i, common);
    }
}
