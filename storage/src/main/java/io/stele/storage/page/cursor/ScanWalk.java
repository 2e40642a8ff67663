package io.stele.storage.page.cursor;

import io.stele.storage.page.access.Pages;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.TreeRoot;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Within a {@code DryRun}: walks over one step of a scan of frozen trees. It collects the extents for a batch, and
 * requests the pages and longer values that are not cached. The same start always gives the same step.
 */
final class ScanWalk {
    /** Bounds the time of a walk over short entries. */
    private static final int ENTRIES_MAX = 1024;

    /** A place in the order of a scan. */
    static final class Position {
        private final int treeId;
        private final byte[] key;

        /** @param cursor null for the start of the tree */
        Position(int treeId, Cursor cursor) {
            this.treeId = treeId;
            key = cursor == null ? null : cursor.key().toByteArray();
        }

        boolean isBefore(Position other) {
            return treeId == other.treeId ? Arrays.compareUnsigned(key, other.key) < 0 : treeId < other.treeId;
        }

        boolean isAfterAllTrees() {
            return treeId >= PageDescriptor.TREE_COUNT;
        }
    }

    /**
     * @param end the first entry that the walk left out
     * @param bytes of keys and values
     */
    record Result(Position end, long bytes, int entryCount, ExtentBatch extents) {}

    private final Pages pages;
    private final TreeRoot[] trees;
    private final Cursor[] cursors;
    private final int bytesMax;

    ScanWalk(Pages pages, TreeRoot[] trees) {
        this.pages = pages;
        this.trees = trees;
        cursors = new Cursor[trees.length];
        bytesMax = ExtentBatch.bytesMax(pages);
    }

    Result walk(Position from) {
        ExtentBatch extents = new ExtentBatch(pages);
        long bytes = 0;
        int count = 0;
        for (int treeId = from.treeId; treeId < trees.length; treeId++) {
            if (cursors[treeId] == null) {
                cursors[treeId] = new Cursor(pages, trees[treeId], null);
            }
            Cursor ahead = cursors[treeId];
            byte[] key = treeId == from.treeId ? from.key : null;
            boolean on = key == null ? ahead.first() : ahead.seek(new UnsafeBuffer(key), 0, key.length);
            for (; on; on = ahead.next()) {
                int length = bytes < bytesMax && count < ENTRIES_MAX ? take(ahead, extents) : -1;
                if (length < 0) {
                    return new Result(new Position(treeId, ahead), bytes, count, extents);
                }
                bytes += length;
                count++;
            }
        }
        return new Result(new Position(trees.length, null), bytes, count, extents);
    }

    /** Returns the length of the entry's key and value, or -1 if the batch is full. */
    private int take(Cursor entry, ExtentBatch extents) {
        int length = entry.valueLength();
        if (!entry.isExtent() || length > bytesMax) {
            entry.fetchValue();
        } else if (!extents.tryAdd(entry.extentPosition(), length)) {
            return -1;
        }
        return entry.key().length() + length;
    }
}
