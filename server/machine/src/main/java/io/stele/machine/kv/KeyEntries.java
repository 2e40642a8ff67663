package io.stele.machine.kv;

import io.stele.index.KeyIndex;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionView;
import io.stele.storage.page.BTree;
import io.stele.storage.page.ExtentPlace;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * The node thread's offers to the key index. Only reads add keys, so loading and replay pay for no insertion. An entry
 * is encoded only when the index asks for it.
 */
public final class KeyEntries {
    private final KeyIndex index;
    private final BTree revisions;
    private final ExtentPlace place = new ExtentPlace();
    private final KeyEntry entry = new KeyEntry();
    private final Supplier<DirectBuffer> encoder = this::encode;
    private final KeyRecord absent = new KeyRecord();
    private KeyRange key;
    private KeyRecord record;
    private RevisionView content;

    KeyEntries(KeyIndex index, BTree revisions) {
        this.revisions = revisions;
        this.index = index;
    }

    /**
     * A read has found a key's newest version in the trees. {@code version} is what the tree of revisions found last,
     * or null if the read did not want the value.
     */
    public void onFound(KeyRange single, KeyRecord newest, RevisionView version) {
        if (single.keyLength() <= KeyIndex.KEY_LENGTH_MAX) {
            key = single;
            record = newest;
            content = version;
            index.offer(key.buffer(), key.keyOffset(), key.keyLength(), encoder);
        }
    }

    public void onAbsent(KeyRange single, long newestRevision) {
        absent.modRevision = newestRevision;
        onFound(single, absent, null);
    }

    private DirectBuffer encode() {
        boolean hasPlace =
                content != null && content.valueLength() > KeyEntry.VALUE_LENGTH_MAX && revisions.foundPlace(place);
        return entry.encode(key.buffer(), key.keyOffset(), key.keyLength(), record, content, hasPlace ? place : null);
    }
}
