package io.stele.storage.page.cursor;

import static io.stele.storage.page.layout.PageDescriptor.LEAF_SLOT_BYTES;
import static io.stele.storage.page.layout.PageDescriptor.PAGE_HEADER_BYTES;

import io.stele.storage.page.access.ChecksumTable;
import io.stele.storage.page.access.EntryPlaces;
import io.stele.storage.page.access.Page;
import io.stele.storage.page.access.Pages;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.TreeRoot;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Brings the leaves of several keys into the processor's cache before they are searched. A search waits for memory
 * three times in a row: for the header, the slots and the entry. Here each step is taken for all keys in one short
 * loop, so those waits overlap. Of a key whose place is known, only the entry is loaded.
 *
 * <p>Nothing depends on the bytes of the leaves, so they are not verified. No load leaves a leaf's first block.
 */
public final class LeafLookahead {
    /** About as many cache misses as a core can wait for at once. */
    public static final int KEYS_MAX = 16;

    private final Pages pages;
    private final TreePath path;
    private final EntryPlaces places;
    private final int treeId;
    private final SearchKey[] keys = new SearchKey[KEYS_MAX];
    private final int[] leaves = new int[KEYS_MAX];
    private final int[] entries = new int[KEYS_MAX];
    private final long[] hashes = new long[KEYS_MAX];
    private int count;

    /** Keeps the compiler from removing the loads. */
    @SuppressWarnings("UnusedVariable")
    private int loaded;

    public LeafLookahead(Pages pages, TreeRoot root) {
        this.pages = pages;
        places = pages.places();
        treeId = root.treeId;
        path = new TreePath(pages, root);
        Arrays.setAll(keys, i -> new SearchKey());
    }

    /** Notes a key for the next {@link #load}, unless there are {@link #KEYS_MAX} already. */
    public void add(DirectBuffer key, int offset, int length) {
        if (count < KEYS_MAX && length <= PageDescriptor.KEY_LENGTH_MAX) {
            keys[count].set(key, offset, length);
            hashes[count] = keys[count].hash();
            count++;
        }
    }

    /** Loads the leaves and forgets the keys. A cold store loads nothing, because that could wait for the disk. */
    public void load() {
        int keyCount = count;
        count = 0;
        if (keyCount < 2 || pages.cache().isCold()) {
            return;
        }
        path.begin();
        if (path.height() > 0) {
            int sum = loadPlaces(keyCount);
            int searchedCount = findPlaces(keyCount);
            for (int i = 0; i < searchedCount; i++) {
                leaves[i] = path.findLeaf(keys[i]);
            }
            sum += loadHeaders(searchedCount) + loadSlots(searchedCount);
            guessEntries(searchedCount);
            loaded = sum + loadEntries(keyCount);
        }
    }

    private int loadPlaces(int keyCount) {
        int sum = 0;
        for (int i = 0; i < keyCount; i++) {
            sum += places.prefetch(treeId, hashes[i]);
        }
        return sum;
    }

    /** Moves the keys with a known place to the end, and returns the number of the others. */
    private int findPlaces(int keyCount) {
        int searchedCount = keyCount;
        for (int i = keyCount - 1; i >= 0; i--) {
            long place = places.find(treeId, hashes[i]);
            if (place != EntryPlaces.NONE) {
                searchedCount--;
                SearchKey key = keys[i];
                keys[i] = keys[searchedCount];
                keys[searchedCount] = key;
                leaves[searchedCount] = places.block(place);
                entries[searchedCount] = EntryPlaces.offset(place);
            }
        }
        return searchedCount;
    }

    private int loadHeaders(int keyCount) {
        int sum = 0;
        for (int i = 0; i < keyCount; i++) {
            sum += pages.buffer(leaves[i]).getByte(pages.offset(leaves[i]));
        }
        return sum;
    }

    private int loadSlots(int keyCount) {
        int sum = 0;
        for (int i = 0; i < keyCount; i++) {
            sum += loadSectors(leaves[i], 0, Page.slot(0, LEAF_SLOT_BYTES, slotCount(leaves[i])));
        }
        return sum;
    }

    private void guessEntries(int keyCount) {
        for (int i = 0; i < keyCount; i++) {
            UnsafeBuffer b = pages.buffer(leaves[i]);
            int p = pages.offset(leaves[i]);
            int slot = Page.guessSlot(b, p, slotCount(leaves[i]), keys[i]);
            entries[i] = Page.entry(b, p, LEAF_SLOT_BYTES, slot) - p;
        }
    }

    private int loadEntries(int keyCount) {
        int sum = 0;
        for (int i = 0; i < keyCount; i++) {
            sum += pages.table().sectorSum(leaves[i], pages.offsetInRegion(leaves[i]));
        }
        for (int i = 0; i < keyCount; i++) {
            sum += loadSectors(leaves[i], entries[i], keys[i].length() + BitUtil.CACHE_LINE_LENGTH);
        }
        return sum;
    }

    private int slotCount(int leaf) {
        int claimed = Page.count(pages.buffer(leaf), pages.offset(leaf));
        return Math.max(0, Math.min(claimed, (pages.blockBytes() - PAGE_HEADER_BYTES) / LEAF_SLOT_BYTES));
    }

    /** Whole sectors, because the search verifies them. */
    private int loadSectors(int leaf, int from, int length) {
        UnsafeBuffer b = pages.buffer(leaf);
        int p = pages.offset(leaf);
        b.boundsCheck(p, pages.blockBytes()); // once: the shorter the loop, the more loads overlap
        byte[] array = b.byteArray();
        long address = b.addressOffset() + p;
        int end = Math.min(BitUtil.align(from + length, ChecksumTable.SECTOR_BYTES), pages.blockBytes());
        int sum = 0;
        for (int at = from & -ChecksumTable.SECTOR_BYTES; at < end; at += BitUtil.CACHE_LINE_LENGTH) {
            sum += UnsafeApi.getByte(array, address + at);
        }
        return sum;
    }
}
