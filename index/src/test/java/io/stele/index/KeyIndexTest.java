package io.stele.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.stele.index.sim.HeapKeyIndex;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares the Chronicle index with the heap index, which never evicts, and checks its memory budget. */
class KeyIndexTest {
    private static final int OPERATIONS = 500_000;
    private static final int KEY_SPACE = 60_000;
    private static final long BUDGET = 2 * IndexContext.BYTES_MIN;

    private final UnsafeBuffer numbered = new UnsafeBuffer(BufferUtil.allocateDirectAligned(64 * 1024, 64));

    @Test
    void shouldNeverReturnAStaleRecordWhileItGrowsAndStartsOver() {
        Random random = new Random(20261122);
        IndexContext small = small().growthFactor(2);
        try (KeyIndex chronicle = new ChronicleKeyIndex(small);
                KeyIndex truth = new HeapKeyIndex(small)) {
            UnsafeBuffer onHeap = new UnsafeBuffer(new byte[64 * 1024]);
            KeyRecord record = new KeyRecord();
            KeyRecord found = new KeyRecord();
            int hitCount = 0;
            for (int i = 0; i < OPERATIONS; i++) {
                UnsafeBuffer buffer = random.nextBoolean() ? numbered : onHeap;
                int offset = random.nextInt(16);
                int length = key(buffer, offset, random.nextInt(KEY_SPACE));
                switch (random.nextInt(8)) {
                    case 0, 1 -> {
                        fill(record, random);
                        truth.offer(buffer, offset, length, record);
                        chronicle.update(buffer, offset, length, record);
                    }
                    case 2 -> {
                        truth.remove(buffer, offset, length);
                        chronicle.remove(buffer, offset, length);
                    }
                    default -> {
                        boolean exists = truth.get(buffer, offset, length, record);
                        if (chronicle.get(buffer, offset, length, found)) {
                            assertTrue(exists);
                            assertSame(record, found);
                            hitCount++;
                        } else if (exists) {
                            chronicle.offer(buffer, offset, length, record);
                        }
                    }
                }
            }
            assertTrue(hitCount > OPERATIONS / 50, "hits: " + hitCount);
        }
    }

    @Test
    void shouldHoldOnlyOfferedKeysThatAreShortEnough() {
        IndexContext context = small().keyLengthMax(4096).firstCapacity(10_000);
        for (KeyIndex index : List.of(new ChronicleKeyIndex(context), new HeapKeyIndex(context))) {
            KeyRecord record = new KeyRecord();
            record.version = 7;
            for (int length : new int[] {0, 4096, 4097, 40_000}) {
                index.offer(numbered, 0, length, record);
            }
            index.update(numbered, 0, 8, record);
            KeyRecord found = new KeyRecord();
            assertTrue(index.get(numbered, 0, 0, found));
            assertTrue(index.get(numbered, 0, 4096, found));
            assertEquals(7, found.version);
            assertFalse(index.get(numbered, 0, 40_000, found));
            assertEquals(2, index.entryCount());
            index.close();
        }
    }

    @Test
    void shouldGrowUntilItHoldsAllKeysThatAreRead() {
        try (KeyIndex index = new ChronicleKeyIndex(small().bytesMax(IndexContext.BYTES_DEFAULT))) {
            read(index, 0, 50_000, 32);
            read(index, 0, 50_000, 32);
            assertEquals(50_000, read(index, 0, 50_000, 32));
        }
    }

    @Test
    void shouldUseItsBudgetButNoMore() {
        for (int keyLength : new int[] {8, 32, 1000}) {
            try (KeyIndex index = new ChronicleKeyIndex(small())) {
                long entryCountMax = 0;
                for (int from = 0; from < 100_000; from += 100) {
                    read(index, from, 100, keyLength);
                    assertTrue(index.offHeapBytes() <= BUDGET, index.offHeapBytes() + " bytes");
                    entryCountMax = Math.max(entryCountMax, index.entryCount());
                }
                long entryBytes = entryCountMax * (keyLength + ChronicleMarshalling.RECORD_LENGTH);
                assertTrue(entryBytes > BUDGET / 3, entryCountMax + " keys of " + keyLength + " bytes");
            }
        }
    }

    @Test
    void shouldFollowTheKeysInDemandWhenItIsFull() {
        try (KeyIndex index = new ChronicleKeyIndex(small())) {
            read(index, 0, 60_000, 32);
            assertEquals(0, read(index, 1_000_000, 1000, 32));
            assertEquals(0, read(index, 1_000_000, 1000, 32));
            for (int i = 0; i < 200; i++) {
                read(index, 1_000_000, 1000, 32);
            }
            assertEquals(1000, read(index, 1_000_000, 1000, 32));
        }
    }

    @Test
    void shouldReturnMemoryAfterDeletes() {
        try (KeyIndex index = new ChronicleKeyIndex(small().bytesMax(IndexContext.BYTES_DEFAULT))) {
            long firstBytes = index.offHeapBytes();
            read(index, 0, 50_000, 32);
            assertTrue(index.offHeapBytes() > 10 * firstBytes);
            for (int i = 0; i < 45_000; i++) {
                numbered.putLong(0, i);
                index.remove(numbered, 0, 32);
            }
            assertTrue(index.offHeapBytes() <= firstBytes, index.offHeapBytes() + " bytes");
        }
    }

