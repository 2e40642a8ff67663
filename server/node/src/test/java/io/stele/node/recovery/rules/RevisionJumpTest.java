package io.stele.node.recovery.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.snapshot.SnapshotException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class RevisionJumpTest {
    private static final long BILLION = 1_000_000_000;

    /** The first member knows the highest revision, and the others an earlier one or none. */
    @Test
    void shouldRestoreAllMembersToOneRevisionAboveAllIssuedOnes() {
        for (long seed = 0; seed < 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int memberCount = 1 + 2 * random.nextInt(2);
            List<Long> saved = new ArrayList<>(List.of(1L + random.nextInt(100)));
            long issued = saved.get(0);
            for (int round = 0; round < 8; round++) {
                issued += 1 + random.nextLong(random.nextBoolean() ? 20 : 2 * BILLION);
                long revision = saved.get(random.nextInt(saved.size()));
                long ofBackup = random.nextBoolean() ? RevisionJump.UNKNOWN : random.nextLong(revision, issued + 1);
                Long bump = random.nextBoolean() ? null : Long.valueOf(BILLION);
                long[] ofHosts = random.longs(memberCount, 0, issued).toArray();
                ofHosts[0] = issued;

                SortedSet<Long> reached = restoreAll(revision, bump, ofBackup, ofHosts);
                assertEquals(1, reached.size(), "seed " + seed);
                assertTrue(reached.first() > issued + 1, "seed " + seed);
                issued = reached.first();
                saved.add(issued);
            }
        }
    }

    /** Each host knows only the saved state and its clock. The clusters write up to 900,000 revisions a second. */
    @Test
    void shouldPassTimelinesThatHaveLeftNoTrace() {
        for (long seed = 0; seed < 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            long saved = 1 + random.nextLong(10 * BILLION);
            long nowMs = 1_700_000_000_000L + random.nextLong(1_000 * BILLION);
            long issued = saved;
            for (int round = 0; round < 8; round++) {
                Long bump = random.nextBoolean() ? null : Long.valueOf(BILLION);
                long ofBackup = bump == null ? saved : RevisionJump.UNKNOWN;
                long reached = saved
                        + new RevisionJump.Restore(bump, ofBackup, RevisionJump.ofClock(nowMs), false).amount(saved);
                assertTrue(reached > issued + 1 && reached < 1L << 53, "seed " + seed);
                long lifeMs = 1 + random.nextLong(random.nextBoolean() ? 60_000 : 30 * BILLION);
                nowMs += lifeMs;
                issued = reached + lifeMs * random.nextInt(901);
            }
        }
    }

    /** Like an operator, who follows the advice of a refusal. */
    private static SortedSet<Long> restoreAll(long revision, Long bump, long ofBackup, long[] ofHosts) {
        SortedSet<Long> reached = new TreeSet<>();
        try {
            for (long ofHost : ofHosts) {
                reached.add(revision
                        + new RevisionJump.Restore(bump, ofBackup, ofHost, ofHosts.length > 1).amount(revision));
            }
            return reached;
        } catch (SnapshotException e) {
            assertTrue(ofHosts.length > 1, e.getMessage());
            Long advised = Long.valueOf(e.getMessage().replaceAll(".*--bump-revision (\\d+).*", "$1"));
            return restoreAll(revision, advised, ofBackup, ofHosts);
        }
    }

    @Test
    void shouldKeepTheRevisionOnlyOnRequestOrIfNoKnownWriteIsUndone() {
        assertEquals(0, new RevisionJump.Restore(0L, 90, 99, true).amount(50));
        assertEquals(0, new RevisionJump.Restore(0L, 90, 99, false).amount(50));
        assertEquals(0, new RevisionJump.Restore(null, RevisionJump.UNKNOWN, 50, true).amount(50));
        assertEquals(0, new RevisionJump.Restore(null, RevisionJump.UNKNOWN, 50, false).amount(50));
        assertThrows(
                SnapshotException.class,
                () -> new RevisionJump.Restore(null, RevisionJump.UNKNOWN, 51, true).amount(50));
    }

    @Test
    void shouldCountTheBumpFromTheHighestKnownRevision() {
        assertEquals(1000, RevisionJump.amount(50, 20, 1000));
        assertEquals(1030, RevisionJump.amount(50, 80, 1000));
        assertEquals(0, RevisionJump.amount(50, 80, 0));
    }
}
