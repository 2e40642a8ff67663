package io.stele.storage.page.access;

import static io.stele.storage.page.layout.PageDescriptor.BRANCH_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_BLOCK;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_HEADER_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_HEAP_OFFSET;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_TREE_ID;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_TYPE;
import static io.stele.storage.page.layout.PageDescriptor.TYPE_BRANCH;
import static io.stele.storage.page.layout.PageDescriptor.TYPE_LEAF;

import io.stele.storage.file.StorageException;
import io.stele.storage.page.io.LeafBuffers;
import io.stele.storage.page.io.PageCachePolicy;
import io.stele.storage.page.io.PageFile;
import io.stele.storage.page.io.UnwrittenLeaves;
import io.stele.storage.page.io.ValueWriter;
import io.stele.storage.page.io.WriteQueue;
import io.stele.storage.page.layout.PageChecksum;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.space.BlockMap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Resolves block numbers to verified bytes for one reader: the node thread, or a view on any thread.
 *
 * <p>A page that was on the disk when the store was opened is checked against the checksum in its parent on first
 * touch. The file can change after that, so every use is verified against the {@link ChecksumTable} too: the bytes that
 * an operation relies on by a {@link PageGuard}, and whole pages before they are copied, rewritten, sealed or read by a
 * view.
 *
 * <p>The node thread finds the newest leaves of an appended tree in the {@link LeafBuffers}. The open one counts as
 * being rewritten: nothing outside the process can change it, so it needs no checksums until it is closed.
 */
public final class Pages {
    /** Longer pages are rare, so they are not used to estimate the length of the next page. */
    private static final int USUAL_BYTES_MAX = 32 * 1024;

    /** Limits the pages that a bulk load keeps open, because every page access searches their list. */
    private static final int OPEN_PAGES_MAX = 16;

    private final PageFile file;
    private final PageCachePolicy cache;
    private final int blockBytes;
    private final int regionShift;
    private final int blockShift;
    private final int regionMask;
    private final VerifiedBlocks verified;
    private final ChecksumTable table;
    /** Null in a reader of a frozen state. */
    private final BlockMap map;

    private final PageGuard guard = new PageGuard(this);
    private final Residency residency;
    private final Slice queuedValue = new Slice();
    /** Pages that the current operation changes freely; their sector checksums are computed when it ends. */
    private final IntArrayList rewriting = new IntArrayList();
    /** The guards that may hold a page in this batch. */
    private final List<PageGuard> holders = new ArrayList<>();

    /** One for each region, because switching buffers allocates. */
    private PageChecksum[] checksums = new PageChecksum[0];

    /** By tree: the length of the page last read from the file, as an estimate for the next. */
    private final int[] usualBytes = new int[PageDescriptor.TREE_COUNT];

    private UnsafeBuffer[] buffers = new UnsafeBuffer[0];
    /** Null in a reader of a frozen state, whose values are in the file after {@link #writeCount} writes. */
    private ValueWriter unwritten;

    private WriteQueue writes;
    private long writeCount;

    /** Null in a reader of a frozen state. */
    private LeafBuffers leaves;

    /** Likewise. */
    private final EntryPlaces places;

    /** Null unless this reads a frozen state of an open store. */
    private UnwrittenLeaves unwrittenLeaves;

    private final PageChecksum unwrittenChecksum = new PageChecksum();
    private final PageChecksum leafChecksum = new PageChecksum();
    private int blockCount;
    private boolean isInBatch;
    private boolean keepsRewrites;
    private long rewriteRound;
    private long readCount;

    public Pages(PageFile file, PageCachePolicy cache, VerifiedBlocks verified, ChecksumTable table, BlockMap map) {
        int regionBytes = file.meta().regionBytes;
        this.file = file;
        this.cache = cache;
        this.blockBytes = file.meta().blockBytes;
        this.blockShift = Integer.numberOfTrailingZeros(blockBytes);
        this.regionShift = Integer.numberOfTrailingZeros(regionBytes / blockBytes);
        this.regionMask = regionBytes / blockBytes - 1;
        this.verified = verified;
        this.table = table;
        this.map = map;
        places = map == null ? null : new EntryPlaces();
        residency = new Residency(this, file, cache);
        Arrays.fill(usualBytes, blockBytes);
    }

