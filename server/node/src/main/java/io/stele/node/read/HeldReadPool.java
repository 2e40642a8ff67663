package io.stele.node.read;

import java.util.ArrayDeque;
import org.agrona.DirectBuffer;

/** The bounded memory of one I/O thread's reads. */
final class HeldReadPool {
    private static final int COUNT_MAX = 4096;

    /** Each read counts at least its short frame, so this also bounds the number of reads. */
    private static final int BYTES_MAX = COUNT_MAX * HeldRead.SHORT_LENGTH;

    /** A longer request goes to the node. */
    private static final int LENGTH_MAX = BYTES_MAX / 8;

    private final ArrayDeque<HeldRead> free = new ArrayDeque<>();
    private int bytes;

    /** A read with a copy of the request; null if there is no room. */
    HeldRead acquire(DirectBuffer request, int offset, int length) {
        if (length > LENGTH_MAX || bytes + cost(length) > BYTES_MAX) {
            return null;
        }
        HeldRead read = free.isEmpty() ? new HeldRead() : free.pollLast();
        read.copy(request, offset, length);
        bytes += cost(length);
        return read;
    }

    void release(HeldRead read) {
        bytes -= cost(read.length);
        read.clear();
        free.add(read);
    }

    private static int cost(int length) {
        return Math.max(length, HeldRead.SHORT_LENGTH);
    }
}
