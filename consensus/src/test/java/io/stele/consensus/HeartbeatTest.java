package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Acknowledged appends stand in for heartbeats. */
final class HeartbeatTest {
    private static final int INTERVAL_TICKS = 2;
    private static final int TICKS = 800;

    private final TimedCluster timed = new TimedCluster(3, 1, new TimedCluster.Pace(100, 100, 0));
    private final Cluster cluster = timed.cluster();

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 50, 80, 100})
    void shouldReachEachFollowerInEveryIntervalAndSendAHeartbeatInEveryFourth(int writePercent) {
        int count = countHeartbeats(writePercent, false);
        assertTrue(count <= TICKS / INTERVAL_TICKS * (100 - writePercent * 0.7) / 100, count + " heartbeats");
    }

    @Test
    void shouldSendEveryHeartbeatWhileAFollowerAcknowledgesNothing() {
        assertEquals(TICKS / INTERVAL_TICKS, countHeartbeats(100, true), 1);
    }

    @Test
    void shouldCountTheIntervalFromTheAppendThatCarriesTheCommitIndex() {
        timed.awaitLeader(5000);
        timed.run(500);
        TestMember leader = cluster.leader();
        if (!tickSendsHeartbeat(leader)) {
            assertTrue(tickSendsHeartbeat(leader));
        }
        leader.propose("x");
        cluster.work(leader);

        assertFalse(tickSendsHeartbeat(leader)); // the entry commits after this tick
        assertFalse(tickSendsHeartbeat(leader));
        assertFalse(tickSendsHeartbeat(leader)); // the second tick can come after little more than half an interval
        leader.raft().onAppendsPaused();
        assertTrue(sendsHeartbeat(leader));
    }

    private boolean tickSendsHeartbeat(TestMember leader) {
        leader.raft().tick();
        return sendsHeartbeat(leader);
    }

    private boolean sendsHeartbeat(TestMember leader) {
        cluster.work(leader);
        boolean isSent =
                cluster.inFlight().stream().anyMatch(packet -> packet.message().type() == MessageType.HEARTBEAT);
        cluster.settle();
        return isSent;
    }

    private int countHeartbeats(int writePercent, boolean isFollowerDown) {
        timed.awaitLeader(5000);
        timed.run(500);
        TestMember leader = cluster.leader();
        long follower = leader.id() % 3 + 1;
        if (isFollowerDown) {
            cluster.member(follower).crash(0);
        }
        Random random = new Random(writePercent);
        int count = 0;
        int appendTick = 0;
        int contactTick = 0;
        int heartbeatTick = 0;
        for (int tick = 1; tick <= TICKS; tick++) {
            leader.raft().tick();
            if (random.nextInt(100) < writePercent) {
                leader.propose("x");
                appendTick = tick;
            } else if (tick - appendTick == INTERVAL_TICKS) {
                leader.raft().onAppendsPaused();
            }
            cluster.work(leader);
            for (Packet packet : cluster.inFlight()) {
                if (packet.to() == follower) {
                    contactTick = tick;
                    heartbeatTick = packet.message().type() == MessageType.HEARTBEAT ? tick : heartbeatTick;
                }
            }
            count += heartbeatTick == tick ? 1 : 0;
            cluster.settle();
            assertTrue(
                    tick - contactTick < INTERVAL_TICKS && tick - heartbeatTick < 4 * INTERVAL_TICKS, "tick " + tick);
        }
        return count;
    }
}
