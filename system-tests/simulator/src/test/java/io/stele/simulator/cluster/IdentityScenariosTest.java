package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dstele.identity.seeds=N} runs more seeds. */
@Tag("slow")
@Tag("long")
final class IdentityScenariosTest {
    private static final int SEEDS = Integer.getInteger("stele.identity.seeds", 12);

    @Test
    void shouldNeverEraseTheLastCopyOfAWrite() {
        assertTrue(countSplits(false) > 0);
    }

    @Test
    void shouldProtectAClusterThatAnOlderReleaseBootstrapped() {
        assertTrue(countSplits(true) > 0);
    }

    @Test
    void shouldServeWhenUnmountedDisksReturn() {
        Profile.IDENTITY.seeds().limit(SEEDS).forEach(IdentityScenario::runUnmounted);
    }

    /** How many seeds end with a second cluster beside the first. */
    private static long countSplits(boolean isLegacy) {
        return Profile.IDENTITY
                .seeds()
                .limit(SEEDS)
                .filter(seed -> IdentityScenario.run(seed, isLegacy))
                .count();
    }
}
