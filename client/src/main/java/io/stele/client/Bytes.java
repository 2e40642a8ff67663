package io.stele.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An immutable byte string: a key or a value. Ordered as the server orders keys: byte by byte, unsigned. */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);
    /** As a range's end, an open end. As its start, the first key. */
    static final Bytes ZERO = new Bytes(new byte[1]);

    private final byte[] bytes;

    private Bytes(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Encodes the text as UTF-8. */
    public static Bytes of(String text) {
        return new Bytes(text.getBytes(UTF_8));
    }

    /** Copies the array. */
    public static Bytes of(byte[] bytes) {
        return new Bytes(bytes.clone());
    }

    /** Takes ownership of the array without copying it. */
    static Bytes wrap(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes);
    }

    /** Returns these bytes followed by the others. */
    public Bytes plus(Bytes other) {
        byte[] joined = Arrays.copyOf(bytes, bytes.length + other.bytes.length);
        System.arraycopy(other.bytes, 0, joined, bytes.length, other.bytes.length);
        return wrap(joined);
    }

    /** Returns these bytes followed by the text in UTF-8. */
    public Bytes plus(String text) {
        return plus(of(text));
    }

    /** Whether the first bytes equal the prefix, which is always so for an empty one. */
    public boolean startsWith(Bytes prefix) {
        return length() >= prefix.length()
                && Arrays.equals(bytes, 0, prefix.length(), prefix.bytes, 0, prefix.length());
    }

    /** Returns the bytes from the offset to the end. */
    public Bytes from(int offset) {
        return wrap(Arrays.copyOfRange(bytes, offset, bytes.length));
    }

    /** The number of bytes, which for text can exceed the number of characters. */
    public int length() {
        return bytes.length;
    }

    /** Whether there are no bytes. A value may be empty, but a stored key never is. */
    public boolean isEmpty() {
        return bytes.length == 0;
    }

    /** Returns a copy that the caller may modify. */
    public byte[] toArray() {
        return bytes.clone();
    }

    /** The backing array. Do not modify it. */
    byte[] array() {
        return bytes;
    }

    /** Decodes the bytes as UTF-8, with a replacement character for each malformed sequence. */
    public String utf8() {
        return new String(bytes, UTF_8);
    }

    /**
     * Returns the exclusive end of the range of keys with this prefix. If there is no such key, returns a single zero
     * byte, which stands for an open end.
     */
    public Bytes prefixEnd() {
        for (int i = bytes.length - 1; i >= 0; i--) {
            if (bytes[i] != (byte) 0xFF) {
                byte[] end = Arrays.copyOf(bytes, i + 1);
                end[i]++;
                return new Bytes(end);
            }
        }
        return ZERO;
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return utf8();
    }
}
