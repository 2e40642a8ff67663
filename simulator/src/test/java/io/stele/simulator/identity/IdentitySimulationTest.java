package io.stele.simulator.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.stele.machine.FeatureLevel;
import io.stele.simulator.Violation;
import io.stele.simulator.identity.IdentitySimulation.Releases;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** {@code -Dstele.identity.seeds=N} runs more seeds. */
final class IdentitySimulationTest {
    private static final int SEEDS = Integer.getInteger("stele.identity.seeds", 12);
    private static final long FIRST = Long.getLong("stele.sim.seedOffset", 0);
    private static final int WITHOUT_ORIGINS = FeatureLevel.CLUSTER_ORIGIN - 1;

    /** Few seeds show the loss, and any change to the peers' messages makes them other ones. */
    private static final int SEARCHED_SEEDS_MAX = 200;

    @Test
    void shouldNeverEraseTheLastCopyOfAWrite() {
        assertTrue(countSplits(new Releases(FeatureLevel.CURRENT, FeatureLevel.CURRENT)) > 0);
    }

    @Test
    void shouldProtectAClusterThatAnOlderReleaseBootstrapped() {
        assertTrue(countSplits(new Releases(WITHOUT_ORIGINS, FeatureLevel.CURRENT)) > 0);
    }

    @Test
    void shouldServeWhenUnmountedDisksReturn() {
        LongStream.range(FIRST, FIRST + SEEDS).forEach(IdentitySimulation::runUnmounted);
    }

    @Test
    void shouldFindTheLossWithoutOrigins() {
        Releases releases = new Releases(WITHOUT_ORIGINS, WITHOUT_ORIGINS);
        // Without origins, members mix the logs of two clusters. In some seeds that fails an assertion of Raft's
        // before a write is lost, so the search goes on.
        List<String> stopped = new ArrayList<>();
        for (long seed = FIRST; seed < FIRST + SEARCHED_SEEDS_MAX; seed++) {
            try {
                IdentitySimulation.run(seed, releases);
            } catch (Violation violation) {
                assertEquals("last copy", violation.check(), violation.getMessage());
                return;
            } catch (AssertionError stop) {
                stopped.add("seed " + seed + ": " + stop.getMessage());
            }
        }
        fail("no seed loses a write; an assertion stopped these: " + stopped);
    }

    /** How many seeds end with a second cluster beside the first. */
    private static long countSplits(Releases releases) {
        return LongStream.range(FIRST, FIRST + SEEDS)
                .filter(seed -> IdentitySimulation.run(seed, releases))
                .count();
    }
}
