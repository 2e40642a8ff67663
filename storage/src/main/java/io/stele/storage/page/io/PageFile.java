package io.stele.storage.page.io;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.MappedRegion;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import io.stele.storage.page.layout.MetaPage;
import io.stele.storage.page.layout.PageDescriptor;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The mapped file. Other threads may grow and truncate it concurrently with the node thread. The slow part of
 * both is done under a lock that the node thread takes only when it has run out of blocks; this object's monitor guards
 * the tables and is never held for long.
 *
 * <p>Truncation has two phases, because the new root must be durable before the file becomes shorter: the node thread
 * retires steps, the checkpoint thread truncates them. Steps that are needed in between are adopted again.
 *
 * <pre>
 *   regions  |       0       |       1       |       2       |     mapped as a whole; what fits into one lies in one
 *   steps    | | | | | | | | | | | | | | | | | | | | |             the file ends with any of these
 * </pre>
 *
 * <p>A partly truncated region stays mapped, and its truncated part is not accessed until the file grows again. A new
 * region is reserved in full before it is mapped, and the next checkpoint truncates the excess.
 *
 * <p>A value that is longer than a region is read through a window: a second mapping that begins with the value's first
 * region. So it is contiguous in memory like any other, and is never copied to be read.
 */
public final class PageFile implements AutoCloseable {
    private static final String DRAFT_SUFFIX = ".new";
    private static final int STEPS_PER_REGION_MAX = 8;

    private final StoredFile file;
    private final Object lengthLock = new Object();
    private final int regionBytes;
    private final int regionBlocks;
    private final int stepBytes;
    private final int stepsPerRegion;
    private final boolean toWrite;
    private final MetaPage meta;
    /** Replaced under the monitor, and never changed. */
    private volatile MappedRegion[] regions = new MappedRegion[0];

    private UnsafeBuffer[] buffers = new UnsafeBuffer[0];
    /** Windows by first region, the longest last. A shorter one stays, because a reader may still be using it. */
    private final TreeMap<Integer, ArrayDeque<MappedRegion>> windows = new TreeMap<>();

    /** Steps that may be adopted, and those of them that are in use. */
    private int presentSteps;

    private int retiredFrom;
    private volatile int stepCount;
    private volatile boolean isCold;

    /** Held while a write-back starts, so that no root is written before its failure is known. Guards these two. */
    private final Object writeBackLock = new Object();

    private StorageException writeBackFailure;
    private boolean isClosed;

