package io.stele.storage.page;

import io.stele.storage.file.DiskWrites;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.io.NewSpace;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.space.BlockMap;

/**
 * Decides the length of the page file and reserves its last free blocks.
 *
 * <p>The file grows ahead of need: when allocation nears its end, and at each checkpoint by the amount allocated while
 * the previous one ran, since nothing can be freed during that time. It is not truncated below the expected growth. An
 * idle store's file ends with the last step in use.
 *
 * <p>On a full disk, puts are rejected while blocks remain for removals, and removals are rejected while blocks remain
 * for a checkpoint's free map. Operations that free space can therefore always make progress.
 */
final class FileSpace {
    private static final long DISK_FREE_REGIONS = 4;
    private static final int LEAD_MAX = 64;

    private final FileStore files;
    private final PageFile file;
    private final BlockMap map;
    private final DiskWrites writes;
    private final int blockBytes;
    private final int regionBlocks;
    private final int stepBlocks;
    private final ValueSpace values;
    private final NewSpace newSpace;
    private long expectedGrowth;
    private int usedAtBegin;
    private int takenInRun;
    /** Steps kept ready while the store grows: as many as it used between the last two checkpoints. */
    private int lead = 1;

    private int valueLeadMin;
    private boolean nearEnd;
    private boolean onlyRemovals;
    private volatile int stepsWanted;
    private volatile boolean growsForPages;
    /** Whether the last attempt to grow ahead of need failed for lack of space. */
    private volatile boolean wasRefused;

    /** Guarded by this object's monitor, which the node thread takes only to close the store. */
    private boolean isClosed;

    FileSpace(FileStore files, PageFile file, BlockMap map, ValueSpace values, DiskWrites writes) {
        this.files = files;
        this.file = file;
        this.map = map;
        this.values = values;
        this.writes = writes;
        blockBytes = file.meta().blockBytes;
        regionBlocks = file.meta().regionBytes / blockBytes;
        stepBlocks = file.stepBlocks();
        newSpace = new NewSpace(file);
    }

    long expectedGrowth() {
        return expectedGrowth;
    }

    void expectGrowth(long bytes) {
        expectedGrowth = Math.min(bytes, file.length()); // the estimate only prevents truncation
    }

    /** Keeps several regions ready for values, where no checkpoint measures how fast the store grows. */
    void expectManyValues() {
        valueLeadMin = LEAD_MAX; // well above the put headroom, which values may not take
    }

    /** Called for each allocation. */
    void noteAllocated(int block, int count, boolean isForPages) {
        if (isForPages) {
            newSpace.onAllocated(block + count);
        }
        int ahead = isForPages ? lead : Math.max(lead, valueLeadMin);
        int wanted = (count > regionBlocks ? block + count - 1 : block) / stepBlocks + 1 + ahead;
        if (wanted > map.capacity() / stepBlocks) {
            nearEnd = true;
            if (stepsWanted < wanted) {
                growsForPages = isForPages;
                stepsWanted = wanted;
            }
        }
    }

    /**
     * The number of steps that the file should have: those in use, expected growth and the put headroom. Without the
     * headroom, the first put after each checkpoint of an idle store would wait for the file to grow.
     */
    int stepsToKeep() {
        int used = (map.usedEnd() + stepBlocks - 1) / stepBlocks;
        long available = map.usedCount() + takenInRun + regionBlocks / 8L + putHeadroom();
        int likely = (int) ((available + stepBlocks - 1) / stepBlocks);
        long neededSoon = map.usedCount() + (expectedGrowth - values.freeBytes()) / blockBytes;
        int uncut = (int) Math.min(map.capacity(), Math.max(0, neededSoon)) / stepBlocks;
        return Math.max(Math.max(likely, uncut), nearEnd ? used + lead : used);
    }

