package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.DiskOperation;
import io.stele.storage.file.sim.FaultPlan;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.checkpoint.Checkpoint;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Leaves that are filled in buffers are read, changed, frozen, freed and made durable like those in the file. */
final class AppendedLeavesTest {
    private static final int BLOCK = 512;

    private final SimDisk disk = new SimDisk();
    private final ModelTree other = new ModelTree();
    private Random random = new Random(1);
    private ModelTree model = new ModelTree();
    private PageStore store;
    private BTree tree;
    private int last;

    AppendedLeavesTest() {
        open();
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Tier.count(4, 40));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepEveryEntryHoweverLateItsLeafIsWritten(int seed) {
        random = new Random(seed);
        ModelTree durable = new ModelTree();
        for (int round = 0; round < 30; round++) {
            ModelTree frozen = model.copy();
            switch (random.nextInt(4)) {
                case 0 -> {
                    try (ReadView view = store.pin()) {
                        change(seed);
                        if (random.nextBoolean()) { // else its leaves may still be queued when they are freed
                            frozen.assertSame(view.cursor(1));
                        }
                    }
                }
                case 1 -> {
                    Checkpoint checkpoint = store.begin();
                    change(seed);
                    checkpoint.run();
                    store.complete(checkpoint);
                    durable = frozen;
                }
                case 2 -> change(seed);
                default -> {
                    change(seed);
                    other.assertSame(store.tree(0).cursor());
                    other.entries().clear();
                    disk.crash(random.nextLong());
                    open();
                    model = durable.copy();
                    while (store.tree(0).entryCount() > 0) {
                        store.tree(0).removeFrom(firstKey(store.tree(0)), 0, Integer.BYTES, Integer.MAX_VALUE);
                    }
                }
            }
            model.assertSame(tree.cursor());
        }
        assertIntact();
    }

    private static UnsafeBuffer firstKey(BTree of) {
        Cursor cursor = of.cursor();
        assertTrue(cursor.first());
        return new UnsafeBuffer(cursor.key().toByteArray());
    }

    /** Mostly appends. The other tree takes the blocks that removals free. */
    private void change(int seed) {
        store.beginBatch();
        for (int step = random.nextInt(600); step > 0; step--) {
            int recent = last - random.nextInt(random.nextBoolean() ? 10 : 300);
            switch (random.nextInt(60)) {
                case 0 -> IntStream.range(0, random.nextInt(80)).forEach(i -> model.remove(tree, key(recent + i)));
                case 1 -> model.put(tree, key(recent), value(), random.nextBoolean());
                case 2 -> model.put(tree, key(++last), value(), true);
                case 3 -> model.count(tree, key(recent), null);
                case 4 -> model.walk(tree.cursor(), key(recent), 20);
                case 5 -> store.reclaim(8);
                case 6 -> assertTrue(new Scrubber(store).step(Integer.MAX_VALUE));
                case 7, 8, 9, 10 -> other.put(store.tree(0), key(random.nextInt(2000)), value(), true);
                case 11, 12, 13 -> model.get(tree, key(recent));
                default -> append();
            }
            if (seed % 2 == 0 && random.nextInt(50) == 0) {
                store.writeValues();
            }
        }
        store.endBatch();
    }

    @Test
    void shouldWriteNoLeafInAPutThatItIsReadyFor() {
        int waitCount = 0;
        for (int i = 0; i < 5000; i++) {
            for (; !store.isReadyFor(BLOCK); waitCount++) {
                assertTrue(store.writeValues() || store.doBackgroundWork(), "the put would wait for nothing");
            }
            long written = store.leaves().queue().writtenCount();
            append();
            model.get(tree, key(last - 50));
            assertEquals(written, store.leaves().queue().writtenCount());
        }
        assertTrue(waitCount > 5 && store.leaves().queue().writtenCount() > 100, "" + waitCount);
        assertIntact();
    }

    @Test
    void shouldNotWriteAFreedLeafOverTheNextUseOfItsBlocks() {
        appendLeaves(10);
        List.copyOf(model.entries().keySet()).forEach(key -> model.remove(tree, key));
        for (int i = 0; i < 300; i++) {
            other.put(store.tree(0), key(i), value(), true);
        }
        assertTrue(store.writeValues());
        assertIntact();
    }

