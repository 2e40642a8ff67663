package io.stele.index;

import static io.stele.index.ChronicleKeyIndex.SWEEP_PERIOD_NS;
import static io.stele.index.KeyIndex.MISS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Chronicle index on one thread: its entries against a model, its memory, and which keys it keeps. */
class KeyIndexTest {
    private static final long BUDGET = 3 * IndexContext.BYTES_MIN;
    private static final int LENGTH = 300;

    @Test
    @Tag("slow")
    void shouldNeverReturnAStaleEntryWhileItGrowsEvictsAndShrinks() {
        for (long seed = 1; seed <= 3; seed++) {
            try (ChronicleKeyIndex index = new ChronicleKeyIndex(small())) {
                compareWithModel(index, seed);
            }
        }
    }

    private static void compareWithModel(ChronicleKeyIndex index, long seed) {
        Random random = new Random(seed);
        IndexDriver driver = new IndexDriver(index);
        String name = "seed " + seed;
        int[] versions = new int[6000];
        long nowNs = 0;
        int hitCount = 0;
        for (int i = 0; i < 80_000; i++) {
            boolean isCalm = i / 20_000 % 2 == 1;
            int id = random.nextInt(isCalm || random.nextInt(4) == 0 ? 20 : versions.length);
            int length = random.nextInt(IndexDriver.ENTRY_LENGTH_MIN, 1 + (KeyIndex.ENTRY_LENGTH_MAX >> (id % 3)));
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> {
                    versions[id]++;
                    driver.invalidate(id);
                }
                case 3 -> {
                    versions[id]++;
                    driver.remove(id);
                }
                case 4 -> driver.offer(id, ++versions[id], length);
                default -> {
                    int version = driver.get(id);
                    if (version == MISS) {
                        driver.offer(id, versions[id], length);
                    } else {
                        assertEquals(versions[id], version, name);
                        hitCount++;
                    }
                }
            }
            if (random.nextInt(200) == 0) {
                nowNs += isCalm ? SWEEP_PERIOD_NS / 16 : 0;
                index.doWork(nowNs);
                assertTrue(index.offHeapBytes() <= BUDGET, name);
            }
            if (i % 20_000 == 19_999) {
                assertEquals(isCalm, index.offHeapBytes() < BUDGET / 2, name);
                index.forEach((key, entry) -> assertEquals(versions[key.getInt(0)], entry.getInt(4), name));
            }
        }
        assertTrue(hitCount > 15_000, name + ", hits: " + hitCount);
    }

    @Test
    void shouldKeepItsKeysWhenItGrows() {
        try (KeyIndex index = new ChronicleKeyIndex(small().bytesMax(IndexContext.BYTES_DEFAULT))) {
            IndexDriver driver = new IndexDriver(index);
            driver.read(0, 30_000, LENGTH, 0);
            int hitCount = driver.read(0, 30_000, LENGTH, 0);
            assertTrue(hitCount >= 30_000 - 4, "only the keys that found a map full are missing: " + hitCount);
        }
    }

    @Test
    void shouldLayOutNoMapBeyondItsShareOfTheBudget() {
        for (int segments : new int[] {5, 16, 93, 1497}) {
            try (ChronicleTable large = new ChronicleTable(segments);
                    ChronicleTable small = new ChronicleTable(segments / 4)) {
                long bytes = large.offHeapBytes() + small.offHeapBytes();
                long share = (long) (segments + segments / 4) * ChronicleMapFactory.SEGMENT_BYTES;
                assertTrue(bytes <= share, segments + " segments: " + bytes + " of " + share);
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldKeepHotKeysDuringAScanAndThenFollowTheDemand() {
        try (KeyIndex index = new ChronicleKeyIndex(small())) {
            IndexDriver driver = new IndexDriver(index);
            driver.read(0, 200, LENGTH, 0);
            for (int from = 1000; from < 70_000; from += 1000) {
                driver.read(from, 1000, LENGTH, 0);
                assertEquals(200, driver.read(0, 200, LENGTH, 0));
            }
            for (int i = 0; i < 25; i++) {
                driver.read(1_000_000, 3000, LENGTH, 0);
            }
            assertEquals(3000, driver.read(1_000_000, 3000, LENGTH, 0));
        }
    }

    @Test
    void shouldLoseOnlyTheKeysThatAreWritten() {
        try (KeyIndex index = new ChronicleKeyIndex(small())) {
            IndexDriver driver = new IndexDriver(index);
            driver.read(0, 200, LENGTH, 0);
            for (int id = 150; id < 200_000; id++) {
                driver.invalidate(id);
            }
            assertEquals(150, driver.read(0, 200, LENGTH, 0));
            assertEquals(200, driver.read(0, 200, LENGTH, 0));
        }
    }

    @Test
    void shouldReturnTheMemoryOfKeysThatAreNoLongerRead() {
        try (ChronicleKeyIndex index = new ChronicleKeyIndex(small())) {
            IndexDriver driver = new IndexDriver(index);
            long firstBytes = index.offHeapBytes();
            driver.read(0, 4000, LENGTH, 0);
            assertTrue(index.offHeapBytes() > 10 * firstBytes);
            for (long nowNs = 0; nowNs < 3 * SWEEP_PERIOD_NS; nowNs += SWEEP_PERIOD_NS / 10) {
                assertEquals(50, driver.read(0, 50, LENGTH, nowNs));
            }
            assertEquals(firstBytes, index.offHeapBytes());
        }
    }

    @Test
    void shouldBuildItsMapsInTheBackgroundAndOnlyForReads() {
        ChronicleKeyIndex index =
                new ChronicleKeyIndex(small().buildInBackground(true).readsBeforeBuild(100));
        IndexDriver driver = new IndexDriver(index);
        driver.read(0, 99, LENGTH, 0);
        assertEquals(0, index.offHeapBytes());
        while (driver.read(0, 3000, LENGTH, 0) < 3000) {
            Thread.onSpinWait();
        }
        index.close();
        assertEquals(0, driver.read(0, 3000, LENGTH, 0));
        assertEquals(0, index.offHeapBytes());
    }

    @Test
    void shouldKeepWhatItHasWithOneNoticeWhenAMapCannotBeBuilt() {
        for (int segmentsMax : new int[] {0, 1}) {
            List<String> notices = new ArrayList<>();
            try (KeyIndex index = new ChronicleKeyIndex(small().notices(notices::add), segments -> {
                if (segments > segmentsMax) {
                    throw new OutOfMemoryError("no native memory");
                }
                return new ChronicleTable(segments);
            })) {
                IndexDriver driver = new IndexDriver(index);
                driver.read(0, 1000, LENGTH, 0);
                assertEquals(100 * segmentsMax, driver.read(0, 100, LENGTH, 0));
                driver.read(0, 20_000, LENGTH, 0);
                assertEquals(1, notices.size());
            }
        }
    }

    @Test
    void shouldAllocateNothingPerOperation() {
        try (KeyIndex index = new ChronicleKeyIndex(small())) {
            IndexDriver driver = new IndexDriver(index);
            operate(driver);
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            operate(driver);
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            assertTrue(allocated < 10_000, () -> "allocated " + allocated + " B in 20,000 rounds");
        }
    }

    private static void operate(IndexDriver driver) {
        for (int i = 0; i < 20_000; i++) {
            int id = i % 101;
            driver.read(id, 1, LENGTH, 0);
            driver.invalidate(id);
            driver.offer(id, i, LENGTH + i % 3);
            assertEquals(i, driver.get(id));
            if (i % 5 == 0) {
                driver.remove(id);
            }
        }
    }

    @Test
    void shouldDisableChronicleAnalytics() {
        new ChronicleKeyIndex(small()).close();
        assertEquals("true", System.getProperty("chronicle.analytics.disable"));
        assertNull(getClass().getResource("/net/openhft/chronicle/analytics/Analytics.class"));
        assertFalse(new File(System.getProperty("user.home"), ".chronicle.analytics.client.id").exists());
    }

    @Test
    void shouldRejectTooSmallABudget() {
        assertThrows(
                IllegalArgumentException.class, () -> small().bytesMax(1000).conclude());
    }

    private static IndexContext small() {
        return new IndexContext().bytesMax(BUDGET).buildInBackground(false).notices(Assertions::fail);
    }
}