    /** Called when a checkpoint begins, with the number of steps that the file should have. */
    void noteBegin(int steps) {
        stepsWanted = steps;
        nearEnd = false;
        newSpace.onFileEndsAt(steps * stepBlocks);
        int used = map.usedCount();
        lead = Math.max(1, Math.min(LEAD_MAX, (used - usedAtBegin) / stepBlocks));
        usedAtBegin = used;
    }

    /** A checkpoint completes; nothing has been released yet. */
    void noteComplete() {
        takenInRun = Math.max(0, map.usedCount() - usedAtBegin);
    }

    /** Asks for a file of this many steps; false if the disk is too full to expect that. */
    boolean requestSteps(int steps, boolean isForPages) {
        if (wasRefused || !canGrow(0)) {
            return false;
        }
        if (stepsWanted < steps) {
            growsForPages = isForPages;
            stepsWanted = steps;
        }
        return true;
    }

    synchronized void close() {
        isClosed = true;
    }

    /** Any thread: whether {@link #growAhead()} has something to do. */
    boolean wantsToGrow() {
        return stepsWanted > file.stepCount() || newSpace.isBehind();
    }

    /**
     * Grows the file by one step, or prepares a piece of the new space; any thread. A full disk is not an error, since
     * the space is not needed yet.
     */
    synchronized boolean growAhead() {
        int steps = file.stepCount();
        if (isClosed) {
            return false;
        }
        if (stepsWanted <= steps) {
            return newSpace.prepareNext();
        }
        try {
            growTo(steps + 1);
            if (growsForPages) {
                newSpace.onAdded(steps * stepBlocks, file.stepCount() * stepBlocks);
            }
            return true;
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.NO_SPACE) {
                throw e;
            }
            wasRefused = true;
            stepsWanted = 0;
            return false;
        }
    }

    /** Any thread. */
    void growTo(int steps) {
        writes.add(DiskWrites.Cause.PREALLOCATION, file.growTo(steps));
        wasRefused = false;
    }

    /** Blocks that only removals and checkpoints may take. */
    int putHeadroom() {
        return removeHeadroom() + (onlyRemovals ? 0 : Math.min(map.capacity() / 32, 64 * Long.SIZE));
    }

    /** While on, puts only record removals and may use the headroom reserved for removals. */
    void onlyRemovals(boolean on) {
        onlyRemovals = on;
    }

    boolean isOnlyRemovals() {
        return onlyRemovals;
    }

    /** Blocks that only checkpoints may take, for their free maps. */
    int removeHeadroom() {
        int listBytes = values.regionCount() == 0 ? 0 : map.capacity() / regionBlocks * Long.BYTES;
        int freeMapBlocks = ((map.capacity() + regionBlocks) / Byte.SIZE + listBytes + blockBytes - 1) / blockBytes;
        return 4 * (freeMapBlocks + values.regionCount() * values.mapBlocks());
    }

    /**
     * Whether the free blocks are certain to suffice. {@code words}: groups of 64 blocks that pages may take at most.
     */
    boolean hasSpace(long words, int runBlocks, int headroom) {
        return map.freeWordCount() >= words
                && map.freeCount() >= words * Long.SIZE + headroom
                && (runBlocks <= Long.SIZE || map.find(Math.min(runBlocks, regionBlocks)) >= 0)
                && (runBlocks <= regionBlocks || map.find(runBlocks) >= 0);
    }

    /** Bytes that the file can surely grow by, in whole regions. */
    long bytesToGrow() {
        long regionBytes = (long) regionBlocks * blockBytes;
        return files.freeBytes() / regionBytes * regionBytes;
    }

    /** Whether the disk has space for {@code words} more groups of 64 blocks, plus a margin. */
    boolean canGrow(long words) {
        long regionBytes = (long) regionBlocks * blockBytes;
        return files.freeBytes() > words * Long.SIZE * blockBytes + DISK_FREE_REGIONS * regionBytes;
    }

    boolean hasFreeDisk(int regions) {
        return files.freeBytes() > (long) regions * regionBlocks * blockBytes;
    }
}