    private PageFile(StoredFile file, MetaPage meta, boolean toWrite) {
        this.file = file;
        this.meta = meta;
        this.toWrite = toWrite;
        this.regionBytes = meta.regionBytes;
        this.regionBlocks = meta.regionBytes / meta.blockBytes;
        this.stepBytes = stepBytes(meta.regionBytes, meta.blockBytes);
        this.stepsPerRegion = regionBytes / stepBytes;
        try {
            if (toWrite) {
                file.expectRandomReads();
                fillLastRegion();
            }
            mapTo((int) (file.length() / stepBytes));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Creates the file of an empty store, under a temporary name until it is complete. */
    public static void create(FileStore files, String name, int blockBytes, int regionBytes) {
        String draft = name + DRAFT_SUFFIX;
        if (files.exists(draft)) {
            files.delete(draft);
        }
        try (StoredFile file = files.create(draft, regionBytes)) {
            MetaPage meta = new MetaPage();
            meta.blockBytes = blockBytes;
            meta.regionBytes = regionBytes;
            meta.fileBlocks = regionBytes / blockBytes;
            meta.usedBlocks = PageDescriptor.META_AREA_BYTES / blockBytes;
            meta.write(file);
            file.sync();
        }
        files.rename(draft, name);
    }

    /** Opens a file. Without {@code toWrite} the file is not modified. */
    public static PageFile open(FileStore files, String name, boolean toWrite) {
        StoredFile file = files.open(name);
        try {
            MetaPage meta = MetaPage.readNewest(file);
            if (meta == null) {
                throw new StorageException(
                        StorageException.Kind.CORRUPT, "file '" + name + "' has no valid root in any of its slots");
            }
            if (file.length() < PageDescriptor.META_AREA_BYTES) {
                throw new StorageException(
                        StorageException.Kind.CORRUPT,
                        "file '" + name + "' is truncated to " + file.length() + " bytes");
            }
            if (toWrite) {
                settle(file, meta);
            }
            return new PageFile(file, meta, toWrite);
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /**
     * Rewrites and syncs the root, which may exist only in the page cache: after a crash between write and sync, or
     * after a failed sync that left it marked clean. It must be durable before the previous root's pages are reused and
     * the WAL is released. The pages it refers to were synced before it was first written. Space beyond the root's
     * recorded end is truncated, since it is unused and may be a hole left by a crash.
     */
    private static void settle(StoredFile file, MetaPage meta) {
        meta.write(file);
        try (MappedRegion roots = file.map(0, PageDescriptor.META_AREA_BYTES)) {
            roots.sync(0, PageDescriptor.META_AREA_BYTES); // a full sync could be slow after a crash
        }
        long end = meta.fileBlocks * (long) meta.blockBytes;
        if (file.length() > end) {
            file.truncate(end);
        }
    }

    /** The unit by which the file grows and shrinks, a multiple of 64 blocks. */
    static int stepBytes(int regionBytes, int blockBytes) {
        return Math.max(regionBytes / STEPS_PER_REGION_MAX, Long.SIZE * blockBytes);
    }

    private void fillLastRegion() {
        long end = (file.length() + regionBytes - 1) / regionBytes * regionBytes;
        if (end == file.length()) {
            return;
        }
        try {
            file.extend(end);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.NO_SPACE) {
                throw e;
            }
        }
    }

    /** The root that the file was opened with. */
    public MetaPage meta() {
        return meta;
    }

    public String name() {
        return file.name();
    }

    public long length() {
        return (long) stepCount * stepBytes;
    }

    /** Blocks of a step. */
    public int stepBlocks() {
        return regionBlocks / stepsPerRegion;
    }

    /** Steps that are there and not retired. */
    public int stepCount() {
        return stepCount;
    }

    /** The regions that the steps lie in. */
    public synchronized UnsafeBuffer[] buffers() {
        return Arrays.copyOf(buffers, regionsOf(retiredFrom));
    }

    /**
     * A mapping of at least {@code length} bytes from the start of a region on, all of which are in use. Any thread.
     */
    public synchronized DirectBuffer window(int region, int length) {
        ArrayDeque<MappedRegion> mapped = windows.computeIfAbsent(region, first -> new ArrayDeque<>());
        if (mapped.isEmpty() || mapped.getLast().length() < length) {
            mapped.add(file.map((long) region * regionBytes, (length + stepBytes - 1) / stepBytes * stepBytes));
        }
        return mapped.getLast().buffer();
    }

    private synchronized void closeWindowsFrom(int region) {
        SortedMap<Integer, ArrayDeque<MappedRegion>> unused = windows.tailMap(region);
        unused.values().forEach(CloseHelper::closeAll);
        unused.clear();
    }

    /**
     * Makes at least this many steps available; a checkpoint must sync them before its root covers them. May be slow.
     * Returns the bytes of zeros that it wrote.
     */
    public long growTo(int steps) {
        if (adoptRetired(steps)) {
            return 0;
        }
        long written = 0;
        synchronized (lengthLock) {
            if (!adoptRetired(steps)) {
                int newSteps = regionsOf(steps) > regions.length ? regionsOf(steps) * stepsPerRegion : steps;
                long newLength = (long) newSteps * stepBytes;
                long length = file.length();
                if (length < newLength) {
                    written = file.reserve(newLength);
                }
                try {
                    mapTo(newSteps);
                } catch (StorageException e) { // undo the growth, or the next start hits the mapping limit too
                    if (length < newLength) {
                        file.truncate(length);
                    }
                    throw e;
                }
            }
        }
        return written;
    }

    private int regionsOf(int steps) {
        return (steps + stepsPerRegion - 1) / stepsPerRegion;
    }

    private synchronized boolean adoptRetired(int steps) {
        int adopted = Math.min(steps, presentSteps);
        if (adopted > retiredFrom) {
            retiredFrom = adopted;
            stepCount = adopted;
        }
        return adopted == steps;
    }

    /** From now on only the first {@code steps} are in use; the others wait for {@link #cutRetired}. */
    public synchronized void retire(int steps) {
        retiredFrom = Math.min(retiredFrom, steps);
        stepCount = retiredFrom;
    }

    /**
     * Truncates one retired step; returns whether more remain. The caller pauses between calls, because a truncation
     * blocks the first store to any page of the file, and takes milliseconds for a few megabytes on a file system that
     * discards freed blocks.
     */
    public boolean cutRetired() {
        synchronized (lengthLock) {
            MappedRegion[] retired;
            int steps;
            boolean isLast;
            synchronized (this) {
                steps = Math.max(retiredFrom, presentSteps - 1);
                isLast = steps == retiredFrom;
                presentSteps = steps;
                int kept = regionsOf(steps);
                retired = Arrays.copyOfRange(regions, kept, regions.length);
                regions = Arrays.copyOf(regions, kept);
                buffers = Arrays.copyOf(buffers, kept);
            }
            closeWindowsFrom(regionsOf(steps));
            long newLength = (long) steps * stepBytes;
            for (MappedRegion region : retired) {
                region.close();
            }
            if (file.length() > newLength) {
                file.truncate(newLength);
            }
            return !isLast;
        }
    }

    /** See {@link StoredFile#expectGrowth}. */
    public void expectGrowth() {
        file.expectGrowth();
    }

    /** See {@link StoredFile#isReadable}. */
    public boolean isReadable(int block, int length) {
        return file.isReadable((long) block * meta.blockBytes, length);
    }

    public boolean isReadableAt(long position, int length) {
        return file.isReadable(position, length);
    }

    /** See {@link StoredFile#readFully}. */
    public boolean readFully(long position, ByteBuffer target) {
        return file.readFully(position, target);
    }

    /** See {@link PageCachePolicy}. Any thread. */
    boolean isCold() {
        return isCold;
    }

    void cold(boolean value) {
        isCold = value;
    }

    /** See {@link StoredFile#blockingReads}. */
    public long blockingReads() {
        return file.blockingReads();
    }

    /** See {@link StoredFile#load}. */
    public boolean load(long position, ByteBuffer target) {
        return file.load(position, target);
    }

    /** See {@link StoredFile#loadDirect}. */
    public boolean loadDirect(long position, ByteBuffer target) {
        return file.loadDirect(position, target);
    }

    /** Whether blocks that lie in the file can be used without waiting for the disk. */
    public boolean isCached(int block, int count) {
        for (int at = block, end = block + count; at < end; ) {
            MappedRegion region = regions[at / regionBlocks];
            int inRegion = Math.min(end - at, regionBlocks - at % regionBlocks);
            if (!region.isCached(at % regionBlocks * meta.blockBytes, inRegion * meta.blockBytes)) {
                return false;
            }
            at += inRegion;
        }
        return true;
    }

    public boolean isCachedAt(long position, int length) {
        int block = (int) (position / meta.blockBytes);
        return isCached(block, (int) ((position + length - 1) / meta.blockBytes) + 1 - block);
    }

    /** The mapping of a region that is in use. Any thread. */
    public DirectBuffer buffer(int region) {
        return regions[region].buffer();
    }

    /** See {@link StoredFile#prefetch}. */
    public void prefetch(int block, int length) {
        file.prefetch((long) block * meta.blockBytes, length);
    }

    public void prefetchAt(long position, int length) {
        file.prefetch(position, length);
    }

    /** See {@link StoredFile#evict}. */
    synchronized void evict(int region) {
        file.evict(regions[region]);
    }

    /** Writes by position; a {@link #sync} of the blocks makes it durable. */
    void write(long position, ByteBuffer source) {
        file.write(position, source);
    }

    /** See {@link StoredFile#startWriteBack}. Does nothing once the file is closed. */
    void startWriteBack(long position, long length) {
        synchronized (writeBackLock) {
            try {
                if (!isClosed) {
                    file.startWriteBack(position, Math.toIntExact(length));
                }
            } catch (StorageException e) {
                writeBackFailure = new StorageException(StorageException.Kind.IO, e.getMessage(), e);
                throw writeBackFailure;
            }
        }
    }

    /** Throws after a failed write-back, which may have lost pages that a later sync takes for clean. */
    public void write(MetaPage root) {
        synchronized (writeBackLock) {
            if (writeBackFailure != null) {
                throw new StorageException(writeBackFailure.kind(), writeBackFailure.getMessage(), writeBackFailure);
            }
        }
        root.write(file);
    }

    /** Makes blocks of one region durable. */
    public void sync(int block, int count) {
        MappedRegion region;
        synchronized (this) {
            region = regions[block / regionBlocks];
        }
        int blockBytes = regionBytes / regionBlocks;
        region.sync(block % regionBlocks * blockBytes, count * blockBytes);
    }

    /** Makes a range durable that may span regions, in one call. */
    public void syncRange(long position, int length) {
        try (MappedRegion range = file.map(position, length)) {
            range.sync(0, length);
        }
    }

    public void syncAll() {
        file.sync();
    }

    /** Makes the roots durable that were written. */
    public void syncRoots() {
        MappedRegion region;
        synchronized (this) {
            region = regions[0];
        }
        region.sync(0, PageDescriptor.META_AREA_BYTES);
    }

    @Override
    public void close() {
        synchronized (writeBackLock) {
            isClosed = true;
        }
        unmapAndClose();
    }

    private synchronized void unmapAndClose() {
        RuntimeException first = null;
        for (MappedRegion region : regions) {
            try {
                region.close();
            } catch (RuntimeException e) {
                first = first == null ? e : first;
            }
        }
        regions = new MappedRegion[0];
        closeWindowsFrom(0);
        file.close();
        if (first != null) {
            throw first;
        }
    }

    private synchronized void mapTo(int steps) {
        int regionCount = regionsOf(steps);
        if ((long) regionCount * regionBlocks > Integer.MAX_VALUE) {
            throw new StorageException(
                    StorageException.Kind.NO_SPACE, "file '" + name() + "' has reached its maximum size");
        }
        int from = regions.length;
        MappedRegion[] newRegions = Arrays.copyOf(regions, regionCount);
        UnsafeBuffer[] newBuffers = Arrays.copyOf(buffers, regionCount);
        for (int i = from; i < regionCount; i++) {
            long position = (long) i * regionBytes;
            int present = (int) Math.min(regionBytes, (long) steps * stepBytes - position);
            newRegions[i] = toWrite ? file.mapAhead(position, regionBytes) : file.map(position, present);
            newBuffers[i] = new UnsafeBuffer(newRegions[i].buffer());
        }
        regions = newRegions;
        buffers = newBuffers;
        presentSteps = steps;
        retiredFrom = steps;
        stepCount = steps;
    }
}
