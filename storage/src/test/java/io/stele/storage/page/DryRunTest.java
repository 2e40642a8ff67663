package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.cursor.ScanReadAhead;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.io.PageCachePolicy;
import io.stele.storage.page.io.ScanBuffers;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads through the reader threads, whose tasks this test runs itself. */
final class DryRunTest {
    private static final int KEYS = 600;
    private static final int VALUE_BYTES = 5000;

    private final SimDisk disk = new SimDisk();
    private final FileStore files = disk.mount();
    private final PageStoreContext context = new PageStoreContext().regionBytes(1 << 20);
    private final ArrayDeque<Runnable> running = new ArrayDeque<>();
    private PageStore store;
    private BTree tree;
    private DryRun dryRun;
    private long nowNs;
    private long blockingReads;

    @BeforeEach
    void openEvictedStore() {
        store = PageStore.open(files, context);
        store.tree(1).useExtents((key, value, into) -> 0);
        for (int i = 0; i < KEYS; i++) {
            store.tree(1).put(key(i), 0, Integer.BYTES, new UnsafeBuffer(new byte[VALUE_BYTES]), 0, VALUE_BYTES, false);
        }
        store.checkpoint();
        store.close();
        store = PageStore.open(files, context);
        store.pageCache().readers(running::add);
        tree = store.tree(1);
        dryRun = store.newDryRun();
        poll();
        assertFalse(dryRun.isCold());
        evict();
    }

    @AfterEach
    void close() {
        store.close();
        files.close();
    }

    @Test
    void shouldAskForBlockingReadsByTheTimeInDutyCyclesAndNotForEachOperation() {
        dryRunUntilWarm();
        poll();
        assertFalse(dryRun.isCold());
        long activeNs = nowNs;
        disk.evict(1, 1); // counts as a blocking read
        for (int i = 1; i < 5; i++) {
            nowNs += 30_000_000;
            store.pageCache().poll(nowNs, activeNs + i * PageCachePolicy.SAMPLE_INTERVAL_NS / 5);
            assertFalse(dryRun.isCold());
        }
        store.pageCache().poll(nowNs, activeNs + PageCachePolicy.SAMPLE_INTERVAL_NS);
        assertTrue(dryRun.isCold());
    }

    @Test
    void shouldReadABlockOnceForAllThatWaitForIt() {
        Fetch first = new Fetch();
        Fetch second = new Fetch();
        assertFalse(get(first, 7));
        assertFalse(get(second, 7));
        assertEquals(1, running.size());

        endReads();

        assertFalse(first.isWaiting() || second.isWaiting());
        await(() -> get(first, 7));
        assertTrue(tree.get(key(7), 0, Integer.BYTES, new Slice()));
        assertEquals(blockingReads, disk.blockingReads());
    }

    @Test
    void shouldGiveAGetItsTurnWhileALongReadIsQueued() {
        await(() -> dryRun.run(new Fetch(), () -> tree.get(key(0), 0, Integer.BYTES, null)));
        Fetch list = new Fetch();
        dryRun.run(list, () -> {
            for (int i = 0; i < KEYS; i += 4) {
                fetchValue(i);
            }
        });
        int ofList = running.size();
        assertTrue(ofList > PageCachePolicy.READS_MAX / 2 && ofList < PageCachePolicy.READS_MAX, "" + ofList);

        Fetch get = new Fetch();
        assertFalse(get(get, KEYS - 2));
        for (int i = 0; i < 2; i++) { // the list's turn, and then the get's
            running.poll().run();
            poll();
        }
        running.pollLast().run();
        poll();

        assertTrue(get(get, KEYS - 2));
        assertTrue(list.isWaiting());
    }

    @Test
    void shouldReadAgainWhatAReaderThreadCouldNotRead() {
        disk.failLoads(Integer.MAX_VALUE);
        Fetch fetch = new Fetch();
        assertTrue(await(() -> get(fetch, 7)) < 8);
        assertTrue(tree.get(key(7), 0, Integer.BYTES, new Slice()));
    }

    @Test
    void shouldReportAPageThatBecameUnreadableAfterItWasVerified() {
        assertTrue(tree.get(key(7), 0, Integer.BYTES, null));
        disk.wearOut(context.fileName(), (long) tree.root().block * context.blockBytes());
        Fetch fetch = new Fetch();

        StorageException damage = assertThrows(StorageException.class, () -> await(() -> get(fetch, 7)));

        assertEquals(StorageException.Kind.CORRUPT, damage.kind());
        assertTrue(damage.getMessage().endsWith("cannot be read from the disk"), damage.getMessage());
    }

    @Test
    void shouldLetAnOperationRunWhoseBlocksNeverStayCached() {
        Fetch fetch = new Fetch();
        assertEquals(DryRun.ROUNDS_MAX, await(() -> {
            evict();
            return get(fetch, 7);
        }));
    }

