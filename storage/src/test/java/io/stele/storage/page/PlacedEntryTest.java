package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.access.EntryPlaces;
import io.stele.storage.page.access.SearchKey;
import io.stele.storage.page.cursor.LeafLookahead;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An overwrite at a remembered place has the same effect as one that searches. */
final class PlacedEntryTest {
    private static final int VALUE_LENGTH = 24;

    private final PageStore store = PageStore.open(new HeapFileStore(16 << 20), Stores.context(512, 128 * 1024, 1024));
    private final BTree tree = store.tree(0);
    private final ModelTree model = new ModelTree();
    private final ModelTree twin = new ModelTree();
    private final Slice slice = new Slice();
    private Random random = new Random(1);

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Tier.count(4, 40));
    }

    /** A second tree has the same keys. The most keys need larger tables, or more layouts than there are. */
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldAgreeWithTheModelWhateverHappensToTheLeaves(int seed) {
        random = new Random(seed);
        int keyCount = new int[] {10, 100, 500, 1500}[seed % 4];
        LeafLookahead lookahead = tree.lookahead();
        ModelTree pinned = model.copy();
        ReadView view = store.pin();
        int placedCount = 0;
        for (int step = 0; step < 20_000; step++) {
            store.beginBatch();
            int number = random.nextInt(keyCount);
            byte[] key = key(number);
            lookahead.add(new UnsafeBuffer(key), 0, key.length);
            switch (random.nextInt(step % 100 == 0 ? 5 : 1000)) {
                case 0 -> store.checkpoint();
                case 1 -> {
                    pinned.assertSame(view.cursor(0));
                    view.close();
                    view = store.pin();
                    pinned = model.copy();
                }
                case 2 -> store.reclaim(20);
                case 3 -> IntStream.range(0, random.nextInt(40)).forEach(i -> model.remove(tree, key(number + i)));
                case 4 -> removeFrom(key);
                case 5, 6, 7, 8 -> model.remove(tree, key);
                case 9, 10, 11, 12 -> model.seekAndPut(tree, key, value(random.nextInt(700)), true);
                case 13, 14, 15, 16 -> model.put(tree, key, value(VALUE_LENGTH), false);
                case 17, 18, 19, 20 -> model.seekAndPut(tree, key, value(VALUE_LENGTH), false);
                case 21, 22, 23, 24 -> model.count(tree, key, null);
                case 25, 26, 27, 28 -> model.walk(tree.cursor(), key, 5);
                case 29, 30, 31, 32 -> lookahead.load();
                default -> {
                    placedCount += isPlaced(key) ? 1 : 0;
                    model.seekAndPut(tree, key, value(VALUE_LENGTH), true);
                }
            }
            if (random.nextInt(4) == 0) {
                twin.seekAndPut(store.tree(2), key, value(VALUE_LENGTH), true);
                model.get(tree, key(random.nextInt(keyCount)));
            }
            if (random.nextInt(20) == 0) {
                store.endBatch();
            }
        }
        view.close();
        assertTrue(placedCount > 1000, "only " + placedCount + " puts had a place");
        assertIntact();
    }

    private void removeFrom(byte[] key) {
        for (int left = tree.removeFrom(new UnsafeBuffer(key), 0, key.length, 3); left > 0; left--) {
            model.entries().remove(model.entries().ceilingKey(key));
        }
    }

    @Test
    void shouldKeepThePlacesOfALeafThatIsCopied() {
        fill();
        store.checkpoint();
        model.seekAndPut(tree, key(0), value(VALUE_LENGTH), true);
        assertTrue(isPlaced(key(1)));
    }

    @Test
    void shouldNotOverwriteAnEntryThatWasFrozenAfterItWasSought() {
        fill();
        assertTrue(isPlaced(key(7)));
        assertTrue(tree.seekForPut(new UnsafeBuffer(key(7)), 0, Integer.BYTES, slice));
        try (ReadView view = store.pin()) {
            byte[] value = value(VALUE_LENGTH);
            tree.putSought(new UnsafeBuffer(value), 0, VALUE_LENGTH, true);
            model.assertSame(view.cursor(0));
            model.entries().put(key(7), new ModelTree.Entry(value, true));
        }
        assertIntact();
    }

    @Test
    void shouldDetectEachDamagedByteOfTheEntry() {
        fill();
        for (int at = -PageDescriptor.ENTRY_KEY - Integer.BYTES; at < VALUE_LENGTH; at++) {
            assertTrue(isPlaced(key(7)));
            assertTrue(tree.get(new UnsafeBuffer(key(7)), 0, Integer.BYTES, slice));
            invert(slice.offset() + at);
            assertCorrupt(() -> tree.seekForPut(new UnsafeBuffer(key(7)), 0, Integer.BYTES, new Slice()));
            invert(slice.offset() + at);
        }
        assertIntact();
    }

    @Test
    void shouldVerifyTheHeaderOfALeafThatABatchHasOnlyOverwrittenSoFar() {
        fill();
        assertTrue(tree.get(new UnsafeBuffer(key(0)), 0, Integer.BYTES, slice));
        int header = tree.path().offsets[tree.path().leaf()];
        store.beginBatch();
        model.seekAndPut(tree, key(0), value(VALUE_LENGTH), true);
        invert(header + PageDescriptor.PAGE_RUN_LENGTH);
        assertCorrupt(() -> tree.path().visit(tree.path().leaf()));
    }

    private void invert(int offset) {
        new UnsafeBuffer(slice.buffer()).putByte(offset, (byte) ~slice.buffer().getByte(offset));
    }

    private static void assertCorrupt(Runnable use) {
        assertEquals(
                StorageException.Kind.CORRUPT,
                assertThrows(StorageException.class, use::run).kind());
    }

    /** The first round adds the keys, and the second finds their places. */
    private void fill() {
        for (int i = 0; i < 200; i++) {
            model.seekAndPut(tree, key(i % 100), value(VALUE_LENGTH), true);
        }
        assertNotEquals(1, tree.root().height);
    }

    private boolean isPlaced(byte[] key) {
        SearchKey sought = new SearchKey();
        sought.set(new UnsafeBuffer(key), 0, key.length);
        return store.pages().places().find(0, sought.hash()) != EntryPlaces.NONE;
    }

    private void assertIntact() {
        store.checkpoint();
        model.assertSame(tree.cursor());
        model.count(tree, key(5), null);
        twin.assertSame(store.tree(2).cursor());
        assertEquals(List.of(), PageCheck.check(store).problems());
    }

    private byte[] value(int length) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        return value;
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
