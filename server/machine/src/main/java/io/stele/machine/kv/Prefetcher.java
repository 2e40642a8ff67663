package io.stele.machine.kv;

import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.TombstoneDescriptor;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The lookups in the key space that operations are made of, for a {@link DryRun}. They change no state and no
 * reply. Each operation's class has a {@code fetch} method that combines them.
 */
public final class Prefetcher {
    /** Once a sliced read has to wait, it requests this many slices, so that the disk gets many reads at a time. */
    private static final int LEAD_SLICES = 8;

    /** Bound the time of one dry run, and the cache that it fills. A longer operation reads the rest itself. */
    private static final int ROWS_MAX = 16 * 1024;

    private static final long BYTES_MAX = 64L * 1024 * 1024;

    /** Visits the keys of a range. */
    public interface Rows {
        /** Returns false to end the visit. The arguments point into the page store. */
        boolean onRow(Slice key, KeyRecord newest);
    }

    public final DryRun dryRun;

    private final KeySpace space;
    private final Cursor keys;
    private final Cursor tombstones;
    private final Cursor revisions;
    private final KeyRecord row = new KeyRecord();
    private final KeyRecord record = new KeyRecord();
    private final KeyRecord next = new KeyRecord();
    private final Slice slice = new Slice();
    private final UnsafeBuffer revisionKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);

    private int rowCount;
    private long valueBytes;
    private long lastLeafGeneration;

    Prefetcher(PageStore store, KeySpace space) {
        this.space = space;
        dryRun = store.newDryRun();
        keys = space.keys.cursor();
        tombstones = space.tombstones.cursor();
        revisions = space.revisions.cursor();
    }

    /** See {@link DryRun#run}. */
    public boolean run(Fetch fetch, Runnable lookups) {
        rowCount = 0;
        valueBytes = 0;
        return dryRun.run(fetch, lookups);
    }

    /** Whether this dry run should look at nothing more. */
    public boolean isExhausted() {
        return rowCount >= ROWS_MAX || valueBytes >= BYTES_MAX || dryRun.isFull();
    }

    /** Bytes of the versions that this dry run has found. */
    public long valueBytes() {
        return valueBytes;
    }

    /** How many bytes or rows a dry run looks at for a slice of {@code count}. */
    public long lead(long count) {
        return dryRun.hasMissed() ? count * LEAD_SLICES : count;
    }

    /**
     * Whether a slice that began without a dry run should end after this many rows, because they have waited for the
     * disk. The kernel is asked only after 4, 16, 64, ... rows, which keeps the cost low.
     */
    public boolean shouldEndSlice(int rowCount) {
        boolean isPowerOfFour = Integer.bitCount(rowCount) == 1 && Integer.numberOfTrailingZeros(rowCount) % 2 == 0;
        return rowCount > 1 && isPowerOfFour && dryRun.hasTurnedCold();
    }

    /** A version with its value. */
    public void version(long main, int sub) {
        RevisionDescriptor.encodeKey(revisionKey, 0, main, sub);
        if (space.revisions.get(revisionKey, 0, RevisionDescriptor.KEY_LENGTH, null)) {
            valueBytes += space.revisions.fetchFoundValue();
        }
    }

    /** A version without its value, as far as the two are stored apart. */
    public void header(long main, int sub) {
        RevisionDescriptor.encodeKey(revisionKey, 0, main, sub);
        if (space.revisions.get(revisionKey, 0, RevisionDescriptor.KEY_LENGTH, null)
                && !space.revisions.foundSummary(slice)) {
            space.revisions.fetchFoundValue();
        }
    }

    /** Like {@link #versionAt}, for the version's {@link #header}. */
    public void headerAt(KeyRecord newest, long revision) {
        if (newest.modRevision <= revision) {
            header(newest.modRevision, newest.modSubRevision);
        } else if (space.chain().find(newest.modRevision, newest.modSubRevision, revision)) {
            header(space.chain().main(), space.chain().sub());
        }
    }

    /** What measuring a key's pair at a revision reads. */
    public void keyHeader(DirectBuffer key, int offset, int length, long revision) {
        if (space.find(key, offset, length, record) || space.findTombstone(key, offset, length, record)) {
            headerAt(record, revision);
        }
    }

    /** What {@link KeySpace#findAt} reads, and the value if it is wanted. */
    public void key(DirectBuffer key, int offset, int length, long revision, boolean wantsValue) {
        if (space.find(key, offset, length, record)) {
            versionAt(record, revision, wantsValue);
        } else if (space.findTombstone(key, offset, length, record)) {
            versionAt(record, revision, false);
        }
    }

    /** From a key's newest version or its tombstone, the links to its version at a revision. */
    public void versionAt(KeyRecord newest, long revision, boolean wantsValue) {
        if (newest.modRevision > revision) {
            if (space.chain().find(newest.modRevision, newest.modSubRevision, revision)) {
                version(space.chain().main(), space.chain().sub());
            }
        } else if (wantsValue) {
            version(newest.modRevision, newest.modSubRevision);
        }
    }

    /** Visits the live keys of a range from a key on. */
    public void liveKeys(KeyRange range, DirectBuffer from, int offset, int length, Rows rows) {
        boolean on = !range.isEmptyRange() && keys.seek(from, offset, length);
        while (on && isWanted(range, keys.key())) {
            KeyDescriptor.decode(keys.value(), row);
            on = rows.onRow(keys.key(), row) && keys.next();
        }
    }

    /** Likewise the deleted keys, with their tombstones. */
    public void deletedKeys(KeyRange range, DirectBuffer from, int offset, int length, Rows rows) {
        boolean on = !range.isEmptyRange() && tombstones.seek(from, offset, length);
        while (on && isWanted(range, tombstones.key())) {
            TombstoneDescriptor.decode(tombstones.value(), row);
            on = rows.onRow(tombstones.key(), row) && tombstones.next();
        }
    }

    /** The live keys of a range with their values, until {@code count} keys or {@code bytes} of values. */
    public void values(KeyRange range, long count, long bytes) {
        long rowsEnd = rowCount + count;
        long bytesEnd = valueBytes + bytes;
        liveKeys(range, range.buffer(), range.keyOffset(), range.keyLength(), (key, newest) -> {
            dryRun.attempt(() -> version(newest.modRevision, newest.modSubRevision));
            return rowCount < rowsEnd && valueBytes < bytesEnd;
        });
    }

    private boolean isWanted(KeyRange range, Slice key) {
        rowCount++;
        return !isExhausted() && range.isBeforeEnd(key.buffer(), key.offset(), key.length());
    }

    /** Every write appends to this leaf, so one lookup serves many writes. */
    private void lastRevisionLeaf() {
        if (lastLeafGeneration != dryRun.generation() && dryRun.attempt(revisions::last)) {
            lastLeafGeneration = dryRun.generation();
        }
    }

    /** What a put reads. {@code lease} is the key's new lease, or null if it keeps the old one. */
    void put(DirectBuffer key, int offset, int length, Long lease, boolean readsValue) {
        lastRevisionLeaf();
        KeyRecord older = record;
        long oldLease = 0;
        if (space.keys.getRecent(key, offset, length, slice)) {
            KeyDescriptor.decode(slice, record);
            oldLease = record.lease;
            if (readsValue) {
                dryRun.attempt(() -> version(record.modRevision, record.modSubRevision));
            }
        } else if (space.tombstones.fetchForRemoval(key, offset, length, 1)) {
            TombstoneDescriptor.decode(space.tombstones.foundValue(slice), record);
        } else {
            older = null;
        }
        if (lease != null && lease != oldLease) {
            space.leases.fetchMove(dryRun, key, offset, length, oldLease, lease);
        }
        space.chain().extend(older, next);
    }

    /** What the deletion of a key reads, as one of about {@code neighbourCount} in its leaf. */
    public void deletion(DirectBuffer key, int offset, int length, boolean readsValue, int neighbourCount) {
        lastRevisionLeaf();
        dryRun.attempt(() -> space.tombstones.get(key, offset, length, null));
        dryRun.attempt(() -> space.observer().fetchChange(dryRun, key, offset, length, null));
        if (space.keys.fetchForRemoval(key, offset, length, neighbourCount)) {
            KeyDescriptor.decode(space.keys.foundValue(slice), record);
            if (readsValue) {
                dryRun.attempt(() -> version(record.modRevision, record.modSubRevision));
            }
            space.leases.fetchMove(dryRun, key, offset, length, record.lease, 0);
            space.chain().extend(record, next);
        }
    }
}
