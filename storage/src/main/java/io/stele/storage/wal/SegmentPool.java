package io.stele.storage.wal;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.DiskWrites;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;

/**
 * Preallocates the next segment, so that the node thread never waits for zeros to reach the disk, and recycles released
 * segments. A released file is reused because its blocks are already allocated; surplus files are deleted. After
 * several releases in a row that free nothing, the pool keeps one spare file, and on a nearly full disk none.
 *
 * <p>A new segment is filled a step at a time, so that the caller can leave the disk to the log's syncs in between.
 * Where space is short it is filled at once, before anything else takes that space.
 *
 * <p>{@link #doWork()} runs on any one background thread. The node thread takes ready segments without waiting; only
 * {@link #acquire} falls back to making one itself. Released segments are handled oldest first: at any instant the
 * files on the disk are consecutive generations.
 */
final class SegmentPool implements AutoCloseable {
    private static final int IDLE_RELEASES = 3;
    private static final int FIRST_LENGTH = 16 * 1024 * 1024;

    /** With space for this many segments, a short one cannot take the place of one that is needed. */
    private static final int AMPLE_SEGMENTS = 16;

    private final FileStore store;
    private final WalContext context;
    private final long salt;
    private final Checksum checksum = new Checksum();
    /** Segments found on disk at open. They may have unreadable pages, which must be rewritten before use. */
    private final Queue<WalSegment> found = new ConcurrentLinkedQueue<>();

    private final Queue<WalSegment> ready = new ConcurrentLinkedQueue<>();
    private final Queue<WalSegment> retired = new ConcurrentLinkedQueue<>();
    /** Releases in a row that released nothing; written by the node thread. */
    private volatile int idleReleases;

    /** Whether the last attempt to prepare a segment failed for lack of space. */
    private volatile boolean isOutOfSpace;

    /** Whether the file system has refused a segment despite enough free bytes, and none was prepared since. */
    private volatile boolean isRefused;

    private long nextGeneration;

    /** The spare file while it is being filled with zeros; otherwise null. */
    private StoredFile filling;

    SegmentPool(FileStore store, WalContext context, long salt, long nextGeneration) {
        this.store = store;
        this.context = context;
        this.salt = salt;
        this.nextGeneration = nextGeneration;
    }

    /** True if {@link #acquire} would neither wait nor touch the disk. */
    boolean isReady(int frameLength) {
        WalSegment segment = ready.peek();
        return segment != null && segment.capacity() - WalDescriptor.SEGMENT_OVERHEAD >= frameLength;
    }

    /** Whether no segment is ready, and waiting for {@link #doWork()} should bring one. */
    boolean isPreparing() {
        return ready.isEmpty() && !isOutOfSpace;
    }

    /** The length of the new segment that is being filled; 0 if there is none. */
    synchronized long filledBytes() {
        return filling == null ? 0 : filling.length();
    }

    boolean isRefused() {
        return isRefused;
    }

    /** Returns the next segment, which may be too small for the frame. If none is ready, creates one that fits it. */
    WalSegment acquire(int frameLength) {
        WalSegment segment = ready.poll();
        return segment != null ? segment : acquireSlowly(frameLength);
    }

    /**
     * Returns the first segment of a new log. It is short, because the member's start waits until it is filled with
     * zeros.
     */
    synchronized WalSegment acquireFirst() {
        int length = context.segmentLength();
        int shortLength = Math.max(FIRST_LENGTH, BitUtil.align(length / 4, WalDescriptor.SEGMENT_LENGTH_MIN));
        boolean isShort = shortLength < length && isSpaceAmple();
        return isShort && found.isEmpty() ? make(shortLength) : acquire(0);
    }

    private boolean isSpaceAmple() {
        return store.freeBytes() >= (long) AMPLE_SEGMENTS * context.segmentLength();
    }

    private synchronized WalSegment acquireSlowly(int frameLength) {
        if (ready.isEmpty() && !found.isEmpty()) {
            takeFound();
        }
        WalSegment segment = ready.poll();
        int needed = BitUtil.align(frameLength + WalDescriptor.SEGMENT_OVERHEAD, WalDescriptor.SEGMENT_LENGTH_MIN);
        return segment != null ? segment : make(Math.max(context.segmentLength(), needed));
    }

    /** An empty segment that was on the disk when the log was opened. */
    void addFound(WalSegment segment) {
        found.add(segment);
    }

    private void takeFound() {
        found.peek().restoreFrom(WalDescriptor.SEGMENT_HEADER_LENGTH);
        ready.add(found.remove());
    }

    /** Takes back a segment whose records are no longer needed. */
    void retire(WalSegment segment) {
        retired.add(segment);
    }

