package io.stele.machine.range;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.VersionChain;
import io.stele.machine.record.Bytes;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.TombstoneDescriptor;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The keys of a range as they were at a revision, in order.
 *
 * <p>At the newest revision that is the tree of live keys. At an older one it is that tree merged with the tombstone
 * index, each key at the version that it had then. Call {@link #suspend} before the page store changes and
 * {@link #resume} afterwards.
 */
public final class RowCursor {
    /** Results of {@link #next}. */
    public static final int END = 0;

    public static final int ROW = 1;
    /** The limit on skipped keys, which did not exist at the revision, was reached. */
    public static final int PAUSED = 2;

    private static final int LIVE = -1;
    private static final int TOMBSTONE = 1;

    private final KeySpace space;
    private final Cursor liveCursor;
    private final Cursor tombstoneCursor;
    private final MutableDirectBuffer resumeKey = new ExpandableDirectByteBuffer(256);
    private final RevisionView content = new RevisionView();
    private final KeyRecord row = new KeyRecord();

    private KeyRange range;
    private long revision;
    private int changeCount;

    /** The key that each cursor is at; null at the end of the range. */
    private Slice live;

    private Slice tombstone;
    /** Which cursor is at the smallest key: {@link #LIVE} or {@link #TOMBSTONE}. No key is in both trees. */
    private int head;

    private boolean onRow;
    private int skippedCount;
    private DirectBuffer keyBuffer;
    private int keyOffset;
    private int keyLength;

    public RowCursor(KeySpace space) {
        this.space = space;
        liveCursor = space.keys.cursor();
        tombstoneCursor = space.tombstones.cursor();
    }

    /** Starts before the range's first row. The range must stay as it is. */
    public void open(KeyRange newRange, long atRevision) {
        range = newRange;
        revision = atRevision;
        changeCount = KeySpace.ALL_CHANGES;
        onRow = false;
        seek(newRange.buffer(), newRange.keyOffset(), newRange.keyLength());
    }

    /** Likewise for the state after the first changes of a revision, and without reading: {@link #resume} follows. */
    public void openSuspended(KeyRange newRange, long atRevision, int visibleChanges) {
        range = newRange;
        revision = atRevision;
        changeCount = visibleChanges;
        onRow = false;
        keyLength = range.keyLength();
        resumeKey.putBytes(0, range.buffer(), range.keyOffset(), keyLength);
    }

    /** Saves the position: after the current row, or where the cursor paused. */
    public void suspend() {
        int length = 0;
        if (onRow) {
            resumeKey.putBytes(0, keyBuffer, keyOffset, keyLength);
            // The first key greater than this one is this one with a zero byte appended.
            resumeKey.putByte(keyLength, (byte) 0);
            length = keyLength + 1;
        } else if (hasKey()) {
            takeHeadKey();
            resumeKey.putBytes(0, keyBuffer, keyOffset, keyLength);
            length = keyLength;
        }
        keyLength = length;
        onRow = false;
    }

    /** The first key that {@link #next} has not passed. Suspends the cursor. Not after the end. */
    public byte[] nextKey() {
        suspend();
        byte[] key = new byte[keyLength];
        resumeKey.getBytes(0, key);
        return key;
    }

    /** Keys that the last {@link #next} passed over. */
    public int skippedCount() {
        return skippedCount;
    }

    /** Returns to the saved position after the page store has changed. Not after the end. */
    public void resume() {
        seek(resumeKey, 0, keyLength);
    }

    /** In a dry run: looks up the rows after the saved position. */
    public void fetchResumed(RangePrefetcher prefetcher, int rows, int bytes) {
        prefetcher.rows(resumeKey, 0, keyLength, rows, bytes);
    }

    /** Moves to the next row, skipping at most {@code skipsMax} keys that did not exist at the revision. */
    public int next(int skipsMax) {
        return next(skipsMax, false);
    }

    /** Likewise; a row that is only counted may have a later version in {@link #row}. */
    int next(int skipsMax, boolean onlyCounts) {
        skippedCount = 0;
        if (onRow) {
            onRow = false;
            step();
        }
        while (hasKey()) {
            if (isVisible(onlyCounts)) {
                onRow = true;
                return ROW;
            }
            step();
            if (++skippedCount > skipsMax) {
                head = order();
                return hasKey() ? PAUSED : END;
            }
        }
        return END;
    }

    /** Create, mod and sub-revision and version of the row. Its lease may be that of a later version. */
    public KeyRecord row() {
        if (row.version <= 0) { // it was deleted next
            space.fill(row, content);
        }
        return row;
    }

    /** Only the mod and sub-revision of the row, which cost no lookup. */
    KeyRecord rowRevision() {
        return row;
    }

    public DirectBuffer keyBuffer() {
        return keyBuffer;
    }

    public int keyOffset() {
        return keyOffset;
    }

    public int keyLength() {
        return keyLength;
    }

    private boolean isVisible(boolean onlyCounts) {
        head = order();
        takeHeadKey();
        if (head == TOMBSTONE) {
            TombstoneDescriptor.decode(tombstoneCursor.value(), row);
            row.version = 0;
            return isChanged() && space.chain().goBack(row, revision, changeCount);
        }
        KeyDescriptor.decode(liveCursor.value(), row);
        return !isChanged()
                || (onlyCounts && row.createRevision < revision) // a live key has existed ever since
                || space.chain().goBack(row, revision, changeCount);
    }

    private boolean isChanged() {
        return VersionChain.isAfter(row.modRevision, row.modSubRevision, revision, changeCount);
    }

    private void takeHeadKey() {
        Slice key = head == TOMBSTONE ? tombstone : live;
        keyBuffer = key.buffer();
        keyOffset = key.offset();
        keyLength = key.length();
    }

    private int order() {
        if (tombstone == null) {
            return LIVE;
        }
        if (live == null) {
            return TOMBSTONE;
        }
        int order = Bytes.compare(
                live.buffer(),
                live.offset(),
                live.length(),
                tombstone.buffer(),
                tombstone.offset(),
                tombstone.length());
        return order < 0 ? LIVE : TOMBSTONE;
    }

    private void step() {
        if (head == LIVE) {
            live = liveCursor.next() ? keyInRange(liveCursor) : null;
        } else {
            tombstone = tombstoneCursor.next() ? keyInRange(tombstoneCursor) : null;
        }
    }

    private void seek(DirectBuffer key, int offset, int length) {
        boolean empty = range.isEmptyRange();
        boolean isOld = revision < space.revision() || changeCount != KeySpace.ALL_CHANGES;
        live = !empty && liveCursor.seek(key, offset, length) ? keyInRange(liveCursor) : null;
        tombstone = !empty && isOld && tombstoneCursor.seek(key, offset, length) ? keyInRange(tombstoneCursor) : null;
    }

    private boolean hasKey() {
        return live != null || tombstone != null;
    }

    private Slice keyInRange(Cursor cursor) {
        Slice key = cursor.key();
        return range.isBeforeEnd(key.buffer(), key.offset(), key.length()) ? key : null;
    }
}