    /** A reader of a frozen state of the same pages, for any one thread. */
    public Pages forFrozenState() {
        Pages view = new Pages(file, cache, verified, table, null);
        view.buffers(buffers, blockCount);
        view.writes = writes;
        view.writeCount = writes == null ? 0 : writes.addedCount();
        view.unwrittenLeaves = leaves == null ? null : leaves.unwritten();
        System.arraycopy(usualBytes, 0, view.usualBytes, 0, usualBytes.length);
        return view;
    }

    /** Sets the region buffers and the number of blocks in the file. Accessing a block beyond it would fault. */
    public void buffers(UnsafeBuffer[] newBuffers, int newBlockCount) {
        buffers = newBuffers.clone();
        blockCount = newBlockCount;
        checksums = Arrays.copyOf(checksums, buffers.length);
        if (offset(blockCount) > 0) { // a damaged offset must fail a bounds check, not raise SIGBUS
            buffers[blockCount >>> regionShift] = new UnsafeBuffer(buffer(blockCount), 0, offset(blockCount));
        }
    }

    public int blockBytes() {
        return blockBytes;
    }

    public int blocksFor(int bytes) {
        return Math.max(1, (bytes + blockBytes - 1) / blockBytes);
    }

    public UnsafeBuffer buffer(int block) {
        return isBuffered(block) ? leaves.bytes() : buffers[block >>> regionShift];
    }

    public int offset(int block) {
        return isBuffered(block) ? leaves.offset(leaves.find(block)) : offsetInRegion(block);
    }

    public int offsetInRegion(int block) {
        return (block & regionMask) << blockShift;
    }

    private boolean isBuffered(int block) {
        return leaves != null && leaves.find(block) != LeafBuffers.NONE;
    }

    public PageChecksum checksum(int block) {
        if (isBuffered(block)) {
            return leafChecksum;
        }
        int region = block >>> regionShift;
        if (checksums[region] == null) {
            checksums[region] = new PageChecksum();
        }
        return checksums[region];
    }

    public ChecksumTable table() {
        return table;
    }

    public EntryPlaces places() {
        return places;
    }

    public void onRead(int count) {
        readCount += count;
    }

    /** The searches of trees, the steps of cursors, and the KiB of values outside their leaves. */
    public long readCount() {
        return readCount;
    }

    public boolean isFrozen() {
        return map == null;
    }

    /**
     * Checks a reference to a page of the current state, and the page on first touch. Call it before every other use.
     */
    public void check(int block, int crc, int treeId, int level) {
        if (block >= blockCount || block < 0) {
            throw corrupt(block, "lies outside of the file");
        }
        if (!map.isLive(block)) {
            throw corrupt(block, "is referenced but not in use");
        }
        requirePage(block, treeId);
        if (!verified.contains(block)) {
            verify(block, crc, treeId, level);
            table.pageCrc(block, crc);
            verified.add(block, 1);
        }
    }

    /** Verifies a whole page, touched before or not, that a verified parent refers to. Records nothing. */
    public void checkWhole(int block, int crc, int treeId, int level) {
        if (block >= blockCount || block < 0) {
            throw corrupt(block, "lies outside of the file");
        }
        if (unwrittenLeaves != null) {
            unwrittenLeaves.await(block);
        }
        requirePage(block, treeId);
        if (verified.contains(block)) {
            checkWhole(block);
        } else {
            verify(block, crc, treeId, level);
        }
    }

    /** Verifies a whole page that was touched before. */
    public void checkWhole(int block) {
        if (isRewriting(block)) {
            return;
        }
        // In this order: another thread may seal the page and then drop its sector checksums.
        boolean hasSums = guard.wrap(block).hasSums();
        int crc = table.pageCrc(block);
        if (crc == 0 && hasSums) {
            guard.checkAll();
            return;
        }
        readIfLong(block, pageBytes(block));
        if (checksumOf(block) != crc || Page.crc(buffer(block), offset(block)) != crc) {
            throw changed(block);
        }
    }

    /** Ends a dry run's lookup at a page that is not cached. */
    public void requirePage(int block, int treeId) {
        if (residency.isDryRun() && !isBuffered(block) && !residency.fetchPage(block, treeId)) {
            throw NotCached.INSTANCE;
        }
    }

    /** Without a dry run, an uncached range would come back one page fault at a time. */
    private void readIfLong(int block, int length) {
        boolean mayMiss = length > 2 * blockBytes && cache.isCold() && !isBuffered(block);
        if (mayMiss && !file.isCached(block, ((length - 1) >> blockShift) + 1)) {
            checkReadable(block, length);
        }
    }

