package io.stele.storage.file.sim;

import io.stele.storage.file.FileNames;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StorageException.Kind;
import io.stele.storage.file.StoredFile;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/**
 * A deterministic disk in memory, under a {@link SimFileStore}. It outlives the node that uses it.
 *
 * <p>Each file has a cache image, which reads, writes and mappings see, and a durable image. {@link #crash} loses
 * power: every 512-byte sector in which the two differ independently keeps its old content, its new content, or a
 * mixture of their 8-byte words. Directory changes are durable on return, so only a crash inside such a call leaves
 * either state. {@link #kill} ends the process only: the page cache survives.
 *
 * <p>Stores through a mapping are invisible until the next call or crash; dirty sectors are found then by comparing the
 * images. All faults come from the {@link FaultPlan} and from the seeds: the same calls give the same disk.
 */
public final class SimDisk {
    static final int SECTOR_LENGTH = 512;

    private final TreeMap<String, SimImage> files = new TreeMap<>();
    private FaultPlan plan = FaultPlan.NONE;
    private long blockingReads;
    private long cacheQueries;
    private int loadsToFail;
    private long quota = Long.MAX_VALUE;
    private long callCount;
    private long totalCallCount;
    private long syncCount;
    private SimFileStore mounted;
    private boolean down;
    private SplittableRandom random = new SplittableRandom(1);

    /** Opens the directory for a node; fails while another node has it open. */
    public synchronized FileStore mount() {
        if (mounted != null) {
            throw new StorageException(Kind.FOREIGN, "the simulated directory is in use");
        }
        if (down) {
            throw new IllegalStateException("after a SimCrash comes crash(seed) or kill(), then mount()");
        }
        mounted = new SimFileStore(this);
        return mounted;
    }

    /** Sets the fault plan for future calls. */
    public synchronized SimDisk plan(FaultPlan newPlan) {
        plan = newPlan;
        return this;
    }

    /** Limits the bytes of all files together. */
    public synchronized SimDisk quota(long bytes) {
        quota = bytes;
        return this;
    }

    /** Whether there is a limit. */
    public synchronized boolean isLimited() {
        return quota != Long.MAX_VALUE;
    }

    /** Reseeds the random part of faults, such as how far a call got before a power failure. */
    public synchronized SimDisk seed(long seed) {
        random = new SplittableRandom(seed);
        return this;
    }

    /** Disk calls since the last {@link #resetCallCount()}. */
    public synchronized long callCount() {
        return callCount;
    }

    public synchronized void resetCallCount() {
        callCount = 0;
    }

    /** Successful syncs of files since the disk was made. */
    public synchronized long syncCount() {
        return syncCount;
    }

    public synchronized long usedBytes() {
        long used = 0;
        for (SimImage image : files.values()) {
            used += image.length();
        }
        return used;
    }

    /**
     * Simulates a power failure. Open files and mappings become unusable; the next {@link #mount} sees what survived.
     */
    public synchronized void crash(long seed) {
        random = new SplittableRandom(seed);
        for (SimImage image : files.values()) {
            image.crash(random);
        }
        unmount();
    }

    /** Kills the process. The page cache survives, so no write is lost. */
    public synchronized void kill() {
        for (SimImage image : files.values()) {
            image.kill();
        }
        unmount();
    }

    private void unmount() {
        mounted = null;
        down = false;
        plan = FaultPlan.NONE;
    }

    /** Injects bit rot: permanently inverts one bit, on the disk and in the cache. */
    public synchronized void flipBit(String name, long position, int bit) {
        image(name).flipBit((int) position, bit);
    }

    /** Injects a misdirected write: copies one sector over another. */
    public synchronized void copySector(String name, long fromPosition, long toPosition) {
        image(name).copySector((int) fromPosition, (int) toPosition);
    }

    /** Makes a sector unreadable until it is overwritten in full. */
    public synchronized void wearOut(String name, long position) {
        image(name).wearOut((int) position);
    }

    /** The file's content as a reader sees it now. */
    public synchronized byte[] bytes(String name) {
        return image(name).bytes();
    }

    /** The file's synced content, which survives any power cut. */
    public synchronized byte[] durableBytes(String name) {
        return image(name).durableBytes();
    }

