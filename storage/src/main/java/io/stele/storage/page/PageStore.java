package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.MAP_PIECE_MAX;
import static io.stele.storage.page.layout.PageDescriptor.TREE_COUNT;
import static io.stele.storage.page.layout.PageDescriptor.USER_METADATA_BYTES;

import io.stele.storage.file.DiskWrites;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StoredFile;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.page.access.ChecksumTable;
import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.VerifiedBlocks;
import io.stele.storage.page.checkpoint.Checkpoint;
import io.stele.storage.page.checkpoint.FreeMap;
import io.stele.storage.page.io.LeafBuffers;
import io.stele.storage.page.io.PageCachePolicy;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.io.ValueWriter;
import io.stele.storage.page.layout.MetaPage;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.TreeRoot;
import io.stele.storage.page.space.BlockMap;
import io.stele.storage.page.space.FrozenEpochs;
import java.util.List;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.IntIntConsumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Ordered trees in one mapped file, copy on write. Only the node thread mutates: pages of the current epoch in place,
 * older ones by copying, so that no frozen state - the durable root, a checkpoint under way, a pinned view - is ever
 * written to. A crash loses the changes since the last completed checkpoint; WAL replay restores them.
 *
 * <p>Long values of one tree may lie in extents ({@link BTree#useExtents}): written once, never changed, and freed
 * without a copy.
 *
 * <p>Space: a put that needs more than there is grows the file, normally ahead of need by {@link #doBackgroundWork()}
 * on the writer thread. On a full disk a single put or remove fails with
 * {@link io.stele.storage.file.StorageException.Kind#NO_SPACE} before anything has changed; a caller that must apply
 * several atomically calls {@link #ensureSpace} first.
 */
public final class PageStore implements AutoCloseable {
    private static final int MAP_PIECE_BYTES_MIN = 64 * 1024;
    private static final int VALUE_REGIONS_MAX = 5;

    private final int blockBytes;
    private final int regionBytes;
    private final int regionBlocks;
    private final int stepBlocks;
    private final int keyLengthMax;
    private final PageFile file;
    private final BlockMap map;
    private final ValueSpace values;
    private final ValueWriter valueWriter;
    private final LeafBuffers leaves;
    private final ShrinkTarget shrinkTarget;
    private final Pages pages;
    private final PageCachePolicy cache;
    private final DiskWrites writes;
    private final BTree[] trees = new BTree[TREE_COUNT];
    private final UnsafeBuffer userMetadata = new UnsafeBuffer(new byte[USER_METADATA_BYTES]);
    private final FileSpace space;
    private final BlockSupply supply;
    private final Extents extents;
    private final SpaceAccounts accounts;
    private final WrittenBlocks written;
    private final Epochs epochs;
    private final Reclaimer reclaimer;
    private final FrozenEpochs frozen = new FrozenEpochs();
    private MetaPage durable;
    private Checkpoint running;

    private PageStore(FileStore files, PageStoreContext context, PageFile file, MetaPage meta) {
        this.blockBytes = meta.blockBytes;
        this.regionBytes = meta.regionBytes;
        this.regionBlocks = regionBytes / blockBytes;
        this.stepBlocks = file.stepBlocks();
        this.keyLengthMax = keyLengthMax(context);
        this.file = file;
        durable = meta;
        epochs = new Epochs(meta.epoch);
        map = new BlockMap(regionBlocks);
        ChecksumTable table = new ChecksumTable(blockBytes, regionBytes, context.sectorChecksumBytesMax());
        VerifiedBlocks verified = new VerifiedBlocks();
        cache = new PageCachePolicy(file);
        writes = context.writes();
        pages = new Pages(file, cache, verified, table, map);
        written = new WrittenBlocks(writes, verified, blockBytes, regionBlocks);
        values = new ValueSpace(pages, map, epochs, this::onValuesLeft, regionBytes);
        space = new FileSpace(files, file, map, values, writes);
        leaves = new LeafBuffers(file);
        supply = new BlockSupply(file, pages, leaves, map, space, verified, written, epochs);
        int extentLengthMax = Math.min(context.extentLengthMax(), regionBytes / 4);
        extents = new Extents(pages, values, space, supply, written, epochs, file, extentLengthMax);
        valueWriter = extents.writer();
        pages.unwritten(valueWriter, leaves);
        supply.adopt();
        loadMap(meta);
        userMetadata.putBytes(0, meta.userMetadata, 0, USER_METADATA_BYTES);

        UnsafeBuffer scratch = new UnsafeBuffer(new byte[Math.min(512 * 1024, regionBytes)]);
        TreeParts parts = new TreeParts(
                pages, epochs, supply, extents, written, scratch, keyLengthMax, valueLengthMax(), this::noteRemoved);
        for (int i = 0; i < TREE_COUNT; i++) {
            trees[i] = new BTree(parts, meta.trees[i].copy(), context.pageBytes(i));
        }
        accounts = new SpaceAccounts(file, map, space, values, trees(), parts);
        shrinkTarget = new ShrinkTarget(file, map, values, accounts, regionBlocks);
        reclaimer = new Reclaimer(parts, trees(), map, values, accounts, shrinkTarget, meta);
    }

    /** Opens the last durable state, or creates an empty store. */
    public static PageStore open(FileStore files, PageStoreContext context) {
        context.conclude();
        if (!files.exists(context.fileName())) {
            PageFile.create(files, context.fileName(), context.blockBytes(), context.regionBytes());
        }
        PageFile file = null;
        try {
            file = PageFile.open(files, context.fileName(), true);
            return new PageStore(files, context, file, file.meta());
        } catch (RuntimeException e) {
            if (file != null) {
                file.close();
            }
            throw e;
        }
    }

    /**
     * A copy of the newest durable {@link #userMetadata}, read without writing; zeros if the file has no valid root.
     * Throws {@link UnsupportedVersionException} if the file is of a newer format.
     */
    public static MutableDirectBuffer readUserMetadata(FileStore files, String fileName) {
        try (StoredFile file = files.open(fileName)) {
            MetaPage meta = MetaPage.readNewest(file);
            return meta == null ? new UnsafeBuffer(new byte[USER_METADATA_BYTES]) : meta.userMetadata;
        }
    }

    /** Closes without a checkpoint. Waits for a step of the writer thread, whose later calls do nothing. */
    @Override
    public void close() {
        extents.shared().close();
        valueWriter.queue().close();
        leaves.queue().close();
        space.close();
        file.close();
    }

    public BTree tree(int treeId) {
        return trees[treeId];
    }

    /** Caller's state, saved atomically with the trees. */
    public MutableDirectBuffer userMetadata() {
        return userMetadata;
    }

    public int keyLengthMax() {
        return keyLengthMax;
    }

    public int valueLengthMax() {
        return (int) Math.min(PageStoreContext.VALUE_LENGTH_MAX, (long) VALUE_REGIONS_MAX * regionBytes);
    }

    /**
     * Until {@link #endBatch}, treats the changes as one operation: a sector that several of them change is
     * verified once, and gets its checksum at the end. For a few hundred changes. Batches do not nest.
     */
    public void beginBatch() {
        pages.beginBatch();
    }

    /** Must follow {@link #beginBatch}, also after an exception. Freezing the state ends a batch too. */
    public void endBatch() {
        pages.endBatch();
    }

    /** Freezes the current state for reading. */
    public ReadView pin() {
        flushWrites();
        long pinned = epochs.isChanged() ? freeze() : epoch() - 1;
        assert pinned >= durable.epoch && pinned < epoch() : "a view of epoch " + pinned + " could be written to";
        frozen.pin(pinned);
        UnsafeBuffer userMetadataCopy = new UnsafeBuffer(new byte[USER_METADATA_BYTES]);
        userMetadataCopy.putBytes(0, userMetadata, 0, USER_METADATA_BYTES);
        return new ReadView(this::unpin, pinned, pages.forFrozenState(), copyRoots(), userMetadataCopy);
    }

    /**
     * Freezes the current state to be made durable; node thread. At most one checkpoint is under way. On a full disk
     * this fails with nothing changed.
     */
    public Checkpoint begin() {
        if (running != null) {
            throw new IllegalStateException("a checkpoint is under way");
        }
        flushWrites();
        long[] valueMaps = values.save(supply);
        MetaPage meta = new MetaPage();
        meta.hasExtents = extents.isInUse();
        meta.hasUnconvertedValues = extents.converter().isNeeded();
        meta.regionCount = valueMaps.length;
        allocateMap(meta);
        for (int i = 0; i < durable.mapPieceCount; i++) {
            supply.free(durable.mapBlocks[i], pages.blocksFor(durable.mapLengths[i]), durable.epoch);
        }
        shrinkTarget.noteUse();
        supply.fitFile();
        TreeRoot[] roots = copyRoots();
        System.arraycopy(roots, 0, meta.trees, 0, TREE_COUNT);
        meta.userMetadata.putBytes(0, userMetadata, 0, USER_METADATA_BYTES);
        meta.blockBytes = blockBytes;
        meta.regionBytes = regionBytes;
        meta.sequence = durable.sequence + 1;
        meta.fileBlocks = map.capacity();
        meta.usedBlocks = map.liveCount();
        meta.removedBytes = reclaimer.removedBytes();
        meta.epoch = freeze();
        assert meta.fileBlocks * blockBytes <= file.length() : "a root covers space that is not allocated";
        epochs.onCheckpointBegun(meta.epoch);
        supply.onCheckpointBegun();
        writes.add(DiskWrites.Cause.TREE_PAGES, 2 * PageDescriptor.META_BYTES);
        running = new Checkpoint(
                meta, file, pages.forFrozenState(), new FreeMap(valueMaps, map.copyLive()), written.take());
        return running;
    }

    /** Records the checkpoint as durable and frees the blocks that only the previous root used. Node thread. */
    public void complete(Checkpoint checkpoint) {
        if (checkpoint != running || !checkpoint.isDone()) {
            throw new IllegalStateException("not the checkpoint that was begun and run");
        }
        assert checkpoint.meta.sequence == durable.sequence + 1 : "the two roots do not alternate";
        assert checkpoint.meta.epoch > durable.epoch && checkpoint.meta.epoch < epoch() : "the new root is not frozen";
        running = null;
        durable = checkpoint.meta;
        pages.table().trim(durable.epoch);
        leaves.forgetWritten();
        space.noteComplete();
        releaseFreed();
        noteUseAtRest();
    }

    /** If nothing has changed since the last checkpoint, the file needs no space for older states. */
    private void noteUseAtRest() {
        if (!epochs.isChangedSinceCheckpoint() && running == null) {
            shrinkTarget.noteUse();
        }
    }

    /** A checkpoint in one go, for start-up, shutdown and tests. */
    public void checkpoint() {
        Checkpoint checkpoint = begin();
        if (written.isBulkLoad()) {
            checkpoint.runWithOneSync(); // most regions are synced already, but each call would flush the disk
        } else {
            checkpoint.run();
        }
        complete(checkpoint);
    }

    /** Grows the file ahead of need; call it often, from one background thread. Returns whether it did. May block. */
    public boolean doBackgroundWork() {
        return space.growAhead();
    }

    /** From now on another thread calls {@link #writeValues} and {@link #doBackgroundWork}, at least when woken. */
    public void useWriterThread(Runnable wake) {
        valueWriter.useWriterThread(wake);
        leaves.useWriterThread(wake);
    }

    /** For a store that is filled in key order, and beside which no WAL is synced: checkpoints sync whole regions. */
    public void expectBulkLoad() {
        written.expectBulkLoad();
        file.expectGrowth();
    }

    /** Writer thread: writes the queued leaves and values; whether there were any. See {@link #checkWrites}. */
    public boolean writeValues() {
        boolean hadLeaves = leaves.queue().writeQueued();
        return valueWriter.queue().writeQueued() || hadLeaves;
    }

    /** Throws if the writer thread has failed to write. So does every later pin and checkpoint. */
    public void checkWrites() {
        valueWriter.queue().throwIfFailed();
        leaves.queue().throwIfFailed();
    }

    /**
     * Whether a put of this many bytes would neither grow the file nor write to it. If not, the writer thread has work
     * to do. Also true if waiting would not help, as on a full disk.
     */
    public boolean isReadyFor(int bytes) {
        int extentLength = extents.isInUse() ? Math.min(bytes, extents.lengthMax()) : 0;
        return accounts.isReadyFor(bytes, extentLength) && valueWriter.hasRoomFor(extentLength) && leaves.hasRoom();
    }

    /** Any thread: whether {@link #doBackgroundWork()} should be called soon. */
    public boolean wantsBackgroundWork() {
        return space.wantsToGrow();
    }

    /**
     * One step of reclaiming space, on the node thread: converts values to extents, packs sparse pages, or moves pages
     * and values from the file's end forward. Visits about {@code pageBudget} pages and returns how many, 0 if there is
     * nothing to do now. What it gains becomes free with the checkpoints that follow: see {@link #checkpointWanted()}.
     */
    public int reclaim(int pageBudget) {
        written.reclaiming(true); // a page that is moved must go to the lowest free block
        try {
            int converted = extents.converter().step(pageBudget);
            return converted > 0 ? converted : reclaimer.step(pageBudget);
        } finally {
            written.reclaiming(false);
        }
    }

    /** Keeps this much free space in the file, for data that is expected soon. Node thread. */
    public void expectGrowth(long bytes) {
        space.expectGrowth(bytes);
    }

    /** Whether long values may still wait to be moved into extents. */
    public boolean isConverting() {
        return extents.converter().isNeeded();
    }

    /** Whether a checkpoint would save changes, free space or shorten the file. */
    public boolean checkpointWanted() {
        return running == null
                && (epochs.isChangedSinceCheckpoint()
                        || (spaceAwaiting() > 0 && !frozen.hasPins())
                        || space.stepsToKeep() + 1 < map.capacity() / stepBlocks);
    }

    /**
     * Whether there is space for {@code operations} puts with {@code bytes} of keys and values in total, or for that
     * many removals if {@code bytes} is 0. True while the disk can hold more regions; otherwise only if the free blocks
     * suffice for worst-case splits. A false result changes no data and may turn true after a checkpoint.
     */
    public boolean ensureSpace(int operations, long bytes) {
        return accounts.ensureSpace(operations, bytes);
    }

    /** Creates a {@link DryRun} on the current state. */
    public DryRun newDryRun() {
        return new DryRun(pages);
    }

    /** Any thread. */
    public SharedExtents sharedExtents() {
        return extents.shared();
    }

    public PageCachePolicy pageCache() {
        return cache;
    }

    /** See {@link Pages#readCount}. The reads of views do not count. The simulator measures a cycle's work by it. */
    public long readCount() {
        return pages.readCount();
    }

    /** Epoch of the current, unfrozen state. */
    public long epoch() {
        return epochs.current();
    }

    /** Bytes that the current state takes. */
    public long spaceUsed() {
        return accounts.usedBytes();
    }

    /** Bytes that may be allocated without growing the file. */
    public long spaceFree() {
        return (long) map.freeCount() * blockBytes + values.freeBytes();
    }

    /** Bytes that puts may still get, in the file or by growing it into what the disk has free. */
    public long spaceObtainable() {
        long inFile = Math.max(0, map.freeCount() - space.putHeadroom());
        return inFile * blockBytes + space.bytesToGrow();
    }

    /** While on, puts only record removals and may use the headroom reserved for removals. Node thread. */
    public void onlyRemovals(boolean on) {
        space.onlyRemovals(on);
    }

    /** Bytes that checkpoints and closing views will free. */
    public long spaceAwaiting() {
        return supply.awaitingBytes() + values.awaitingBytes();
    }

    /** Bytes that checkpoints and closing views have freed since the store was opened. */
    public long spaceReleased() {
        return accounts.releasedBytes();
    }

    /** Bytes that were truncated from the file since the store was opened. */
    public long spaceCut() {
        return supply.cutBytes();
    }

    public DiskWrites writes() {
        return writes;
    }

    public long fileLength() {
        return file.length();
    }

    Pages pages() {
        return pages;
    }

    BlockMap map() {
        return map;
    }

    ValueSpace values() {
        return values;
    }

    PageFile file() {
        return file;
    }

    ValueWriter valueWriter() {
        return valueWriter;
    }

    LeafBuffers leaves() {
        return leaves;
    }

    FileSpace space() {
        return space;
    }

    BlockSupply supply() {
        return supply;
    }

    Extents extents() {
        return extents;
    }

    List<BTree> trees() {
        return List.of(trees);
    }

    void forEachMapPiece(IntIntConsumer consumer) {
        MetaPage meta = running == null ? durable : running.meta;
        for (int i = 0; i < meta.mapPieceCount; i++) {
            consumer.accept(meta.mapBlocks[i], pages.blocksFor(meta.mapLengths[i]));
        }
        for (int block : values.savedMaps()) {
            consumer.accept(block, values.mapBlocks());
        }
    }

    private void onValuesLeft(int region) {
        valueWriter.discard((long) region * regionBytes, regionBytes);
        cache.onValuesLeft(region);
    }

    private void noteRemoved(int bytes) {
        reclaimer.noteRemoved(bytes);
    }

    private void unpin(long pinned) {
        frozen.unpin(pinned);
        releaseFreed();
        noteUseAtRest();
    }

    /** Branches are at most 64 blocks long, so that a group of 64 free blocks has room for any page. */
    private int keyLengthMax(PageStoreContext context) {
        int length = Math.min(PageStoreContext.KEY_LENGTH_MAX, regionBytes / 16);
        for (int i = 0; i < TREE_COUNT; i++) {
            int pageBytes = context.pageBytes(i);
            int branchBytes = Long.SIZE * blockBytes / pageBytes * pageBytes;
            length = Math.min(length, TreeWriter.keyLengthMax(branchBytes));
        }
        return length;
    }

    /** Queues all that only memory holds, before the state is frozen. */
    private void flushWrites() {
        valueWriter.flush();
        pages.closeLeaf();
        leaves.flush();
    }

    private long freeze() {
        pages.endBatch();
        pages.places().onFrozen();
        return epochs.freeze();
    }

    private TreeRoot[] copyRoots() {
        TreeRoot[] roots = new TreeRoot[TREE_COUNT];
        for (int i = 0; i < TREE_COUNT; i++) {
            roots[i] = trees[i].root().copy();
        }
        return roots;
    }

    private void releaseFreed() {
        int count = frozen.collect(durable.epoch, running == null ? FrozenEpochs.NONE : running.meta.epoch);
        supply.releaseFreed(frozen.sorted(), count);
        values.releaseFreed(frozen.sorted(), count);
    }

    private void allocateMap(MetaPage meta) {
        int pieceBytes = Math.min(Math.max(MAP_PIECE_BYTES_MIN, mapBytes(meta) / (MAP_PIECE_MAX / 2)), regionBytes / 4);
        pieceBytes = pages.blocksFor(pieceBytes) * blockBytes;
        try {
            int length;
            for (int from = 0; from < mapBytes(meta); from += length) { // allocating a piece may grow the file
                length = Math.min(pieceBytes, mapBytes(meta) - from);
                meta.mapLengths[meta.mapPieceCount] = length;
                meta.mapBlocks[meta.mapPieceCount] = supply.allocate(pages.blocksFor(length));
                meta.mapPieceCount++;
            }
        } catch (StorageException e) {
            for (int i = 0; i < meta.mapPieceCount; i++) {
                supply.free(meta.mapBlocks[i], pages.blocksFor(meta.mapLengths[i]), epoch());
            }
            throw e;
        }
    }

    /** Length of the free map, allowing for concurrent growth by another thread plus one region. */
    private int mapBytes(MetaPage meta) {
        int blocks = Math.max(map.capacity(), file.stepCount() * stepBlocks) + regionBlocks;
        return meta.regionCount * Long.BYTES + blocks / Byte.SIZE;
    }

    private void loadMap(MetaPage meta) {
        if (meta.fileBlocks > map.capacity()) {
            throw new StorageException(
                    StorageException.Kind.CORRUPT,
                    "file '" + file.name() + "' has " + map.capacity() + " blocks, its root needs " + meta.fileBlocks);
        }
        FreeMap freeMap = FreeMap.read(pages, meta);
        for (int word = 0; word < map.wordCount(); word++) {
            map.claimWord(word, freeMap.liveWord(word));
        }
        values.load(freeMap.valueMaps, meta.epoch);
        if (map.liveCount() != meta.usedBlocks) {
            throw new StorageException(
                    StorageException.Kind.CORRUPT,
                    "free map of file '" + file.name() + "' counts " + map.liveCount() + " used blocks, its root "
                            + meta.usedBlocks);
        }
    }
}
