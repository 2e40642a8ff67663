package io.stele.machine.kv;

import static io.stele.machine.record.RevisionDescriptor.KEY_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.record.Bytes;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.LeafPruner;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compacted versions that are still in the tree of revisions. Removing one would copy its whole leaf, so
 * {@code VersionRemoval} only lists it here until the compacted versions of that leaf are worth the copy.
 *
 * <p>A listed version counts as removed. An entry has the version's key, and as its value the bytes that the version
 * takes, in 4 bytes, little endian. Every entry is counted.
 */
public final class CompactedVersions {
    private final BTree listed;
    private final Cursor cursor;
    private final MachineMetadata metadata;
    private final Slice leafKey = new Slice();
    private final UnsafeBuffer key = KeySpace.scratch(KEY_LENGTH);
    private final UnsafeBuffer from = KeySpace.scratch(KEY_LENGTH);
    /** A key and a zero: the first key after it. */
    private final UnsafeBuffer to = KeySpace.scratch(KEY_LENGTH + 1);

    private final UnsafeBuffer value = KeySpace.scratch(Integer.BYTES);

    CompactedVersions(PageStore store, MachineMetadata metadata) {
        this.metadata = metadata;
        listed = store.tree(TreeIds.COMPACTED);
        cursor = listed.cursor();
    }

    public long count() {
        return listed.entryCount();
    }

    public boolean contains(long main, int sub) {
        RevisionDescriptor.encodeKey(key, 0, main, sub);
        return count() > 0 && listed.get(key, 0, KEY_LENGTH, null);
    }

    /** The bytes of the version that an entry lists. */
    public static int bytesOf(Slice entryValue) {
        return entryValue.buffer().getInt(entryValue.offset(), LITTLE_ENDIAN);
    }

    /** Lists a version. False if it was listed before. */
    public boolean add(DirectBuffer version, int bytes) {
        value.putInt(0, bytes, LITTLE_ENDIAN);
        if (!listed.put(version, 0, KEY_LENGTH, value, 0, Integer.BYTES, true)) {
            return false;
        }
        metadata.compactedBytes(metadata.compactedBytes() + bytes);
        return true;
    }

    /** Replaces a key by that of the first listed version from it on. False if there is none. */
    public boolean advance(MutableDirectBuffer version) {
        boolean exists = cursor.seek(version, 0, KEY_LENGTH);
        if (exists) {
            version.putBytes(0, cursor.key().buffer(), cursor.key().offset(), KEY_LENGTH);
        }
        return exists;
    }

    /** The listed versions in the pruner's current leaf. */
    public int countIn(LeafPruner leaf) {
        cover(leaf);
        return (int) listed.countRange(from, 0, KEY_LENGTH, to, 0, KEY_LENGTH + 1);
    }

    /** Takes the versions in the pruner's current leaf off the list, and marks them for removal. Returns how many. */
    public int moveToMarks(LeafPruner leaf) {
        cover(leaf);
        int count = 0;
        long bytes = 0;
        for (boolean on = cursor.seek(from, 0, KEY_LENGTH); on && isCovered(cursor.key()); on = cursor.next()) {
            int index = leaf.indexOf(cursor.key().buffer(), cursor.key().offset(), KEY_LENGTH);
            if (index < 0) {
                throw new IllegalStateException("a version that is listed as compacted is missing");
            }
            leaf.mark(index);
            bytes += bytesOf(cursor.value());
            count++;
        }
        for (int left = count; left > 0 && advance(from); ) {
            left -= listed.removeFrom(from, 0, KEY_LENGTH, left);
        }
        metadata.compactedBytes(metadata.compactedBytes() - bytes);
        return count;
    }

    /** In a dry run: what the other methods read for the pruner's current leaf. Returns its listed versions. */
    public int fetch(LeafPruner leaf) {
        cover(leaf);
        int count = 0;
        for (boolean on = cursor.seek(from, 0, KEY_LENGTH); on && isCovered(cursor.key()); on = cursor.next()) {
            key.putBytes(0, cursor.key().buffer(), cursor.key().offset(), KEY_LENGTH);
            count++;
        }
        if (count > 0 && advance(from)) { // the leaves between the first and the last have been visited
            listed.fetchForRemoval(from, 0, KEY_LENGTH, count);
            listed.fetchForRemoval(key, 0, KEY_LENGTH, count);
        }
        return count;
    }

    private void cover(LeafPruner leaf) {
        leaf.key(0, leafKey);
        from.putBytes(0, leafKey.buffer(), leafKey.offset(), KEY_LENGTH);
        leaf.key(leaf.entryCount() - 1, leafKey);
        to.putBytes(0, leafKey.buffer(), leafKey.offset(), KEY_LENGTH);
    }

    private boolean isCovered(Slice version) {
        return Bytes.compare(version.buffer(), version.offset(), KEY_LENGTH, to, 0, KEY_LENGTH) <= 0;
    }
}
