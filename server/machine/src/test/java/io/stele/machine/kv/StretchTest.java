package io.stele.machine.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.machine.MachineFixture;
import io.stele.machine.Sweep;
import io.stele.machine.history.Compactor.Urgency;
import io.stele.machine.model.Request;
import io.stele.machine.record.TreeIds;
import io.stele.storage.file.DiskWrites;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Wherever a stretch of the sweep stands, the member has the history of one that has finished every sweep. */
final class StretchTest {
    private static final List<Urgency> URGENCIES = List.of(Urgency.values());

    @AutoClose
    private final MachineFixture member = new MachineFixture().withExtents();

    @AutoClose
    private final MachineFixture finished = new MachineFixture();

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Tier.count(3, 30));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepTheSameHistoryAcrossStepsCompactionsAndRestarts(int seed) {
        Random random = new Random(seed);
        int keyCount = 20 << random.nextInt(7);
        for (int round = 0; round < 60; round++) {
            for (int i = random.nextInt(150); i > 0; i--) {
                ask(write(random, keyCount));
            }
            long revision = member.machine().revision() - random.nextInt(1 + random.nextInt(100));
            boolean compacts = revision > Math.max(1, member.machine().compactRevision());
            if (compacts) {
                ask(new Request.Compact(revision, random.nextInt(15) == 0));
                finished.settle();
            }
            for (int i = random.nextInt(12); i > 0; i--) {
                Urgency urgency = random.nextInt(4) == 0 ? URGENCIES.get(random.nextInt(3)) : Urgency.DEFERRED;
                member.machine().sweep().doBackgroundWork(1 + random.nextInt(100), urgency);
            }
            member.check();
            long newest = member.machine().revision();
            assertEquals(
                    hash(new HistoryHash(finished.store(), newest)), hash(new HistoryHash(member.store(), newest)));
            if (compacts) {
                assertEquals(hashBefore(finished, revision), hashBefore(member, revision));
            }
            switch (random.nextInt(8)) {
                case 0 -> member.checkpointAndRestart();
                case 1, 2, 3 -> member.checkpoint();
                default -> {}
            }
        }
        ask(Request.put("last", ""));
        ask(new Request.Compact(member.machine().revision(), true));
        member.settle();
        finished.settle();
        member.check();
        assertEquals(entryCount(member, TreeIds.KEYS), entryCount(member, TreeIds.REVISIONS));
        assertEquals(0, entryCount(member, TreeIds.TOMBSTONES));
    }

    @Test
    void shouldDeferOnlyAStretchThatTakesLittleOfTheStore() {
        overwrite(6000);
        Sweep sweep = member.machine().sweep();
        member.ask(new Request.Compact(500));
        while (sweep.doBackgroundWork(100, Urgency.DEFERRED) > 0) {}
        assertFalse(member.machine().hasSwept(500));
        assertTrue(sweep.isCompacting());

        member.ask(new Request.Compact(5000));
        while (sweep.doBackgroundWork(100, Urgency.DEFERRED) > 0) {}
        assertTrue(member.machine().hasSwept(5000));
        assertEquals(1, sweep.stretchCount());
    }

    @Test
    void shouldCopyLittleOfAHistoryThatHasEnded() {
        overwrite(20_000);
        long used = member.store().spaceUsed();
        long written = member.store().writes().bytes(DiskWrites.Cause.TREE_PAGES);
        member.ask(new Request.Compact(member.machine().revision()));
        member.settle();
        member.checkpoint();

        assertTrue(member.store().spaceUsed() < used / 20);
        assertTrue(member.store().writes().bytes(DiskWrites.Cause.TREE_PAGES) - written < used / 10);
    }

    private void overwrite(int count) {
        Random random = new Random(1);
        for (int i = 0; i < count; i++) {
            member.ask(Request.put("k" + random.nextInt(100), "v".repeat(250)));
        }
        member.checkpoint();
    }

    private static Request write(Random random, int keyCount) {
        String key = "k" + random.nextInt(keyCount) + (random.nextInt(50) == 0 ? "long".repeat(200) : "");
        Request.Put put = Request.put(key, "v".repeat(random.nextInt(random.nextInt(20) == 0 ? 9000 : 400)));
        return switch (random.nextInt(20)) {
            case 0 -> Request.deleteRange(key, key + "5");
            case 1, 2, 3 -> Request.delete(key);
            case 4 -> Request.txn(Request.txn(put), Request.txn(Request.delete(key)));
            case 5, 6 -> Request.txn(Request.put("t" + random.nextInt(keyCount), ""), put);
            default -> put;
        };
    }

    private void ask(Request request) {
        assertEquals(finished.ask(request), member.ask(request));
    }

    private static long entryCount(MachineFixture fixture, int treeId) {
        return fixture.store().tree(treeId).entryCount();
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
}
