package io.stele.machine.history;

import static io.stele.machine.record.RevisionDescriptor.KEY_LENGTH;

import io.stele.machine.kv.VersionChain;
import io.stele.machine.kv.VersionSummary;
import io.stele.machine.record.Bytes;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.TombstoneDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.ReadView;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Walks the stored versions of a pinned state in revision order, and tells which of them the last compaction retains.
 * The others are still stored because the sweep has not reached them, or has only listed them as compacted.
 */
public final class RetainedVersions {
    private final MachineMetadata metadata;
    private final boolean isSwept;
    private final Cursor cursor;
    private final Cursor compacted;
    private final Cursor keys;
    private final Cursor tombstones;
    private final VersionChain chain;
    private final RevisionView header = new RevisionView();
    private final KeyRecord newest = new KeyRecord();
    private boolean hasStarted;
    private long main;
    private int sub;

    public RetainedVersions(ReadView view) {
        UnsafeBuffer copy = new UnsafeBuffer(new byte[PageStoreContext.USER_METADATA_BYTES]);
        copy.putBytes(0, view.userMetadata(), 0, PageStoreContext.USER_METADATA_BYTES);
        metadata = new MachineMetadata(copy);
        isSwept = metadata.sweptTarget() >= metadata.compactRevision() && metadata.sweptMain() > metadata.sweptTarget();
        cursor = view.cursor(TreeIds.REVISIONS);
        compacted = view.cursor(TreeIds.COMPACTED);
        keys = view.cursor(TreeIds.KEYS);
        tombstones = view.cursor(TreeIds.TOMBSTONES);
        Cursor linked = view.cursor(TreeIds.REVISIONS);
        chain = new VersionChain((key, into) -> load(linked, key, into), metadata);
    }

    public long revision() {
        return metadata.revision();
    }

    /** Negative if the state was never compacted. */
    public long compactRevision() {
        return metadata.compactRevision();
    }

    /** Moves to the next stored version, retained or not; false after the last. */
    public boolean next() {
        boolean isOn = hasStarted ? cursor.next() : cursor.first();
        hasStarted = true;
        if (isOn) {
            Slice key = cursor.key();
            main = RevisionDescriptor.main(key.buffer(), key.offset());
            sub = RevisionDescriptor.sub(key.buffer(), key.offset());
            VersionSummary.header(cursor, header);
        }
        return isOn;
    }

    /** Whether a read or a watch at the compact revision or later can see this version. */
    public boolean isRetained() {
        if (main >= metadata.compactRevision()) {
            return true;
        }
        Slice key = cursor.key();
        if (header.isTombstone() || moveTo(compacted, key.buffer(), key.offset(), KEY_LENGTH)) {
            return false;
        }
        return isSwept || isVisibleAtCompaction();
    }

    public long main() {
        return main;
    }

    public int sub() {
        return sub;
    }

    /** The version's metadata and key. Its value may be missing. */
    public RevisionView header() {
        return header;
    }

    public int valueLength() {
        return cursor.valueLength() - (header.valueOffset() - header.slice.offset());
    }

    public void copyValue(MutableDirectBuffer into, int offset) {
        int length = valueLength();
        Slice whole = cursor.value();
        into.putBytes(offset, whole.buffer(), whole.offset() + whole.length() - length, length);
    }

    private boolean isVisibleAtCompaction() {
        if (moveTo(keys, header.buffer(), header.keyOffset(), header.keyLength())) {
            KeyDescriptor.decode(keys.value(), newest);
        } else if (moveTo(tombstones, header.buffer(), header.keyOffset(), header.keyLength())) {
            TombstoneDescriptor.decode(tombstones.value(), newest);
        } else {
            return false;
        }
        if (newest.modRevision <= metadata.compactRevision()) {
            return newest.modRevision == main && newest.modSubRevision == sub;
        }
        return chain.find(newest.modRevision, newest.modSubRevision, metadata.compactRevision())
                && chain.main() == main
                && chain.sub() == sub;
    }

    private static boolean load(Cursor revisions, DirectBuffer key, RevisionView into) {
        boolean found = moveTo(revisions, key, 0, KEY_LENGTH);
        if (found) {
            VersionSummary.header(revisions, into);
        }
        return found;
    }

    private static boolean moveTo(Cursor tree, DirectBuffer key, int offset, int length) {
        if (!tree.seek(key, offset, length)) {
            return false;
        }
        Slice found = tree.key();
        return Bytes.compare(found.buffer(), found.offset(), found.length(), key, offset, length) == 0;
    }
}
