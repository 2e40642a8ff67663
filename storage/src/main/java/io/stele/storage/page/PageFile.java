package io.stele.storage.page;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.MappedRegion;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The mapped file. Growing and cutting may be done by the checkpoint thread beside the node thread. The slow part of
 * both is done under a lock that the node thread takes only when it has run out of blocks; this object's monitor
 * guards the tables and is never held for long.
 *
 * <p>Cutting has two steps, because the new root must be durable before the file becomes shorter: the node thread
 * retires steps, the checkpoint thread cuts them. Steps wanted back in between are simply adopted again.
 *
 * <pre>
 *   regions  |       0       |       1       |       2       |     mapped as a whole; what fits into one lies in one
 *   steps    | | | | | | | | | | | | | | | | | | | | |             the file ends with any of these
 * </pre>
 *
 * A region whose end has been cut stays mapped, and what is cut of it is not touched; when the file grows again it is
 * there. A new region is reserved as a whole before it is mapped, and cut to measure by the next checkpoint.
 *
 * <p>A value that is longer than a region is read through a window: a second mapping that begins with the value's first
 * region. So it is contiguous in memory like any other, and is never copied to be read.
 */
final class PageFile implements AutoCloseable {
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
    private MappedRegion[] regions = new MappedRegion[0];
    private UnsafeBuffer[] buffers = new UnsafeBuffer[0];
    /** By their first region, the longest last. A shorter one stays, because a reader may still be using it. */
    private final TreeMap<Integer, ArrayDeque<MappedRegion>> windows = new TreeMap<>();

    /** Steps that may be adopted, and those of them that are in use. */
    private int presentSteps;

    private int retiredFrom;
    private volatile int stepCount;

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

    /** Creates an empty store's file; it gets its name only when it is whole. */
    static void create(FileStore files, PageStoreContext context) {
        String draft = context.fileName() + DRAFT_SUFFIX;
        if (files.exists(draft)) {
            files.delete(draft);
        }
        try (StoredFile file = files.create(draft, context.regionBytes())) {
            MetaPage meta = new MetaPage();
            meta.blockBytes = context.blockBytes();
            meta.regionBytes = context.regionBytes();
            meta.fileBlocks = context.regionBytes() / context.blockBytes();
            meta.usedBlocks = PageDescriptor.META_AREA_BYTES / context.blockBytes();
            meta.write(file);
            file.sync();
        }
        files.rename(draft, context.fileName());
    }

    /** Opens a file; one that is only looked at is left as it is. */
    static PageFile open(FileStore files, String name, boolean toWrite) {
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
     * The root may be in the page cache only: a process that dies between writing and forcing it leaves it there, and a
     * force that failed leaves it there looking clean. From now on the pages of the root before it are free and the log
     * up to it is not needed, so it is written and forced again. What it points to was forced before it was first
     * written. What is behind the end that it knows is needed by nobody then, and may be a hole that a crash has left.
     */
    private static void settle(StoredFile file, MetaPage meta) {
        meta.write(file);
        try (MappedRegion roots = file.map(0, PageDescriptor.META_AREA_BYTES)) {
            roots.sync(0, PageDescriptor.META_AREA_BYTES); // not the whole file: a killed process may have left much
        }
        long end = meta.fileBlocks * (long) meta.blockBytes;
        if (file.length() > end) {
            file.truncate(end);
        }
    }

    /** By what a file grows and shrinks: groups of 64 blocks. */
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
    MetaPage meta() {
        return meta;
    }

    String name() {
        return file.name();
    }

    long length() {
        return (long) stepCount * stepBytes;
    }

    /** Blocks of a step. */
    int stepBlocks() {
        return regionBlocks / stepsPerRegion;
    }

    /** Steps that are there and not retired. */
    int stepCount() {
        return stepCount;
    }

    /** The regions that the steps lie in. */
    synchronized UnsafeBuffer[] buffers() {
        return Arrays.copyOf(buffers, regionsOf(retiredFrom));
    }

    /** A mapping of at least so many bytes from the start of a region on, all of which are in use. Any thread. */
    synchronized DirectBuffer window(int region, int length) {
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
     * Makes at least so many steps available; a checkpoint must sync them before its root covers them. May be slow.
     * Returns the bytes of zeros that it wrote.
     */
    long growTo(int steps) {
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
                } catch (StorageException e) { // the system has a limit of mappings: the next start must not meet it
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
    synchronized void retire(int steps) {
        retiredFrom = Math.min(retiredFrom, steps);
        stepCount = retiredFrom;
    }

    /**
     * Cuts off one of the retired steps; whether more are left. A piece at a time, with rests that are the caller's: as
     * long as a file is being cut, whoever stores to one of its pages for the first time must wait, and a file system
     * that tells the disk what it frees takes milliseconds for some megabytes.
     */
    boolean cutRetired() {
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

    /** See {@link StoredFile#isReadable}. */
    boolean isReadable(int block, int length) {
        return file.isReadable((long) block * meta.blockBytes, length);
    }

    boolean isReadableAt(long position, int length) {
        return file.isReadable(position, length);
    }

    /** See {@link StoredFile#isCold}. */
    boolean isCold() {
        return file.isCold();
    }

    /** See {@link StoredFile#prefetch}. */
    void prefetch(int block, int length) {
        file.prefetch((long) block * meta.blockBytes, length);
    }

    /** See {@link StoredFile#evict}. */
    synchronized void evict(int region) {
        file.evict(regions[region]);
    }

    /** Writes by position; a {@link #sync} of the blocks makes it durable. */
    void write(long position, ByteBuffer source) {
        file.write(position, source);
    }

    void write(MetaPage root) {
        root.write(file);
    }

    /** Makes blocks of one region durable. */
    void sync(int block, int count) {
        MappedRegion region;
        synchronized (this) {
            region = regions[block / regionBlocks];
        }
        int blockBytes = regionBytes / regionBlocks;
        region.sync(block % regionBlocks * blockBytes, count * blockBytes);
    }

    /** Makes the roots durable that were written. */
    void syncRoots() {
        MappedRegion region;
        synchronized (this) {
            region = regions[0];
        }
        region.sync(0, PageDescriptor.META_AREA_BYTES);
    }

    @Override
    public synchronized void close() {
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
