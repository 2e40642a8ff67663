package io.stele.storage.page.access;

import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.collections.Int2IntHashMap;

/**
 * Remembers where in their leaves the entries of recently sought keys lie, so that an overwrite needs no search and
 * touches only the entry's own sectors. It holds no data: losing a place costs a search. Node thread.
 *
 * <p>A place names a leaf by its <em>layout</em>, a number that stands for the offsets of the leaf's entries. A copy of
 * the leaf inherits the layout, so places outlast checkpoints. The layout ends when an entry of the leaf moves, leaves
 * or changes its flags, or when the leaf is freed. So a place with a live layout is that of a live entry, whose key the
 * caller still has to compare.
 *
 * <pre>
 *   place   bits 48-63 of the key's hash | 16-47 layout | 1-15 offset of the entry in its leaf | 0 counted
 * </pre>
 *
 * <p>The tables grow with the largest tree that uses them, to about 3 MiB.
 */
public final class EntryPlaces {
    /** Not a place. No layout is 0. */
    public static final long NONE = 0;

    /** More places would miss the processor's cache as often as the leaves do. */
    private static final int CAPACITY_MAX = 1 << 18;

    private static final int CAPACITY_MIN = 1 << 10;
    private static final int WAYS = 4;
    private static final int PLACES_PER_LEAF = 16;
    private static final int OFFSET_MAX = (1 << 15) - 1;
    private static final int LAYOUT_SHIFT = 16;
    private static final long TAG_MASK = -1L << 48;

    private static final int LEAF_LAYOUT = 0;
    private static final int LEAF_BLOCK = 1;
    private static final int LEAF_TREE_ID = 2;
    private static final int LEAF_IS_WRITABLE = 3;
    private static final int LEAF_FIELDS = 4;

    /** In groups of {@link #WAYS}, by the key's hash. */
    private long[] places;

    /** By the low bits of the layout, so a new layout ends the oldest. */
    private int[] leaves;

    private Int2IntHashMap layoutsByBlock;
    private int lastLayout;
    private int nextVictim;

    public EntryPlaces() {
        clear(CAPACITY_MIN);
    }

    private void clear(int capacity) {
        int leafCount = capacity / PLACES_PER_LEAF;
        places = new long[capacity];
        leaves = new int[leafCount * LEAF_FIELDS];
        layoutsByBlock = new Int2IntHashMap(2 * leafCount, 0.6f, 0);
    }

    /** The probable place of a key, in a leaf of the tree that may be changed in place; or {@link #NONE}. */
    public long find(int treeId, long hash) {
        for (int at = group(treeId, hash), end = at + WAYS; at < end; at++) {
            long place = places[at];
            if (((place ^ hash) & TAG_MASK) == 0 && isWritable(place)) {
                return leaves[leaf(layout(place)) + LEAF_TREE_ID] == treeId ? place : NONE;
            }
        }
        return NONE;
    }

    /** Starts to load what {@link #find} reads. The result only keeps the compiler from removing the loads. */
    public int prefetch(int treeId, long hash) {
        int at = group(treeId, hash);
        return (int) (places[at] + places[at + WAYS - 1]);
    }

    /** Whether the place's layout is live, and its leaf may be changed in place. */
    public boolean isWritable(long place) {
        int leaf = leaf(layout(place));
        return leaves[leaf + LEAF_LAYOUT] == layout(place) && leaves[leaf + LEAF_IS_WRITABLE] != 0;
    }

    /** The leaf of a place that {@link #isWritable}. */
    public int block(long place) {
        return leaves[leaf(layout(place)) + LEAF_BLOCK];
    }

    /** The offset of the entry in its leaf. */
    public static int offset(long place) {
        return (int) (place >>> 1) & OFFSET_MAX;
    }

    public static boolean isCounted(long place) {
        return (place & 1) != 0;
    }

    /** Makes room for the places of a tree with so many entries. Growing forgets all places. */
    public void expect(long entryCount) {
        if (places.length < CAPACITY_MAX && 2 * entryCount > places.length) {
            clear(BitUtil.findNextPositivePowerOfTwo((int) Math.min(CAPACITY_MAX, 2 * entryCount)));
        }
    }

    /** Notes the place of a verified entry that holds its value. Its leaf must not be in the middle of a rewrite. */
    public void add(int treeId, long hash, int block, boolean isWritable, int offset, boolean isCounted) {
        if (offset > OFFSET_MAX) {
            return;
        }
        int layout = layoutsByBlock.get(block);
        if (layout == 0) {
            layout = beginLayout(treeId, block, isWritable);
        }
        places[slotFor(treeId, hash)] =
                (hash & TAG_MASK) | ((long) layout << LAYOUT_SHIFT) | ((long) offset << 1) | (isCounted ? 1 : 0);
    }

    private int beginLayout(int treeId, int block, boolean isWritable) {
        if (lastLayout == Integer.MAX_VALUE) { // a number that is used again would revive old places
            clear(places.length);
            lastLayout = 0;
        }
        int layout = ++lastLayout;
        int leaf = leaf(layout);
        if (leaves[leaf + LEAF_LAYOUT] != 0) {
            layoutsByBlock.remove(leaves[leaf + LEAF_BLOCK]);
        }
        leaves[leaf + LEAF_LAYOUT] = layout;
        leaves[leaf + LEAF_BLOCK] = block;
        leaves[leaf + LEAF_TREE_ID] = treeId;
        leaves[leaf + LEAF_IS_WRITABLE] = isWritable ? 1 : 0;
        layoutsByBlock.put(block, layout);
        return layout;
    }

    /** The key's earlier slot, a free one, or else any of its group. */
    private int slotFor(int treeId, long hash) {
        int group = group(treeId, hash);
        for (int at = group; at < group + WAYS; at++) {
            if (places[at] == NONE || ((places[at] ^ hash) & TAG_MASK) == 0) {
                return at;
            }
        }
        nextVictim = (nextVictim + 1) % WAYS;
        return group + nextVictim;
    }

    /** Ends the layout of a page, if it has one. */
    public void forget(int block) {
        int layout = layoutsByBlock.remove(block);
        if (layout != 0) {
            Arrays.fill(leaves, leaf(layout), leaf(layout) + LEAF_FIELDS, 0);
        }
    }

    /** A writable copy takes the place of a page. */
    void onCopied(int block, int copy) {
        int layout = layoutsByBlock.remove(block);
        if (layout != 0) {
            layoutsByBlock.put(copy, layout);
            leaves[leaf(layout) + LEAF_BLOCK] = copy;
            leaves[leaf(layout) + LEAF_IS_WRITABLE] = 1;
        }
    }

    /** No leaf may be changed in place until it is copied. */
    public void onFrozen() {
        for (int leaf = 0; leaf < leaves.length; leaf += LEAF_FIELDS) {
            leaves[leaf + LEAF_IS_WRITABLE] = 0;
        }
    }

    private int group(int treeId, long hash) {
        return ((int) (hash >>> 24) + treeId * WAYS) & (places.length - WAYS);
    }

    private int leaf(int layout) {
        return (layout * LEAF_FIELDS) & (leaves.length - 1);
    }

    private static int layout(long place) {
        return (int) (place >>> LAYOUT_SHIFT);
    }
}