    @Test
    void shouldBeWarmAgainOnceDryRunsMissNothing() {
        dryRunUntilWarm();
        assertTrue(dryRun.run(new Fetch(), () -> assertTrue(false, "a warm store has no dry runs")));
    }

    @Test
    void shouldOverwriteEvictedFreeBlocksAfterTurningWarm() {
        fill(store.tree(2));
        for (int i = 0; i < KEYS; i++) {
            store.tree(2).remove(key(i), 0, Integer.BYTES);
        }
        store.checkpoint();
        evict();
        dryRunUntilWarm();

        fill(store.tree(3));

        // The simulated disk does not see stores through the mapping, so only an overwritten block counts as cached.
        for (int i = 0; i < KEYS; i++) {
            UnsafeBuffer key = key(i);
            assertTrue(dryRun.runAlways(new Fetch(), () -> store.tree(3).get(key, 0, Integer.BYTES, null)));
        }
    }

    @Test
    void shouldScanScatteredValuesOfAPartlyCachedViewWithoutWaiting() {
        for (int i = KEYS - 1; i >= 0; i -= 7) {
            tree.put(key(i), 0, Integer.BYTES, new UnsafeBuffer(new byte[VALUE_BYTES]), 0, VALUE_BYTES, false);
        }
        store.checkpoint();
        evict();
        Fetch fetch = new Fetch();
        for (int i = 0; i < KEYS; i++) {
            int number = i;
            if (i % 50 != 48) {
                await(() -> get(fetch, number));
            }
        }

        try (ReadView view = store.pin()) {
            Cursor scan = view.scan(1);
            scan.first();
            for (int i = 0; i < KEYS; i++, scan.next()) {
                if (i % 10 == 0) {
                    await(() -> view.isReadyToScan(1, scan, Integer.MAX_VALUE, 10));
                }
                assertEquals(VALUE_BYTES, scan.value().length());
            }
        }
        assertEquals(blockingReads, disk.blockingReads());
    }

    @Test
    void shouldScanAViewWithFewReadsAndWithoutWaiting() {
        int count = 0;
        try (ReadView view = store.pin()) {
            await(() -> view.isReadyToScan(1, null, VALUE_BYTES));
            Cursor scan = view.scan(1);
            for (boolean isOnEntry = scan.first(); isOnEntry; isOnEntry = scan.next(), count++) {
                await(() -> view.isReadyToScan(1, scan, 2 * VALUE_BYTES));
                assertEquals(VALUE_BYTES, scan.value().length());
            }
        }
        assertEquals(KEYS, count);
        assertEquals(blockingReads, disk.blockingReads());
        assertTrue(
                store.pageCache().readCount() < KEYS / 10,
                "" + store.pageCache().readCount());
    }

    @Test
    @Tag("slow")
    void shouldReadAheadOfALongScanWithinABound() {
        int length = 50_000;
        store.tree(2).useExtents((key, value, into) -> 0);
        for (int i = 0; i < KEYS; i++) {
            store.tree(2).put(key(i), 0, Integer.BYTES, new UnsafeBuffer(new byte[length]), 0, length, false);
        }
        store.checkpoint();
        evict();

        try (ReadView view = store.pin()) {
            await(() -> view.isReadyToScan(2, null, length));
            Cursor scan = view.scan(2);
            scan.first();
            for (int i = 0; i < 20; i++, endReads()) {
                assertTrue(view.isReadyToScan(2, scan, length));
            }
            long readCount = store.pageCache().readCount();
            assertTrue(readCount <= 2 * ScanReadAhead.STEPS_MAX, readCount + " reads");
            for (int i = 0; i < KEYS; i++, scan.next(), endReads()) {
                assertTrue(view.isReadyToScan(2, scan, length), "the scan waits at " + i);
                assertEquals(length, scan.value().length());
            }
        }
        assertEquals(blockingReads, disk.blockingReads());
    }

