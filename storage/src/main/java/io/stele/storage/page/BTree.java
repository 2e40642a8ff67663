package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.EXTENT_SUMMARY;
import static io.stele.storage.page.layout.PageDescriptor.FLAG_COUNTED;
import static io.stele.storage.page.layout.PageDescriptor.FLAG_EXTENT;
import static io.stele.storage.page.layout.PageDescriptor.FLAG_OVERFLOW;
import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.RUN_BLOCK;
import static io.stele.storage.page.layout.PageDescriptor.RUN_CRC;
import static io.stele.storage.page.layout.PageDescriptor.RUN_EPOCH;
import static io.stele.storage.page.layout.PageDescriptor.RUN_LENGTH;
import static io.stele.storage.page.layout.PageDescriptor.RUN_REF_BYTES;

import io.stele.storage.file.StorageException;
import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.cursor.LeafLookahead;
import io.stele.storage.page.cursor.TreePath;
import io.stele.storage.page.cursor.ValueReference;
import io.stele.storage.page.layout.PageChecksum;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.SplitValue;
import io.stele.storage.page.layout.TreeRoot;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One tree of a {@link PageStore}, in its current state: byte-string keys in {@code memcmp} order to byte-string
 * values. Entries put as counted are summed in the branches. Node thread only; allocates nothing per operation.
 */
public final class BTree {
    private static final int HELD_LEAVES_MAX = 8;

    private final Epochs epochs;
    private final BlockSupply supply;
    private final Extents extents;
    private final IntConsumer onRemoved;
    private final int keyLengthMax;
    private final int valueLengthMax;
    private final Pages pages;
    private final TreeRoot root;
    private final TreePath path;
    private final SearchKey searchKey = new SearchKey();
    private final TreeWriter writer;
    private final LeafAppender appender;
    private final PlacedEntry placed;
    private final TreeShrinker shrinker;
    private final LeafPruner pruner;
    private final Cursor cursor;
    private final int usableBytes;
    private final int inlineMax;
    private final UnsafeBuffer runRef = new UnsafeBuffer(new byte[RUN_REF_BYTES]);

    /** Null unless this tree keeps long values in extents. */
    private ValueSummary summary;

    private UnsafeBuffer extentRef;
    private UnsafeBuffer summaryBytes;
    private final SplitValue whole = new SplitValue();
    private final Slice summarizedKey = new Slice();
    private final PageChecksum valueChecksum = new PageChecksum();

    private Sought sought = Sought.NOTHING;

    /** What is known about the search key. */
    private enum Sought {
        NOTHING,
        /** The path leads to where the key belongs. */
        ABSENT,
        /** The path leads to the key. */
        ON_PATH,
        /** The key is the {@link PlacedEntry}'s, and the path leads anywhere. */
        PLACED
    }

    BTree(TreeParts parts, TreeRoot root, int pageBytes) {
        epochs = parts.epochs();
        supply = parts.supply();
        extents = parts.extents();
        onRemoved = parts.onRemoved();
        keyLengthMax = parts.keyLengthMax();
        valueLengthMax = parts.valueLengthMax();
        this.pages = parts.pages();
        this.root = root;
        this.path = new TreePath(pages, root, HELD_LEAVES_MAX);
        this.writer = new TreeWriter(parts, root, path, pageBytes);
        this.appender = new LeafAppender(parts, root, path, writer);
        this.placed = new PlacedEntry(parts, root, path, writer);
        this.shrinker = new TreeShrinker(parts, root, path, writer);
        this.pruner = new LeafPruner(this, parts);
        this.cursor = new Cursor(pages, root, null);
        this.usableBytes = pageBytes - PageDescriptor.PAGE_HEADER_BYTES;
        this.inlineMax = TreeWriter.entryBytesMax(0, pageBytes);
    }

