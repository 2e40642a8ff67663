package io.stele.machine.kv;

import io.stele.machine.record.RevisionView;
import io.stele.storage.page.ExtentPlace;
import java.util.ArrayDeque;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A queue of what the measuring pass of a range has found in the tree of revisions, for the pass that writes. That
 * pass looks up again whatever did not fit.
 *
 * <pre>
 *   0      8     12            16          17      49
 *   | main | sub | head length |   kind    | place | head: the header and key, or without a place the whole version |
 * </pre>
 */
final class FoundVersions {
    private static final int SUB = 8;
    private static final int HEAD_LENGTH = 12;
    private static final int KIND = 16;
    private static final int PLACE = 17;
    private static final int HEAD = PLACE + ExtentPlace.ENCODED_LENGTH;
    private static final Found[] KINDS = {Found.WHOLE, Found.PLACE};

    private final Buffers buffers;
    /** Null while the queue is empty. */
    private UnsafeBuffer buffer;

    private int begin;
    private int end;

    /** What the queue had of a version. */
    enum Found {
        NOTHING,
        PLACE,
        WHOLE
    }

    /** Bounds the memory of all queues, however many clients are slow. */
    static final class Buffers {
        private static final int COUNT_MAX = 8;
        /** About two thousand places. */
        private static final int CAPACITY = 256 * 1024;

        private final ArrayDeque<UnsafeBuffer> free = new ArrayDeque<>();
        private int count;

        private UnsafeBuffer poll() {
            if (!free.isEmpty() || count == COUNT_MAX) {
                return free.pollLast();
            }
            count++;
            return new UnsafeBuffer(new byte[CAPACITY]);
        }
    }

    FoundVersions(Buffers buffers) {
        this.buffers = buffers;
    }

    /** {@code place} is null if {@code head} is the whole version. */
    void add(long main, int sub, RevisionView head, ExtentPlace place) {
        buffer = buffer == null ? buffers.poll() : buffer;
        int length = head.slice.length();
        if (buffer != null && end + HEAD + length <= buffer.capacity()) {
            buffer.putLong(end, main);
            buffer.putInt(end + SUB, sub);
            buffer.putInt(end + HEAD_LENGTH, length);
            buffer.putByte(end + KIND, (byte) (place == null ? 0 : 1));
            if (place != null) {
                place.encode(buffer, end + PLACE);
            }
            buffer.putBytes(end + HEAD, head.buffer(), head.slice.offset(), length);
            end += HEAD + length;
        }
    }

    /** Takes this version if it is the first. Its head is valid until the next {@link #add} to any queue. */
    Found take(long main, int sub, RevisionView head, ExtentPlace place) {
        if (begin == end || buffer.getLong(begin) != main || buffer.getInt(begin + SUB) != sub) {
            return Found.NOTHING;
        }
        Found found = KINDS[buffer.getByte(begin + KIND)];
        place.decode(buffer, begin + PLACE);
        head.slice.wrap(buffer, begin + HEAD, buffer.getInt(begin + HEAD_LENGTH));
        head.wrap();
        begin += HEAD + head.slice.length();
        if (begin == end) {
            clear();
        }
        return found;
    }

    void clear() {
        if (buffer != null) {
            buffers.free.add(buffer);
        }
        buffer = null;
        begin = 0;
        end = 0;
    }
}