    @Test
    @Timeout(60)
    void shouldBuildItsMapsInTheBackgroundAndOnlyForReads() {
        KeyIndex index = new ChronicleKeyIndex(small().buildInBackground(true).readsBeforeBuild(100));
        read(index, 0, 99, 32);
        assertEquals(0, index.offHeapBytes());
        while (read(index, 0, 3000, 32) < 3000) {
            Thread.onSpinWait();
        }
        index.close();
        assertEquals(0, read(index, 0, 3000, 32));
        assertEquals(0, index.offHeapBytes());
    }

    @Test
    void shouldWantNoKeysOfASmallStoreUnlessItHasAMap() {
        try (KeyIndex index = new ChronicleKeyIndex(
                small().buildInBackground(true).readsBeforeBuild(10).keysBeforeBuild(500))) {
            assertFalse(index.wantsOffers(499));
            assertTrue(index.wantsOffers(500));
            read(index, 0, 10, 32);
            assertTrue(index.wantsOffers(499));
        }
    }

    @Test
    void shouldStayEmptyWithANoticeWhenAMapCannotBeBuilt() {
        List<String> notices = new ArrayList<>();
        IndexContext context =
                small().firstCapacity(1L << 50).bytesMax(Long.MAX_VALUE).notices(notices::add);
        try (KeyIndex index = new ChronicleKeyIndex(context)) {
            read(index, 0, 20_000, 32);
            assertEquals(0, index.entryCount());
            assertEquals(1, notices.size());
        }
    }

    @Test
    @Tag("slow")
    void shouldAllocateNothingPerOperation() {
        IndexContext context = new IndexContext().firstCapacity(KEY_SPACE * 2L).buildInBackground(false);
        try (KeyIndex index = new ChronicleKeyIndex(context)) {
            UnsafeBuffer key = new UnsafeBuffer(BufferUtil.allocateDirectAligned(128, 64));
            operate(index, key, 200_000);
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            operate(index, key, 100_000);
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            assertTrue(allocated < 10_000, () -> "allocated " + allocated + " B in 100,000 operations");
        }
    }

    @Test
    void shouldDisableChronicleAnalytics() {
        new ChronicleKeyIndex(new IndexContext().buildInBackground(false)).close();
        assertEquals("true", System.getProperty("chronicle.analytics.disable"));
        assertNull(getClass().getResource("/net/openhft/chronicle/analytics/Analytics.class"));
        assertFalse(new File(System.getProperty("user.home"), ".chronicle.analytics.client.id").exists());
    }

    @Test
    void shouldRejectInvalidSettings() {
        assertThrows(
                IllegalArgumentException.class,
                () -> new IndexContext().firstCapacity(0).conclude());
        assertThrows(
                IllegalArgumentException.class,
                () -> new IndexContext().keyLengthMax(1 << 20).conclude());
    }

    private static IndexContext small() {
        return new IndexContext().firstCapacity(1000).bytesMax(BUDGET).buildInBackground(false);
    }

    /** Reads numbered keys as the index's owner does; returns the hits. */
    private int read(KeyIndex index, int from, int count, int keyLength) {
        KeyRecord record = new KeyRecord();
        int hitCount = 0;
        for (int i = from; i < from + count; i++) {
            numbered.putLong(0, i);
            if (index.get(numbered, 0, keyLength, record)) {
                assertEquals(i, record.modRevision);
                hitCount++;
            } else {
                record.modRevision = i;
                index.offer(numbered, 0, keyLength, record);
            }
        }
        return hitCount;
    }

    private static void operate(KeyIndex index, UnsafeBuffer key, int operations) {
        KeyRecord record = new KeyRecord();
        for (int i = 0; i < operations; i++) {
            key.putLong(0, (i * 7919L) % KEY_SPACE);
            record.modRevision = i;
            if (!index.get(key, 0, 40, record)) {
                index.offer(key, 0, 40, record);
            }
            index.update(key, 0, 40, record);
            assertTrue(index.get(key, 0, 40, record));
            if (i % 5 == 0) {
                index.remove(key, 0, 40);
            }
        }
    }

    /** Lengths from 4 to about 1000 bytes, always the same for the same id. */
    private static int key(UnsafeBuffer buffer, int offset, int id) {
        int length = 4 + (id % 50 == 0 ? id % 1000 : id % 61);
        for (int i = 4; i < length; i++) {
            buffer.putByte(offset + i, (byte) (id >>> (i & 7)));
        }
        buffer.putInt(offset, id);
        return length;
    }

    private static void fill(KeyRecord record, Random random) {
        record.createRevision = random.nextLong();
        record.modRevision = random.nextLong();
        record.modSubRevision = random.nextInt();
        record.version = random.nextLong();
        record.lease = random.nextLong();
        record.valueHash = random.nextLong();
        record.depth = random.nextInt();
        record.anchorRevision = random.nextLong();
        record.anchorSubRevision = random.nextInt();
    }

    private static void assertSame(KeyRecord expected, KeyRecord actual) {
        assertEquals(expected.createRevision, actual.createRevision);
        assertEquals(expected.modRevision, actual.modRevision);
        assertEquals(expected.modSubRevision, actual.modSubRevision);
        assertEquals(expected.version, actual.version);
        assertEquals(expected.lease, actual.lease);
        assertEquals(expected.valueHash, actual.valueHash);
        assertEquals(expected.depth, actual.depth);
        assertEquals(expected.anchorRevision, actual.anchorRevision);
        assertEquals(expected.anchorSubRevision, actual.anchorSubRevision);
    }
}
