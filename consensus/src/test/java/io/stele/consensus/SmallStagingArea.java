package io.stele.consensus;

import io.stele.consensus.log.StagingArea;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Overflows often, and overwrites what is cleared, so that a payload that is used too late is a wrong one. */
final class SmallStagingArea implements StagingArea {
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[100]);
    private int used;

    @Override
    public int add(DirectBuffer payload, int offset, int length) {
        if (length > buffer.capacity() - used) {
            return NO_SPACE;
        }
        if (length > 0) {
            buffer.putBytes(used, payload, offset, length);
        }
        used += length;
        return used - length;
    }

    @Override
    public DirectBuffer buffer() {
        return buffer;
    }

    @Override
    public void clear() {
        buffer.setMemory(0, used, (byte) -1);
        used = 0;
    }
}
