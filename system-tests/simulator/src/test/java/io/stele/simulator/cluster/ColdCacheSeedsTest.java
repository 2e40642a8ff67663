package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.simulator.Sometimes;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cluster seeds in which pages are evicted, and reads are delayed and fail. */
final class ColdCacheSeedsTest {
    private static final long FIRST = Profile.COLD_CACHES.seeds().findFirst().orElseThrow();
    private static final int SEEDS_MIN = 30;
    private static final int SEEDS_MAX = 400;
    private static final List<Sometimes> REQUIRED = List.of(
            Sometimes.READ_PARKED,
            Sometimes.READER_FAILED,
            Sometimes.PARKED_ACROSS_COMPACTION,
            Sometimes.PARKED_ACROSS_SNAPSHOT,
            Sometimes.PARKED_ACROSS_PERMISSION_CHANGE);

    @Test
    @Tag("slow")
    void shouldParkReadsDeterministically() {
        assertEquals(Seeds.run(FIRST).traceHash(), Seeds.run(FIRST).traceHash());
    }

    @Test
    @Tag("slow")
    void shouldHoldWithReadsThatAreParkedWhileTheStateChanges() {
        Seeds.assertReach(REQUIRED, Profile.COLD_CACHES, SEEDS_MIN, SEEDS_MAX);
    }
}