    /** The likely length of a page, without blocks beyond the file; 0 if it does not begin there. */
    public int usualBlocks(int block, int treeId) {
        return block < 0 ? 0 : Math.max(0, Math.min(usualBytes[treeId] >> blockShift, blockCount - block));
    }

    /** In a dry run: whether an extent or run is cached; if not, requests it. Its reader reports a bad position. */
    public boolean fetchValue(long position, int length, boolean isExtent) {
        long first = position >> blockShift;
        long end = (position + length + blockBytes - 1) >> blockShift;
        return first < 0
                || length <= 0
                || end > blockCount
                || (isExtent && unwritten != null && unwritten.read(position, length, queuedValue))
                || residency.fetchBlocks((int) first, (int) (end - first));
    }

    /** Verifies a whole page that may have left the page cache, so that a read error is reported as damage. */
    public void scrub(int block, int crc, int treeId, int level) {
        if (block >= blockCount || block < 0) {
            throw corrupt(block, "lies outside of the file");
        }
        requirePage(block, treeId);
        int expected = verified.contains(block) ? table.pageCrc(block) : crc;
        if (expected == 0) {
            checkWhole(block);
        } else if (isBuffered(block) || (residency.isDryRun() && verified.contains(block))) { // it is in memory
            verifyCached(block, expected, treeId, level);
        } else {
            verify(block, expected, treeId, level);
        }
    }

    /** Whether a parent's checksum of a child agrees with what is known of that child. */
    public boolean isPlausibleCrc(int block, int crc) {
        return !verified.contains(block) || table.pageCrc(block) == crc;
    }

    /** Verifies a writable page, which may then be changed freely until {@link #finishRewrites}. */
    public void beginRewrite(int block) {
        if (!isRewriting(block)) {
            checkWhole(block);
            places.forget(block);
            rewriting.addInt(block);
        }
    }

    public boolean isRewriting(int block) {
        return isOpenLeaf(block) || (!rewriting.isEmpty() && rewriting.containsInt(block));
    }

    /** Updates the sector checksums of an operation's pages, unless they are kept open. */
    public void finishRewrites() {
        if (!keepsRewrites || rewriting.size() > OPEN_PAGES_MAX) {
            updateRewritten();
        }
    }

    /** Updates the sector checksums of one page that is being rewritten, and that no open path leads to. */
    public void finishRewrite(int block) {
        rewriting.fastUnorderedRemoveInt(block);
        guard.wrap(block).updateAll();
    }

    public boolean isInBatch() {
        return isInBatch;
    }

    public void beginBatch() {
        isInBatch = true;
    }

    public void endBatch() {
        isInBatch = false;
        keepsRewrites = false;
        while (!holders.isEmpty()) {
            PageGuard holder = holders.remove(holders.size() - 1);
            holder.isListed = false;
            holder.release();
        }
        updateRewritten();
    }

    /** For a bulk load: until the batch ends, a page that is being rewritten stays so after its operation. */
    public void keepRewrites() {
        keepsRewrites = isInBatch;
    }

    /** Whether the guard may defer checksums until it is released. */
    boolean tryDefer(PageGuard holder) {
        if (isInBatch && !holder.isListed) {
            holder.isListed = true;
            holders.add(holder);
        }
        return isInBatch;
    }

    /** Computes the checksums that guards have deferred for the page. */
    void releaseGuards(int block) {
        for (int i = 0; i < holders.size(); i++) {
            if (holders.get(i).holds(block)) {
                holders.get(i).release();
            }
        }
    }

    /** Changes whenever pages stop being rewritten. */
    public long rewriteRound() {
        return rewriteRound;
    }

    private void updateRewritten() {
        rewriteRound++;
        while (!rewriting.isEmpty()) {
            guard.wrap(rewriting.popInt()).updateAll();
        }
    }

    public void onNewPage(int block, long epoch) {
        table.onNewPage(block, epoch);
        rewriting.addInt(block);
    }

    /** Closes the open leaf, and makes a new page the open one. Its bytes are undefined. */
    public void openLeaf(int block, int length, long epoch) {
        closeLeaf();
        leaves.open(block, length);
        table.onNewPage(block, epoch);
    }

    public boolean isOpenLeaf(int block) {
        return leaves != null && leaves.openBlock() == block;
    }

