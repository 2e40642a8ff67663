package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the {@link ProgressCheck} at the corners of the range of environments, and on seeds that draw their own. */
class EnvironmentTest {
    @ParameterizedTest
    @CsvSource({"600,0", "3000,0", "0,400", "3000,400"})
    void shouldServeWhileAllMembersAreSlow(long syncMs, long roundTripMs) {
        Seeds.onQuietClusters(2, world -> {
            Seeds.bootAll(world, 30 * SECOND_NS);
            new ProgressCheck(
                            world,
                            new Environment(syncMs * MS_NS, Environment.ALL, roundTripMs * MS_NS, Environment.ALL))
                    .run();
            world.answers.checkHistories();
            return true;
        });
    }

    @ParameterizedTest
    @CsvSource({"300,0", "1000,100", "3000,0", "3000,400"})
    void shouldBootstrapWhileAllMembersAreSlow(long syncMs, long roundTripMs) {
        Environment slow = new Environment(syncMs * MS_NS, Environment.ALL, roundTripMs * MS_NS, Environment.ALL);
        Seeds.onQuietClusters(3, world -> {
            world.environment = slow;
            Seeds.bootAll(world, 2 * ProgressCheck.STEPS * (slow.syncNs() + slow.roundTripNs()));
            new ProgressCheck(world, slow).run();
            return true;
        });
    }

    @Test
    @Tag("slow")
    void shouldViolateNothingInDrawnEnvironments() {
        for (int i = 0; i < 30; i++) {
            Seeds.run(ClusterOptions.ENVIRONMENT_SEEDS_FROM + i);
        }
    }
}
