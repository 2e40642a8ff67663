package io.stele.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.Checksum;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.StorageException.Kind;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.FaultPlan;
import io.stele.storage.file.sim.SimCrash;
import io.stele.storage.file.sim.SimDisk;
import java.util.Arrays;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damages a small log at every position. It must never return a wrong entry or silently lose a synced one. */
class WalDamageTest {
    private static final WalContext CONTEXT =
            new WalContext().segmentLength(4096).headerCount(64).salt(4711);
    private static final int ENTRY_COUNT = 24;
    private static final String FIRST_SEGMENT = WalDescriptor.segmentName(1);
    private static final String SECOND_SEGMENT = WalDescriptor.segmentName(2);

    private final EntryView view = new EntryView();

    /** Two segments; an entry per sync up to the middle, then groups of three; closed cleanly or not. */
    private static SimDisk log(boolean closed) {
        SimDisk disk = new SimDisk();
        Wal wal = Wal.open(disk.mount(), CONTEXT);
        for (int index = 1; index <= ENTRY_COUNT; index++) {
            append(wal, index);
            if (index <= ENTRY_COUNT / 2 || index % 3 == 0) {
                wal.sync();
            }
        }
        assertEquals(ENTRY_COUNT, wal.sync());
        if (closed) {
            wal.close();
        }
        disk.kill();
        assertTrue(disk.names().contains(SECOND_SEGMENT));
        return disk;
    }

    private static void append(Wal wal, long index) {
        UnsafeBuffer payload = new UnsafeBuffer(payload(index));
        wal.append(index, 1 + index / 10, (byte) index, payload, 0, payload.capacity());
        wal.flush();
    }

    private static byte[] payload(long index) {
        byte[] payload = new byte[(int) (100 + index * 13 % 170)];
        new Random(index).nextBytes(payload);
        return payload;
    }

    /** Opens the log, checks every entry and returns the last index; -1 if the log is refused. */
    private long open(SimDisk disk, String what) {
        Wal wal;
        try {
            wal = Wal.open(disk.mount(), CONTEXT);
        } catch (StorageException e) {
            assertEquals(Kind.CORRUPT, e.kind(), what);
            assertTrue(e.getMessage().contains("wal-"), e.getMessage());
            return -1;
        }
        assertEquals(1, wal.firstIndex(), what);
        for (long index = 1; index <= wal.lastIndex(); index++) {
            assertTrue(wal.read(index, view), what);
            byte[] read = new byte[view.length()];
            view.buffer().getBytes(view.offset(), read);
            assertTrue(Arrays.equals(payload(index), read), what + ": wrong payload of entry " + index);
            assertEquals(1 + index / 10, view.term(), what);
            assertEquals((byte) index, view.type(), what);
        }
        return wal.lastIndex();
    }

    private static boolean isIntact(SimDisk disk) {
        return WalCheck.run(disk.copy().mount()).isIntact();
    }

    @Test
    @Tag("slow")
    void shouldNoticeAFlippedBitInAnyByte() {
        SimDisk intact = log(true);
        Random random = new Random(3);
        int refused = 0;
        for (String name : intact.names()) {
            int length = intact.bytes(name).length;
            for (int position = 0; position < length; position++) {
                SimDisk disk = intact.copy();
                int bit = random.nextInt(8);
                disk.flipBit(name, position, bit);
                String what = name + " byte " + position + " bit " + bit;
                boolean checked = isIntact(disk);
                long last = open(disk, what);
                assertTrue(last == -1 || last == ENTRY_COUNT, what + ": silently ends at " + last);
                assertEquals(checked, last != -1, what + ": the check and the log disagree");
                refused += last == -1 ? 1 : 0;
            }
        }
        // All bytes of the records and segment headers; the rest is unused space.
        int recordBytes = 0;
        for (long index = 1; index <= ENTRY_COUNT; index++) {
            recordBytes += WalDescriptor.RECORD_HEADER_LENGTH + payload(index).length;
        }
        assertTrue(refused >= recordBytes, "only " + refused + " of " + recordBytes + " were noticed");
    }