    /**
     * From now on long values of this tree are written once, into extents, and its leaves shrink with their content.
     * That suits a tree that is appended to. The file becomes one of format 3, and {@link PageStore#reclaim} converts
     * the values that it already has. Call it for one tree at most, and again whenever the store is opened.
     */
    public void useExtents(ValueSummary newSummary) {
        if (summary == null) {
            extentRef = new UnsafeBuffer(new byte[EXTENT_SUMMARY + pages.blockBytes() / 8]);
            summaryBytes = new UnsafeBuffer(extentRef, EXTENT_SUMMARY, extentRef.capacity() - EXTENT_SUMMARY);
            shrinker.trimLeaves();
            extents.useFor(this);
        }
        summary = newSummary;
    }

    /**
     * From now on the leaves that are added at this tree's end are filled in memory and written whole. Call it for one
     * tree at most, and again whenever the store is opened. It does not change the file's format.
     */
    public void expectAppends() {
        writer.bufferLeaves();
    }

    /**
     * Puts an entry, replacing the value and the mark of one with that key. True if the key is new. When the disk is
     * full this fails before anything has changed ({@link StorageException.Kind#NO_SPACE}).
     */
    public boolean put(
            DirectBuffer key,
            int keyOffset,
            int keyLength,
            DirectBuffer value,
            int valueOffset,
            int valueLength,
            boolean counted) {
        requireLengths(keyLength, valueLength);
        supply.requireSpaceForPut();
        searchKey.set(key, keyOffset, keyLength);
        sought = Sought.NOTHING;
        return put(value, valueOffset, valueLength, counted ? FLAG_COUNTED : 0);
    }

    /**
     * Like {@link #put}, uncounted, for a value that {@link #belongsInExtent} and lies outside the store. The value is
     * neither joined nor checksummed: it is stored with the given CRC32C, and reads fail if that is wrong. Returns
     * false, and puts nothing, if there is no space for an extent.
     */
    public boolean tryPutInExtent(DirectBuffer key, int keyOffset, int keyLength, SplitValue value, int crc) {
        assert belongsInExtent(value.length()) : "a value of " + value.length() + " bytes";
        requireLengths(keyLength, value.length());
        supply.requireSpaceForPut();
        searchKey.set(key, keyOffset, keyLength);
        sought = Sought.NOTHING;
        try {
            long position = extents.find(value.length());
            if (position >= 0) {
                putExtent(position, value, PageChecksum.fromCrc(crc), 0);
            }
            return position >= 0;
        } finally {
            pages.finishRewrites();
        }
    }

    /**
     * Seeks to a key's position, so that {@link #putSought} need not search again. Returns whether the key is present
     * and, if so, points at its value. The tree must not be used between the two calls.
     */
    public boolean seekForPut(DirectBuffer key, int offset, int length, Slice into) {
        requireLengths(length, 0);
        searchKey.set(key, offset, length);
        if (placed.find(searchKey, into)) {
            sought = Sought.PLACED;
            return true;
        }
        if (!descend()) {
            sought = root.height > 0 ? Sought.ABSENT : Sought.NOTHING;
            return false;
        }
        sought = Sought.ON_PATH;
        placed.remember();
        foundValue(into);
        return true;
    }

    /** Puts an entry of the key that was sought, like {@link #put}. */
    public boolean putSought(DirectBuffer value, int valueOffset, int valueLength, boolean counted) {
        requireLengths(searchKey.length(), valueLength);
        supply.requireSpaceForPut();
        if (sought == Sought.PLACED) {
            sought = Sought.NOTHING;
            if (placed.tryOverwrite(value, valueOffset, valueLength, counted)) {
                return false;
            }
        }
        return put(value, valueOffset, valueLength, counted ? FLAG_COUNTED : 0);
    }

    private void requireLengths(int keyLength, int valueLength) {
        if (keyLength > keyLengthMax || valueLength > valueLengthMax) {
            throw new IllegalArgumentException("key of " + keyLength + " or value of " + valueLength + " is too long");
        }
    }

