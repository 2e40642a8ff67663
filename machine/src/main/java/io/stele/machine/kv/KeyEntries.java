package io.stele.machine.kv;

import io.stele.index.KeyIndex;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionView;
import io.stele.storage.page.BTree;
import io.stele.storage.page.ExtentPlace;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * The node thread's changes to the key index. Only reads add keys, so loading and replay pay for no insertion. An entry
 * is encoded only when the index asks for it.
 */
final class KeyEntries {
    private final KeyIndex index;
    private final BTree revisions;
    private final ExtentPlace place = new ExtentPlace();
    private final KeyEntry entry = new KeyEntry();
    private final Supplier<DirectBuffer> encoder = this::encode;
    private final KeyRecord absent = new KeyRecord();
    private DirectBuffer key;
    private int keyOffset;
    private int keyLength;
    private KeyRecord record;
    private RevisionView content;
    private boolean hasPlace;

    KeyEntries(KeyIndex index, BTree revisions) {
        this.revisions = revisions;
        this.index = index;
    }

    /** A long value gets its place from the next read: its extent is not in the file yet. */
    void onPut(DirectBuffer buffer, int offset, int length, KeyRecord newest, RevisionView version) {
        if (prepare(buffer, offset, length, newest, version)) {
            index.update(buffer, offset, length, encoder);
        }
    }

    /**
     * A read has found a key's newest version in the trees. {@code version} is what the tree of revisions found last,
     * or null if the read did not want the value.
     */
    void onFound(KeyRange single, KeyRecord newest, RevisionView version) {
        if (prepare(single.buffer(), single.keyOffset(), single.keyLength(), newest, version)) {
            hasPlace =
                    version != null && version.valueLength() > KeyEntry.VALUE_LENGTH_MAX && revisions.foundPlace(place);
            index.offer(key, keyOffset, keyLength, encoder);
        }
    }

    void onAbsent(KeyRange single, long newestRevision) {
        absent.modRevision = newestRevision;
        onFound(single, absent, null);
    }

    private boolean prepare(DirectBuffer buffer, int offset, int length, KeyRecord newest, RevisionView version) {
        key = buffer;
        keyOffset = offset;
        keyLength = length;
        record = newest;
        content = version;
        hasPlace = false;
        return length <= KeyIndex.KEY_LENGTH_MAX;
    }

    private DirectBuffer encode() {
        return entry.encode(key, keyOffset, keyLength, record, content, hasPlace ? place : null);
    }
}
