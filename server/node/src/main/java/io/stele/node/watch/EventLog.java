package io.stele.node.watch;

import io.stele.machine.kv.ChangeListener;
import io.stele.machine.record.RevisionView;
import java.lang.ref.Cleaner;
import org.agrona.BitUtil;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The newest events, in the order of their revisions: a ring of bytes off heap. Each is written once, when it is
 * applied, in the form in which clients get it, however many watch. When the ring is full the oldest whole revisions
 * are dropped; watchers further behind read history from the page store.
 *
 * <pre>
 *        tail                                   head
 *   ------+--------+--------+--------+-----------+------       positions grow without end
 *         | rev 7  | rev 8  |  rev 9 .  .  .  .  |
 *   ------+--------+--------+--------+-----------+------
 *         firstRevision              endRevision is 10
 * </pre>
 *
 * <p>It records nothing while there are no watches, and allocates its memory at the first one.
 */
final class EventLog implements ChangeListener {
    private static final Cleaner MEMORY = Cleaner.create();

    /** Within a revision, every so many events are marked, so that a reader need not scan from its start. */
    private static final int MARK_INTERVAL = 64;

    private final int capacity;
    private final int mask;
    /** Where each revision in the log begins, by revision. */
    private final long[] positions;

    private final int positionMask;
    private final EventRecordDescriptor.Encoders encoders = new EventRecordDescriptor.Encoders();
    /** The positions of the newest marked events: a ring with a place for each that the log can hold. */
    private final long[] marks;

    private long markCount;
    private UnsafeBuffer buffer;
    private long head;
    private long tail;
    private long firstRevision;
    private long endRevision;
    private int lastOffset;
    private boolean isOn;
    /** The current revision does not fit; the log resumes after it. */
    private boolean isSkipping;

    /** Both are powers of two. */
    EventLog(int capacity, int revisionsMax) {
        if (!BitUtil.isPowerOfTwo(capacity) || !BitUtil.isPowerOfTwo(revisionsMax)) {
            throw new IllegalArgumentException("event log of " + capacity + " bytes, " + revisionsMax + " revisions");
        }
        this.capacity = capacity;
        mask = capacity - 1;
        positions = new long[revisionsMax];
        positionMask = revisionsMax - 1;
        marks = new long[1 + capacity / (MARK_INTERVAL * EventRecordDescriptor.HEADER_LENGTH)];
    }

    /** Keeps events from this revision on, forgetting others. */
    void begin(long nextRevision) {
        if (buffer == null) {
            buffer = allocate();
        }
        isOn = true;
        isSkipping = false;
        tail = head;
        firstRevision = nextRevision;
        endRevision = nextRevision;
    }

    /**
     * Allocates without clearing, so that pages are faulted in as events arrive. Touching them all at the first watch
     * would block the node thread for a tenth of a second.
     */
    private UnsafeBuffer allocate() {
        long address = UnsafeApi.allocateMemory(capacity);
        MEMORY.register(this, () -> UnsafeApi.freeMemory(address));
        return new UnsafeBuffer(address, capacity);
    }

    void end() {
        isOn = false;
    }

    /** Whether this revision's events are here. */
    boolean has(long revision) {
        return isOn && revision >= firstRevision && revision < endRevision;
    }

    @Override
    public boolean onChange(long main, int sub, RevisionView change) {
        if (!isOn || isSkipping) {
            return true;
        }
        assert main == endRevision : "revision " + main + " after " + (endRevision - 1);
        int length = EventRecordDescriptor.lengthOf(change);
        if (length > capacity / 2) {
            isSkipping = true;
            return true;
        }
        int offset = (int) head & mask;
        if (capacity - offset < length) {
            if (!free(main, capacity - offset)) {
                return true;
            }
            EventRecordDescriptor.encodePadding(buffer, offset);
            head += capacity - offset;
            offset = 0;
        }
        if (!free(main, length)) {
            return true;
        }
        if (sub == 0) {
            if (endRevision - firstRevision == positions.length) {
                dropFirst();
            }
            positions[(int) main & positionMask] = head;
        } else if (sub % MARK_INTERVAL == 0) {
            marks[(int) (markCount++ % marks.length)] = head;
        }
        EventRecordDescriptor.encode(buffer, offset, main, sub, change, encoders);
        lastOffset = offset;
        head += length;
        return true;
    }

    @Override
    public void onRevision(long main) {
        if (!isOn) {
            return;
        }
        endRevision = main + 1;
        if (isSkipping) {
            isSkipping = false;
            tail = head;
            firstRevision = endRevision;
        } else {
            EventRecordDescriptor.markLast(buffer, lastOffset);
        }
    }

    @Override
    public void onJump(long main) {
        if (isOn) {
            begin(main + 1);
        }
    }

    /** Frees {@code length} bytes; false if the current revision alone fills the ring. */
    private boolean free(long main, int length) {
        while (head + length - tail > capacity) {
            if (firstRevision >= main) {
                isSkipping = true;
                return false;
            }
            dropFirst();
        }
        return true;
    }

    private void dropFirst() {
        firstRevision++;
        tail = firstRevision < endRevision ? positions[(int) firstRevision & positionMask] : tailOfUnfinished();
    }

    private long tailOfUnfinished() {
        long begin = positions[(int) endRevision & positionMask];
        return begin >= tail && begin < head ? begin : head;
    }

    /** The position of the event, or of one shortly before it in its revision. */
    private long seek(long main, int sub) {
        long found = positions[(int) main & positionMask];
        long low = Math.max(0, markCount - marks.length);
        long high = sub < MARK_INTERVAL ? low : markCount;
        while (low < high) {
            long middle = (low + high) >>> 1;
            long mark = marks[(int) (middle % marks.length)];
            if (mark > found && isAfter(mark, main, sub)) {
                high = middle;
            } else {
                found = Math.max(found, mark);
                low = middle + 1;
            }
        }
        return found;
    }

    private boolean isAfter(long position, long main, int sub) {
        int offset = (int) position & mask;
        return Position.isBefore(
                main, sub, EventRecordDescriptor.main(buffer, offset), EventRecordDescriptor.sub(buffer, offset));
    }

    /** Adds the events from one position up to another to a batch, until the batch is full. */
    void fill(EventBatch batch, long main, int sub, long untilMain, int untilSub) {
        assert has(main);
        long position = seek(main, sub);
        batch.begin(buffer);
        while (position < head) {
            int offset = (int) position & mask;
            int length = EventRecordDescriptor.length(buffer, offset);
            if (length < 0) {
                position += capacity - offset;
                continue;
            }
            long eventMain = EventRecordDescriptor.main(buffer, offset);
            int eventSub = EventRecordDescriptor.sub(buffer, offset);
            boolean isEnd = !Position.isBefore(eventMain, eventSub, untilMain, untilSub);
            if (isEnd || eventMain >= endRevision) {
                return;
            }
            if ((eventMain > main || eventSub >= sub) && !batch.add(offset)) {
                return;
            }
            position += length;
        }
    }
}
