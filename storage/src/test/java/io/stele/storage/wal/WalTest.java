package io.stele.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.DiskOperation;
import io.stele.storage.file.sim.FaultPlan;
import io.stele.storage.file.sim.SimDisk;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalTest {
    @TempDir
    Path directory;

    private final WalContext context = new WalContext().segmentLength(4096).salt(7);
    private final EntryView view = new EntryView();
    private FileStore store;
    private Wal wal;

    @BeforeEach
    void open() {
        store = DiskFileStore.open(directory);
        wal = Wal.open(store, context);
    }

    @AfterEach
    void close() {
        wal.close();
        store.close();
    }

    private void reopen() {
        close();
        open();
    }

    private void append(long index, long term, String text) {
        UnsafeBuffer buffer = new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
        wal.append(index, term, (byte) 5, buffer, 0, buffer.capacity());
        wal.flush();
    }

    private void appendMany(long from, long to, long term) {
        for (long index = from; index <= to; index++) {
            append(index, term, text(index, term));
        }
    }

    @Test
    void shouldStayIntactWhileItsFilesAreDeleted() {
        appendMany(1, 300, 1);
        wal.sync();
        wal.close();
        List<String> names = Wal.filesToDelete(store);
        assertTrue(names.size() > 3, names.toString());

        for (String name : names) {
            store.delete(name);
            assertEquals(List.of(), WalCheck.run(store).problems(), "after " + name);
        }

        wal = Wal.open(store, context);
        assertEquals(0, wal.lastIndex());
    }

    private static String text(long index, long term) {
        return ("entry " + index + " of term " + term + " ").repeat((int) (index % 7));
    }

    private void assertEntries(long first, long last, long term) {
        for (long index = first; index <= last; index++) {
            assertTrue(wal.read(index, view), "entry " + index);
            assertEquals(index, view.index());
            assertEquals(term, view.term());
            assertEquals(term, wal.term(index));
            assertEquals(5, view.type());
            assertEquals(text(index, term), view.buffer().getStringWithoutLengthAscii(view.offset(), view.length()));
        }
    }

    @Test
    void shouldBeginEmpty() {
        assertEquals(1, wal.firstIndex());
        assertEquals(0, wal.lastIndex());
        assertEquals(0, wal.term(0));
        assertEquals(Wal.NO_TERM, wal.term(1));
        assertFalse(wal.read(1, view));
        assertEquals(0, wal.sync());
        reopen();
        assertEquals(1, wal.firstIndex());
        assertEquals(0, wal.lastIndex());
    }

    @Test
    void shouldReadAppendedEntries() {
        appendMany(1, 300, 3);
        assertEquals(300, wal.lastIndex());
        assertEntries(1, 300, 3);
        assertEquals(300, wal.sync());
        assertEquals(3, wal.durableTerm());
        reopen();
        assertEquals(1, wal.firstIndex());
        assertEquals(300, wal.lastIndex());
        assertEntries(1, 300, 3);
        assertEquals(300, wal.sync());
        appendMany(301, 310, 4);
        assertEntries(301, 310, 4);
    }

    @Test
    @Tag("slow")
    void shouldContinueAfterAShortFirstSegment() {
        SimDisk disk = new SimDisk();
        context.segmentLength(20 << 20);
        close();
        store = disk.mount();
        wal = Wal.open(store, context);
        assertEquals(List.of(16), segmentMebibytes(disk));
        for (int index = 1; index <= 17; index++) {
            append(index, 1, "x".repeat(1 << 20));
        }
        appendMany(18, 30, 1);
        wal.sync();
        close();
        store = disk.mount();
        wal = Wal.open(store, context);

        assertEquals(List.of(16, 20), segmentMebibytes(disk));
        assertEquals(1, wal.firstIndex());
        assertEntries(18, 30, 1);
        wal.releaseTo(20);
        while (wal.wantsWork()) {
            assertEquals(1, wal.doWork());
        }
        assertEquals(List.of(20, 20), segmentMebibytes(disk));
    }

    @Test
    void shouldBeginWithAWholeSegmentOnASmallDisk() {
        SimDisk disk = new SimDisk().quota(50 << 20);
        close();
        store = disk.mount();
        wal = Wal.open(store, context.segmentLength(20 << 20));

        assertEquals(List.of(20), segmentMebibytes(disk));
    }

    @Test
    void shouldBeginInTheEmptySegmentThatACrashLeft() {
        SimDisk disk = new SimDisk();
        close();
        store = disk.mount();
        new SegmentPool(store, context.segmentLength(20 << 20), context.salt(), 1)
                .acquireFirst()
                .close();
        wal = Wal.open(store, context);

        assertEquals(List.of(16), segmentMebibytes(disk));
    }

    private static List<Integer> segmentMebibytes(SimDisk disk) {
        return disk.names().stream()
                .filter(name -> name.startsWith("wal-0"))
                .map(name -> disk.bytes(name).length >> 20)
                .toList();
    }

    @Test
    void shouldRefuseAGap() {
        appendMany(1, 2, 1);
        assertThrows(IllegalArgumentException.class, () -> append(4, 1, "x"));
        assertThrows(IllegalArgumentException.class, () -> append(2, 1, "x"));
        assertEquals(2, wal.lastIndex());
    }

    @Test
    void shouldReplaceATruncatedTail() {
        appendMany(1, 100, 1);
        wal.sync();
        wal.truncateFrom(41);
        assertEquals(40, wal.lastIndex());
        assertFalse(wal.read(41, view));
        appendMany(41, 90, 2);
        assertEquals(90, wal.sync());
        assertEquals(2, wal.durableTerm());
        assertEntries(1, 40, 1);
        assertEntries(41, 90, 2);
        reopen();
        assertEquals(90, wal.lastIndex());
        assertEntries(1, 40, 1);
        assertEntries(41, 90, 2);
    }

    @Test
    void shouldSyncATruncationAlone() {
        appendMany(1, 10, 1);
        wal.sync();
        wal.truncateFrom(6);
        assertEquals(5, wal.sync());
        reopen();
        assertEquals(5, wal.lastIndex());
    }

    @Test
    void shouldReleaseWholeSegmentsAndReuseThem() {
        long length = 0;
        for (int round = 0; round < 30; round++) {
            appendMany(round * 100 + 1, round * 100 + 100, 1);
            wal.sync();
            wal.releaseTo(round * 100 + 50);
            while (wal.doWork() > 0) {
                assertTrue(wal.lengthInBytes() > 0);
            }
            assertTrue(wal.firstIndex() <= round * 100 + 51);
            assertEquals(1, wal.term(wal.lastIndex()));
            assertEntries(wal.firstIndex(), wal.lastIndex(), 1);
            length = Math.max(length, wal.lengthInBytes());
        }
        assertTrue(length < 16 * 4096, "log took " + length);
        assertTrue(store.list().size() < 20, store.list().toString());
        long first = wal.firstIndex();
        assertTrue(first > 2900);
        reopen();
        // A released segment that has not been recycled yet reappears, which is harmless.
        assertTrue(wal.firstIndex() > 2700 && wal.firstIndex() <= first, "first " + wal.firstIndex());
        assertEquals(1, wal.term(wal.firstIndex() - 1));
        assertEquals(Wal.NO_TERM, wal.term(wal.firstIndex() - 2));
        assertEntries(wal.firstIndex(), 3000, 1);
    }

    /** A follower that needs entries older than the first one also needs all that are still retained. */
    @Test
    void shouldReleaseNothingWhenTheIndexMovesBack() {
        appendMany(1, 500, 1);
        wal.sync();
        wal.releaseTo(250);
        long first = wal.firstIndex();
        assertTrue(first > 100, "first is " + first);
        wal.releaseTo(50);
        assertEquals(first, wal.firstIndex());
    }

    /** Otherwise a crash could leave a gap between the state and the first entry of the log. */
    @Test
    void shouldReleaseNothingUntilATruncationIsDurable() {
        appendMany(1, 500, 1);
        wal.sync();
        wal.truncateFrom(11);
        wal.releaseTo(10);
        assertTrue(wal.firstIndex() <= 11);
        assertEquals(1, wal.term(1));
        wal.sync();
        wal.releaseTo(10);
        assertTrue(wal.firstIndex() > 1);
    }

    @Test
    void shouldRecycleASegmentEvenIfTheLogGrowsSlowly() {
        appendMany(1, 500, 1);
        wal.sync();
        wal.releaseTo(500);
        while (wal.doWork() > 0) {
            assertEquals(500, wal.lastIndex());
        }
        assertEquals(3, segmentFiles(), "in use, ready, spare");
        for (int i = 0; i < 5; i++) {
            wal.releaseTo(500);
            wal.doWork();
        }
        assertEquals(3, segmentFiles(), "the spare segment stays");
        appendMany(501, 600, 1);
        wal.sync();
        reopen();
        assertEntries(wal.firstIndex(), 600, 1);
    }

    private long segmentFiles() {
        return store.list().stream().filter(name -> name.endsWith(".log")).count();
    }

    @Test
    void shouldContinueAfterASnapshot() {
        appendMany(1, 100, 1);
        wal.sync();
        wal.reset(5000, 9);
        assertEquals(5000, wal.lastIndex());
        assertEquals(5001, wal.firstIndex());
        assertEquals(9, wal.term(5000));
        assertEquals(5000, wal.sync());
        appendMany(5001, 5100, 9);
        wal.sync();
        wal.releaseTo(5000);
        reopen();
        assertEquals(5001, wal.firstIndex());
        assertEntries(5001, 5100, 9);
    }

    @Test
    void shouldSyncOnlyFlushedEntries() {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[100]);
        long before = wal.appendedPosition();
        wal.append(1, 1, (byte) 1, buffer, 0, 100);
        wal.append(2, 1, (byte) 1, buffer, 0, 100);
        assertEquals(before, wal.appendedPosition());
        assertEquals(0, wal.sync());
        wal.flush();
        assertTrue(wal.appendedPosition() > before);
        assertEquals(2, wal.sync());
    }

    @Test
    void shouldReadUnflushedEntries() {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[100]);
        buffer.setMemory(0, 100, (byte) 7);
        wal.append(1, 3, (byte) 1, buffer, 0, 100);
        assertEquals(3, wal.term(1));
        wal.append(2, 3, (byte) 1, buffer, 0, 100);
        assertTrue(wal.read(2, view));
        assertEquals(100, view.length());
        assertEquals(7, view.buffer().getByte(view.offset() + 99));
    }

    @Test
    void shouldKeepTheEntriesBeforeAFailedWrite() {
        SimDisk disk = new SimDisk();
        Wal log = Wal.open(disk.mount(), context);
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[100]);
        log.append(1, 1, (byte) 1, buffer, 0, 100);
        log.flush();
        log.append(2, 2, (byte) 1, buffer, 0, 100);
        disk.plan((call, operation, name) -> operation == DiskOperation.WRITE ? DiskFault.EIO : DiskFault.NONE);
        assertEquals(
                StorageException.Kind.IO,
                assertThrows(StorageException.class, log::flush).kind());
        disk.plan(FaultPlan.NONE);
        assertEquals(1, log.lastIndex());
        assertEquals(1, log.term(1));
        assertFalse(log.read(2, view));
        assertThrows(StorageException.class, () -> log.append(2, 2, (byte) 1, buffer, 0, 100));
        assertThrows(StorageException.class, log::sync);
        log.close();
    }

    @Test
    void shouldAcceptAnEntryLargerThanASegment() {
        UnsafeBuffer large = new UnsafeBuffer(new byte[100_000]);
        large.setMemory(0, large.capacity(), (byte) 9);
        append(1, 1, "small");
        wal.append(2, 1, (byte) 1, large, 0, large.capacity());
        wal.flush();
        append(3, 1, "small");
        wal.sync();
        reopen();
        assertTrue(wal.read(2, view));
        assertEquals(100_000, view.length());
        assertEquals(0, large.compareTo(new UnsafeBuffer(view.buffer(), view.offset(), view.length())));
        assertTrue(wal.read(3, view));
    }

    @Test
    void shouldReportWhenAppendingWouldWait() {
        assertTrue(wal.canAppend(3000));
        assertFalse(wal.canAppend(5000));
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[3000]);
        wal.append(1, 1, (byte) 0, buffer, 0, 3000);
        assertFalse(wal.canAppend(3000));
        assertEquals(1, wal.doWork());
        assertTrue(wal.canAppend(3000));
        assertEquals(0, wal.doWork());
    }

    @Test
    void shouldRefuseAnEntryOverTheLimit() {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[8 * 1024 * 1024 + 1]);
        assertThrows(IllegalArgumentException.class, () -> wal.append(1, 1, (byte) 0, buffer, 0, buffer.capacity()));
        wal.append(1, 1, (byte) 0, buffer, 0, buffer.capacity() - 1);
        wal.sync();
        reopen();
        assertEquals(1, wal.lastIndex());
    }
}