    /** Seals the open leaf, if there is one, while it is in the processor's cache, and queues it for the file. */
    public void closeLeaf() {
        int block = leaves.openBlock();
        if (block != LeafBuffers.NONE) {
            Page.clearGap(buffer(block), offset(block));
            guard.wrap(block).updateAll();
            int crc = checksumOf(block);
            buffer(block).putInt(offset(block) + PageDescriptor.PAGE_CRC, crc);
            table.pageCrc(block, crc);
            leaves.close();
        }
    }

    /** Whether a page has its checksum, and so must not change. A closed leaf has it before its epoch ends. */
    public boolean isSealed(int block) {
        return table.pageCrc(block) != 0;
    }

    public void onCopied(int block, int copy, long epoch) {
        releaseGuards(block);
        table.onNewPage(copy, epoch);
        guard.wrap(block).copyTo(copy);
        places.onCopied(block, copy);
    }

    public void onFreed(int block) {
        releaseGuards(block);
        places.forget(block);
        rewriting.fastUnorderedRemoveInt(block);
    }

    /** The memory in which a run is read, from {@link #offset} on. */
    public DirectBuffer runBuffer(int block, int length) {
        return length <= regionBytes() ? buffer(block) : file.window(block >>> regionShift, offset(block) + length);
    }

    /** Fills a run through the mappings of its regions, which are the ones that a checkpoint syncs. */
    public void writeRun(int block, DirectBuffer source, int sourceOffset, int length) {
        for (int done = 0; done < length; ) {
            int at = block + (done >>> blockShift);
            int count = Math.min(length - done, regionBytes() - offset(at));
            buffer(at).putBytes(offset(at), source, sourceOffset + done, count);
            done += count;
        }
    }

    public int checksumOfRun(int block, int length) {
        return checksum(block).of(runBuffer(block, length), offset(block), length);
    }

    public int regionBytes() {
        return (regionMask + 1) << blockShift;
    }

    /** Verifies an overflow run. */
    public void checkRun(int block, int length, int crc) {
        int count = length / blockBytes + (length % blockBytes > 0 ? 1 : 0);
        boolean isLong = count > regionMask + 1 && length <= PageDescriptor.VALUE_LENGTH_MAX;
        if (block < 0 || length < 0 || !(isLong ? block <= blockCount - count : isWithin(block, count))) {
            throw corrupt(block, "lies outside of the file");
        }
        if (verified.contains(block) && !isFrozen()) {
            readIfLong(block, length);
            compareRun(block, length, crc);
        } else {
            verifyRun(block, length, crc);
            verified.add(block, 1);
        }
    }

    public void verifyRun(int block, int length, int crc) {
        checkReadable(block, length);
        compareRun(block, length, crc);
    }

    public void unwritten(ValueWriter writer, LeafBuffers buffered) {
        leaves = buffered;
        unwritten = writer;
        writes = writer.queue();
    }

    /** Returns once the values of a frozen state are in the file. They usually are by the time that one is read. */
    public void awaitValues() {
        if (writeCount > 0) {
            writes.writeUpTo(writeCount);
            writeCount = 0;
        }
    }

    /** Returns once all pages and values of a frozen state are in the file. */
    public void awaitWrites() {
        awaitValues();
        unwrittenLeaves.awaitAll();
    }

    public PageCachePolicy cache() {
        return cache;
    }

    public Residency residency() {
        return residency;
    }

    /**
     * Points at an extent and verifies it.
     *
     * @param testsDisk whether to read it with a system call first even if it was read before
     */
    public Slice readExtent(long position, int length, int crc, boolean testsDisk, Slice into) {
        int block = (int) (position >> blockShift);
        int skipped = (int) position & (blockBytes - 1);
        int count = blocksOfExtent(position, length);
        PageChecksum checksum = unwrittenChecksum;
        awaitValues();
        if (unwritten == null || !unwritten.read(position, length, into)) {
            if (!testsDisk && !isFrozen() && verified.containsAll(block, count)) {
                readIfLong(block, count << blockShift);
            } else if (file.isReadableAt(position, length)) {
                verified.add(block, isFrozen() ? 0 : count);
            } else {
                throw corrupt(block, "cannot be read from the disk");
            }
            into.wrap(buffer(block), offset(block) + skipped, length);
            checksum = checksum(block);
        }
        if (checksum.of(into.buffer(), into.offset(), length) != crc) {
            throw corrupt(block, "does not match the checksum of its value");
        }
        return into;
    }

