package io.stele.machine.record;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;

/** A batch of keys copied out of the page store, because changing the store invalidates references into it. */
public final class KeyBatch {
    private static final int KEYS_MAX = 256;
    private static final int BYTES_MAX = 256 * 1024;

    private final ExpandableDirectByteBuffer buffer = new ExpandableDirectByteBuffer(16 * 1024);
    private final int[] ends = new int[KEYS_MAX];
    private int count;

    public void clear() {
        count = 0;
    }

    public boolean isFull() {
        return count == KEYS_MAX || (count > 0 && ends[count - 1] >= BYTES_MAX);
    }

    public void add(DirectBuffer key, int offset, int length) {
        int at = offset(count);
        buffer.putBytes(at, key, offset, length);
        ends[count++] = at + length;
    }

    public int count() {
        return count;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    public int offset(int i) {
        return i == 0 ? 0 : ends[i - 1];
    }

    public int length(int i) {
        return ends[i] - offset(i);
    }
}
