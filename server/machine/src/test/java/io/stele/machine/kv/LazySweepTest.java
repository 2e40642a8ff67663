package io.stele.machine.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.MachineFixture;
import io.stele.machine.history.Compactor;
import io.stele.machine.model.Request;
import io.stele.machine.record.TreeIds;
import io.stele.storage.file.DiskWrites;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that leaves compacted versions in their leaves answers like one that removes them at once. */
final class LazySweepTest {
    private static final int KEYS = 3000;

    @AutoClose
    private final MachineFixture lazy = new MachineFixture().withExtents();

    @AutoClose
    private final MachineFixture eager = new MachineFixture();

    private final Random random = new Random(1);

    @Test
    @Tag("slow")
    void shouldWriteLessAndKeepLessThanHalfOfALeafCompacted() {
        load(900);
        long lazyBefore = pageBytesWritten(lazy);
        long eagerBefore = pageBytesWritten(eager);
        for (int round = 0; round < 25; round++) {
            overwrite(100, 900);
            compact();
            assertTrue(lazy.machine().sweep().compactedBytes() < lazy.store().spaceUsed() / 2);
        }
        assertTrue(lazy.machine().sweep().compactedBytes() > 0);
        assertTrue(3 * (pageBytesWritten(lazy) - lazyBefore) < pageBytesWritten(eager) - eagerBefore);
        assertSameHistory();
    }

    @Test
    void shouldRemoveEverythingForAPhysicalCompactionEvenAcrossARestart() {
        load(300);
        overwrite(300, 300);
        compact();
        assertTrue(lazy.machine().sweep().compactedBytes() > 0);

        overwrite(1, 300);
        long revision = lazy.machine().revision();
        lazy.ask(new Request.Compact(revision, true));
        lazy.machine().sweep().doBackgroundWork(20);
        assertFalse(lazy.machine().isPhysicallyCompacted(revision));
        lazy.checkpointAndRestart();
        lazy.settle();
        assertTrue(lazy.machine().isPhysicallyCompacted(revision));
        assertNothingIsLeft();
    }

    @Test
    void shouldRemoveEverythingWhileSpaceIsShort() {
        load(300);
        overwrite(300, 300);
        compact();
        while (lazy.machine().sweep().doBackgroundWork(1, Compactor.Urgency.SPACE_SHORT) > 0) {}
        assertNothingIsLeft();
    }

    @Test
    void shouldFreeALongValueAtOnce() {
        load(300);
        lazy.ask(Request.put("long", "v".repeat(200_000)));
        lazy.checkpoint();
        long used = lazy.store().spaceUsed();
        lazy.ask(Request.put("long", "short"));
        lazy.ask(new Request.Compact(lazy.machine().revision(), false));
        lazy.settle();
        assertTrue(lazy.store().spaceUsed() < used - 190_000);
    }

    @Test
    @Tag("slow")
    void shouldHashHistoryAlikeWithValuesOfAllSizes() {
        load(100);
        long previous = 0;
        for (int round = 0; round < 12; round++) {
            for (int i = 0; i < 150; i++) {
                String key = "k" + random.nextInt(KEYS / 10) + (i % 10 == 0 ? "long".repeat(200) : "");
                int length = (int) Math.pow(20_000, random.nextDouble());
                ask(random.nextInt(5) == 0 ? Request.deleteRange(key, "") : Request.put(key, "v".repeat(length)));
            }
            long revision = lazy.machine().revision() - random.nextInt(50);
            lazy.checkpoint();
            ask(new Request.Compact(revision, false));
            eager.settle();
            if (round % 2 == 0) {
                for (int steps = random.nextInt(10); steps > 0; steps--) {
                    lazy.machine().sweep().doBackgroundWork(1 + random.nextInt(50));
                }
            } else {
                lazy.settle();
            }
            assertSameHistory();
            for (long compaction : new long[] {revision, previous == 0 ? revision : previous}) {
                assertEquals(hashBefore(eager, compaction), hashBefore(lazy, compaction), "round " + round);
            }
            previous = revision;
        }
        assertTrue(lazy.machine().sweep().compactedBytes() > 0);
    }

    private void assertNothingIsLeft() {
        assertEquals(0, lazy.machine().sweep().compactedBytes());
        assertEquals(KEYS, lazy.store().tree(TreeIds.REVISIONS).entryCount());
        lazy.check();
    }

    private void assertSameHistory() {
        lazy.check();
        long revision = lazy.machine().revision();
        assertEquals(hash(new HistoryHash(eager.store(), revision)), hash(new HistoryHash(lazy.store(), revision)));
    }

    private static int hashBefore(MachineFixture fixture, long compaction) {
        return hash(
                HistoryHash.of(fixture.store(), compaction, fixture.machine().recentCompactions()));
    }

    private static int hash(HistoryHash hash) {
        try (hash) {
            while (hash.add(100_000)) {}
            return hash.value();
        }
    }

    private static long pageBytesWritten(MachineFixture fixture) {
        return fixture.store().writes().bytes(DiskWrites.Cause.TREE_PAGES);
    }

    private void load(int length) {
        for (int i = 0; i < KEYS; i++) {
            ask(Request.put("k" + i, "v".repeat(length)));
        }
        checkpoint();
    }

    private void overwrite(int count, int length) {
        for (int i = 0; i < count; i++) {
            ask(Request.put("k" + random.nextInt(KEYS), "w".repeat(length)));
        }
    }

    private void compact() {
        ask(new Request.Compact(lazy.machine().revision(), false));
        lazy.settle();
        eager.settle();
        checkpoint();
    }

    private void checkpoint() {
        lazy.checkpoint();
        eager.checkpoint();
    }

    private void ask(Request request) {
        assertEquals(eager.ask(request), lazy.ask(request));
    }
}
