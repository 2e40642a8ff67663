package io.stele.machine.range;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.VersionSummary;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Counts the keys that a range had at a revision without reading them. It takes the current count from the branches of
 * the key tree and undoes the later changes, if there are few, and no more than the rows that a scan would read.
 */
final class RangeCounter {
    /** Limits the bytes of the changes to undo, because they may have to be read from disk. */
    private static final int CHANGED_BYTES_MAX = 1024 * 1024;

    private final KeySpace space;
    /** Changes that are worth undoing one by one. */
    private final int changesMax;

    /** False in an apply: a stored reply shows whether the count was known, and is part of the digest. */
    private final boolean prefersShortScan;

    private final Cursor revisionCursor;
    private final Cursor tombstoneCursor;
    private final RevisionView content = new RevisionView();
    private final UnsafeBuffer seekKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);

    /** The range's live keys, and its tombstones before the cursor. */
    private long rowCount;

    private boolean hasTombstone;
    private long stepCount;

    RangeCounter(KeySpace space, MachineLimits limits, boolean prefersShortScan) {
        this.space = space;
        this.prefersShortScan = prefersShortScan;
        tombstoneCursor = space.tombstones.cursor();
        changesMax = limits.countedChangesMax();
        revisionCursor = space.revisions.cursor();
    }

    /** The tombstones and changes that all counts have read. */
    long stepCount() {
        return stepCount;
    }

    /** The number of keys, or -1 if they have to be scanned. A single key is not counted here. */
    long count(RangeQuery query, long revision) {
        KeyRange range = query.range();
        if (range.isSingleKey()) {
            return -1;
        }
        if (range.isEmptyRange()) {
            return 0;
        }
        long newest = space.revision();
        if (newest - revision > changesMax) {
            return -1;
        }
        long now = space.count(range);
        if (revision == newest) {
            return now;
        }
        if (prefersShortScan && now > 0 && !query.countOnly && query.pairLimit == Long.MAX_VALUE) {
            return -1; // the scan passes every row anyway
        }
        rowCount = now;
        hasTombstone = prefersShortScan && tombstoneCursor.seek(range.buffer(), range.keyOffset(), range.keyLength());
        return isScanShorter(range, newest - revision) ? -1 : undo(range, revision, now);
    }

    /** Counts the range's tombstones only as far as it takes to decide. */
    private boolean isScanShorter(KeyRange range, long changeCount) {
        while (hasTombstone && rowCount < changeCount) {
            Slice key = tombstoneCursor.key();
            boolean isInRange = range.isBeforeEnd(key.buffer(), key.offset(), key.length());
            rowCount += isInRange ? 1 : 0;
            stepCount++;
            hasTombstone = isInRange && tombstoneCursor.next();
        }
        return prefersShortScan && rowCount < changeCount;
    }

    private long undo(KeyRange range, long revision, long now) {
        long count = now;
        RevisionDescriptor.encodeKey(seekKey, 0, revision + 1, 0);
        boolean on = revisionCursor.seek(seekKey, 0, RevisionDescriptor.KEY_LENGTH);
        long bytes = 0;
        for (int changes = 0; on; changes++) {
            if (changes == changesMax || bytes > CHANGED_BYTES_MAX || isScanShorter(range, changes + 1)) {
                return -1;
            }
            bytes += VersionSummary.header(revisionCursor, content).slice.length();
            stepCount++;
            boolean created = content.version() == 1;
            if ((created || content.isTombstone())
                    && range.contains(content.buffer(), content.keyOffset(), content.keyLength())) {
                count += created ? -1 : 1;
            }
            on = revisionCursor.next();
        }
        return count;
    }
}
