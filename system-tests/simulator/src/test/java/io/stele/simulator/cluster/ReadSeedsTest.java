package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.simulator.Sometimes;
import java.util.EnumSet;
import java.util.PrimitiveIterator;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeds with probes and interleaved readers must really take those paths, and pass. */
@Tag("slow")
class ReadSeedsTest {
    private static final int SEEDS_MIN = 5;
    private static final int SEEDS_MAX = 100;

    @Test
    void shouldReachEachKindOfReadWithoutAViolation() {
        Set<Sometimes> missing = EnumSet.range(Sometimes.IO_THREAD_HIT, Sometimes.DEPOSED_LEADER_PROBED);
        PrimitiveIterator.OfLong seeds = Profile.READS_IN_ELECTIONS.seeds().iterator();
        for (int i = 0; i < SEEDS_MIN || (i < SEEDS_MAX && !missing.isEmpty()); i++) {
            var coverage = Seeds.run(seeds.nextLong()).coverage();
            missing.removeIf(situation -> coverage.count(situation) > 0);
        }
        assertEquals(Set.of(), missing);
    }

    @Test
    void shouldRepeatARun() {
        long seed = Profile.READS_BY_USERS.seeds().findFirst().orElseThrow();
        assertEquals(Seeds.run(seed).traceHash(), Seeds.run(seed).traceHash());
    }
}
