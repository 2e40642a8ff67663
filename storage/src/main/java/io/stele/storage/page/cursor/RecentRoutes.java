package io.stele.storage.page.cursor;

import io.stele.storage.page.access.SearchKey;

/**
 * The slots that led from a tree's root to some recent keys, so that a put of such a key needs no search. A route is
 * only a guess: it is followed through the current pages, and counts if it ends at the key. So no change of the tree
 * has to be reported.
 */
public final class RecentRoutes {
    /** A route has this many bits for the slot in each page, the root's lowest. */
    static final int SLOT_BITS = 10;

    private static final int HEIGHT_MAX = Long.SIZE / SLOT_BITS;
    private static final int TABLE_BITS = 8;

    /** Pairs of a key's hash and its route. */
    private final long[] table = new long[2 << TABLE_BITS];

    /** Like {@link TreePath#descend}, on a path that has just begun. */
    public boolean descend(TreePath path, SearchKey key) {
        long hash = key.hash();
        if (table[at(hash)] == hash && path.tryRoute(table[at(hash) + 1], key)) {
            return true;
        }
        boolean found = path.descend(key);
        if (found) {
            add(hash, toLeaf(path), path.leaf(), path.indexes[path.leaf()]);
        }
        return found;
    }

    /** The route through the path's branches. */
    static long toLeaf(TreePath path) {
        long route = 0;
        for (int depth = path.leaf() - 1; depth >= 0; depth--) {
            route = (route << SLOT_BITS) | path.indexes[depth];
        }
        return route;
    }

    void add(long hash, long toLeaf, int leafDepth, int leafSlot) {
        if (leafDepth < HEIGHT_MAX) {
            table[at(hash)] = hash;
            table[at(hash) + 1] = toLeaf | ((long) leafSlot << (leafDepth * SLOT_BITS));
        }
    }

    private static int at(long hash) {
        return 2 * (int) (hash >>> (Long.SIZE - TABLE_BITS));
    }
}
