package io.stele.storage.page.io;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.Executor;

/**
 * Everything that depends on whether the page file is in the kernel's page cache. The store turns cold when the node
 * thread has had to wait for the disk. Operations then get a {@code DryRun} first, and free blocks are overwritten
 * instead of read. It is warm again once dry runs have found {@link #HITS_UNTIL_WARM} blocks in a row cached. Node
 * thread.
 */
public final class PageCachePolicy {
    /** The reads that run at once, and so the reader threads that are needed. */
    public static final int READS_MAX = 32;

    /** Looking up this many cached blocks takes about as long as a few disk reads. */
    public static final int HITS_UNTIL_WARM = 20_000;

    /**
     * The time that the node thread spends in duty cycles between two samples, and so the longest that it waits for the
     * disk before a further read gets a dry run. A sample is a system call, and a sleeping thread has nothing to
     * report.
     */
    public static final long SAMPLE_INTERVAL_NS = 5_000_000;

    /** A sample is also taken this long after the last one, without an operation that needs it. */
    private static final long SAMPLE_INTERVAL_NS_MAX = 250_000_000;

    private static final long REPORTED_COLD_NS = 1_000_000_000;

    /** The kernel evicts the pages that were used longest ago, so one that was used this recently is still cached. */
    private static final long GENERATION_NS = 500_000_000;

    /** As many as there can be leaves whose entries have remembered places. */
    private static final int CACHED_PAGES_MAX = 16 * 1024;

    /** Short, because the length of a write sets the size of its folios, and a store dirties a whole folio. */
    private static final int ZEROS_BYTES = 8 * 1024;

    private final PageFile file;
    private final int blockBytes;
    private final int regionBlocks;
    /**
     * Not written since the file was opened, or since the store was last cold. Such a block may not be cached, and the
     * disk may be unable to read it.
     */
    private final BitSet untouched = new BitSet();
    /** Regions that held values. Their folios are too large for pages. */
    private final BitSet formerValueRegions = new BitSet();

    private final BitSet evicted = new BitSet();
    private final DiskReadQueue reads;
    private final ScanBuffers scanBuffers = new ScanBuffers();
    /** Pages that a dry run has found cached, each with its generation. Saves system calls for busy pages. */
    private final long[] cachedPages = new long[CACHED_PAGES_MAX];

    private ByteBuffer zeros;
    private long generation = 1;
    private long generationNs;
    private long cycleNs;
    private long cycleActiveNs;
    private long sampledNs;
    private long sampledActiveNs;
    private long blockingReads;
    private long missedNs;
    private int hitsLeft;

    public PageCachePolicy(PageFile file) {
        this.file = file;
        reads = new DiskReadQueue(file);
        blockBytes = file.meta().blockBytes;
        regionBlocks = file.meta().regionBytes / blockBytes;
        markAllUntouched();
    }

    /** Sets the reader threads. A store without them is never cold: its callers wait for the disk themselves. */
    public void readers(Executor readers) {
        reads.readers(readers);
    }

    /**
     * Call at the start of each duty cycle. Ends the waits whose reads have ended.
     *
     * @param activeNs the time on a clock that stands still between duty cycles
     */
    public void poll(long nowNs, long activeNs) {
        cycleNs = nowNs;
        cycleActiveNs = activeNs;
        if (Math.abs(nowNs - generationNs) >= GENERATION_NS) {
            generationNs = nowNs;
            generation++;
        }
        if (Math.abs(nowNs - sampledNs) >= SAMPLE_INTERVAL_NS_MAX) {
            sample();
        }
        if (!reads.isEmpty()) {
            reads.collect();
        }
    }

    /** Like {@link #sample}, but not again within the interval. */
    public boolean sampleIfDue() {
        return Math.abs(cycleActiveNs - sampledActiveNs) >= SAMPLE_INTERVAL_NS ? sample() : isCold();
    }

    /** Ends all waits. Call it before closing a store whose waiting operations continue. */
    public void abandonReads() {
        reads.abandon();
    }

