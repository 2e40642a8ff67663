package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Sometimes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Situations that too few unfiltered seeds reach. Each case runs its profile's seeds until one reaches it. */
@Tag("slow")
@Tag("long")
class RareSituationsTest {
    private static final int SEEDS_MAX = 600;

    @ParameterizedTest
    @CsvSource({
        "LEARNER_PROMOTED, MEMBERSHIP",
        "MEMBER_REPLACED, MEMBERSHIP",
        "REPLICA_ENDED_WATCH, WATCHED_REPLICAS",
        "SHRUNK_TO_ONE, SOLE_VOTERS",
        "OLD_RELEASE_COULD_NOT_JOIN, UPGRADES_WITH_JOINS",
        "LEASE_LOST, LEASES_ON_STALLED_DISKS",
        "SESSION_WRITE_OVERTAKEN, SESSIONS"
    })
    void shouldReachTheSituationWithoutAViolation(Sometimes situation, Profile profile) {
        assertTrue(Seeds.reaches(situation, profile, SEEDS_MAX));
    }
}
