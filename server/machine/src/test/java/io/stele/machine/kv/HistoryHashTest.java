package io.stele.machine.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.stele.machine.MachineFixture;
import io.stele.machine.model.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members with the same history report the same hash, however far each has swept its compacted versions. */
class HistoryHashTest {
    @Test
    @Tag("slow")
    void shouldNotDependOnTheProgressOfTheSweep() {
        for (int seed = 0; seed < 20; seed++) {
            try (MachineFixture swept = new MachineFixture();
                    MachineFixture late = new MachineFixture()) {
                Random random = new Random(seed);
                for (int round = 0; round < 6; round++) {
                    change(random, swept, late);
                    long revision = swept.machine().revision();
                    compact(revision - random.nextInt(20), swept, late);
                    swept.settle();
                    late.machine().sweep().doBackgroundWork(random.nextInt(40));
                    assertEquals(hash(swept, revision), hash(late, revision), "seed " + seed);
                    long earlier = Math.max(swept.machine().compactRevision(), revision - random.nextInt(10));
                    assertEquals(hash(swept, earlier), hash(late, earlier), "seed " + seed);
                }
                late.settle();
                assertEquals(
                        hash(swept, swept.machine().revision()),
                        hash(late, late.machine().revision()));
            }
        }
    }

    @Test
    void shouldReportTheHashFromBeforeEachOfTheLastTenCompactions() {
        for (int seed = 0; seed < 5; seed++) {
            try (MachineFixture fixture = new MachineFixture()) {
                Random random = new Random(seed);
                RecentCompactions recent = fixture.machine().recentCompactions();
                List<List<Long>> expected = new ArrayList<>();
                for (int round = 0; round < 12; round++) {
                    change(random, fixture);
                    long compacted = fixture.machine().compactRevision();
                    long revision = Math.max(compacted + 1, fixture.machine().revision() - random.nextInt(60));
                    expected.add(List.of(revision, compacted, (long) hash(fixture, revision)));
                    compact(revision, fixture);
                    fixture.machine().sweep().doBackgroundWork(random.nextInt(70));
                    for (List<Long> before : expected.subList(Math.max(0, round - 9), round + 1)) {
                        try (HistoryHash hash = HistoryHash.of(fixture.store(), before.get(0), recent)) {
                            while (hash.add(100)) {}
                            assertEquals(
                                    before,
                                    List.of(hash.hashRevision(), hash.compactRevision(), (long) hash.value()),
                                    "seed " + seed);
                        }
                    }
                }
                assertFalse(recent.contains(expected.get(1).get(0)));
            }
        }
    }

    @Test
    void shouldTellHistoriesApart() {
        try (MachineFixture one = new MachineFixture();
                MachineFixture other = new MachineFixture()) {
            one.ask(Request.put("k", "1"));
            other.ask(Request.put("k", "2"));
            assertNotEquals(hash(one, 2), hash(other, 2));
            one.ask(Request.put("k", "same"));
            other.ask(Request.put("k", "same"));
            assertNotEquals(hash(one, 3), hash(other, 3), "one version still differs");
            compact(3, one, other);
            assertEquals(hash(one, 3), hash(other, 3));
        }
    }

    @Test
    void shouldIgnoreLaterRevisions() {
        try (MachineFixture fixture = new MachineFixture()) {
            fixture.ask(Request.put("a", "1"));
            fixture.ask(Request.put("a", "2"));
            int before = hash(fixture, 3);
            fixture.ask(Request.deleteRange("a", ""));
            fixture.ask(Request.put("b", "1"));
            assertEquals(before, hash(fixture, 3));
            assertNotEquals(before, hash(fixture, 5));
        }
    }

    private static void change(Random random, MachineFixture... fixtures) {
        for (int i = 0; i < 40; i++) {
            String key = "k" + random.nextInt(8);
            Request.Put put = Request.put(key, "v" + random.nextInt(100));
            Request.DeleteRange deletion = Request.deleteRange(key, random.nextBoolean() ? "" : "k9");
            Request request = switch (random.nextInt(6)) {
                case 0 -> deletion;
                case 1 -> Request.txn(Request.txn(put), Request.txn(deletion)); // twice in one revision
                default -> put;
            };
            for (MachineFixture fixture : fixtures) {
                fixture.ask(request);
            }
        }
    }

    private static void compact(long revision, MachineFixture... fixtures) {
        for (MachineFixture fixture : fixtures) {
            fixture.ask(new Request.Compact(revision));
        }
    }

    private static int hash(MachineFixture fixture, long revision) {
        try (HistoryHash hash = new HistoryHash(fixture.store(), revision)) {
            while (hash.add(100)) {}
            return hash.value();
        }
    }
}