    /** Whether operations get a dry run first; any thread. */
    public boolean isCold() {
        return file.isCold();
    }

    /** Whether an operation has needed the disk within the last second. */
    public boolean hasMissedLately() {
        return isCold() && cycleNs - missedNs < REPORTED_COLD_NS;
    }

    /** Whether reads are queued or running. */
    public boolean isReading() {
        return !reads.isEmpty();
    }

    /** The reads that were handed to reader threads since the store was opened. */
    public long readCount() {
        return reads.readCount();
    }

    public ScanBuffers scanBuffers() {
        return scanBuffers;
    }

    public DiskReadQueue reads() {
        return reads;
    }

    /** Turns cold if this thread has waited for the disk since the last sample; returns whether the store is cold. */
    public boolean sample() {
        sampledNs = cycleNs;
        sampledActiveNs = cycleActiveNs;
        long count = reads.hasReaders() ? file.blockingReads() : 0;
        if (count != blockingReads) {
            blockingReads = count;
            onWaited();
        }
        return isCold();
    }

    /** A thread that uses the mapping has waited for the disk. */
    public void onWaited() {
        if (reads.hasReaders()) {
            generation++;
            onMiss();
        }
    }

    public void onMiss() {
        hitsLeft = HITS_UNTIL_WARM;
        missedNs = cycleNs;
        file.cold(true);
    }

    public void onHit() {
        if (hitsLeft > 0 && --hitsLeft == 0) {
            file.cold(false);
            markAllUntouched(); // dry runs see only blocks in use, so they say nothing about the free ones
        }
    }

    private void markAllUntouched() {
        untouched.set(0, file.stepCount() * file.stepBlocks());
    }

    public long generation() {
        return generation;
    }

    /** Whether {@link #onCached} was called for the page lately, and the node has not waited for the disk since. */
    public boolean wasCached(int block) {
        return cachedPages[block % CACHED_PAGES_MAX] == (generation << Integer.SIZE | block);
    }

    public void onCached(int block) {
        cachedPages[block % CACHED_PAGES_MAX] = generation << Integer.SIZE | block;
    }

    /** The file has grown. A store to reserved space counts as a wait for the disk, and would make the store cold. */
    public void onAdded(int block, int count) {
        untouched.set(block, block + count, !file.isCached(block, count));
    }

    public void onValuesLeft(int region) {
        formerValueRegions.set(region);
    }

    /**
     * Must precede the first store through the mapping to blocks that were free. Such a store reads the block first,
     * which waits for the disk if it is not cached, and ends the process if it is unreadable. Writing zeros over the
     * block avoids the read.
     */
    public void prepareForStores(int block, int count) {
        int region = block / regionBlocks;
        if (formerValueRegions.get(region)) {
            formerValueRegions.clear(region);
            file.evict(region);
            evicted.set(region * regionBlocks, (region + 1) * regionBlocks);
        }
        int group = block & -Long.SIZE; // one system call for 64 blocks; the file ends with a whole group
        if (untouched.get(block) && file.isCached(group, Long.SIZE)) {
            untouched.clear(group, group + Long.SIZE);
        }
        boolean isUntouched = take(untouched, block, count);
        if (take(evicted, block, count) || ((isUntouched || isCold()) && !file.isCached(block, count))) {
            overwrite(block, count);
        }
    }

    /** Clears the blocks' bits; whether any was set. */
    private static boolean take(BitSet blocks, int block, int count) {
        boolean isSet = false;
        for (int i = block; i < block + count && !isSet; i++) {
            isSet = blocks.get(i);
        }
        if (isSet) {
            blocks.clear(block, block + count);
        }
        return isSet;
    }

    private void overwrite(int block, int count) {
        if (zeros == null) {
            zeros = ByteBuffer.allocateDirect(ZEROS_BYTES);
        }
        long end = (long) (block + count) * blockBytes;
        for (long position = (long) block * blockBytes; position < end; position += ZEROS_BYTES) {
            file.write(position, zeros.clear().limit((int) Math.min(ZEROS_BYTES, end - position)));
        }
    }
}
