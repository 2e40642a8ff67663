package io.stele.storage.page;

import static io.stele.storage.file.DiskWrites.Cause.RELOCATION;
import static io.stele.storage.file.DiskWrites.Cause.VALUES;
import static io.stele.storage.page.Stores.settle;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.DiskWrites;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.PageDescriptor;
import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.SplitValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Long values are written once, freed without a copy, and moved only when the file should really shrink. */
@Tag("slow")
final class ExtentTest {
    private static final int REGION = 1 << 20;
    private static final int BLOCK = 4096;

    private final HeapFileStore files = new HeapFileStore(96 << 20);
    private final DiskWrites writes = new DiskWrites();
    private final PageStoreContext context =
            new PageStoreContext().regionBytes(REGION).writes(writes);
    private final ModelTree model = new ModelTree();
    private final List<byte[]> keys = new ArrayList<>();
    private final Random random = new Random(1);
    private PageStore store = PageStore.open(files, context);
    private long nextKey;
    private long putBytes;

    /** Length 0 stands for lengths from 1 KiB to 200 KiB. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1100, 3000, 10_000, 100_000})
    void shouldReuseSpaceUnderChurnWithoutMovingAnything(int length) {
        useExtents();
        long liveBytes = 12 << 20;
        putUntil(liveBytes, length);
        int liveCount = keys.size();
        long fileLength = 0;
        for (int cycle = 0; cycle < 8; cycle++) {
            store.expectGrowth(liveBytes / 2);
            putUntil(putBytes + liveBytes / 3, length);
            removeUntil(liveCount);
            settle(store);
            assertTrue(store.fileLength() >= fileLength, "the file was cut in cycle " + cycle);
            fileLength = store.fileLength();
        }
        assertTrue(writes.bytes(RELOCATION) <= (length > 0 ? 0 : putBytes / 100), "" + writes.bytes(RELOCATION));
        // A value shares a block with its neighbour at each end.
        assertTrue(writes.bytes(VALUES) <= putBytes + nextKey * (BLOCK + BLOCK / 16), "" + writes.bytes(VALUES));
        assertTrue(fileLength <= liveBytes * 1.8 + 4 * REGION, "" + fileLength);
        assertIntactAfterRestart();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1100, 10_000})
    void shouldReturnSpaceAfterMostValuesWereRemoved(int length) {
        useExtents();
        putUntil(40 << 20, length);
        store.checkpoint();
        removeUntil(keys.size() / 10);
        settle(store);
        assertTrue(store.fileLength() <= store.spaceUsed() * 1.1 + 3 * REGION, "" + store.fileLength());
        assertTrue(writes.bytes(RELOCATION) <= 2 * store.spaceUsed(), "" + writes.bytes(RELOCATION));
        removeUntil(0);
        settle(store);
        assertTrue(store.fileLength() <= REGION, "" + store.fileLength());
        assertIntactAfterRestart();
    }

    @Test
    void shouldConvertAnOlderFileAcrossARestart() {
        putUntil(30 << 20, 0);
        removeUntil(keys.size() * 2 / 3);
        putUntil(putBytes + (4 << 20), 3000);
        store.checkpoint();
        assertTrue(formatOfFile() <= 2);
        useExtents();
        settle(store);
        assertTrue(store.isConverting(), "the disk has too little room");
        assertEquals(0, store.values().liveBytes());

        files.freeBytesReported = 1L << 40;
        assertTrue(store.reclaim(200) > 0);
        assertIntactAfterRestart();
        assertEquals(3, formatOfFile());
        assertTrue(store.isConverting());
        settle(store);
        assertFalse(store.isConverting());
        assertTrue(store.values().liveBytes() > store.spaceUsed() * 0.95);
        assertTrue(store.fileLength() <= store.spaceUsed() * 1.1 + 3 * REGION, "" + store.fileLength());
        assertIntactAfterRestart();
    }

    @Test
    void shouldUsePagesWhileTheDiskHasNoRoomForARegion() {
        files.lengthMax = REGION;
        useExtents();
        putUntil(100_000, 2000);
        assertEquals(0, store.values().liveBytes());
        files.lengthMax = Long.MAX_VALUE;
        files.freeBytesReported = 1L << 40;
        settle(store);
        assertTrue(store.values().liveBytes() >= 100_000);
        assertIntactAfterRestart();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3000, 10_000})
    void shouldScanValuesOfAnyLength(int length) {
        useExtents();
        putUntil(20 << 20, length);
        store.checkpoint();

        try (ReadView view = store.pin()) {
            model.assertSame(view.scan(1));
        }
    }

    @Test
    void shouldDetectADamagedValueInAScan() {
        useExtents();
        putUntil(100_000, 10_000);
        store.checkpoint();

        try (ReadView view = store.pin()) {
            Cursor scan = view.scan(1);
            scan.first();
            files.bytes(context.fileName())[(int) scan.extentPosition() + 5000] ^= 1;

            for (int attempt = 0; attempt < 2; attempt++) {
                assertEquals(
                        StorageException.Kind.CORRUPT,
                        assertThrows(StorageException.class, scan::value).kind());
            }
        }
    }

    @Test
    void shouldDetectADamagedValueThatAScanReadWithItsNeighbour() {
        useExtents();
        for (byte i = 1; i <= 2; i++) {
            store.tree(1).put(new UnsafeBuffer(new byte[] {i}), 0, 1, new UnsafeBuffer(new byte[9000]), 0, 9000, false);
        }
        store.checkpoint();

        try (ReadView view = store.pin()) {
            Cursor scan = view.scan(1);
            scan.last();
            int position = (int) scan.extentPosition();
            files.bytes(context.fileName())[position] ^= 1;
            scan.first();
            assertEquals(9000, scan.value().length());
            files.bytes(context.fileName())[position] ^= 1; // only the scan's copy is still damaged
            scan.next();

            assertEquals(
                    StorageException.Kind.CORRUPT,
                    assertThrows(StorageException.class, scan::value).kind());
        }
    }

    @Test
    void shouldKeepWhatAPinnedViewSees() {
        useExtents();
        putUntil(3 << 20, 5000);
        ModelTree seen = model.copy();
        try (ReadView view = store.pin()) {
            removeUntil(10);
            settle(store);
            putUntil(putBytes + (3 << 20), 5000);
            store.checkpoint();
            seen.assertSame(view.cursor(1));
            seen.assertSame(view.scan(1));
        }
        assertIntactAfterRestart();
    }

    @Test
    void shouldNotWriteAFreedValueOverThePagesThatTookItsRegion() {
        useExtents();
        putUntil(10_000, 10_000);
        removeUntil(0);
        putUntil(putBytes + 2 * REGION, 500);
        assertIntactAfterRestart();
    }

    /** Parts end before, at and beyond the end of the write buffer, which takes 32 KiB here. */
    @Test
    void shouldStoreASplitValueUnderTheGivenChecksum() {
        useExtents();
        BTree tree = store.tree(1);
        List<byte[]> values = new ArrayList<>();
        for (int headLength : new int[] {0, 50, 32_767, 32_768, 32_769}) {
            for (int tailLength : new int[] {1024, 10_000, 32_768 - 50, 32_768, 100_000}) {
                byte[] value = new byte[headLength + tailLength];
                random.nextBytes(value);
                assertTrue(putSplit(values.size(), value, headLength, 0));
                values.add(value);
            }
        }
        assertTrue(putSplit(values.size(), new byte[5000], 50, 1));

        Slice found = new Slice();
        for (int i = 0; i < values.size(); i++) {
            assertTrue(tree.get(new UnsafeBuffer(new byte[] {(byte) i}), 0, 1, found));
            assertArrayEquals(values.get(i), found.toByteArray());
        }
        assertCorrupt(() -> tree.get(new UnsafeBuffer(new byte[] {(byte) values.size()}), 0, 1, found));
    }

