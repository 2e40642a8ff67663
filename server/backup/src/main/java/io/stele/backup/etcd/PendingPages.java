package io.stele.backup.etcd;

import io.stele.protocol.LongBuffer;
import io.stele.storage.page.layout.Slice;
import org.agrona.concurrent.UnsafeBuffer;

/** Pages that a {@link BoltWriter} has written and its caller has not yet taken. */
final class PendingPages {
    /** Spare capacity, so that the branch pages after a long value do not cause another copy of it. */
    private static final int SPARE_BYTES = 256 * 1024;

    private UnsafeBuffer buffer = LongBuffer.allocate(SPARE_BYTES);
    private int takenLength;
    private int length;

    /** Appends zeros and returns a view of them, valid until the next call. */
    UnsafeBuffer append(int count) {
        if (length + count > buffer.capacity()) {
            UnsafeBuffer larger = LongBuffer.allocate(length + count + SPARE_BYTES);
            larger.putBytes(0, buffer, 0, length);
            buffer = larger;
        } else {
            buffer.setMemory(length, count, (byte) 0);
        }
        length += count;
        return new UnsafeBuffer(buffer, length - count, count);
    }

    boolean isEmpty() {
        return length == 0;
    }

    /** Removes the first bytes, at most {@code lengthMax}. They stay valid until the next {@link #append}. */
    Slice take(int lengthMax, Slice into) {
        into.wrap(buffer, takenLength, Math.min(lengthMax, length - takenLength));
        takenLength += into.length();
        if (takenLength == length) {
            takenLength = 0;
            length = 0;
            if (buffer instanceof LongBuffer) {
                buffer = LongBuffer.allocate(SPARE_BYTES);
            }
        }
        return into;
    }
}
