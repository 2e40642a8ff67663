package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.stele.machine.FeatureLevel;
import io.stele.simulator.Violation;
import io.stele.simulator.cluster.IdentityScenario.Releases;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dstele.identity.seeds=N} runs more seeds. */
@Tag("slow")
final class IdentityScenariosTest {
    private static final int SEEDS = Integer.getInteger("stele.identity.seeds", 12);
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
        Profile.IDENTITY.seeds().limit(SEEDS).forEach(IdentityScenario::runUnmounted);
    }

    @Test
    void shouldFindTheLossWithoutOrigins() {
        Releases releases = new Releases(WITHOUT_ORIGINS, WITHOUT_ORIGINS);
        // Without origins, members mix the logs of two clusters. In some seeds that fails an assertion of Raft's
        // before a write is lost, so the search goes on.
        List<String> stopped = new ArrayList<>();
        PrimitiveIterator.OfLong seeds =
                Profile.IDENTITY.seeds().limit(SEARCHED_SEEDS_MAX).iterator();
        while (seeds.hasNext()) {
            long seed = seeds.nextLong();
            try {
                IdentityScenario.run(seed, releases);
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
        return Profile.IDENTITY
                .seeds()
                .limit(SEEDS)
                .filter(seed -> IdentityScenario.run(seed, releases))
                .count();
    }
}