    /**
     * Whether a range of mapped memory is on the disk as it is in memory: no power cut can take it away. False for
     * memory that is no mapping of this disk.
     */
    public synchronized boolean isDurable(DirectBuffer memory, int offset, int length) {
        for (SimImage image : files.values()) {
            if (image.isMapped(memory.byteArray())) {
                return image.isDurable(memory, offset, length);
            }
        }
        return false;
    }

    /** Replaces a file's bytes, durably; makes the file if there is none. For planting damage. */
    public synchronized void replace(String name, byte[] bytes) {
        files.put(name, new SimImage(bytes.clone()));
    }

    /** Deletes a file to simulate its loss. */
    public synchronized void lose(String name) {
        files.remove(name);
    }

    public synchronized List<String> names() {
        return new ArrayList<>(files.keySet());
    }

    /** An independent disk with the same files, as a reader would see them now. */
    public synchronized SimDisk copy() {
        SimDisk copy = new SimDisk();
        files.forEach((name, image) -> copy.files.put(name, image.copy()));
        copy.quota = quota;
        return copy;
    }

    /** Replaces all files by copies of another disk's. No node may have this disk open. */
    public synchronized void restore(SimDisk source) {
        if (mounted != null) {
            throw new IllegalStateException("the simulated directory is in use");
        }
        SimDisk copy = source.copy();
        files.clear();
        files.putAll(copy.files);
    }

    // SimFileStore calls the following methods with this disk locked.

    boolean holds(SimFileStore store) {
        return mounted == store;
    }

    void release(SimFileStore store) {
        if (mounted == store) {
            mounted = null;
        }
    }

    DiskFault nextFault(DiskOperation operation, String name) {
        callCount++;
        totalCallCount++;
        return plan.onCall(callCount, operation, name);
    }

    SimCrash die(DiskOperation operation, String name) {
        mounted = null;
        down = true;
        return new SimCrash("crash at call " + callCount + ", " + operation + " " + name);
    }

    /** The PRNG for a fault; depends only on the last crash and the number of calls. */
    SplittableRandom faultRandom() {
        return new SplittableRandom(random.split().nextLong() ^ totalCallCount);
    }

    SimImage image(String name) {
        SimImage image = files.get(name);
        if (image == null) {
            throw new StorageException(Kind.IO, name + ": no such file");
        }
        return image;
    }

    boolean exists(String name) {
        checkName(name);
        return files.containsKey(name);
    }

    SimImage create(String name, long length) {
        checkName(name);
        if (files.containsKey(name)) {
            throw new StorageException(Kind.IO, "file exists already: " + name);
        }
        allocate(length);
        SimImage image = new SimImage(new byte[Math.toIntExact(length)]);
        files.put(name, image);
        return image;
    }

    SimImage rename(String from, String to) {
        checkName(to);
        SimImage image = image(from);
        files.remove(from);
        files.put(to, image);
        return image;
    }

    SimImage delete(String name) {
        SimImage image = image(name);
        files.remove(name);
        return image;
    }

    void allocate(long bytes) {
        if (bytes > freeBytes()) {
            throw new StorageException(Kind.NO_SPACE, "No space left on the simulated disk");
        }
    }

    long freeBytes() {
        return Math.max(0, quota - usedBytes());
    }

    void countSync() {
        syncCount++;
    }

    private static void checkName(String name) {
        if (!FileNames.valid(name)) {
            throw new IllegalArgumentException("not a name for a stored file: " + name);
        }
    }

    /**
     * Drops about this share of each file from the page cache. Page faults are not simulated, so this also counts as
     * the blocking read by which a node notices.
     */
    public synchronized void evict(long seed, double share) {
        SplittableRandom choice = new SplittableRandom(seed);
        int runSectors = 1 << choice.nextInt(5);
        files.values().forEach(image -> image.evict(choice, share, runSectors));
        blockingReads++;
    }

    /** Makes the next reads of the reader threads fail, as a passing fault would. */
    public synchronized void failLoads(int count) {
        loadsToFail = count;
    }

    /** Evictions, and system calls other than {@link StoredFile#load} that read uncached sectors. */
    public synchronized long blockingReads() {
        return blockingReads;
    }

    /** The calls that would be {@code mincore} on a real disk. */
    public synchronized long cacheQueries() {
        return cacheQueries;
    }

    void onCacheQuery() {
        cacheQueries++;
    }

    void onBlockingRead() {
        blockingReads++;
    }

    boolean failsLoad() {
        loadsToFail = Math.max(-1, loadsToFail - 1);
        return loadsToFail >= 0;
    }
}
