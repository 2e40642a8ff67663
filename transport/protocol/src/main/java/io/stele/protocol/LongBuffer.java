package io.stele.protocol;

import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Direct memory for one long message, because the heap has space for only a few of 32 MiB. It is filled once and never
 * reused, so a receiver may keep it instead of copying it. The garbage collector frees it.
 */
public final class LongBuffer extends UnsafeBuffer {
    /** Messages up to this length are on the heap, which includes all of the default request limit. */
    public static final int HEAP_LENGTH_MAX = 2 * 1024 * 1024 + 64 * 1024;

    private LongBuffer(int capacity) {
        super(ByteBuffer.allocateDirect(capacity));
    }

    /** A new buffer of exactly this capacity; on the heap if it is short. */
    public static UnsafeBuffer allocate(int capacity) {
        return capacity <= HEAP_LENGTH_MAX ? new UnsafeBuffer(new byte[capacity]) : new LongBuffer(capacity);
    }

    /** A buffer that holds exactly these bytes. */
    public static UnsafeBuffer copyOf(DirectBuffer source, int offset, int length) {
        UnsafeBuffer copy = allocate(length);
        copy.putBytes(0, source, offset, length);
        return copy;
    }

    /** The buffer for a message of at most this length: {@code reused}, which expands, unless the message is long. */
    public static MutableDirectBuffer orReused(MutableDirectBuffer reused, int lengthMax) {
        return lengthMax <= HEAP_LENGTH_MAX ? reused : new LongBuffer(lengthMax);
    }

    /**
     * An expandable direct buffer with space for {@code length} bytes after {@code offset}. For a long message it is
     * replaced in one exact step, because each expansion would allocate and clear up to 50 % extra.
     */
    public static MutableDirectBuffer expanded(MutableDirectBuffer buffer, int offset, int length) {
        if (length <= HEAP_LENGTH_MAX || offset + length <= buffer.capacity()) {
            return buffer;
        }
        MutableDirectBuffer larger = new ExpandableDirectByteBuffer(offset + length);
        larger.putBytes(0, buffer, 0, offset);
        return larger;
    }
}
