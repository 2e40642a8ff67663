package io.stele.storage.page.io;

import io.stele.storage.file.StorageException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Positioned writes to the page file, numbered from 0. The node thread adds them; any thread may perform them, one at a
 * time and in order, so a later write to the same place wins. Their bytes lie in a ring: the
 * {@link ValueWriter}'s, or the {@link LeafBuffers}.
 */
public final class WriteQueue {
    private static final int WRITES_PER_SAMPLE = 16;

    /** A power of two. A read of a value searches the queue. */
    static final int WRITES_MAX = 512;

    private final PageFile file;
    private final WriteBack writeBack;
    private final int blockBytes;
    private final long[] positions = new long[WRITES_MAX];
    private final int[] offsets = new int[WRITES_MAX];
    private final int[] lengths = new int[WRITES_MAX];

    /** Held for one write. Fair, so that a waiting thread gets the next turn. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private ByteBuffer ring;
    private long prefetchedCount;
    private long sampledCount;
    private long blockingReads;
    private boolean hasWaited;
    private boolean isClosed;
    private volatile long addedCount;
    private volatile long writtenCount;
    private volatile long writtenStart = Long.MAX_VALUE;
    private volatile long writtenEnd;
    private volatile StorageException failure;

    public WriteQueue(PageFile file) {
        this.file = file;
        blockBytes = file.meta().blockBytes;
        writeBack = new WriteBack(blockBytes, file.meta().regionBytes, file::startWriteBack);
    }

    /** Call before the first {@link #add}. */
    void ring(ByteBuffer bytes) {
        ring = bytes.duplicate();
    }

    public long addedCount() {
        return addedCount;
    }

    public long writtenCount() {
        return writtenCount;
    }

    /** The lowest file position that has been written. */
    public long writtenStart() {
        return writtenStart;
    }

    /** The highest file position that a write has reached. */
    public long writtenEnd() {
        return writtenEnd;
    }

    /** Where the bytes of a write begin in the ring. Node thread. */
    int offset(long write) {
        return offsets[slot(write)];
    }

    /** Node thread. */
    void add(long position, int offset, int length) {
        long write = addedCount;
        assert write - writtenCount < WRITES_MAX : "the write queue is full";
        positions[slot(write)] = position;
        offsets[slot(write)] = offset;
        lengths[slot(write)] = length;
        addedCount = write + 1;
    }

    /** Where in the ring the newest bytes for a file position are; -1 if the file has them. Node thread. */
    int find(long position) {
        long first = writtenCount;
        for (int i = (int) (addedCount - first) - 1; i >= 0; i--) {
            long write = first + i;
            long skipped = position - positions[slot(write)];
            if (skipped >= 0 && skipped < lengths[slot(write)]) {
                return offsets[slot(write)] + (int) skipped;
            }
        }
        return -1;
    }

    /** Drops the writes that begin in a range; none of them is under way when this returns. Node thread. */
    void cancel(long position, int length) {
        for (long write = addedCount - 1; write >= writtenCount; write--) {
            long skipped = positions[slot(write)] - position;
            if (skipped >= 0 && skipped < length) {
                lock.lock();
                try {
                    lengths[slot(write)] = 0;
                } finally {
                    lock.unlock();
                }
            }
        }
    }

    /** Returns once the first {@code count} writes are in the file. A write that fails stays in the queue. */
    public void writeUpTo(long count) {
        while (writtenCount < count) {
            lock.lock();
            try {
                throwIfFailed();
                if (writtenCount < count) {
                    writeNext();
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /**
     * Writer thread: performs the writes queued so far, and starts their {@link WriteBack}; whether there were any. A
     * failure is kept for {@link #throwIfFailed}.
     */
    public boolean writeQueued() {
        long count = addedCount;
        boolean hasWorked = false;
        while (writtenCount < count) {
            long position;
            int length;
            lock.lock();
            try {
                if (isClosed || failure != null || writtenCount >= count) {
                    break;
                }
                hasWorked = true;
                prefetchSharedBlocks();
                position = positions[slot(writtenCount)];
                length = lengths[slot(writtenCount)];
                writeNext();
            } catch (StorageException e) {
                failure = e;
                break;
            } finally {
                lock.unlock();
            }
            noteWritten(position, length);
        }
        return hasWorked;
    }

    /** Without the lock, which the node thread may need: starting a write-back waits while the disk's queue is full. */
    private void noteWritten(long position, int length) {
        try {
            if (length > 0) {
                writeBack.onWritten(position, length);
            }
        } catch (StorageException e) {
            failure = e;
        }
    }

    boolean hasFailed() {
        return failure != null;
    }

    public void throwIfFailed() {
        StorageException cause = failure;
        if (cause != null) {
            throw new StorageException(cause.kind(), cause.getMessage(), cause);
        }
    }

    /** Waits for the write under way; {@link #writeQueued} does nothing from then on. */
    public void close() {
        lock.lock();
        try {
            isClosed = true;
        } finally {
            lock.unlock();
        }
    }

    /** The kernel reads an uncached block that is partly written. Started together, those reads overlap. */
    private void prefetchSharedBlocks() {
        long count = addedCount;
        if (prefetchedCount < count && (file.isCold() || hasWaitedLately())) {
            for (long write = Math.max(prefetchedCount, writtenCount); write < count; write++) {
                if (lengths[slot(write)] > 0) {
                    prefetchIfInside(positions[slot(write)]);
                    prefetchIfInside(positions[slot(write)] + lengths[slot(write)]);
                }
            }
            prefetchedCount = count;
        }
    }

    /** Whether this thread's writes have had to read, which the node thread does not notice. */
    private boolean hasWaitedLately() {
        if (writtenCount - sampledCount >= WRITES_PER_SAMPLE) {
            long reads = file.blockingReads();
            hasWaited = reads != blockingReads;
            blockingReads = reads;
            sampledCount = writtenCount;
        }
        return hasWaited;
    }

    private void prefetchIfInside(long position) {
        if (position % blockBytes != 0) {
            file.prefetch((int) (position / blockBytes), blockBytes);
        }
    }

    private void writeNext() {
        long write = writtenCount;
        long position = positions[slot(write)];
        int offset = offsets[slot(write)];
        int length = lengths[slot(write)];
        if (length > 0) {
            try {
                file.write(position, ring.limit(offset + length).position(offset));
            } catch (StorageException e) {
                boolean isDamage = e.kind() == StorageException.Kind.IO && !file.isReadableAt(position, length);
                throw isDamage ? unreadable(position, e) : e;
            }
            writtenStart = Math.min(writtenStart, position);
            writtenEnd = Math.max(writtenEnd, position + length);
        }
        writtenCount = write + 1;
    }

    /** An unreadable block that is shared with other values is damage, which another member can repair. */
    private StorageException unreadable(long position, StorageException cause) {
        return new StorageException(
                StorageException.Kind.CORRUPT,
                "values at position " + (position & -blockBytes) + " of file '" + file.name()
                        + "' cannot be read from the disk",
                cause);
    }

    private static int slot(long write) {
        return (int) write & (WRITES_MAX - 1);
    }
}
