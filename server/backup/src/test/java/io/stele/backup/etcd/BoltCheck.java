package io.stele.backup.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks a database for what {@code bbolt check} does, and for what bbolt assumes when it writes: all leaves of a tree
 * at one depth, two children in each branch, and a branch key that equals its child's first key. The offsets are
 * spelled out, so that a mistake in {@link BoltDescriptor} cannot cancel itself.
 */
final class BoltCheck {
    private final byte[] bytes;
    private final ByteBuffer file;
    private final int pageLength;
    private final BitSet used = new BitSet();
    private int depthMax;

    /** {@code length}: without the SHA-256. */
    BoltCheck(byte[] bytes, int length) {
        this.bytes = bytes;
        file = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        pageLength = file.getInt(24);
        for (int id = 0; id < 2; id++) {
            int meta = claim(id, 4) + 16;
            assertEquals(id, file.getLong(meta + 48) % 2, "transaction");
            assertEquals(length, file.getLong(meta + 40) * pageLength, "page count");
        }
        assertEquals(0, file.getChar(claim(file.getLong(16 + 32), 16) + 10), "free pages");
        new Tree().visit(file.getLong(16 + 16), 1, null);
        assertEquals(length / pageLength, used.cardinality(), "reachable pages");
    }

    /** Levels of the deepest tree. */
    int depth() {
        return depthMax;
    }

    private int claim(long id, int type) {
        int at = Math.toIntExact(id * pageLength);
        assertEquals(id, file.getLong(at), "page ID");
        assertEquals(type, file.getShort(at + 8), "page type");
        for (int page = (int) id; page <= id + file.getInt(at + 12); page++) {
            assertFalse(used.get(page), "page is used twice");
            used.set(page);
        }
        return at;
    }

    private final class Tree {
        private final Set<Integer> leafDepths = new HashSet<>();
        private byte[] previous = {};

        void visit(long id, int depth, byte[] firstKey) {
            boolean isLeaf = file.getShort((int) id * pageLength + 8) == 2;
            int page = claim(id, isLeaf ? 2 : 1);
            int end = page + (file.getInt(page + 12) + 1) * pageLength;
            int count = file.getChar(page + 10);
            assertTrue(count >= (isLeaf ? Math.min(1, depth - 1) : 2), "too few elements");
            for (int i = 0; i < count; i++) {
                int at = page + 16 + i * 16;
                int keyAt = at + file.getInt(at + (isLeaf ? 4 : 0));
                int keyEnd = keyAt + file.getInt(at + (isLeaf ? 8 : 4));
                byte[] key = Arrays.copyOfRange(bytes, keyAt, keyEnd);
                assertTrue(i > 0 || firstKey == null || Arrays.equals(firstKey, key), "branch key");
                assertTrue(keyEnd + (isLeaf ? file.getInt(at + 12) : 0) <= end, "element beyond its page");
                if (isLeaf) {
                    record(key, file.getInt(at) == 1, keyEnd);
                } else {
                    visit(file.getLong(at + 8), depth + 1, key);
                }
            }
            if (isLeaf) {
                leafDepths.add(depth);
                assertEquals(1, leafDepths.size(), "leaf depths");
                depthMax = Math.max(depthMax, depth);
            }
        }

        private void record(byte[] key, boolean isBucket, int valueAt) {
            assertTrue(Arrays.compareUnsigned(previous, key) < 0, "key order");
            previous = key;
            if (isBucket) {
                new Tree().visit(file.getLong(valueAt), 1, null);
            }
        }
    }
}
