package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Coverage;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Verdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cluster seeds in which the members back up continuously. */
final class BackupSeedsTest {
    private static final int SEEDS_MIN = 30;
    private static final int SEEDS_MAX = 300;

    @Test
    @Tag("slow")
    void shouldBackUpDeterministically() {
        assertEquals(run(1).traceHash(), run(1).traceHash());
    }

    @Test
    @Tag("slow")
    void shouldRestoreWhatWasCommittedWithAndWithoutGaps() {
        Coverage total = new Coverage();
        while (total.runCount() < SEEDS_MIN
                || (total.runCount() < SEEDS_MAX && total.count(Sometimes.BACKUP_HAD_GAP) == 0)) {
            total.add(run(total.runCount()).coverage());
        }
        assertTrue(total.count(Sometimes.BACKUP_HAD_GAP) > 0 && total.count(Sometimes.BACKUP_HAD_NO_GAP) > 0);
    }

    private static Verdict run(long number) {
        Verdict verdict = ClusterSimulation.run(ClusterSimulation.FIRST_SEED_WITH_BACKUP + number);
        assertTrue(verdict.passed(), verdict.name() + ": " + verdict.violation());
        return verdict;
    }
}
