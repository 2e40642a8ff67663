package io.stele.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.AsciiEncoding;
import org.agrona.AsciiNumberFormatException;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Agrona's buffer interface, which the generated codecs need, over a byte array. Agrona's own implementations use
 * {@code jdk.internal.misc.Unsafe} and so need a JVM flag; the client library uses this one instead. Only {@link
 * #addressOffset}, which those implementations call when they copy from this buffer, needs the flag.
 */
@SuppressWarnings("ReferenceEquality") // ByteOrder has two instances
public final class HeapBuffer implements MutableDirectBuffer {
    private static final ByteOrder NATIVE = ByteOrder.nativeOrder();
    private static final VarHandle SHORTS = MethodHandles.byteArrayViewVarHandle(short[].class, NATIVE);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, NATIVE);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, NATIVE);
    private static final int INITIAL_CAPACITY = 256;
    private static final String OFF_HEAP = "a HeapBuffer cannot wrap off-heap memory";

    private final boolean isExpandable;
    private byte[] array;
    private int base;
    private int capacity;

    /** A buffer that grows when written beyond its capacity. */
    public HeapBuffer() {
        isExpandable = true;
        wrap(new byte[INITIAL_CAPACITY]);
    }

    /** A view of the array. */
    public HeapBuffer(byte[] array) {
        isExpandable = false;
        wrap(array);
    }

    @Override
    public void wrap(byte[] buffer) {
        wrap(buffer, 0, buffer.length);
    }

    @Override
    public void wrap(byte[] buffer, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, buffer.length);
        array = buffer;
        base = offset;
        capacity = length;
    }

    @Override
    public void wrap(ByteBuffer buffer) {
        wrap(buffer, 0, buffer.capacity());
    }

    @Override
    public void wrap(ByteBuffer buffer, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, buffer.capacity());
        wrap(buffer.array(), buffer.arrayOffset() + offset, length);
    }

    @Override
    public void wrap(DirectBuffer buffer) {
        wrap(buffer, 0, buffer.capacity());
    }

    @Override
    public void wrap(DirectBuffer buffer, int offset, int length) {
        buffer.boundsCheck(offset, length);
        wrap(Objects.requireNonNull(buffer.byteArray(), OFF_HEAP), buffer.wrapAdjustment() + offset, length);
    }

    @Override
    public void wrap(long address, int length) {
        throw new UnsupportedOperationException(OFF_HEAP);
    }

    @Override
    public long addressOffset() {
        return BufferUtil.ARRAY_BASE_OFFSET + base;
    }

    @Override
    public byte[] byteArray() {
        return array;
    }

    @Override
    public ByteBuffer byteBuffer() {
        return null;
    }

    @Override
    public int capacity() {
        return capacity;
    }

    @Override
    public int wrapAdjustment() {
        return base;
    }

    @Override
    public boolean isExpandable() {
        return isExpandable;
    }

    @Override
    public void checkLimit(int limit) {
        writable(0, limit);
    }

    @Override
    public void boundsCheck(int index, int length) {
        readable(index, length);
    }

    @Override
    public byte getByte(int index) {
        return array[readable(index, 1)];
    }

    @Override
    public void putByte(int index, byte value) {
        int at = writable(index, 1);
        array[at] = value;
    }

    @Override
    public short getShort(int index) {
        return (short) SHORTS.get(array, readable(index, Short.BYTES));
    }

    @Override
    public short getShort(int index, ByteOrder order) {
        return order == NATIVE ? getShort(index) : Short.reverseBytes(getShort(index));
    }

    @Override
    public void putShort(int index, short value) {
        int at = writable(index, Short.BYTES);
        SHORTS.set(array, at, value);
    }

    @Override
    public void putShort(int index, short value, ByteOrder order) {
        putShort(index, order == NATIVE ? value : Short.reverseBytes(value));
    }

    @Override
    public int getInt(int index) {
        return (int) INTS.get(array, readable(index, Integer.BYTES));
    }

    @Override
    public int getInt(int index, ByteOrder order) {
        return order == NATIVE ? getInt(index) : Integer.reverseBytes(getInt(index));
    }

    @Override
    public void putInt(int index, int value) {
        int at = writable(index, Integer.BYTES);
        INTS.set(array, at, value);
    }

    @Override
    public void putInt(int index, int value, ByteOrder order) {
        putInt(index, order == NATIVE ? value : Integer.reverseBytes(value));
    }

    @Override
    public long getLong(int index) {
        return (long) LONGS.get(array, readable(index, Long.BYTES));
    }

    @Override
    public long getLong(int index, ByteOrder order) {
        return order == NATIVE ? getLong(index) : Long.reverseBytes(getLong(index));
    }

    @Override
    public void putLong(int index, long value) {
        int at = writable(index, Long.BYTES);
        LONGS.set(array, at, value);
    }

    @Override
    public void putLong(int index, long value, ByteOrder order) {
        putLong(index, order == NATIVE ? value : Long.reverseBytes(value));
    }

    @Override
    public char getChar(int index) {
        return getChar(index, NATIVE);
    }

    @Override
    public char getChar(int index, ByteOrder order) {
        return (char) getShort(index, order);
    }

    @Override
    public void putChar(int index, char value) {
        putChar(index, value, NATIVE);
    }

    @Override
    public void putChar(int index, char value, ByteOrder order) {
        putShort(index, (short) value, order);
    }

    @Override
    public float getFloat(int index) {
        return getFloat(index, NATIVE);
    }

    @Override
    public float getFloat(int index, ByteOrder order) {
        return Float.intBitsToFloat(getInt(index, order));
    }

    @Override
    public void putFloat(int index, float value) {
        putFloat(index, value, NATIVE);
    }

    @Override
    public void putFloat(int index, float value, ByteOrder order) {
        putInt(index, Float.floatToRawIntBits(value), order);
    }

    @Override
    public double getDouble(int index) {
        return getDouble(index, NATIVE);
    }

    @Override
    public double getDouble(int index, ByteOrder order) {
        return Double.longBitsToDouble(getLong(index, order));
    }

    @Override
    public void putDouble(int index, double value) {
        putDouble(index, value, NATIVE);
    }

    @Override
    public void putDouble(int index, double value, ByteOrder order) {
        putLong(index, Double.doubleToRawLongBits(value), order);
    }

    @Override
    public void getBytes(int index, byte[] to) {
        getBytes(index, to, 0, to.length);
    }

    @Override
    public void getBytes(int index, byte[] to, int offset, int length) {
        System.arraycopy(array, readable(index, length), to, offset, length);
    }

    @Override
    public void getBytes(int index, MutableDirectBuffer to, int offset, int length) {
        to.putBytes(offset, array, readable(index, length), length);
    }

    @Override
    public void getBytes(int index, ByteBuffer to, int length) {
        to.put(array, readable(index, length), length);
    }

    @Override
    public void getBytes(int index, ByteBuffer to, int offset, int length) {
        to.duplicate().clear().put(offset, array, readable(index, length), length);
    }

    @Override
    public void putBytes(int index, byte[] from) {
        putBytes(index, from, 0, from.length);
    }

    @Override
    public void putBytes(int index, byte[] from, int offset, int length) {
        int at = writable(index, length);
        System.arraycopy(from, offset, array, at, length);
    }

    @Override
    public void putBytes(int index, DirectBuffer from, int offset, int length) {
        int at = writable(index, length);
        from.getBytes(offset, array, at, length);
    }

    @Override
    public void putBytes(int index, ByteBuffer from, int length) {
        int at = writable(index, length);
        from.get(array, at, length);
    }

    @Override
    public void putBytes(int index, ByteBuffer from, int offset, int length) {
        putBytes(index, from.duplicate().clear().position(offset), length);
    }

    @Override
    public void setMemory(int index, int length, byte value) {
        int at = writable(index, length);
        Arrays.fill(array, at, at + length, value);
    }

    @Override
    public String getStringWithoutLengthUtf8(int index, int length) {
        return new String(array, readable(index, length), length, UTF_8);
    }

    @Override
    public String getStringUtf8(int index) {
        return getStringUtf8(index, NATIVE);
    }

    @Override
    public String getStringUtf8(int index, ByteOrder order) {
        return getStringUtf8(index, getInt(index, order));
    }

    @Override
    public String getStringUtf8(int index, int length) {
        return getStringWithoutLengthUtf8(index + STR_HEADER_LEN, length);
    }

    @Override
    public int putStringWithoutLengthUtf8(int index, String value) {
        byte[] bytes = text(value).getBytes(UTF_8);
        putBytes(index, bytes);
        return bytes.length;
    }

    @Override
    public int putStringUtf8(int index, String value) {
        return putStringUtf8(index, value, NATIVE);
    }

    @Override
    public int putStringUtf8(int index, String value, ByteOrder order) {
        int length = putStringWithoutLengthUtf8(index + STR_HEADER_LEN, value);
        putInt(index, length, order);
        return STR_HEADER_LEN + length;
    }

    @Override
    public String getStringWithoutLengthAscii(int index, int length) {
        return new String(array, readable(index, length), length, StandardCharsets.US_ASCII);
    }

    @Override
    public String getStringAscii(int index) {
        return getStringAscii(index, NATIVE);
    }

    @Override
    public String getStringAscii(int index, ByteOrder order) {
        return getStringAscii(index, getInt(index, order));
    }

    @Override
    public String getStringAscii(int index, int length) {
        return getStringWithoutLengthAscii(index + STR_HEADER_LEN, length);
    }

    @Override
    public int putStringWithoutLengthAscii(int index, String value) {
        byte[] bytes = text(value).getBytes(StandardCharsets.US_ASCII);
        putBytes(index, bytes);
        return bytes.length;
    }

    @Override
    public int putStringAscii(int index, String value) {
        return putStringAscii(index, value, NATIVE);
    }

    @Override
    public int putStringAscii(int index, String value, ByteOrder order) {
        int length = putStringWithoutLengthAscii(index + STR_HEADER_LEN, value);
        putInt(index, length, order);
        return STR_HEADER_LEN + length;
    }

    @Override
    public int putStringUtf8(int index, String value, int lengthMax) {
        return putStringUtf8(index, value, NATIVE, lengthMax);
    }

    @Override
    public int putStringUtf8(int index, String value, ByteOrder order, int lengthMax) {
        if (text(value).getBytes(UTF_8).length > lengthMax) {
            throw new IllegalArgumentException("the text is longer than " + lengthMax + " bytes");
        }
        return putStringUtf8(index, value, order);
    }

    @Override
    public int getStringAscii(int index, Appendable to) {
        return getStringAscii(index, to, NATIVE);
    }

    @Override
    public int getStringAscii(int index, Appendable to, ByteOrder order) {
        return getStringAscii(index, getInt(index, order), to);
    }

    @Override
    public int getStringAscii(int index, int length, Appendable to) {
        return getStringWithoutLengthAscii(index + STR_HEADER_LEN, length, to);
    }

    @Override
    public int getStringWithoutLengthAscii(int index, int length, Appendable to) {
        try {
            to.append(getStringWithoutLengthAscii(index, length));
            return length;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public int putStringAscii(int index, CharSequence value) {
        return putStringAscii(index, text(value));
    }

    @Override
    public int putStringAscii(int index, CharSequence value, ByteOrder order) {
        return putStringAscii(index, text(value), order);
    }

    @Override
    public int putStringWithoutLengthAscii(int index, CharSequence value) {
        return putStringWithoutLengthAscii(index, text(value));
    }

    @Override
    public int putStringWithoutLengthAscii(int index, CharSequence value, int offset, int length) {
        return putStringWithoutLengthAscii(index, text(value), offset, length);
    }

    @Override
    public int putStringWithoutLengthAscii(int index, String value, int offset, int length) {
        String rest = text(value).substring(offset);
        return putStringWithoutLengthAscii(index, rest.substring(0, Math.min(length, rest.length())));
    }

    @Override
    public int parseIntAscii(int index, int length) {
        return AsciiEncoding.parseIntAscii(getStringWithoutLengthAscii(index, length), 0, length);
    }

    @Override
    public int parseNaturalIntAscii(int index, int length) {
        requireUnsigned(index, length);
        return parseIntAscii(index, length);
    }

    @Override
    public int putIntAscii(int index, int value) {
        return putStringWithoutLengthAscii(index, Integer.toString(value));
    }

    @Override
    public int putNaturalIntAscii(int index, int value) {
        return putIntAscii(index, value);
    }

    @Override
    public long parseLongAscii(int index, int length) {
        return AsciiEncoding.parseLongAscii(getStringWithoutLengthAscii(index, length), 0, length);
    }

    @Override
    public long parseNaturalLongAscii(int index, int length) {
        requireUnsigned(index, length);
        return parseLongAscii(index, length);
    }

    @Override
    public int putLongAscii(int index, long value) {
        return putStringWithoutLengthAscii(index, Long.toString(value));
    }

    @Override
    public int putNaturalLongAscii(int index, long value) {
        return putLongAscii(index, value);
    }

    @Override
    public int putNaturalIntAsciiFromEnd(int value, int end) {
        int start = end - Integer.toString(value).length();
        putIntAscii(start, value);
        return start;
    }

    @Override
    public void putNaturalPaddedIntAscii(int index, int length, int value) {
        String digits = Integer.toString(value);
        if (digits.length() > length) {
            throw new NumberFormatException(value + " has more than " + length + " digits");
        }
        putStringWithoutLengthAscii(index, "0".repeat(length - digits.length()) + digits);
    }

    @Override
    public int compareTo(DirectBuffer other) {
        byte[] theirs = new byte[other.capacity()];
        other.getBytes(0, theirs);
        return Arrays.compare(array, base, base + capacity, theirs, 0, theirs.length);
    }

    /** Checks the bounds and returns the position in the array. */
    private int readable(int index, int length) {
        return base + Objects.checkFromIndexSize(index, length, capacity);
    }

    /** Like {@link #readable}, but may replace the array: call it before reading that field. */
    private int writable(int index, int length) {
        if (isExpandable && index + length > capacity) {
            wrap(Arrays.copyOfRange(array, base, base + Math.max(index + length, 2 * capacity)));
        }
        return readable(index, length);
    }

    private void requireUnsigned(int index, int length) {
        if (length > 0 && getByte(index) == '-') {
            throw new AsciiNumberFormatException("negative number: " + getStringWithoutLengthAscii(index, length));
        }
    }

    private static String text(CharSequence value) {
        return value == null ? "" : value.toString();
    }
}
