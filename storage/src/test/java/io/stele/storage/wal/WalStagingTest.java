package io.stele.storage.wal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Entries that are written from the buffer in which they were staged. */
final class WalStagingTest {
    private static final byte TYPE = 5;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Payload(byte[] bytes, DirectBuffer buffer, int offset) {}

    private final WalContext context =
            new WalContext().segmentLength(4096).freshBytes(0).salt(7);
    private final SimDisk disk = new SimDisk();
    private final FileStore store = disk.mount();
    private final EntryView view = new EntryView();
    private final Random random = new Random(1);
    private Wal wal = Wal.open(store, context);

    @AfterEach
    void close() {
        wal.close();
        store.close();
    }

    /** As in Raft: a cycle's entries are accepted, some are dropped again, and a truncation precedes the rest. */
    @Test
    void shouldAppendStagedAndOtherPayloadsAcrossGapsTruncationsAndSegments() {
        List<byte[]> expected = new ArrayList<>();
        for (int term = 1; term <= 300; term++) {
            List<Payload> accepted = new ArrayList<>();
            for (int i = random.nextInt(12); i > 0; i--) {
                accepted.add(accept(random.nextInt(1 << random.nextInt(14))));
            }
            accepted.removeIf(payload -> random.nextInt(6) == 0);
            if (!expected.isEmpty() && random.nextInt(5) == 0) {
                wal.truncateFrom(expected.size());
                expected.remove(expected.size() - 1);
            }
            for (Payload payload : accepted) {
                expected.add(payload.bytes);
                append(term, payload);
            }
            wal.clearStaged();
        }
        assertEntries(expected);
        wal.close();
        wal = Wal.open(store, context);
        assertEntries(expected);
    }

    /** The rest of a recycled segment is often not cached. */
    @Test
    void shouldVerifyANewEntryWithoutReadingTheDisk() {
        SimDisk other = new SimDisk();
        try (FileStore files = other.mount();
                Wal log = Wal.open(
                        files, new WalContext().segmentLength(256 * 1024).salt(7))) {
            other.evict(1, 1);
            UnsafeBuffer payload = new UnsafeBuffer(new byte[10_000]);
            for (int index = 1; index <= 20; index++) {
                log.append(index, 1, TYPE, payload, 0, payload.capacity());
                log.flush();
                long before = other.blockingReads();
                assertTrue(log.read(index, view));
                log.verifyCopy(index, view.crc());
                assertEquals(before, other.blockingReads());
            }
            assertThrows(StorageException.class, () -> log.verifyCopy(20, view.crc() + 1));
        }
    }

    @Test
    void shouldWriteAdjacentStagedPayloadsTogether() {
        long position = wal.appendedPosition();
        for (Payload payload : List.of(accept(100), accept(0), accept(333))) {
            append(1, payload);
        }
        assertEquals(position, wal.appendedPosition(), "nothing is written before the flush");
        wal.flush();
        assertEquals(3, wal.sync());
    }

    @Test
    void shouldDetectAPayloadThatChangedWhileItWasStaged() {
        Payload payload = accept(1000);
        new UnsafeBuffer(payload.buffer).putByte(payload.offset + 999, (byte) ~payload.bytes[999]);
        append(1, payload);

        StorageException failure = assertThrows(StorageException.class, () -> wal.read(1, view));
        assertEquals(StorageException.Kind.CORRUPT, failure.kind());
    }

    @Test
    void shouldRefuseWhatIsNotAStagedPayload() {
        Payload first = accept(10);
        Payload second = accept(10);
        Payload third = accept(10);
        assertThrows(IllegalArgumentException.class, () -> wal.append(1, 1, TYPE, first.buffer, first.offset, 9));
        append(1, second);
        assertThrows(IllegalArgumentException.class, () -> append(1, first));
        assertThrows(IllegalArgumentException.class, () -> append(1, second));
        wal.clearStaged();
        assertThrows(IllegalArgumentException.class, () -> append(1, third));
        assertEntries(List.of(second.bytes));
    }

    @Test
    void shouldAskEntriesToWaitForTheNextSegmentUnlessTheDiskIsFull() {
        while (wal.canAppend(100)) {
            append(1, accept(100));
            wal.clearStaged();
        }
        assertTrue(wal.awaitsSegment());
        disk.quota(disk.usedBytes());
        wal.doWork();
        assertFalse(wal.awaitsSegment());
        assertFalse(wal.canAppend(100));
        disk.quota(Long.MAX_VALUE);
        wal.doWork();
        assertFalse(wal.awaitsSegment());
        assertTrue(wal.canAppend(100));
    }

    @Test
    void shouldAdmitNoEntryForWhichItWouldCreateASegment() {
        int unwritten = 0;
        while (wal.admits(unwritten, 100)) {
            assertFalse(wal.awaitsSegment());
            unwritten += WalDescriptor.frameLength(100);
        }
        assertTrue(wal.awaitsSegment());
        long syncs = disk.syncCount();
        for (; unwritten > 0; unwritten -= WalDescriptor.frameLength(100)) {
            append(1, accept(100));
            wal.clearStaged();
        }
        assertEquals(syncs, disk.syncCount());
        assertFalse(wal.admits(0, 100));
        wal.doWork();
        assertTrue(wal.admits(0, 100));
    }

    private Payload accept(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        UnsafeBuffer source = new UnsafeBuffer(bytes);
        return wal.canStage(length)
                ? new Payload(bytes, wal.stagingBuffer(), wal.stage(source, 0, length))
                : new Payload(bytes, source, 0);
    }

    private void append(long term, Payload payload) {
        wal.append(wal.lastIndex() + 1, term, TYPE, payload.buffer, payload.offset, payload.bytes.length);
    }

    private void assertEntries(List<byte[]> expected) {
        assertEquals(expected.size(), wal.lastIndex());
        for (int i = 0; i < expected.size(); i++) {
            assertTrue(wal.read(i + 1, view));
            byte[] bytes = new byte[view.length()];
            view.buffer().getBytes(view.offset(), bytes);
            assertArrayEquals(expected.get(i), bytes, "entry " + (i + 1));
            assertEquals(TYPE, view.type());
        }
    }
}