    private boolean put(DirectBuffer value, int valueOffset, int valueLength, int flags) {
        int entryBytes = TreeWriter.entryBytes(searchKey.length(), valueLength);
        try {
            if (belongsInExtent(valueLength)) {
                long position = extents.find(valueLength);
                if (position >= 0) {
                    int checksum = valueChecksum.of(value, valueOffset, valueLength);
                    return putExtent(position, whole.wrap(value, valueOffset, valueLength), checksum, flags);
                }
            }
            if (valueLength > RUN_REF_BYTES && isBetterInRun(entryBytes, valueLength)) {
                return putRun(value, valueOffset, valueLength, flags | FLAG_OVERFLOW);
            }
            return putEntry(value, valueOffset, valueLength, flags);
        } finally {
            pages.finishRewrites();
        }
    }

    /** True if the key was present. */
    public boolean remove(DirectBuffer key, int offset, int length) {
        searchKey.set(key, offset, Math.min(length, PageStoreContext.KEY_LENGTH_MAX));
        if (length > PageStoreContext.KEY_LENGTH_MAX || !descend()) {
            return false;
        }
        removeFound();
        return true;
    }

    /** Removes the entry that {@link #get} has just found. Nothing else may be done with this tree in between. */
    public void removeFound() {
        supply.requireSpaceForRemove();
        writer.makePathWritable();
        int leaf = path.leaf();
        if (release(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]) != 0) {
            writer.addWeight(-1);
        }
        writer.removeFromLeaf();
        try {
            shrinker.shrink(leaf);
        } finally {
            pages.finishRewrites();
        }
    }

    /**
     * Removes a key and the entries after it in the same leaf, at most {@code countMax}, for little more than the price
     * of one removal. Returns how many; 0 if the key is absent.
     */
    public int removeFrom(DirectBuffer key, int offset, int length, int countMax) {
        if (!get(key, offset, length, null)) {
            return 0;
        }
        int count = Math.min(countMax, path.count(path.leaf()) - path.indexes[path.leaf()]);
        removeFound(count);
        return count;
    }

    /**
     * Whether the key is in the same leaf as the entry that {@link #get} has just found, {@code distance} entries after
     * it; if so, its value.
     */
    public boolean followsFound(int distance, DirectBuffer key, int offset, int length, Slice into) {
        int leaf = path.leaf();
        int index = path.indexes[leaf] + distance;
        if (index >= path.count(leaf) || length > PageStoreContext.KEY_LENGTH_MAX) {
            return false;
        }
        path.guard(leaf).checkEntry(index);
        searchKey.set(key, offset, length);
        boolean follows = Page.isKey(path.buffers[leaf], path.offsets[leaf], LEAF_SLOT_BYTES, index, searchKey);
        if (follows) {
            ValueReference.read(pages, path.buffers[leaf], path.offsets[leaf], index, into);
        }
        return follows;
    }

    /** Like {@link #removeFound()}, for that entry and those after it in its leaf, {@code count} in all. */
    public void removeFound(int count) {
        if (count == 1) {
            removeFound();
            return;
        }
        supply.requireSpaceForRemove();
        writer.makePathWritable();
        int leaf = path.leaf();
        int first = path.indexes[leaf];
        try {
            pages.beginRewrite(path.blocks[leaf]);
            int weight = 0;
            for (int i = first + count - 1; i >= first; i--) {
                weight += release(path.buffers[leaf], path.offsets[leaf], i);
                Page.remove(path.buffers[leaf], path.offsets[leaf], i);
            }
            writer.addWeight(-weight);
            shrinker.shrink(leaf);
        } finally {
            pages.finishRewrites();
        }
    }

    /** Accounts for an entry that is about to leave its leaf, and returns its weight. */
    int release(UnsafeBuffer b, int p, int index) {
        extents.freeValue(b, p, index);
        if (summary == null) { // else the leaves shrink by themselves
            onRemoved.accept(Page.entryBytes(b, Page.entry(b, p, LEAF_SLOT_BYTES, index)));
        }
        root.entryCount--;
        return Page.isCounted(b, p, index) ? 1 : 0;
    }

    /** True if the key is present; {@code into} may be null. */
    public boolean get(DirectBuffer key, int offset, int length, Slice into) {
        searchKey.set(key, offset, Math.min(length, PageStoreContext.KEY_LENGTH_MAX));
        boolean found = length <= PageStoreContext.KEY_LENGTH_MAX && descend();
        if (found && into != null) {
            foundValue(into);
        }
        return found;
    }

    /** Like {@link #get}, for a key that will probably be put. The tree does not stay at the entry. */
    public boolean getRecent(DirectBuffer key, int offset, int length, Slice into) {
        return length <= keyLengthMax ? seekForPut(key, offset, length, into) : get(key, offset, length, into);
    }

    /** The value of the entry that {@link #get} has just found. */
    public Slice foundValue(Slice into) {
        int leaf = path.leaf();
        return ValueReference.read(pages, path.buffers[leaf], path.offsets[leaf], path.indexes[leaf], into);
    }

    /** Whether that value lies in an extent; if so, its place. The value is not read. */
    public boolean foundPlace(ExtentPlace into) {
        int leaf = path.leaf();
        UnsafeBuffer b = path.buffers[leaf];
        int p = path.offsets[leaf];
        boolean isExtent = Page.isExtent(b, p, path.indexes[leaf]);
        if (isExtent) {
            extents.shared().locate(b, ValueReference.offset(b, p, path.indexes[leaf]), into);
        }
        return isExtent;
    }

    /** The length of that value, which is not read. */
    public int foundValueLength() {
        int leaf = path.leaf();
        return ValueReference.length(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]);
    }

    /** The {@link ValueSummary} of the entry that {@link #get} has just found; false if it has none. */
    public boolean foundSummary(Slice into) {
        int leaf = path.leaf();
        return ValueReference.readSummary(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf], into);
    }

    /**
     * In a {@code DryRun}: requests the value of the entry that {@link #get} has just found, unless it is cached.
     * Returns its length.
     */
    public int fetchFoundValue() {
        int leaf = path.leaf();
        ValueReference.fetch(pages, path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]);
        return ValueReference.length(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]);
    }

    /**
     * In a {@code DryRun}: like {@link #get}, and also requests the pages that are read when the entry is removed,
     * as one of about {@code count} in its leaf.
     */
    public boolean fetchForRemoval(DirectBuffer key, int offset, int length, int count) {
        boolean found = get(key, offset, length, null);
        if (found) {
            path.fetchNeighbours(count);
        }
        return found;
    }

    /** Counted entries with {@code from <= key < to}; a null {@code to} means to the end. Logarithmic. */
    public long countRange(
            DirectBuffer from, int fromOffset, int fromLength, DirectBuffer to, int toOffset, int toLength) {
        return to == null
                ? root.weight - cursor.rank(from, fromOffset, fromLength)
                : cursor.count(from, fromOffset, fromLength, to, toOffset, toLength);
    }

    /** Counted entries of the whole tree. */
    public long countedEntries() {
        return root.weight;
    }

    public long entryCount() {
        return root.entryCount;
    }

    /** A new cursor on the current state; keep it and seek again after mutations. */
    public Cursor cursor() {
        return new Cursor(pages, root, null);
    }

    public LeafPruner pruner() {
        return pruner;
    }

    /** A new lookahead on the current state; keep it. */
    public LeafLookahead lookahead() {
        return new LeafLookahead(pages, root);
    }

    TreeRoot root() {
        return root;
    }

    TreeWriter writer() {
        return writer;
    }

    TreeShrinker shrinker() {
        return shrinker;
    }

    TreePath path() {
        return path;
    }

    /** From a quarter of a block on, a value would be copied with its leaf too often. */
    public boolean belongsInExtent(int valueLength) {
        return summary != null && valueLength >= pages.blockBytes() / 4 && valueLength <= extents.lengthMax();
    }

    /** Puts a present entry again, so that its value goes where it belongs, and shrinks the leaf. */
    void rewrite(DirectBuffer key, int length, Slice scratch) {
        get(key, 0, length, scratch);
        int leaf = path.leaf();
        boolean counted = Page.isCounted(path.buffers[leaf], path.offsets[leaf], path.indexes[leaf]);
        put(key, 0, length, scratch.buffer(), scratch.offset(), scratch.length(), counted);
        descend();
        try {
            shrinker.shrink(path.leaf());
        } finally {
            pages.finishRewrites();
        }
    }

    private boolean putExtent(long position, SplitValue value, int checksum, int flags) {
        int length = value.length();
        summarizedKey.wrap(searchKey.bytes(), 0, searchKey.length());
        int summaryLength = summary.write(summarizedKey, value, summaryBytes);
        ValueReference.pointAtExtent(extentRef, 0, position, pages.blockBytes(), epochs.current());
        extentRef.putInt(RUN_LENGTH, length);
        extentRef.putInt(RUN_CRC, checksum);
        extents.write(position, value);
        try {
            return putEntry(extentRef, 0, EXTENT_SUMMARY + summaryLength, flags | FLAG_OVERFLOW | FLAG_EXTENT);
        } catch (StorageException e) {
            extents.discard(position, length);
            throw e;
        }
    }

    /** Large values go where they waste less: in pages that hold a few of them, or in whole blocks of their own. */
    private boolean isBetterInRun(int entryBytes, int valueLength) {
        if (entryBytes > inlineMax) {
            return true;
        }
        int inPage = usableBytes / (usableBytes / entryBytes);
        return entryBytes > usableBytes / 4
                && pages.blocksFor(valueLength) * pages.blockBytes() + entryBytes - valueLength < inPage;
    }

    private boolean descend() {
        sought = Sought.NOTHING;
        path.begin();
        return path.descend(searchKey);
    }

    private boolean putRun(DirectBuffer value, int offset, int length, int flags) {
        int blockCount = pages.blocksFor(length);
        int block = supply.allocate(blockCount);
        pages.writeRun(block, value, offset, length);
        runRef.putInt(RUN_BLOCK, block);
        runRef.putInt(RUN_LENGTH, length);
        runRef.putInt(RUN_CRC, pages.checksumOfRun(block, length));
        runRef.putLong(RUN_EPOCH, epochs.current());
        try {
            return putEntry(runRef, 0, RUN_REF_BYTES, flags);
        } catch (StorageException e) {
            supply.free(block, blockCount, epochs.current());
            throw e;
        }
    }

    private boolean putEntry(DirectBuffer value, int valueOffset, int valueLength, int flags) {
        if (appender.tryAppend(searchKey, value, valueOffset, valueLength, flags)) {
            sought = Sought.NOTHING;
            return true;
        }
        boolean isNew = descendAndPut(value, valueOffset, valueLength, flags);
        appender.open();
        return isNew;
    }

    private boolean descendAndPut(DirectBuffer value, int valueOffset, int valueLength, int flags) {
        writer.createRoot();
        if (sought != Sought.NOTHING) {
            appender.resumeSoughtPath();
        }
        boolean found = sought == Sought.NOTHING ? path.descendForPut(searchKey) : sought == Sought.ON_PATH;
        sought = Sought.NOTHING;
        int leaf = path.leaf();
        int index = path.indexes[leaf];

        // Allocate first, so that a full disk fails the put before the tree has changed.
        writer.makePathWritable();
        boolean fits = found && valueLengthAt(leaf, index) == valueLength;
        if (!fits) {
            writer.reserveEntrySpace(searchKey.length(), valueLength);
        }

        int weight = flags >>> 31;
        UnsafeBuffer b = path.buffers[leaf];
        int p = path.offsets[leaf];
        if (found) {
            extents.freeValue(b, p, index);
            int change = weight - (Page.isCounted(b, p, index) ? 1 : 0);
            if (change != 0) {
                writer.addWeight(change);
            }
            if (fits) {
                writer.overwrite(value, valueOffset, valueLength, flags);
                return false;
            }
            writer.removeFromLeaf();
        } else {
            root.entryCount++;
            if (weight != 0) {
                writer.addWeight(weight);
            }
        }
        writer.insert(leaf, index, searchKey.bytes(), 0, searchKey.length(), valueLength, flags, weight);
        writer.fillValue(value, valueOffset, valueLength);
        return !found;
    }

    private int valueLengthAt(int leaf, int index) {
        UnsafeBuffer b = path.buffers[leaf];
        return Page.valueLength(b, Page.entry(b, path.offsets[leaf], LEAF_SLOT_BYTES, index));
    }
}
