package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.storage.file.DiskWrites;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pruning removes exactly the marked entries, and writes no more than the survivors need. */
final class LeafPrunerTest {
    private static final int BLOCK = 512;
    private static final int LEAF = 4 * BLOCK;

    private final SimDisk disk = new SimDisk();
    private final ModelTree other = new ModelTree();
    private Random random = new Random(1);
    private ModelTree model = new ModelTree();
    private PageStore store;
    private BTree tree;
    private int last;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Tier.count(6, 60));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldAgreeWithTheModelAndLeaveFrozenStatesAlone(int seed) {
        random = new Random(seed);
        boolean usesExtents = seed % 3 != 0;
        open(usesExtents);
        for (int round = 0; round < 25; round++) {
            for (int i = random.nextInt(random.nextBoolean() ? 5 : 2500); i > 0; i--) {
                byte[] value = new byte[1 + random.nextInt(random.nextInt(40) == 0 ? 3 * LEAF : 120)];
                random.nextBytes(value);
                model.put(tree, key(++last, random.nextInt(200) == 0 ? LEAF : 0), value, seed % 2 == 0);
            }
            ModelTree frozen = model.copy();
            double share = new double[] {0.002, 0.1, 0.6, 0.98, 1}[random.nextInt(5)];
            switch (random.nextInt(4)) {
                case 0 -> {
                    try (ReadView view = store.pin()) {
                        prune(key -> random.nextDouble() < share);
                        frozen.assertSame(view.cursor(1));
                    }
                }
                case 1 -> {
                    store.checkpoint();
                    ModelTree otherFrozen = other.copy();
                    prune(key -> random.nextDouble() < share);
                    disk.crash(random.nextLong());
                    open(usesExtents);
                    model = frozen;
                    other.entries().clear();
                    other.entries().putAll(otherFrozen.entries());
                }
                default -> prune(key -> random.nextDouble() < share);
            }
            model.assertSame(tree.cursor());
            model.count(tree, key(random.nextInt(last + 1), 0), null);
        }
        assertIntact();
    }

    @Test
    void shouldFreeLeavesWithoutSurvivorsAndPackTheSurvivorsOfOthers() {
        open(true);
        fill();
        long used = store.spaceUsed();
        long written = store.writes().bytes(DiskWrites.Cause.TREE_PAGES);
        prune(key -> ByteBuffer.wrap(key).getInt() % 100 != 0);
        assertIntact();

        assertTrue(store.spaceUsed() < used / 20, store.spaceUsed() + " of " + used);
        assertTrue(store.writes().bytes(DiskWrites.Cause.TREE_PAGES) - written < used / 5);
    }

    @Test
    void shouldCopyNoDamagedSurvivor() {
        open(true);
        fill();
        Slice value = new Slice();
        assertTrue(tree.get(new UnsafeBuffer(key(1, 0)), 0, Integer.BYTES, value));
        new UnsafeBuffer(value.buffer()).putByte(value.offset(), (byte) 1);

        StorageException failure = assertThrows(
                StorageException.class, () -> prune(key -> ByteBuffer.wrap(key).getInt() == 12));
        assertEquals(StorageException.Kind.CORRUPT, failure.kind());
    }

    private void fill() {
        while (last < 20_000) {
            model.put(tree, key(++last, 0), new byte[100], false);
        }
        store.checkpoint();
    }

    /** In steps of random length, with changes to another tree in between. */
    private void prune(Predicate<byte[]> isRemoved) {
        List<byte[]> keys = new ArrayList<>(model.entries().keySet());
        keys.removeIf(isRemoved.negate());
        LeafPruner pruner = tree.pruner();
        for (int next = 0; next < keys.size(); ) {
            pruner.begin();
            try {
                for (int visits = 1 + random.nextInt(60); visits > 0 && next < keys.size(); visits--) {
                    next = visit(pruner, keys, next);
                }
                pruner.flush();
            } finally {
                pruner.end();
            }
        }
    }

    private int visit(LeafPruner pruner, List<byte[]> keys, int first) {
        assertEquals(-1, pruner.seek(new UnsafeBuffer(key(last + 1, 0)), 0, Integer.BYTES));
        int index = pruner.seek(new UnsafeBuffer(keys.get(first)), 0, keys.get(first).length);
        assertTrue(index >= 0);
        int next = first;
        while (index >= 0) {
            byte[] key = keys.get(next++);
            assertArrayEquals(key, pruner.key(index, new Slice()).toByteArray());
            assertArrayEquals(
                    model.entries().remove(key).value(),
                    pruner.value(index, new Slice()).toByteArray());
            assertTrue(pruner.mark(index));
            assertFalse(pruner.mark(index));
            index = next == keys.size()
                    ? -1
                    : pruner.indexOf(new UnsafeBuffer(keys.get(next)), 0, keys.get(next).length);
        }
        if (random.nextInt(20) == 0) {
            other.put(store.tree(0), key(random.nextInt(100), 0), new byte[random.nextInt(100)], true);
            other.remove(store.tree(0), key(random.nextInt(100), 0));
        }
        pruner.prune();
        return next;
    }

    private void assertIntact() {
        store.checkpoint();
        model.assertSame(tree.cursor());
        other.assertSame(store.tree(0).cursor());
        assertEquals(List.of(), PageCheck.check(store).problems());
    }

    private void open(boolean usesExtents) {
        store = PageStore.open(
                disk.mount(), Stores.context(BLOCK, 128 * 1024, BLOCK).pageBytes(1, LEAF));
        tree = store.tree(1);
        tree.expectAppends();
        if (usesExtents) {
            tree.useExtents((key, value, into) -> 0);
        }
    }

    private static byte[] key(int number, int padding) {
        return ByteBuffer.allocate(Integer.BYTES + padding).putInt(number).array();
    }
}
