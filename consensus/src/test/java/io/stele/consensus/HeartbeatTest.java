package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Heartbeats keep a fixed schedule, and Raft's deadline tells it. */
final class HeartbeatTest {
    private static final int INTERVAL_TICKS = 2;
    private static final int TICKS = 800;

    private final TimedCluster timed = new TimedCluster(3, 1, new TimedCluster.Pace(100, 100, 0));
    private final Cluster cluster = timed.cluster();

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 50, 80, 100})
    @Tag("slow")
    void shouldSendAHeartbeatAtEachDeadlineWhateverIsWritten(int writePercent) {
        timed.awaitLeader(5000);
        timed.run(500);
        TestMember leader = cluster.leader();
        Random random = new Random(writePercent);
        int count = 0;
        for (int tick = 0; tick < TICKS; tick++) {
            boolean isDue = leader.raft().ticksUntilDue() == 1;
            leader.raft().tick();
            if (random.nextInt(100) < writePercent) {
                leader.propose("x");
            }
            cluster.work(leader);
            assertEquals(isDue, isInFlight(MessageType.HEARTBEAT), "tick " + tick);
            count += isDue ? 1 : 0;
            cluster.settle();
        }
        assertEquals(TICKS / INTERVAL_TICKS, count);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotCampaignBeforeTheDeadline(boolean hasLeaderStopped) {
        timed.awaitLeader(5000);
        timed.run(500);
        cluster.settle();
        TestMember follower = cluster.member(cluster.leader().id() % 3 + 1);
        if (hasLeaderStopped) {
            follower.raft().onPeerStopped(cluster.leader().id());
        }
        int ticksUntilDue = 0;
        for (int tick = 0; !isInFlight(MessageType.PRE_VOTE); tick++) {
            assertTrue(tick < TICKS, "the follower never campaigns");
            ticksUntilDue = follower.raft().ticksUntilDue();
            follower.raft().tick();
            cluster.work(follower);
        }
        assertEquals(1, ticksUntilDue);
    }

    private boolean isInFlight(MessageType type) {
        return cluster.inFlight().stream().anyMatch(packet -> packet.message().type() == type);
    }
}
