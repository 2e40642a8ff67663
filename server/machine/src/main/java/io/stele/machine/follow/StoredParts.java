package io.stele.machine.follow;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.stele.machine.record.TreeIds;
import io.stele.protocol.codec.FollowAction;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The parts of {@link FollowRecords} that wait for their last one. They enter the digest only through their effect. In
 * the {@code system} tree:
 *
 * <pre>
 *   's' action (1) number (8, BE) part (4, BE)      the part's bytes
 * </pre>
 */
final class StoredParts {
    private static final byte PART = 's';
    private static final int KEY_LENGTH = 2 + Long.BYTES + Integer.BYTES;

    private final BTree tree;
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[KEY_LENGTH]);
    private final Slice value = new Slice();

    StoredParts(PageStore store) {
        tree = store.tree(TreeIds.SYSTEM);
    }

    void put(FollowAction action, long number, int part, byte[] bytes) {
        tree.put(key(action, number, part), 0, KEY_LENGTH, new UnsafeBuffer(bytes), 0, bytes.length, false);
    }

    /** Null if there is no such part. */
    byte[] get(FollowAction action, long number, int part) {
        return tree.get(key(action, number, part), 0, KEY_LENGTH, value) ? value.toByteArray() : null;
    }

    void removeAll(FollowAction action) {
        Cursor cursor = tree.cursor();
        while (cursor.seek(key(action, 0, 0), 0, KEY_LENGTH)) {
            byte[] found = cursor.key().toByteArray();
            if (found[0] != PART || found[1] != action.value()) {
                return;
            }
            tree.remove(new UnsafeBuffer(found), 0, found.length);
        }
    }

    private UnsafeBuffer key(FollowAction action, long number, int part) {
        key.putByte(0, PART);
        key.putByte(1, (byte) action.value());
        key.putLong(2, number, BIG_ENDIAN);
        key.putInt(2 + Long.BYTES, part, BIG_ENDIAN);
        return key;
    }
}