    /** Reads an extent of a frozen state with a system call. The caller verifies it. */
    public void copyExtent(long position, int length, ByteBuffer target) {
        blocksOfExtent(position, length);
        awaitValues();
        if (!file.readFully(position, target.limit(length))) {
            throw corrupt((int) (position >> blockShift), "cannot be read from the disk");
        }
    }

    /** Whether an extent's blocks were written or read since the store was opened. */
    public boolean wasReadable(long position, int length) {
        return verified.containsAll((int) (position >> blockShift), blocksOfExtent(position, length));
    }

    /** Whether a range of extents can be read without waiting for the disk. */
    public boolean isCached(long position, int length) {
        return file.isCached((int) (position >> blockShift), blocksOfExtent(position, length));
    }

    /** The blocks that an extent touches, which must all lie in the file. */
    public int blocksOfExtent(long position, int length) {
        int block = (int) (position >> blockShift);
        int count = (int) (((position & (blockBytes - 1)) + length + blockBytes - 1) >> blockShift);
        if (block < 0 || length <= 0 || !isWithin(block, count)) {
            throw corrupt(block, "lies outside of the file");
        }
        return count;
    }

    private void compareRun(int block, int length, int crc) {
        if (checksumOfRun(block, length) != crc) {
            throw corrupt(block, "does not match the checksum of its value");
        }
    }

    void checkReadable(int block, int length) {
        if (!file.isReadable(block, length)) {
            throw corrupt(block, "cannot be read from the disk");
        }
    }

    /** The length in a page's header, checked for plausibility but not by checksum. */
    public int pageBytes(int block) {
        int count = Page.blockCount(buffer(block), offset(block));
        if (count <= 0 || !isWithin(block, count)) {
            throw corrupt(block, "has an impossible length");
        }
        return count * blockBytes;
    }

    /** Whether the blocks lie in the file and in one region. */
    private boolean isWithin(int block, int count) {
        return block <= blockCount - count && (block & regionMask) <= regionMask + 1 - count;
    }

    public int checksumOf(int block) {
        int p = offset(block);
        return checksum(block).of(buffer(block), p + Integer.BYTES, pageBytes(block) - Integer.BYTES);
    }

    public void verify(int block, int crc, int treeId, int level) {
        int readable = blockBytes;
        if (!file.isCached(block, 1)) {
            readable = usualBytes[treeId]; // one read, although only the page knows its length
            if (!file.isReadable(block, readable)) {
                readable = blockBytes;
                checkReadable(block, readable);
            }
        }
        int bytes = pageBytes(block);
        if (bytes > readable && !file.isCached(block, bytes >> blockShift)) {
            checkReadable(block + readable / blockBytes, bytes - readable);
        }
        verifyCached(block, crc, treeId, level);
    }

    private void verifyCached(int block, int crc, int treeId, int level) {
        UnsafeBuffer b = buffer(block);
        int p = offset(block);
        int bytes = pageBytes(block);
        usualBytes[treeId] = bytes <= USUAL_BYTES_MAX ? bytes : usualBytes[treeId];
        if (Page.crc(b, p) != crc || checksumOf(block) != crc) {
            throw corrupt(block, "does not match the checksum that its parent holds");
        }
        int stride = level == 0 ? LEAF_SLOT_BYTES : BRANCH_SLOT_BYTES;
        int heap = b.getInt(p + PAGE_HEAP_OFFSET);
        if (b.getInt(p + PAGE_BLOCK) != block
                || b.getByte(p + PAGE_TREE_ID) != treeId
                || Page.level(b, p) != level
                || b.getByte(p + PAGE_TYPE) != (level == 0 ? TYPE_LEAF : TYPE_BRANCH)
                || Page.count(b, p) < 0
                || Page.count(b, p) > bytes / stride
                || PAGE_HEADER_BYTES + Page.count(b, p) * stride > heap
                || heap > bytes) {
            throw corrupt(block, "is not the page that its parent expects");
        }
    }

    public StorageException changed(int block) {
        return corrupt(block, "failed its checksum: it changed while the file was open");
    }

    public StorageException corrupt(int block, String what) {
        return new StorageException(
                StorageException.Kind.CORRUPT,
                "page at position " + (long) block * blockBytes + " of file '" + file.name() + "' " + what);
    }
}
