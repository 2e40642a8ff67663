package io.stele.storage.page;

import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.function.IntToLongFunction;

/**
 * Moves long values that lie in pages or overflow runs into extents, in bounded steps on the node thread. They come
 * from an older format, or from a time when the disk had no room for another region. Between steps it holds only a key.
 */
final class ValueConverter {
    /** Entries that cost as much to scan as a page. */
    private static final int ENTRIES_PER_PAGE = 64;

    /**
     * The file grows until the pages that are left behind have been moved together. The conversion waits for that when
     * the disk has fewer free regions than this.
     */
    private static final int FREE_REGIONS_MIN = 64;

    private final FileSpace space;
    private final IntToLongFunction findExtent;
    private final SearchKey resumeKey = new SearchKey();
    private final Slice value = new Slice();
    private BTree tree;
    private Cursor cursor;
    private boolean isNeeded;

    ValueConverter(FileSpace space, IntToLongFunction findExtent, boolean isNeeded) {
        this.space = space;
        this.findExtent = findExtent;
        this.isNeeded = isNeeded;
    }

    void tree(BTree newTree) {
        tree = newTree;
        cursor = tree.cursor();
    }

    boolean isNeeded() {
        return isNeeded;
    }

    /** A value anywhere in the tree may have to be converted. */
    void restart() {
        isNeeded = true;
        resumeKey.set(resumeKey.bytes(), 0, 0);
    }

    /**
     * Works through about {@code pageBudget} pages' worth of entries. Returns how many; 0 when there is nothing to do
     * now.
     */
    int step(int pageBudget) {
        if (!isNeeded || tree == null || space.isOnlyRemovals() || !space.hasFreeDisk(FREE_REGIONS_MIN)) {
            return 0;
        }
        int cost = 0;
        boolean on = cursor.seek(resumeKey.bytes(), 0, resumeKey.length());
        while (on) {
            Slice key = cursor.key();
            resumeKey.set(key.buffer(), key.offset(), key.length());
            if (cost >= pageBudget * ENTRIES_PER_PAGE) {
                return cost / ENTRIES_PER_PAGE;
            }
            int length = cursor.valueLength();
            if (cursor.isExtent() || !tree.belongsInExtent(length)) {
                cost++;
                on = cursor.next();
            } else if (findExtent.applyAsLong(length) < 0) {
                return cost / ENTRIES_PER_PAGE;
            } else {
                tree.rewrite(resumeKey.bytes(), resumeKey.length(), value);
                cost += ENTRIES_PER_PAGE * (1 + length / tree.writer().pageBytes());
                on = cursor.seek(resumeKey.bytes(), 0, resumeKey.length());
            }
        }
        isNeeded = false;
        return 1 + cost / ENTRIES_PER_PAGE;
    }
}