    @Test
    @Tag("slow")
    void shouldDetectCorruptionBeforeTheLastGroupWithoutTheHeaderRing() {
        SimDisk intact = log(true);
        intact.lose(HeaderRing.NAME);
        Random random = new Random(4);
        int silentlyShorter = 0;
        for (String name : intact.names()) {
            int length = intact.bytes(name).length;
            for (int position = 0; position < length; position++) {
                SimDisk disk = intact.copy();
                disk.flipBit(name, position, random.nextInt(8));
                long last = open(disk, name + " byte " + position);
                // No later record shows that the last group of three was durable.
                assertTrue(last == -1 || last >= ENTRY_COUNT - 3, name + " byte " + position + " ends at " + last);
                silentlyShorter += last != -1 && last < ENTRY_COUNT ? 1 : 0;
            }
        }
        assertTrue(silentlyShorter > 0, "the header ring would not be needed");
    }

    @Test
    @Tag("slow")
    void shouldTreatTruncationAsATornTailUnlessSynced() {
        for (boolean ring : new boolean[] {true, false}) {
            SimDisk intact = log(false);
            if (!ring) {
                intact.lose(HeaderRing.NAME);
            }
            byte[] bytes = intact.bytes(SECOND_SEGMENT);
            for (int length = 0; length < bytes.length; length++) {
                SimDisk disk = intact.copy();
                disk.replace(SECOND_SEGMENT, Arrays.copyOf(bytes, length));
                long last = open(disk, "cut at " + length);
                if (ring || length < WalDescriptor.SEGMENT_HEADER_LENGTH) {
                    assertTrue(last == -1 || last == ENTRY_COUNT, "cut at " + length + " ends at " + last);
                } else {
                    // Without evidence, a truncated group is not known to have been synced; open() has checked the
                    // rest.
                    assertTrue(last >= ENTRY_COUNT - 8 || last == -1, "cut at " + length + " ends at " + last);
                }
            }
            assertEquals(ENTRY_COUNT, open(intact.copy(), "whole"));
        }
    }

    /** Only the first group was synced, so any truncation is a torn tail and the log recovers by itself. */
    @Test
    @Tag("slow")
    void shouldRecoverFromAnyTruncationOfUnsyncedRecords() {
        SimDisk disk = new SimDisk();
        Wal wal = Wal.open(disk.mount(), CONTEXT);
        for (int index = 1; index <= 5; index++) {
            append(wal, index);
        }
        wal.sync();
        int synced = WalDescriptor.offset(wal.appendedPosition());
        int[] ends = new int[20];
        for (int index = 6; index < 15; index++) {
            append(wal, index);
            ends[index] = WalDescriptor.offset(wal.appendedPosition());
        }
        disk.kill();
        byte[] bytes = disk.bytes(FIRST_SEGMENT);
        for (int length = synced; length <= bytes.length; length++) {
            SimDisk cut = disk.copy();
            cut.replace(FIRST_SEGMENT, Arrays.copyOf(bytes, length));
            long expected = 5;
            // The padding after a payload may be missing.
            while (expected < 14 && ends[(int) expected + 1] - padding(expected + 1) <= length) {
                expected++;
            }
            assertEquals(expected, open(cut, "cut at " + length), "cut at " + length);
            cut.kill();
            assertEquals(expected, open(cut, "cut at " + length + ", again"));
        }
    }

    private static int padding(long index) {
        int length = payload(index).length;
        return WalDescriptor.frameLength(length) - WalDescriptor.RECORD_HEADER_LENGTH - length;
    }

    @Test
    void shouldReportTheFileOffsetAndIndexOfCorruption() {
        SimDisk disk = log(true);
        Wal wal = Wal.open(disk.copy().mount(), CONTEXT);
        assertTrue(wal.read(2, view));
        int payloadOffset = view.offset();
        disk.flipBit(FIRST_SEGMENT, payloadOffset, 0);
        StorageException rot = assertThrows(StorageException.class, () -> Wal.open(disk.mount(), CONTEXT));
        String place = FIRST_SEGMENT + " offset " + (payloadOffset - WalDescriptor.RECORD_HEADER_LENGTH);
        assertTrue(rot.getMessage().startsWith(place + ": a damaged payload where index 2 "), rot.getMessage());
    }