    /** Otherwise a compaction that follows the puts closely would put off each removal, which takes longer. */
    @Test
    void shouldRemoveFromAClosedLeafOfThisEpochWithoutUsingMoreSpace() {
        appendLeaves(5);
        byte[] closed = key(last / 2);
        long free = store.spaceFree();
        assertTrue(tree.pruner().seek(new UnsafeBuffer(closed), 0, Integer.BYTES) >= 0);
        assertTrue(tree.pruner().isUnfrozen());
        model.remove(tree, closed);
        assertEquals(free, store.spaceFree());
        assertIntact();
    }

    @Test
    void shouldReportAFailedWriteAndPublishNoRootOverIt() {
        appendLeaves(3);
        Checkpoint checkpoint = store.begin();
        disk.plan((call, operation, name) -> operation == DiskOperation.WRITE ? DiskFault.EIO : DiskFault.NONE);
        store.writeValues();
        disk.plan(FaultPlan.NONE);

        assertEquals(
                StorageException.Kind.IO,
                assertThrows(StorageException.class, store::checkWrites).kind());
        assertThrows(StorageException.class, checkpoint::run);
        assertThrows(StorageException.class, store::pin);
        model.assertSame(tree.cursor());
        disk.kill();
        open();
        assertEquals(0, tree.entryCount());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldPublishNoRootAfterAFailedWriteBack(int seed) {
        random = new Random(seed);
        appendLeaves(3);
        store.checkpoint();
        ModelTree durable = model.copy();
        appendLeaves(store.leaves().queue().addedCount() + 5 + seed % 4 * 5L);
        Checkpoint checkpoint = store.begin();
        DiskFault fault = seed % 2 == 0 ? DiskFault.EIO : DiskFault.NO_SPACE;
        disk.plan((call, operation, name) -> operation == DiskOperation.WRITE_BACK ? fault : DiskFault.NONE);
        store.writeValues();
        disk.plan(FaultPlan.NONE);

        assertEquals(
                StorageException.Kind.IO,
                assertThrows(StorageException.class, store::checkWrites).kind());
        assertThrows(StorageException.class, checkpoint::run);
        disk.crash(seed);
        open();
        durable.assertSame(tree.cursor());
    }

    @Test
    void shouldFindDamageInTheFileAfterACheckpoint() {
        appendLeaves(3);
        store.checkpoint();
        Slice value = new Slice();
        assertTrue(tree.get(new UnsafeBuffer(key(last)), 0, Integer.BYTES, value));
        assertNotSame(store.leaves().bytes(), value.buffer(), "the leaf is still read from its buffer");
        new UnsafeBuffer(value.buffer())
                .putByte(value.offset(), (byte) ~value.buffer().getByte(value.offset()));

        assertEquals(
                StorageException.Kind.CORRUPT,
                assertThrows(StorageException.class, () -> model.get(tree, key(last)))
                        .kind());
    }

    private void appendLeaves(long count) {
        while (store.leaves().queue().addedCount() < count) {
            append();
        }
    }

    private void append() {
        model.put(tree, key(++last), value(), false);
    }

    private void assertIntact() {
        store.checkpoint();
        model.assertSame(tree.cursor());
        other.assertSame(store.tree(0).cursor());
        assertEquals(List.of(), PageCheck.check(store).problems());
    }

    private void open() {
        store = PageStore.open(
                disk.mount(), Stores.context(BLOCK, 128 * 1024, BLOCK).pageBytes(1, 4 * BLOCK));
        store.useWriterThread(() -> {});
        tree = store.tree(1);
        tree.useExtents((key, value, into) -> 0);
        tree.expectAppends();
    }

    private byte[] value() {
        byte[] value = new byte[1 + random.nextInt(random.nextInt(50) == 0 ? BLOCK : 120)];
        random.nextBytes(value);
        return value;
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(Math.max(0, number)).array();
    }
}
