package io.stele.simulator.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters that exchange keys and seal their peer frames, under every fault of the network. */
@Tag("slow")
class SealedSeedsTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void shouldHold(int number) {
        Seeds.run(sealedSeed(number));
    }

    @Test
    void shouldReplayAlikeAlthoughTheKeysDiffer() {
        assertEquals(
                Seeds.run(sealedSeed(1)).traceHash(), Seeds.run(sealedSeed(1)).traceHash());
    }

    private static long sealedSeed(int number) {
        return Profile.SEALED.seeds().skip(number).findFirst().orElseThrow();
    }
}
