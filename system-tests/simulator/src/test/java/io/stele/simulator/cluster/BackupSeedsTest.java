package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.simulator.Sometimes;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cluster seeds in which the members back up continuously. */
final class BackupSeedsTest {
    private static final long FIRST = Profile.BACKUPS.seeds().findFirst().orElseThrow();
    private static final int SEEDS_MIN = 30;
    private static final int SEEDS_MAX = 300;

    @Test
    @Tag("slow")
    void shouldBackUpDeterministically() {
        assertEquals(Seeds.run(FIRST).traceHash(), Seeds.run(FIRST).traceHash());
    }

    @Test
    @Tag("slow")
    void shouldRestoreWhatWasCommittedWithAndWithoutGaps() {
        Seeds.assertReach(
                List.of(Sometimes.BACKUP_HAD_GAP, Sometimes.BACKUP_HAD_NO_GAP), Profile.BACKUPS, SEEDS_MIN, SEEDS_MAX);
    }
}
