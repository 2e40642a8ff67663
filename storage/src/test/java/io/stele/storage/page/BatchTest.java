package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of neighbouring keys that share their verification. */
final class BatchTest {
    private static final int KEYS = 20_000;

    private final PageStore store = PageStore.open(new HeapFileStore(64 << 20), new PageStoreContext());
    private final BTree tree = store.tree(0);
    private final ModelTree model = new ModelTree();
    private final Slice slice = new Slice();

    @Test
    @Tag("slow")
    void shouldGiveTheSameTreeAsSingleChanges() {
        Random random = new Random(7);
        for (int round = 0; round < 200; round++) {
            int from = random.nextInt(KEYS);
            boolean removes = random.nextInt(3) == 0;
            store.beginBatch();
            for (int i = from, end = from + random.nextInt(1500); i < end; i++) {
                if (removes) {
                    model.remove(tree, key(i));
                } else {
                    model.put(tree, key(i), new byte[random.nextInt(150)], random.nextBoolean());
                }
            }
            store.endBatch();
            if (round % 20 == 19) {
                model.count(tree, key(from), null);
                assertIntact();
            }
        }
    }

    /** As an apply does: a key is sought, another tree is appended to, and then the key is put. */
    @ParameterizedTest
    @CsvSource({"20, false", "300, false", "5000, false", "20, true", "300, true", "5000, true"})
    @Tag("slow")
    void shouldKeepChecksumsRightWhateverHappensBetweenChanges(int keyCount, boolean isBulkLoad) {
        if (isBulkLoad) {
            store.expectBulkLoad();
        }
        Random random = new Random(keyCount);
        ModelTree appended = new ModelTree();
        for (int step = 0; step < KEYS; step++) {
            store.beginBatch();
            byte[] key = key(random.nextInt(keyCount));
            byte[] value = new byte[random.nextInt(4) == 0 ? random.nextInt(600) : 40];
            random.nextBytes(value);
            tree.seekForPut(new UnsafeBuffer(key), 0, key.length, slice);
            appended.put(store.tree(1), key(step), value, random.nextBoolean());
            if (random.nextInt(100) == 0) {
                store.endBatch();
            }
            tree.putSought(new UnsafeBuffer(value), 0, value.length, true);
            model.entries().put(key, new ModelTree.Entry(value, true));
            switch (random.nextInt(200)) {
                case 0 -> store.checkpoint();
                case 1 -> store.pin().close();
                case 2 -> store.reclaim(8);
                case 3, 4 -> model.count(tree, key, null);
                case 5, 6 -> appended.walk(store.tree(1).cursor(), key(step), 3);
                case 7 ->
                    model.entries().tailMap(key).keySet().stream()
                            .limit(100)
                            .toList()
                            .forEach(next -> model.remove(tree, next));
                default -> model.get(tree, key(random.nextInt(keyCount)));
            }
        }
        appended.count(store.tree(1), key(KEYS / 2), null);
        appended.assertSame(store.tree(1).cursor());
        assertIntact();
    }

    @Test
    void shouldDetectAByteThatChangesDuringTheBatchInASectorThatItHasNotUsed() {
        putInBatch(60);
        store.endBatch();
        assertTrue(tree.get(new UnsafeBuffer(key(20)), 0, Integer.BYTES, slice));
        store.beginBatch();
        model.put(tree, key(59), new byte[59], true);
        new UnsafeBuffer(slice.buffer()).putByte(slice.offset(), (byte) 1);
        assertThrows(StorageException.class, () -> model.put(tree, key(21), new byte[21], true));
        store.endBatch();
        assertThrows(StorageException.class, store::checkpoint);
    }