    @Test
    void shouldNotReturnAnEntryCorruptedWhileTheLogIsOpen() {
        SimDisk disk = log(true);
        Wal wal = Wal.open(disk.mount(), CONTEXT);
        assertTrue(wal.read(2, view));
        int payloadOffset = view.offset();
        int headerOffset = payloadOffset - WalDescriptor.RECORD_HEADER_LENGTH;
        disk.flipBit(FIRST_SEGMENT, payloadOffset, 0);
        StorageException rot = assertThrows(StorageException.class, () -> wal.read(2, view));
        assertEquals(Kind.CORRUPT, rot.kind());
        assertTrue(rot.getMessage().startsWith(FIRST_SEGMENT + " offset " + headerOffset + ": "), rot.getMessage());
        disk.flipBit(FIRST_SEGMENT, payloadOffset, 0);
        disk.flipBit(FIRST_SEGMENT, headerOffset + 8, 6);
        assertThrows(StorageException.class, () -> wal.read(2, view), "a length out of all bounds");
        assertTrue(wal.read(3, view));
        assertTrue(wal.read(ENTRY_COUNT, view));
    }

    /** An unreadable sector counts as corruption, unless it was unused, in which case it is overwritten. */
    @Test
    void shouldDetectUnreadableSectors() {
        int refused = 0;
        int whole = 0;
        for (String name : log(true).names()) {
            for (int sector = 0; sector < log(true).bytes(name).length; sector += 512) {
                SimDisk disk = log(true);
                disk.wearOut(name, sector);
                String what = "sector " + sector + " of " + name;
                long last = open(disk, what);
                assertTrue(last == -1 || last == ENTRY_COUNT, what + ": " + last);
                disk.kill();
                if (last == -1) {
                    refused++;
                } else {
                    whole++;
                    writeOn(disk, what);
                }
            }
        }
        assertTrue(refused > 10 && whole > 5, refused + " refused, " + whole + " whole");
    }

    private static void writeOn(SimDisk disk, String what) {
        Wal wal = Wal.open(disk.mount(), CONTEXT);
        for (int index = ENTRY_COUNT + 1; index <= 3 * ENTRY_COUNT; index++) {
            append(wal, index);
        }
        assertEquals(3 * ENTRY_COUNT, wal.sync(), what);
        wal.close();
    }

    @Test
    void shouldNoticeAMissingSegment() {
        for (String name : new String[] {FIRST_SEGMENT, SECOND_SEGMENT}) {
            SimDisk disk = log(true);
            disk.lose(name);
            if (name.equals(FIRST_SEGMENT)) {
                // Only the caller, which knows its applied index, can tell that this segment was not released.
                Wal wal = Wal.open(disk.mount(), CONTEXT);
                assertTrue(wal.firstIndex() > 1);
            } else {
                assertEquals(-1, open(disk, name));
            }
        }
        SimDisk disk = log(true);
        disk.lose(FIRST_SEGMENT);
        disk.lose(SECOND_SEGMENT);
        assertEquals(-1, open(disk, "no segment"));
    }

    @Test
    void shouldDetectAMisdirectedWrite() {
        SimDisk intact = log(true);
        int end = usedLength(intact.bytes(SECOND_SEGMENT));
        for (int from = 0; from < 4096; from += 512) {
            for (int to = 0; to < end / 512 * 512; to += 512) {
                SimDisk disk = intact.copy();
                disk.copySector(SECOND_SEGMENT, from, to);
                long last = open(disk, from + " to " + to);
                assertEquals(from == to ? ENTRY_COUNT : -1, last, from + " to " + to);
            }
        }
    }

