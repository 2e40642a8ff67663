package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;
import static io.stele.simulator.SimTime.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.harness.Tier;
import io.stele.protocol.codec.MemberOperation;
import io.stele.simulator.workload.RequestWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the {@link ProgressCheck} at the corners of the range of environments. */
class EnvironmentTest {
    @ParameterizedTest
    @CsvSource({"600,0", "3000,0", "0,400", "3000,400"})
    void shouldServeWhileAllMembersAreSlow(long syncMs, long roundTripMs) {
        Seeds.onQuietClusters(Tier.count(1, 2), world -> {
            Seeds.bootAll(world, 30 * SECOND_NS);
            new ProgressCheck(
                            world,
                            new Environment(syncMs * MS_NS, Environment.ALL, roundTripMs * MS_NS, Environment.ALL))
                    .run();
            world.answers.checkLinearizability();
            return true;
        });
    }

    @ParameterizedTest
    @CsvSource({"300,0", "1000,100", "3000,0", "3000,400"})
    @Tag("slow")
    void shouldBootstrapWhileAllMembersAreSlow(long syncMs, long roundTripMs) {
        Environment slow = new Environment(syncMs * MS_NS, Environment.ALL, roundTripMs * MS_NS, Environment.ALL);
        Seeds.onQuietClusters(3, world -> {
            slowFromTheStart(world, slow);
            Seeds.bootAll(world, 2 * ProgressCheck.STEPS * (slow.syncNs() + slow.roundTripNs()));
            new ProgressCheck(world, slow).run();
            return true;
        });
    }

    /** A member that saved the timeline ID or the feature level on its node thread would miss heartbeats. */
    @ParameterizedTest
    @ValueSource(longs = {600, 3000})
    @Tag("slow")
    void shouldKeepTheFirstLeaderOfSlowMembers(long syncMs) {
        long withinNs = 2 * ProgressCheck.STEPS * syncMs * MS_NS;
        Seeds.onQuietClusters(4, world -> {
            slowFromTheStart(world, new Environment(syncMs * MS_NS, Environment.ALL, 0, 0));
            world.members.forEach(SimMember::boot);
            world.runUntil(
                    "a commit",
                    withinNs,
                    () -> world.leader() != null && world.leader().node().raft().hasCommittedInTerm());
            long term = world.leader().node().raft().term();
            Seeds.bootAll(world, withinNs);
            world.runTo(world.time.nanoTime() + withinNs / 4);
            world.members.forEach(
                    member -> assertEquals(term, member.node().raft().term()));
            return true;
        });
    }

    /**
     * If the leader crashed after such an entry and before it saved the timeline ID, no follower would accept its log.
     */
    @Test
    void shouldHoldAMembershipChangeWhileTheLeaderSavesTheTimelineId() {
        Seeds.onQuietClusters(1, world -> {
            slowFromTheStart(world, new Environment(200 * MS_NS, Environment.ALL, 0, 0));
            world.members.forEach(SimMember::boot);
            world.runUntil("a leader", 30 * SECOND_NS, () -> world.leader() != null);
            SimMember leader = world.leader();
            RequestWriter add = new RequestWriter()
                    .memberChange(MemberOperation.ADD_LEARNER, 0, List.of("http://learner:2380"), List.of());
            leader.send(leader.connect(), add.take(world.nextCorrelationId()));

            // The log asserts that it gets no such entry while the timeline ID is provisional.
            world.runUntil(
                    "the learner",
                    30 * SECOND_NS,
                    () -> leader.node().raft().membership().learners().length == 1);
            return true;
        });
    }

    /** With the drawn sizes, a WAL on such disks takes about 1 KB a second, which is less than the writers offer. */
    private static void slowFromTheStart(ClusterWorld world, Environment slow) {
        world.run.environment = slow;
        for (SimMember member : world.members) {
            member.settings.segmentBytes = 256 * 1024;
            member.settings.checkpointBytes = 256 * 1024;
        }
    }
}
