package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.SimDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SharedExtentsTest {
    private static final int HEAD_LENGTH = 10;

    private final SimDisk disk = new SimDisk();
    private final FileStore files = disk.mount();
    private final PageStore store = PageStore.open(files, new PageStoreContext().regionBytes(1 << 20));
    private final BTree tree = store.tree(1);
    private final SharedExtents extents = store.sharedExtents();
    private final ExtentAccess access = extents.newAccess();
    private final Random random = new Random(1);

    SharedExtentsTest() {
        tree.useExtents((key, stored, into) -> 0);
    }

    @AfterEach
    void close() {
        store.close();
        files.close();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepAnExtentUntilItsReadersHaveLeftAndFreeItThen(long seed) {
        random.setSeed(seed);
        List<Runnable> readers = new ArrayList<>();
        for (int step = 0; step < 600; step++) {
            int number = random.nextInt(6);
            switch (random.nextInt(7)) {
                case 0 -> tree.remove(key(number), 0, 1);
                case 1 -> store.checkpoint();
                case 2 -> readers.add(beginRead(written(number)));
                case 3 -> extents.poll();
                case 4 -> {
                    if (!readers.isEmpty()) {
                        readers.remove(random.nextInt(readers.size())).run();
                    }
                }
                default -> written(number);
            }
        }
        store.checkpoint();
        readers.forEach(Runnable::run);
        extents.poll();
        assertEquals(0, store.values().awaitingBytes());
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Tier.count(1, 4));
    }

    @Test
    void shouldNotLetLaterReadersDelayTheReuse() {
        Value first = written(0);
        ExtentLoan early = first.lend();
        Value second = written(0);
        access.enter();
        ExtentLoan late = second.lend();
        extents.poll();
        assertTrue(store.values().awaitingBytes() >= first.place.length());

        first.assertCopiedBy(early);
        extents.poll();
        assertEquals(0, store.values().awaitingBytes());
        second.assertCopiedBy(late);
    }

    @Test
    void shouldKeepAMovedExtentForALoanAndRefuseItsOldPlace() {
        for (int i = 0; i < 250; i++) {
            written(i);
        }
        Value last = written(250);
        for (int i = 0; i < 250; i++) {
            tree.remove(key(i), 0, 1);
        }
        ExtentLoan loan = last.lend();
        shrink();
        assertFalse(extents.isCurrent(last.place));
        last.assertCopiedBy(loan);

        shrink();
        assertTrue(store.fileLength() < last.place.position);
        access.enter();
        assertFalse(last.isCopiedBy(access));
        last.locate(250);
        assertTrue(last.isCopiedBy(access));
    }

    @Test
    void shouldRefuseAnExtentUntilItIsWrittenAndAskForTheWrite() {
        store.useWriterThread(() -> {});
        Value value = new Value(0);
        access.enter();
        assertFalse(extents.canLend(value.place));
        assertFalse(value.isCopiedBy(access));
        extents.poll();
        assertFalse(value.isCopiedBy(access));
        assertTrue(store.writeValues());
        assertTrue(value.isCopiedBy(access));
    }

    @Test
    void shouldLeaveAnUncachedExtentToTheNode() {
        Value value = written(0);
        store.checkpoint();
        disk.evict(1, 1);
        access.enter();
        assertFalse(value.isCopiedBy(access));
        assertNull(extents.newLoan(value.place));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, HEAD_LENGTH, 1999})
    void shouldReportDamageToTheNode(int offset) {
        Value value = written(0);
        store.checkpoint();
        disk.flipBit("pages", (int) value.place.position + offset, 0);
        access.enter();
        assertFalse(value.isCopiedBy(access));
        assertThrows(StorageException.class, extents::poll);
        assertFalse(value.lend().copyTo(new UnsafeBuffer(new byte[value.tail.length]), 0));
        assertEquals(
                StorageException.Kind.CORRUPT,
                assertThrows(StorageException.class, extents::poll).kind());
    }

    @Test
    void shouldCloseOnlyAfterTheCopyUnderWayAndBeginNoOther() throws InterruptedException {
        Value value = written(0);
        ExtentLoan loan = value.lend();
        Thread closer = new Thread(store::close);
        UnsafeBuffer target = new UnsafeBuffer(new byte[value.tail.length]) {
            @Override
            public void putBytes(int index, DirectBuffer source, int offset, int length) {
                closer.start();
                while (closer.isAlive() && closer.getState() != Thread.State.WAITING) {
                    Thread.onSpinWait();
                }
                super.putBytes(index, source, offset, length);
            }
        };
        assertTrue(loan.copyTo(target, 0));
        closer.join();
        access.enter();
        assertFalse(value.isCopiedBy(access));
        assertFalse(loan.copyTo(target, 0));
    }

    private Runnable beginRead(Value value) {
        if (random.nextBoolean()) {
            ExtentLoan loan = value.lend();
            return () -> value.assertCopiedBy(loan);
        }
        ExtentAccess own = extents.newAccess();
        own.enter();
        return () -> {
            assertTrue(value.isCopiedBy(own));
            own.leave();
        };
    }

    private void shrink() {
        for (int i = 0; i < 30; i++) {
            store.checkpoint();
            store.reclaim(1000);
        }
    }

    private Value written(int number) {
        Value value = new Value(number);
        store.valueWriter().flush();
        return value;
    }

    private static UnsafeBuffer key(int number) {
        return new UnsafeBuffer(new byte[] {(byte) number});
    }

    private final class Value {
        final ExtentPlace place = new ExtentPlace();
        final byte[] tail;

        Value(int number) {
            byte[] bytes = new byte[2000 + random.nextInt(80_000)];
            random.nextBytes(bytes);
            tail = Arrays.copyOfRange(bytes, HEAD_LENGTH, bytes.length);
            tree.put(key(number), 0, 1, new UnsafeBuffer(bytes), 0, bytes.length, false);
            locate(number);
        }

        void locate(int number) {
            assertTrue(tree.get(key(number), 0, 1, null) && tree.foundPlace(place));
        }

        ExtentLoan lend() {
            assertTrue(extents.canLend(place));
            ExtentLoan loan = extents.newLoan(place);
            loan.add(place, tail.length, 0);
            return loan.begin();
        }

        void assertCopiedBy(ExtentLoan loan) {
            byte[] copy = new byte[tail.length];
            assertTrue(loan.copyTo(new UnsafeBuffer(copy), 0));
            loan.close();
            assertArrayEquals(tail, copy);
        }

        boolean isCopiedBy(ExtentAccess reader) {
            byte[] copy = new byte[tail.length];
            boolean isCopied = reader.copy(place, copy.length, new UnsafeBuffer(copy), 0);
            assertTrue(!isCopied || Arrays.equals(tail, copy));
            return isCopied;
        }
    }
}
