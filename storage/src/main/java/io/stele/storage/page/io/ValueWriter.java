package io.stele.storage.page.io;

import static io.stele.storage.page.layout.PageDescriptor.UNITS_PER_BLOCK;

import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.SplitValue;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies extents into a ring, joins neighbours into batches, and hands each batch to the {@link WriteQueue}. Node
 * thread. Until a value is in the file, the node reads it from the ring.
 *
 * <p>With a writer thread, the node writes only if the ring is full; it can avoid that with {@link #hasRoomFor}.
 * Without one, it writes each batch at once.
 *
 * <p>A store through the mapping would cost a page fault for each block, and would read a block that is not cached
 * only to overwrite it.
 */
public final class ValueWriter {
    private static final int BATCH_BYTES_MAX = 256 * 1024;

    /** The writer thread is woken for this many batches, or for an eighth of the ring. */
    private static final int WAKE_COUNT = 32;

    private final WriteQueue queue;
    private final FreeSpace space;
    private final int blockBytes;
    private final int regionBytes;
    private final int batchBytes;
    private final int capacity;
    private UnsafeBuffer ring;
    /** Null without a writer thread. */
    private Runnable wakeWriter;

    /** The open batch lies between these offsets of the ring. It never wraps. */
    private int begin;

    private int end;
    /** The file position of the open batch. */
    private long base;

    /** Tells which bytes of the file may be overwritten with padding. */
    @FunctionalInterface
    public interface FreeSpace {
        boolean isFree(long position, int length);
    }

    public ValueWriter(PageFile file, WriteQueue queue, FreeSpace space, int extentLengthMax) {
        this.queue = queue;
        this.space = space;
        blockBytes = file.meta().blockBytes;
        regionBytes = file.meta().regionBytes;
        batchBytes = Math.max(2 * blockBytes, Math.min(BATCH_BYTES_MAX, regionBytes / 32));
        capacity = 2 * paddedLength(Math.max(extentLengthMax, 2 * batchBytes));
    }

    public WriteQueue queue() {
        return queue;
    }

    public void useWriterThread(Runnable wake) {
        wakeWriter = wake;
    }

    /** Whether {@link #write} would take a value of this length without a system call, or fail. */
    public boolean hasRoomFor(int length) {
        return wakeWriter == null
                || queue.addedCount() == queue.writtenCount()
                || place(paddedLength(length), blockBytes, 1) >= 0
                || queue.hasFailed();
    }

    /** Takes the whole value, or throws. */
    public void write(long position, SplitValue value) {
        if (ring == null) {
            ByteBuffer bytes = BufferUtil.allocateDirectAligned(capacity, BitUtil.CACHE_LINE_LENGTH);
            queue.ring(bytes);
            ring = new UnsafeBuffer(bytes);
        }
        Slice head = value.head;
        if (head.buffer() == ring) { // a value that is being moved, and that the ring may be about to overwrite
            head = new Slice().wrap(new UnsafeBuffer(head.toByteArray()), 0, head.length());
        }
        int length = value.length();
        boolean joins = begin < end
                && position == base + end - begin
                && position % regionBytes != 0
                && end - begin + length <= batchBytes
                && place(paddedLength(length), 0, 0) == end;
        if (!joins) {
            flush();
            open(position, paddedLength(length));
        }
        ring.putBytes(end, head.buffer(), head.offset(), head.length());
        if (value.tail.length() > 0) {
            ring.putBytes(end + head.length(), value.tail.buffer(), value.tail.offset(), value.tail.length());
        }
        int unitLength = BitUtil.align(length, blockBytes / UNITS_PER_BLOCK);
        ring.setMemory(end + length, unitLength - length, (byte) 0);
        end += unitLength;
    }

    /** Points at the extent if it has not been written yet. Valid until the next {@link #write}. */
    public boolean read(long position, int length, Slice into) {
        int offset = isInOpenBatch(position) ? begin + (int) (position - base) : queue.find(position);
        if (offset >= 0) {
            into.wrap(ring, offset, length);
        }
        return offset >= 0;
    }

    /** The file has the extent at this position once {@link WriteQueue#writtenCount} has reached the result. */
    public long writeCountFor(long position) {
        if (isInOpenBatch(position)) {
            return queue.addedCount() + 1;
        }
        return queue.find(position) < 0 ? 0 : queue.addedCount();
    }

    private boolean isInOpenBatch(long position) {
        return position >= base && position < base + end - begin;
    }

    /** Has the writer thread write all values now, however few they are. */
    public void writeSoon() {
        flush();
        if (wakeWriter != null) {
            wakeWriter.run();
        }
    }

    /** Discards the bytes destined for this range, which has been freed and may now take pages. */
    public void discard(long position, int length) {
        if (base >= position && base < position + length) {
            end = begin;
        }
        queue.cancel(position, length);
    }

    /** Queues the open batch, before a state is frozen. */
    public void flush() {
        queue.throwIfFailed();
        if (begin < end) {
            long fileEnd = base + end - begin;
            int rest = (int) (-fileEnd & (blockBytes - 1));
            // The kernel reads a block that is only partly written, unless it is cached.
            if (rest > 0 && space.isFree(fileEnd, rest)) {
                ring.setMemory(end, rest, (byte) 0);
                end += rest;
            }
            queue.add(base, begin, end - begin);
            begin = end;
        }
        if (wakeWriter == null) {
            queue.writeUpTo(queue.addedCount());
        } else if (isWorthWaking()) {
            wakeWriter.run();
        }
    }

    private boolean isWorthWaking() {
        long first = queue.writtenCount();
        long count = queue.addedCount() - first;
        return count >= WAKE_COUNT || (count > 0 && Math.floorMod(end - queue.offset(first), capacity) >= capacity / 8);
    }

    private void open(long position, int length) {
        int offset = place(length, 0, 0);
        while (offset < 0) {
            queue.writeUpTo(Math.min(queue.addedCount(), queue.writtenCount() + 1));
            offset = place(length, 0, 0);
        }
        begin = offset;
        end = offset;
        base = position;
    }

    /**
     * The offset at which {@code length} more bytes fit, or -1. The start of an empty ring is preferred, because it is
     * in the processor's cache.
     *
     * @param skipped bytes that the open batch may take before
     * @param queued writes that may be queued before
     */
    private int place(int length, int skipped, int queued) {
        long first = queue.writtenCount();
        long count = queue.addedCount() - first;
        if (count == 0 && begin == end) {
            return 0;
        }
        if (count + queued >= WriteQueue.WRITES_MAX) {
            return -1;
        }
        int oldest = count == 0 ? begin : queue.offset(first);
        int next = end + skipped;
        if (oldest > begin) { // the used part wraps
            return next + length < oldest ? next : -1;
        }
        if (next + length <= capacity) {
            return next;
        }
        return length < oldest ? 0 : -1;
    }

    /** A value's bytes in the ring, with the zeros that may fill its last block. */
    private int paddedLength(int length) {
        return BitUtil.align(length, blockBytes / UNITS_PER_BLOCK) + blockBytes;
    }
}
