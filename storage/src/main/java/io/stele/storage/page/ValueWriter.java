package io.stele.storage.page;

import static io.stele.storage.page.PageDescriptor.UNITS_PER_BLOCK;

import io.stele.storage.file.StorageException;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes extents by position, neighbours in one system call. Node thread. Until the buffer is flushed, the node reads
 * these values from it; the store flushes it before a state is frozen.
 *
 * <p>A store through the mapping would cost a page fault for each block, and would read a block that is not cached
 * only to overwrite it.
 */
final class ValueWriter {
    private static final int BUFFER_BYTES_MAX = 128 * 1024;

    private final PageFile file;
    private final ValueSpace space;
    private final int blockBytes;
    private final int capacity;
    private ByteBuffer bytes;
    private UnsafeBuffer buffer;
    /** The file position of the buffer's first byte; a multiple of the block. */
    private long base;
    /** The part of the buffer that waits to be written. */
    private int begin;

    private int end;

    ValueWriter(PageFile file, ValueSpace space) {
        this.file = file;
        this.space = space;
        blockBytes = file.meta().blockBytes;
        capacity = Math.max(2 * blockBytes, Math.min(BUFFER_BYTES_MAX, file.meta().regionBytes / 32));
    }

    /** Afterwards the value is either in the buffer or in the file, as a whole. */
    void write(long position, SplitValue value) {
        if (buffer == null) {
            bytes = ByteBuffer.allocateDirect(capacity);
            buffer = new UnsafeBuffer(bytes);
        }
        Slice head = value.head;
        if (head.buffer() == buffer) { // a value that is being moved, and that the buffer is about to overwrite
            head = new Slice().wrap(new UnsafeBuffer(head.toByteArray()), 0, head.length());
        }
        int length = value.length();
        if (position != base + end || length > capacity - end || position % file.meta().regionBytes == 0) {
            flush();
        }
        if (begin == end) {
            moveTo(position);
        }
        boolean isWrittenInParts = length > capacity - end;
        append(head);
        append(value.tail);
        int unitEnd = BitUtil.align(end, blockBytes / UNITS_PER_BLOCK);
        buffer.setMemory(end, unitEnd - end, (byte) 0);
        end = unitEnd;
        if (isWrittenInParts) {
            flush();
        }
    }

    /** Points at the extent if it has not been written yet. */
    boolean read(long position, int length, Slice into) {
        boolean isBuffered = position >= base + begin && position < base + end;
        if (isBuffered) {
            into.wrap(buffer, (int) (position - base), length);
        }
        return isBuffered;
    }

    /** Discards buffered bytes destined for this range, which has been freed. */
    void discard(long position, int length) {
        if (base >= position && base < position + length) {
            begin = end;
        }
    }

    /** A failure leaves the buffer as it was. */
    void flush() {
        if (begin == end) {
            return;
        }
        int blockEnd = BitUtil.align(end, blockBytes);
        int limit = end;
        // The kernel reads a block that is only partly written, unless it is cached.
        if (blockEnd > end && space.isFree(base + end, blockEnd - end)) {
            buffer.setMemory(end, blockEnd - end, (byte) 0);
            limit = blockEnd;
        }
        try {
            file.write(base + begin, bytes.limit(limit).position(begin));
        } catch (StorageException e) {
            throw e.kind() == StorageException.Kind.IO && !file.isReadableAt(base, blockEnd) ? unreadable(e) : e;
        } finally {
            bytes.clear();
        }
        begin = end;
    }

    /** An unreadable block that is shared with other values is damage, which another member can repair. */
    private StorageException unreadable(StorageException cause) {
        return new StorageException(
                StorageException.Kind.CORRUPT,
                "values at position " + base + " of file '" + file.name() + "' cannot be read from the disk",
                cause);
    }

    private void moveTo(long position) {
        base = position & -blockBytes;
        begin = (int) (position - base);
        end = begin;
    }

    private void append(Slice source) {
        int done = 0;
        while (done < source.length()) {
            if (end == capacity) {
                flush();
                moveTo(base + capacity);
            }
            int count = Math.min(source.length() - done, capacity - end);
            buffer.putBytes(end, source.buffer(), source.offset() + done, count);
            end += count;
            done += count;
        }
    }
}