    private static int usedLength(byte[] bytes) {
        int length = bytes.length;
        while (bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }

    @Test
    void shouldDetectALostSync() {
        for (int seed = 0; seed < 30; seed++) {
            SimDisk disk = new SimDisk();
            Wal wal = Wal.open(disk.mount(), CONTEXT);
            for (int index = 1; index <= 6; index++) {
                append(wal, index);
            }
            disk.plan(FaultPlan.at(disk.callCount() + 1, DiskFault.LOST_SYNC));
            wal.sync();
            disk.plan(FaultPlan.NONE);
            for (int index = 7; index <= 8; index++) {
                append(wal, index);
                wal.sync();
            }
            wal.syncHeaders();
            disk.crash(seed);
            long last = open(disk, "seed " + seed);
            assertEquals(-1, last, "silently lost entries after " + last);
        }
    }

    @Test
    void shouldReplaceALostHeaderRing() {
        SimDisk disk = log(true);
        disk.lose(HeaderRing.NAME);
        assertEquals(ENTRY_COUNT, open(disk, "no ring"));
        disk.kill();
        assertTrue(disk.names().contains(HeaderRing.NAME));
        disk.flipBit(HeaderRing.NAME, 3, 3);
        assertEquals(ENTRY_COUNT, open(disk, "bad ring"));
    }

    /** Appending the same entry at the same position must not revive the entries that once followed it. */
    @Test
    void shouldNotResurrectDroppedEntries() {
        SimDisk disk = new SimDisk();
        Wal wal = Wal.open(disk.mount(), CONTEXT);
        int start = WalDescriptor.offset(wal.appendedPosition());
        append(wal, 1);
        int end = WalDescriptor.offset(wal.appendedPosition());
        append(wal, 2);
        append(wal, 3);
        disk.kill();
        byte[] bytes = disk.bytes(FIRST_SEGMENT);
        Arrays.fill(bytes, start, end, (byte) 0);
        disk.replace(FIRST_SEGMENT, bytes);
        wal = Wal.open(disk.mount(), CONTEXT);
        assertEquals(0, wal.lastIndex());
        append(wal, 1);
        disk.kill();
        assertEquals(1, open(disk, "second start"));
    }

    /** A client stores a value that looks like a record of this log, at exactly the position that the record names. */
    @Test
    void shouldNotMistakeAValueForARecord() {
        SimDisk victim = new SimDisk();
        Wal wal = Wal.open(victim.mount(), CONTEXT);
        int at = WalDescriptor.offset(wal.appendedPosition()) + WalDescriptor.RECORD_HEADER_LENGTH;
        UnsafeBuffer forged = forgedRecord(at);
        wal.append(1, 1, (byte) 0, forged, 0, forged.capacity());
        wal.flush();
        victim.kill();
        // The outer record is torn, so that recovery searches what follows for whole headers.
        victim.flipBit(FIRST_SEGMENT, at - WalDescriptor.RECORD_HEADER_LENGTH, 1);
        wal = Wal.open(victim.mount(), CONTEXT);
        assertEquals(0, wal.lastIndex());
    }

    /** A record that is valid except for the salt, which a client cannot know. */
    private static UnsafeBuffer forgedRecord(int offset) {
        SimDisk disk = new SimDisk();
        WalContext context =
                new WalContext().segmentLength(4096).headerCount(64).salt(0);
        Wal.open(disk.mount(), context).close();
        disk.kill();
        WalSegment segment = WalSegment.open(disk.mount(), 1, false, new Checksum());
        WalSegment.Draft draft = new WalSegment.Draft();
        draft.kind = WalDescriptor.KIND_ENTRY;
        draft.index = 77;
        draft.term = 77;
        draft.durablePosition = WalDescriptor.position(1, 4000);
        WalDescriptor.describePayload(segment.buffer(), offset, 0, 0);
        segment.seal(segment.buffer(), offset, offset, draft, new Checksum());
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[WalDescriptor.RECORD_HEADER_LENGTH]);
        segment.buffer().getBytes(offset, bytes, 0, bytes.capacity());
        return bytes;
    }

    @Test
    void shouldReportTheFindingsOfACheck() {
        SimDisk disk = log(true);
        WalCheck.Report report = WalCheck.run(disk.mount());
        assertTrue(report.isIntact());
        assertEquals(2, report.segmentCount());
        assertEquals(1, report.firstIndex());
        assertEquals(ENTRY_COUNT, report.lastIndex());
        assertEquals(ENTRY_COUNT + 2, report.recordCount());
        assertTrue(report.headerCopies());
        disk.kill();
        disk.flipBit(SECOND_SEGMENT, 500, 0);
        byte[] before = disk.bytes(SECOND_SEGMENT);
        report = WalCheck.run(disk.mount());
        assertFalse(report.isIntact());
        assertTrue(report.problems().get(0).startsWith(SECOND_SEGMENT + " offset "));
        assertTrue(Arrays.equals(before, disk.bytes(SECOND_SEGMENT)));
    }

    @Test
    void shouldFindNoProblemInAnEmptyDirectory() {
        WalCheck.Report report = WalCheck.run(new SimDisk().mount());
        assertTrue(report.isIntact());
        assertEquals(0, report.segmentCount());
    }

    @Test
    void shouldNotHideACrashFromItsCaller() {
        SimDisk disk = new SimDisk();
        Wal wal = Wal.open(disk.mount(), CONTEXT);
        append(wal, 1);
        disk.plan(FaultPlan.at(disk.callCount() + 1, DiskFault.CRASH_INSIDE));
        assertThrows(SimCrash.class, wal::sync);
    }
}
