package io.stele.server.node.integrity;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Times are in milliseconds, and the node runs a cycle in each. */
final class DigestPaceTest {
    private static final int INTERVAL = 50;
    private static final int DURATION = 10_000;

    @Test
    void shouldReturnToTheCommitsOfASteadyLoadAfterAPause() {
        for (int seed = 0; seed < 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int period = random.nextInt(2, 2 * INTERVAL);
            DigestPace pace = new DigestPace(INTERVAL, 0);
            long applied = 0;
            long checked = 0;
            long uncheckedSince = 0;
            long nextCommit = period;
            int roundCount = 0;
            int aloneCount = 0;
            for (long now = 0; now < DURATION; now++) {
                boolean commits = now == nextCommit;
                if (commits) {
                    uncheckedSince = applied == checked ? now : uncheckedSince;
                    applied++;
                    nextCommit += now < DURATION / 10 ? random.nextInt(1, 2 * INTERVAL) : period;
                }
                pace.onCycle(applied, checked, now);
                if (applied != checked && pace.mayBegin(now)) {
                    pace.onBegun(now);
                    checked = applied;
                    roundCount++;
                    aloneCount += !commits && now > DURATION / 5 ? 1 : 0;
                }
                assertTrue(applied == checked || now - uncheckedSince < INTERVAL, "seed " + seed + " at " + now);
            }
            assertTrue(aloneCount == 0, "seed " + seed + ": " + aloneCount + " rounds left without a commit");
            assertTrue(roundCount <= DURATION / INTERVAL * 11 / 10, "seed " + seed + ": " + roundCount + " rounds");
        }
    }
}