    /** Mostly ascending keys, between which everything happens that moves the path, freezes or verifies a page. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void shouldBulkLoadTheSameTreeAsSingleChanges(int seed) {
        Random random = new Random(seed);
        store.expectBulkLoad();
        for (int last = 0; last < KEYS; last++) {
            store.beginBatch();
            int length = random.nextInt(200) == 0 ? random.nextInt(9000) : random.nextInt(150);
            model.put(tree, key(last), new byte[length], random.nextBoolean());
            byte[] other = key(random.nextBoolean() ? last : random.nextInt(last + 1));
            switch (random.nextInt(400)) {
                case 0 -> model.put(tree, other, new byte[random.nextInt(150)], random.nextBoolean());
                case 1 -> model.remove(tree, other);
                case 2 -> model.get(tree, other);
                case 3 -> model.count(tree, other, null);
                case 4 -> store.endBatch();
                case 5 -> store.checkpoint();
                case 6 -> store.pin().close();
                case 7 -> store.reclaim(8);
                default -> assertEquals(model.entries().size(), tree.entryCount());
            }
        }
        model.count(tree, key(KEYS / 2), null);
        assertIntact();
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Tier.count(1, 3));
    }

    /** Neighbours differ only in their last bytes, so separators are long, and some need longer branches. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100, 700, 3000})
    @Tag("slow")
    void shouldBulkLoadKeysOfAnyLength(int paddingMax) {
        Random random = new Random(paddingMax);
        store.expectBulkLoad();
        store.beginBatch();
        for (int group = 0; group < 150; group++) {
            int length = Integer.BYTES + 1 + random.nextInt(paddingMax);
            for (int i = 0; i < 30; i++) {
                byte[] key = Arrays.copyOf(key(group), length);
                key[length - 1] = (byte) i;
                model.put(tree, key, new byte[random.nextInt(300)], random.nextBoolean());
            }
        }
        for (byte[] key : model.entries().keySet()) {
            model.get(tree, key);
        }
        model.count(tree, key(70), null);
        assertIntact();
    }

    @Test
    void shouldDetectAByteThatChangesInAFullLeafDuringABulkLoad() {
        store.expectBulkLoad();
        putInBatch(1000);
        assertTrue(tree.get(new UnsafeBuffer(key(700)), 0, Integer.BYTES, slice));
        new UnsafeBuffer(slice.buffer()).putByte(slice.offset(), (byte) 1);

        StorageException failure = assertThrows(StorageException.class, store::checkpoint);
        assertEquals(StorageException.Kind.CORRUPT, failure.kind());
    }

    @Test
    void shouldDetectAByteThatChangesAfterABulkLoad() {
        store.expectBulkLoad();
        shouldDetectAByteThatChangesAfterTheBatch();
    }

    @Test
    void shouldDetectAByteThatChangesAfterTheBatch() {
        putInBatch(20);
        store.endBatch();
        assertTrue(tree.get(new UnsafeBuffer(key(19)), 0, Integer.BYTES, slice));
        new UnsafeBuffer(slice.buffer()).putByte(slice.offset(), (byte) 1);
        StorageException failure = assertThrows(StorageException.class, () -> model.get(tree, key(19)));
        assertEquals(StorageException.Kind.CORRUPT, failure.kind());
    }

    @Test
    void shouldEndWhenTheStateIsFrozen() {
        putInBatch(20);
        try (ReadView view = store.pin()) {
            model.assertSame(view.cursor(0));
        }
        putInBatch(30);
        assertIntact();
    }

    @Test
    void shouldRemoveOnlyTheNeighboursThatFollowTheFoundKey() {
        putInBatch(20);
        store.endBatch();
        assertTrue(tree.get(new UnsafeBuffer(key(17)), 0, Integer.BYTES, null));
        assertFalse(follows(1, 19), "another key is between them");
        assertFalse(follows(3, 20), "the leaf ends");
        assertTrue(follows(1, 18));
        assertEquals(18, slice.length());
        tree.removeFound(2);
        model.entries().subMap(key(17), key(19)).clear();
        model.count(tree, key(0), null);
        assertIntact();
    }

    private boolean follows(int distance, int number) {
        return tree.followsFound(distance, new UnsafeBuffer(key(number)), 0, Integer.BYTES, slice);
    }

    private void putInBatch(int count) {
        store.beginBatch();
        for (int i = 0; i < count; i++) {
            model.put(tree, key(i), new byte[i], true);
        }
    }

    private void assertIntact() {
        store.checkpoint();
        model.assertSame(tree.cursor());
        assertEquals(List.of(), PageCheck.check(store).problems());
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
