package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Sometimes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seeds with old images, failed starts, full disks and the previous release must reach each of those, and pass. */
@Tag("slow")
class UnfitSeedsTest {
    private static final int SEEDS_MAX = 100;

    @ParameterizedTest
    @CsvSource({
        "IMAGE_FROM_BEFORE_A_START, OLD_IMAGES",
        "IMAGE_LACKED_ACKNOWLEDGED_ENTRIES, OLD_IMAGES",
        "START_FAILED, OLD_IMAGES",
        "START_FAILED_ON_OLD_IMAGE, OLD_IMAGES",
        "IMAGE_OVER_A_MINUTE_OLD, AGED_IMAGES",
        "SERVED_BESIDE_FULL_DISK, FULL_DISKS",
        "LEVEL_RAISED_FROM_PREVIOUS, UPGRADES_FROM_PREVIOUS"
    })
    void shouldReachTheSituationWithoutAViolation(Sometimes situation, Profile profile) {
        assertTrue(Seeds.reaches(situation, profile, SEEDS_MAX));
    }
}