    /** Records how many segments a release freed. A log that frees none for a while needs fewer spares. */
    void noteReleased(int count) {
        idleReleases = count > 0 ? 0 : Math.min(idleReleases + 1, IDLE_RELEASES);
    }

    /** Prepares the next segment or deletes a surplus one. A full disk is not an error here, as it may be temporary. */
    synchronized int doWork() {
        if (!found.isEmpty()) {
            takeFound();
            return 1;
        }
        if (ready.isEmpty()) {
            int preparedCount = prepareNext();
            isOutOfSpace = preparedCount == 0;
            return preparedCount;
        }
        if (retired.isEmpty() || retired.size() <= spareCountMax()) {
            return 0;
        }
        deleteOldestRetired();
        return 1;
    }

    private void deleteOldestRetired() {
        WalSegment oldest = retired.peek();
        oldest.close();
        store.delete(oldest.name());
        retired.remove();
    }

    private int spareCountMax() {
        if (store.freeBytes() < 2L * context.segmentLength()) {
            return 0;
        }
        return idleReleases < IDLE_RELEASES ? context.spareSegmentMax() : 1;
    }

    private int prepareNext() {
        boolean isInSteps = context.segmentLength() > context.fillStepBytes() && isSpaceAmple();
        if (filling != null && !isInSteps) {
            discardFilling();
        }
        // Preallocation must not consume the ballast, which is reserved for writes that cannot wait.
        if (retired.isEmpty() && store.freeBytes() < context.segmentLength()) {
            return 0;
        }
        try {
            if (isInSteps && fillStep()) {
                return 1;
            }
            ready.add(make(context.segmentLength()));
            isRefused = false;
            return 1;
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.NO_SPACE) {
                throw e;
            }
            isRefused = true;
            return 0;
        }
    }

    /** False if what remains is short: the last step, or the recycling of a released segment. */
    private boolean fillStep() {
        int length = context.segmentLength();
        if (filling != null) {
            long next = filling.length() + context.fillStepBytes();
            if (next < length) {
                fillTo(next);
            }
            return next < length;
        }
        if (retired.isEmpty()) {
            filling = createSpare(context.fillStepBytes());
            return true;
        }
        boolean isUnfit = retired.peek().capacity() != length;
        if (isUnfit) {
            deleteOldestRetired();
        }
        return isUnfit;
    }

    private void fillTo(long length) {
        long added = length - filling.length();
        try {
            filling.extend(length);
        } catch (StorageException e) {
            if (e.kind() == StorageException.Kind.NO_SPACE) {
                discardFilling();
            } else {
                takeFilling().close(); // the sync that has failed must not be tried again
            }
            throw e;
        }
        context.writes().add(DiskWrites.Cause.PREALLOCATION, added);
    }

    private StoredFile takeFilling() {
        StoredFile taken = filling;
        filling = null;
        return taken;
    }

    private void discardFilling() {
        takeFilling().close();
        store.delete(WalDescriptor.SPARE_NAME);
    }

    private StoredFile createSpare(int length) {
        if (store.exists(WalDescriptor.SPARE_NAME)) {
            store.delete(WalDescriptor.SPARE_NAME);
        }
        StoredFile spare = store.create(WalDescriptor.SPARE_NAME, length);
        context.writes().add(DiskWrites.Cause.PREALLOCATION, length);
        return spare;
    }

    private WalSegment make(int length) {
        if (filling != null) {
            fillTo(length);
        }
        StoredFile spare = takeFilling();
        while (spare == null && !retired.isEmpty()) {
            spare = recycle(retired.peek(), length);
        }
        if (spare == null) {
            spare = createSpare(length);
        }
        WalSegment segment = WalSegment.prepare(store, spare, nextGeneration, salt, checksum);
        nextGeneration++;
        return segment;
    }

    /** Turns the oldest released segment into the spare file; deletes it, and returns null, if its length is wrong. */
    private StoredFile recycle(WalSegment segment, int length) {
        segment.close();
        // Dequeue only after the rename or delete succeeds: skipping a segment would leave a gap in the generations.
        if (segment.capacity() == length) {
            store.rename(segment.name(), WalDescriptor.SPARE_NAME);
            retired.remove();
            return store.open(WalDescriptor.SPARE_NAME);
        }
        store.delete(segment.name());
        retired.remove();
        return null;
    }

    @Override
    public void close() {
        CloseHelper.close(takeFilling());
        closeAll(found);
        closeAll(ready);
        closeAll(retired);
    }

    private static void closeAll(Queue<WalSegment> segments) {
        WalSegment segment = segments.poll();
        while (segment != null) {
            segment.close();
            segment = segments.poll();
        }
    }
}
