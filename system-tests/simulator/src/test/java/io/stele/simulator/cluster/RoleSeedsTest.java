package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.simulator.Sometimes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Voters become standbys, and standbys voters, under random faults. */
@Tag("slow")
final class RoleSeedsTest {
    @Test
    @Tag("long")
    void shouldViolateNothing() {
        int seedCount = Tier.count(2, 30);
        Profile.ROLE_CHANGES.seeds().limit(seedCount).forEach(Seeds::run);
    }

    @Test
    void shouldDemoteAndPromote() {
        assertTrue(Seeds.reaches(Sometimes.VOTER_DEMOTED, Profile.ROLE_CHANGES, 200));
        assertTrue(Seeds.reaches(Sometimes.STANDBY_PROMOTED, Profile.ROLE_CHANGES, 200));
    }
}
