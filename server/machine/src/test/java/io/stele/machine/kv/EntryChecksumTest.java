package io.stele.machine.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.Crc32c;
import io.stele.storage.page.layout.SplitValue;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class EntryChecksumTest {
    private static final int ENTRY_OFFSET = 56;

    private final Random random = new Random(1);
    private final UnsafeBuffer log = randomBuffer(64 * 1024);
    private final UnsafeBuffer head = randomBuffer(300);
    private final Crc32c crc = new Crc32c();
    private final EntryChecksum entry = new EntryChecksum();
    private final SplitValue version = new SplitValue();

    @Test
    void shouldGiveTheChecksumOfHeadAndValueWhereverTheValueLies() {
        for (int i = 0; i < 2000; i++) {
            place(anyLength(), anyLength(), anyLength());
            assertEquals(checksumOfVersion(), entry.of(version), "case " + i);
        }
    }

    @Test
    void shouldGiveAWrongChecksumIfAnyByteOfTheEntryHasChanged() {
        place(40, 1024, 20);
        for (int at = ENTRY_OFFSET; at < ENTRY_OFFSET + 40 + 1024 + 20; at++) {
            byte before = log.getByte(at);
            log.putByte(at, (byte) (before ^ (1 << random.nextInt(8))));
            assertNotEquals(checksumOfVersion(), entry.of(version), "offset " + at);
            log.putByte(at, before);
        }
    }

    @Test
    void shouldCoverOnlyBytesOfTheEntry() {
        place(0, 100, 0);
        assertTrue(entry.covers(log, ENTRY_OFFSET, 100));
        assertFalse(entry.covers(log, ENTRY_OFFSET - 1, 100));
        assertFalse(entry.covers(log, ENTRY_OFFSET + 1, 100));
        assertFalse(entry.covers(head, ENTRY_OFFSET, 100));
    }

    private void place(int prefixLength, int valueLength, int suffixLength) {
        int length = prefixLength + valueLength + suffixLength;
        entry.reset(log, ENTRY_OFFSET, length, crc.of(log, ENTRY_OFFSET, length));
        version.head.wrap(head, 0, random.nextInt(head.capacity()));
        version.tail.wrap(log, ENTRY_OFFSET + prefixLength, valueLength);
    }

    private int checksumOfVersion() {
        return crc.begin()
                .update(head, 0, version.head.length())
                .update(log, version.tail.offset(), version.tail.length())
                .value();
    }

    private int anyLength() {
        return random.nextInt(1 << random.nextInt(15));
    }

    private UnsafeBuffer randomBuffer(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return new UnsafeBuffer(bytes);
    }
}
