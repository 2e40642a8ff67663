package io.stele.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.DiskOperation;
import io.stele.storage.file.sim.FaultPlan;
import io.stele.storage.file.sim.SimDisk;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A new segment is filled in steps, and is still there when it is needed. */
final class SegmentFillTest {
    private static final int SEGMENT = 64 * 1024;
    private static final int STEP = SEGMENT / 8;

    private final SimDisk disk = new SimDisk();
    private final WalContext context =
            new WalContext().segmentLength(SEGMENT).fillStepBytes(STEP).salt(7);
    private final FileStore files = disk.mount();
    private final Wal wal = Wal.open(files, context);

    @Test
    void shouldWriteOneStepOfZerosInEachCall() {
        long usedBefore = disk.usedBytes();
        for (int step = 1; step <= SEGMENT / STEP; step++) {
            assertTrue(wal.wantsWork());
            assertEquals(1, wal.doWork());
            assertEquals(usedBefore + (long) step * STEP, disk.usedBytes());
            assertEquals(step < SEGMENT / STEP, wal.isFillingAhead());
        }
        assertFalse(wal.wantsWork());
    }

    @Test
    void shouldNotRestWhileTheLogGainsOnIt() {
        wal.doWork();
        append(STEP);
        assertFalse(wal.isFillingAhead());
        wal.doWork();
        wal.doWork();
        assertTrue(wal.isFillingAhead());
    }

    @Test
    void shouldNotRestWhileAnEntryWaits() {
        wal.doWork();
        assertFalse(wal.admits(0, SEGMENT));
        assertFalse(wal.isFillingAhead());
    }

    @Test
    void shouldCompleteTheSegmentForAnAppendThatCannotWait() {
        wal.doWork();
        append(3 * SEGMENT);
        wal.sync();
        disk.crash(1);
        EntryView entry = new EntryView();
        assertTrue(Wal.open(disk.mount(), context).read(1, entry));
        assertEquals(3 * SEGMENT, entry.length());
    }

    @Test
    void shouldFillAtOnceWhenSpaceBecomesShort() {
        long usedBefore = disk.usedBytes();
        wal.doWork();
        disk.quota(usedBefore + SEGMENT);
        assertEquals(1, wal.doWork());
        assertFalse(wal.wantsWork());
    }

    @Test
    void shouldReturnItsSpaceIfAStepIsRefused() {
        long usedBefore = disk.usedBytes();
        wal.doWork();
        failSteps(DiskFault.NO_SPACE);
        assertEquals(0, wal.doWork());
        assertTrue(wal.isSegmentRefused());
        assertEquals(usedBefore, disk.usedBytes());

        disk.plan(FaultPlan.NONE);
        while (wal.wantsWork()) {
            assertEquals(1, wal.doWork());
        }
        assertFalse(wal.isSegmentRefused());
    }

    @Test
    void shouldReportAFailedStepAndNotContinueInItsFile() {
        wal.doWork();
        failSteps(DiskFault.EIO);
        assertEquals(
                StorageException.Kind.IO,
                assertThrows(StorageException.class, wal::doWork).kind());
        append(2 * SEGMENT); // would fail in the old file
        assertEquals(1, wal.sync());
    }

    private void failSteps(DiskFault fault) {
        disk.plan((call, operation, name) -> operation == DiskOperation.EXTEND ? fault : DiskFault.NONE);
    }

    private void append(int length) {
        wal.append(wal.lastIndex() + 1, 1, (byte) 0, new UnsafeBuffer(new byte[length]), 0, length);
        wal.flush();
    }
}
