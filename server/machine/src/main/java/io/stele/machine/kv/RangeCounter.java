package io.stele.machine.kv;

import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.storage.page.cursor.Cursor;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Counts the keys that a range had at a revision without reading them. It takes the current count from the branches of
 * the key tree and undoes the later changes, if there are few.
 */
final class RangeCounter {
    /** Limits the bytes of the changes to undo, because they may have to be read from disk. */
    private static final int CHANGED_BYTES_MAX = 1024 * 1024;

    private final KeySpace space;
    /** Changes that are worth undoing one by one. */
    private final int changesMax;

    private final Cursor revisionCursor;
    private final RevisionView content = new RevisionView();
    private final UnsafeBuffer seekKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);

    RangeCounter(KeySpace space, MachineLimits limits) {
        this.space = space;
        changesMax = limits.countedChangesMax();
        revisionCursor = space.revisions.cursor();
    }

    /** The number of keys, or -1 if they have to be scanned. A single key is not counted here. */
    long count(KeyRange range, long revision) {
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
        long now = space.keys.countRange(
                range.buffer(),
                range.keyOffset(),
                range.keyLength(),
                range.isUnbounded() ? null : range.buffer(),
                range.endOffset(),
                range.endLength());
        if (revision == newest) {
            return now;
        }
        return undo(range, revision, now);
    }

    private long undo(KeyRange range, long revision, long now) {
        long count = now;
        RevisionDescriptor.encodeKey(seekKey, 0, revision + 1, 0);
        boolean on = revisionCursor.seek(seekKey, 0, RevisionDescriptor.KEY_LENGTH);
        long bytes = 0;
        for (int changes = 0; on; changes++) {
            if (changes == changesMax || bytes > CHANGED_BYTES_MAX) {
                return -1;
            }
            bytes += VersionSummary.header(revisionCursor, content).slice.length();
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