    private boolean putSplit(int key, byte[] value, int headLength, int crcError) {
        SplitValue split = new SplitValue();
        split.head.wrap(new UnsafeBuffer(Arrays.copyOf(value, headLength)), 0, headLength);
        split.tail.wrap(new UnsafeBuffer(value), headLength, value.length - headLength);
        int crc = new Checksum().compute(new UnsafeBuffer(value), 0, value.length) ^ crcError;
        return store.tree(1).tryPutInExtent(new UnsafeBuffer(new byte[] {(byte) key}), 0, 1, split, crc);
    }

    @Test
    void shouldFindADamagedValueButStillGiveItsSummary() {
        store.tree(1).useExtents((key, value, into) -> {
            into.putBytes(0, value.head.buffer(), value.head.offset(), 4);
            return 4;
        });
        putUntil(1, 10_000);
        store.checkpoint();
        BTree tree = store.tree(1);
        Slice found = new Slice();
        UnsafeBuffer key = new UnsafeBuffer(keys.get(0));
        assertTrue(tree.get(key, 0, Long.BYTES, found));
        byte[] head = found.wrap(found.buffer(), found.offset(), 4).toByteArray();
        files.bytes("pages")[REGION + 9_999] ^= 1;

        assertCorrupt(() -> tree.get(key, 0, Long.BYTES, found));
        assertCorrupt(() -> new Scrubber(store).step(REGION));
        try (ReadView view = store.pin()) {
            Cursor cursor = view.cursor(1);
            assertTrue(cursor.first());
            assertCorrupt(cursor::value);
        }
        assertEquals(1, PageCheck.check(files, "pages").problems().size());
        assertTrue(tree.get(key, 0, Long.BYTES, null) && tree.foundSummary(found));
        assertArrayEquals(head, found.toByteArray());
    }