    @Test
    void shouldLeaveLongRunsOfScannedValuesUncached() {
        assertScan(1, Collections.nCopies(KEYS, new byte[VALUE_BYTES]), number -> {});

        assertEquals(blockingReads, disk.blockingReads());
        assertFalse(get(new Fetch(), KEYS / 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 3000, 40_000, 400_000})
    @Tag("slow")
    void shouldScanColdValuesOfAnyLengthAndPlace(int lengthMax) {
        List<byte[]> values = putRandomValues(lengthMax);

        assertScan(2, values, number -> {});

        assertEquals(blockingReads, disk.blockingReads());
    }

    @Test
    void shouldScanTheRightValuesWhenReaderThreadsFail() {
        assertScan(2, putRandomValues(40_000), number -> disk.failLoads(number % 3));
    }

    @Test
    void shouldNotWaitForWhatWasEvictedWhileAScanPaused() {
        assertScan(2, putRandomValues(400_000), number -> {
            assertEquals(blockingReads, disk.blockingReads());
            endReads();
            evict();
            for (int ms = 0; ms < 1100; ms++) {
                poll();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportADamagedValueThatWasReadAhead(boolean isUnreadable) {
        Cursor victim = tree.cursor();
        assertTrue(victim.seek(key(KEYS / 2), 0, Integer.BYTES));
        if (isUnreadable) {
            disk.wearOut(context.fileName(), victim.extentPosition() + 1000);
        } else {
            disk.flipBit(context.fileName(), victim.extentPosition() + 1000, 3);
        }
        List<byte[]> values = Collections.nCopies(KEYS, new byte[VALUE_BYTES]);

        StorageException damage = assertThrows(StorageException.class, () -> assertScan(1, values, number -> {}));

        assertEquals(StorageException.Kind.CORRUPT, damage.kind());
    }

    @Test
    void shouldNotReuseTheBufferOfAClosedScanWhileItIsRead() {
        List<byte[]> values = putRandomValues(40_000);
        assertScan(1, Collections.nCopies(KEYS, new byte[VALUE_BYTES]), number -> {});
        try (ReadView view = store.pin()) {
            assertFalse(view.isReadyToScan(1, null, VALUE_BYTES));
        }
        ArrayDeque<Runnable> late = new ArrayDeque<>(running);
        running.clear();

        assertScan(2, values, number -> {
            while (number > 0 && !late.isEmpty()) {
                late.poll().run();
            }
        });

        assertEquals(blockingReads, disk.blockingReads());
    }

    @Test
    void shouldBoundAndReturnTheBuffersOfScansThatAreCancelled() {
        assertScan(1, Collections.nCopies(KEYS, new byte[VALUE_BYTES]), number -> {});
        for (int i = 0; i < 100; i++) {
            try (ReadView view = store.pin()) {
                view.isReadyToScan(1, null, VALUE_BYTES);
            }
        }
        assertEquals(ScanBuffers.COUNT_MAX, store.pageCache().scanBuffers().usedCount());
        assertScan(1, Collections.nCopies(KEYS, new byte[VALUE_BYTES]), number -> {});

        endReads();

        assertEquals(0, store.pageCache().scanBuffers().usedCount());
    }

    @Test
    void shouldReadAllOfALongRequestBesideAStalledScan() {
        try (ReadView stalled = store.pin();
                ReadView view = store.pin()) {
            await(() -> stalled.isReadyToScan(1, null, VALUE_BYTES));
            await(() -> view.isReadyToScan(1, null, KEYS * VALUE_BYTES));
            Cursor scan = view.scan(1);
            for (boolean isOnEntry = scan.first(); isOnEntry; isOnEntry = scan.next()) {
                assertEquals(VALUE_BYTES, scan.value().length());
            }
        }
        assertEquals(blockingReads, disk.blockingReads());
    }

    @Test
    void shouldNotReadTheUncachedNeighboursOfAScannedValue() {
        await(() -> get(new Fetch(), 0));

        try (ReadView view = store.pin()) {
            Cursor scan = view.scan(1);
            scan.first();
            assertEquals(VALUE_BYTES, scan.value().length());
        }
        assertEquals(blockingReads, disk.blockingReads());
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.01, 0.1, 0.5, 1})
    @Tag("slow")
    void shouldScrubEvictedNeighboursWithoutASystemCallForEach(double evictedShare) {
        long bytes = scrub();
        for (int seed = 0; seed < 10; seed++) {
            disk.evict(seed, evictedShare);
            poll();
            long before = disk.cacheQueries();

            assertEquals(bytes, scrub());

            long queries = disk.cacheQueries() - before;
            assertTrue(queries < KEYS, queries + " queries with seed " + seed);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11})
    @Tag("slow")
    void shouldScrubADamagedValueAmongEvictedNeighbours(int seed) {
        Cursor victim = tree.cursor();
        assertTrue(victim.seek(key(new SplittableRandom(seed).nextInt(KEYS)), 0, Integer.BYTES));
        if (seed % 2 == 0) {
            disk.wearOut(context.fileName(), victim.extentPosition() + 1000);
        } else {
            disk.flipBit(context.fileName(), victim.extentPosition() + 1000, 3);
        }
        disk.failLoads(seed % 3 * 10);

        StorageException damage = assertThrows(StorageException.class, this::scrub);

        assertEquals(StorageException.Kind.CORRUPT, damage.kind());
        String cause = seed % 2 == 0 ? "cannot be read from the disk" : "does not match the checksum of its value";
        assertTrue(damage.getMessage().endsWith(cause), damage.getMessage());
    }

    @Test
    void shouldScrubACachedPageWithAtMostOneSystemCall() {
        for (int i = 0; i < KEYS; i++) {
            tree.remove(key(i), 0, Integer.BYTES);
        }
        fill(store.tree(2));
        store.checkpoint();
        scrub();
        nowNs += 1_000_000_000; // earlier dry runs no longer count
        poll();
        long before = disk.cacheQueries();

        long blocks = scrub() / context.blockBytes();

        long queries = disk.cacheQueries() - before;
        assertTrue(queries > 0 && queries <= blocks, queries + " queries for " + blocks + " blocks");
    }

    @Test
    void shouldScrubEverythingWhenReaderThreadsFail() {
        long bytes = scrub();
        evict();
        disk.failLoads(Integer.MAX_VALUE);

        assertEquals(bytes, scrub());
    }

    @Test
    void shouldScrubEverythingWithoutWaiting() {
        long bytes = scrub();
        assertTrue(bytes > (long) KEYS * VALUE_BYTES, "" + bytes);
        assertEquals(blockingReads, disk.blockingReads());
    }

    @Test
    void shouldReleaseWaitersWhenTheStoreIsReplaced() {
        Fetch fetch = new Fetch();
        assertFalse(get(fetch, 7));
        store.pageCache().abandonReads();
        assertFalse(fetch.isWaiting());
    }

    /** Fills tree 2 and evicts it. Overwrites take some values out of the file's order. */
    private List<byte[]> putRandomValues(int lengthMax) {
        SplittableRandom random = new SplittableRandom(lengthMax);
        byte[][] values = new byte[Math.min(3000, (12 << 20) / lengthMax)][];
        store.tree(2).useExtents((key, value, into) -> 0);
        for (int i = 0; i < values.length * 5 / 4; i++) {
            int number = i < values.length ? i : random.nextInt(values.length);
            byte[] value = new byte[random.nextInt(lengthMax)];
            random.nextBytes(value);
            values[number] = value;
            store.tree(2).put(key(number), 0, Integer.BYTES, new UnsafeBuffer(value), 0, value.length, false);
        }
        store.checkpoint();
        evict();
        return List.of(values);
    }

    private void assertScan(int treeId, List<byte[]> values, IntConsumer beforeEach) {
        try (ReadView view = store.pin()) {
            await(() -> view.isReadyToScan(treeId, null, 1));
            Cursor scan = view.scan(treeId);
            scan.first();
            for (int i = 0; i < values.size(); i++, scan.next()) {
                beforeEach.accept(i);
                await(() -> view.isReadyToScan(treeId, scan, 1));
                assertArrayEquals(values.get(i), scan.value().toByteArray());
            }
            assertFalse(scan.valid());
        }
    }

    /** Returns the bytes that one pass verified. */
    private long scrub() {
        Scrubber scrubber = new Scrubber(store);
        long bytes = 0;
        for (boolean isComplete = false; !isComplete; endReads()) {
            isComplete = scrubber.step(128 * 1024);
            bytes += scrubber.stepBytes();
        }
        return bytes;
    }

    private void dryRunUntilWarm() {
        Fetch fetch = new Fetch();
        await(() -> get(fetch, 7));
        for (int i = 0; i < PageCachePolicy.HITS_UNTIL_WARM && dryRun.isCold(); i++) {
            assertTrue(get(fetch, 7));
        }
        assertFalse(dryRun.isCold());
    }

    private static void fill(BTree target) {
        for (int i = 0; i < KEYS; i++) {
            target.put(key(i), 0, Integer.BYTES, new UnsafeBuffer(new byte[200]), 0, 200, false);
        }
    }

    private boolean get(Fetch fetch, int number) {
        return dryRun.run(fetch, () -> fetchValue(number));
    }

    private void fetchValue(int number) {
        assertTrue(tree.get(key(number), 0, Integer.BYTES, null));
        assertEquals(VALUE_BYTES, tree.fetchFoundValue());
    }

    /** Returns the rounds of reads. */
    private int await(BooleanSupplier isReady) {
        int roundCount = 0;
        for (; !isReady.getAsBoolean(); roundCount++) {
            endReads();
        }
        return roundCount;
    }

    private void endReads() {
        while (!running.isEmpty()) {
            running.poll().run();
            poll();
        }
    }

    private void evict() {
        disk.evict(1, 1);
        blockingReads = disk.blockingReads();
        poll();
    }

    private void poll() {
        nowNs += PageCachePolicy.SAMPLE_INTERVAL_NS;
        store.pageCache().poll(nowNs, nowNs);
    }

    private static UnsafeBuffer key(int number) {
        return new UnsafeBuffer(
                ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }
}
