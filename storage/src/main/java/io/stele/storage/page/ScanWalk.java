package io.stele.storage.page;

import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/** Within a {@link CacheProbe}: walks over the entries of frozen trees, and requests what is not cached. */
final class ScanWalk {
    /** Adjacent extents are probed with one system call, up to about this length. */
    private static final int JOINED_BYTES_MAX = 128 * 1024;

    /** A place in the order of a scan. */
    static final class Position {
        static final Position FIRST = new Position(0, null);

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
    }

    private final Pages pages;
    private final TreeRoot[] trees;
    private final Cursor[] cursors;
    private final CacheProbe probe;
    private Position end;

    /** The adjacent extents that have been seen and not yet probed. */
    private long joinedStart;

    private long joinedEnd;

    ScanWalk(Pages pages, TreeRoot[] trees, CacheProbe probe) {
        this.pages = pages;
        this.trees = trees;
        this.probe = probe;
        cursors = new Cursor[trees.length];
    }

    /** Ends after this many bytes of keys and values, or this many entries, or when the probe takes no more reads. */
    void walk(Position from, int bytes, int entries) {
        end = null;
        probe.attempt(() -> end = walkEntries(from, bytes, entries));
        fetchJoined();
    }

    /** The first entry that the last walk left out; null if it ended at an uncached page. */
    Position end() {
        return end;
    }

    private Position walkEntries(Position from, int bytes, int entries) {
        long seenBytes = 0;
        int seenCount = 0;
        for (int treeId = from.treeId; treeId < trees.length; treeId++) {
            if (cursors[treeId] == null) {
                cursors[treeId] = new Cursor(pages, trees[treeId], null);
            }
            Cursor ahead = cursors[treeId];
            byte[] key = treeId == from.treeId ? from.key : null;
            boolean on = key == null ? ahead.first() : ahead.seek(new UnsafeBuffer(key), 0, key.length);
            for (; on; on = ahead.next()) {
                if (seenBytes >= bytes || seenCount >= entries || probe.isFull()) {
                    return new Position(treeId, ahead);
                }
                seenBytes += ahead.key().length() + (ahead.isExtent() ? join(ahead) : ahead.fetchValue());
                seenCount++;
            }
        }
        return new Position(trees.length, null);
    }

    /** Returns the extent's length. */
    private int join(Cursor extent) {
        int length = extent.valueLength();
        long position = extent.extentPosition();
        long gap = position - joinedEnd;
        if (joinedEnd == 0 || gap < 0 || gap >= pages.blockBytes() || position - joinedStart >= JOINED_BYTES_MAX) {
            fetchJoined();
            joinedStart = position;
        }
        joinedEnd = position + length;
        return length;
    }

    private void fetchJoined() {
        int length = (int) (joinedEnd - joinedStart);
        long start = joinedStart;
        joinedStart = 0;
        joinedEnd = 0;
        pages.fetchValue(start, length, false);
    }
}