    @Test
    void shouldReportUnitsThatNoTreeReaches() {
        useExtents();
        putUntil(1, 10_000);
        store.extents()
                .write(store.extents().find(2000), new SplitValue().wrap(new UnsafeBuffer(new byte[2000]), 0, 2000));
        store.checkpoint();
        List<String> expected = List.of("block 258: has a unit that is neither reachable nor free");
        assertEquals(expected, PageCheck.check(store).problems());
        assertEquals(expected, PageCheck.check(files, "pages").problems());
    }

    @Test
    void shouldOverwriteUnreadableFreeSpaceButReportAnUnreadableNeighbour() {
        SimDisk disk = new SimDisk();
        try (FileStore simulated = disk.mount()) {
            store = PageStore.open(simulated, context);
            useExtents();
            putUntil(1, 1024);
            store.checkpoint();
            disk.wearOut("pages", REGION + 2 * BLOCK);
            putUntil(putBytes + 1, 2 * BLOCK - 700); // ends within the unreadable sector
            store.checkpoint();
            model.assertSame(store.tree(1).cursor());

            putUntil(putBytes + 1, 1280);
            store.checkpoint();
            disk.wearOut("pages", REGION + 2 * BLOCK + 1536);
            putUntil(putBytes + 1, 2000); // begins within a sector that another value shares
            assertCorrupt(store::checkpoint);
        }
    }

    private static void assertCorrupt(Runnable action) {
        assertEquals(
                StorageException.Kind.CORRUPT,
                assertThrows(StorageException.class, action::run).kind());
    }

    private int formatOfFile() {
        ByteBuffer bytes = ByteBuffer.wrap(files.bytes("pages")).order(ByteOrder.LITTLE_ENDIAN);
        return Math.max(bytes.getInt(PageDescriptor.META_VERSION), bytes.getInt(BLOCK + PageDescriptor.META_VERSION));
    }

    private void useExtents() {
        store.tree(1).useExtents(ValueSummary.NONE);
    }

    private void putUntil(long totalBytes, int length) {
        while (putBytes < totalBytes) {
            byte[] value = new byte[length > 0 ? length : (int) (1024 * Math.pow(200, random.nextDouble()))];
            ByteBuffer.wrap(value).putLong(random.nextLong()).putLong(value.length - Long.BYTES, nextKey);
            byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(nextKey++).array();
            model.put(store.tree(1), key, value, false);
            keys.add(key);
            putBytes += value.length;
        }
    }

    private void removeUntil(int count) {
        while (keys.size() > count) {
            int index = random.nextInt(keys.size());
            model.remove(store.tree(1), keys.get(index));
            keys.set(index, keys.get(keys.size() - 1));
            keys.remove(keys.size() - 1);
        }
    }

    private void assertIntactAfterRestart() {
        assertEquals(List.of(), PageCheck.check(store).problems());
        store.checkpoint();
        long used = store.spaceUsed();
        store.close();
        assertEquals(List.of(), PageCheck.check(files, "pages").problems());
        store = PageStore.open(files, context);
        useExtents();
        assertEquals(used, store.spaceUsed());
        model.assertSame(store.tree(1).cursor());
    }
}
