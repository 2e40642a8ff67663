package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.WatchCreateRequestEncoder;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower gets a bare commit index at once if one of its clients waits, and otherwise with the next entries. */
final class CommitNoticeTest implements SimPeerFaults {
    private static final int PUT_COUNT = 100;

    /** A round of the cluster takes a millisecond, and a frame is read in the round after it has arrived. */
    private static final int TRANSIT_ROUNDS = 3;

    private final SimCluster cluster = new SimCluster(3, this);
    private final Member leader = cluster.leader();
    private final Member follower = cluster.follower();
    private long followerId;
    private int appendCount;

    @Override
    public long delayNs(long from, long to, StreamKind streamKind, int length) {
        if (to == followerId && streamKind == StreamKind.BULK) {
            appendCount++;
        }
        return TimeUnit.MILLISECONDS.toNanos(TRANSIT_ROUNDS - 1);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shouldSaveAnIdleFollowerOneAppendForEachPut() {
        int idleCount = appendsOfSteadyPuts();
        watchAll();
        int savedCount = appendsOfSteadyPuts() - idleCount;
        assertTrue(savedCount >= PUT_COUNT * 9 / 10, savedCount + " appends");
    }

    @Test
    void shouldTellTheLastCommitOfABurstSoonEvenWithSlowDisks() {
        cluster.others(leader).forEach(member -> member.fsyncNs = TimeUnit.MILLISECONDS.toNanos(30));
        beginSteadyPuts();
        for (int burst = 0; burst < 20; burst++) {
            put(leader);
            put(leader);
            assertTrue(put(leader) >= 20, "the commit is slow");
            assertTrue(roundsUntilApplied() <= 2 + TRANSIT_ROUNDS, "the gap between two puts is one round");
        }
    }

    @Test
    void shouldTellAFollowerThatServesSerializableReadsAtOnce() {
        beginSteadyPuts();
        for (int i = 0; i < 10; i++) {
            assertEquals("value", follower.getNow("key", true));
            put(leader);
            put(leader);
            assertTrue(roundsUntilApplied() <= TRANSIT_ROUNDS);
        }
    }

    @Test
    void shouldNotDelayTheCommitOfAnOccasionalPut() {
        for (int i = 0; i < 10; i++) {
            cluster.rounds(30);
            put(leader);
            assertTrue(roundsUntilApplied() <= TRANSIT_ROUNDS);
        }
    }

    @Test
    void shouldTellAFollowerWithAWatcherAtOnce() {
        beginSteadyPuts();
        watchAll();
        for (int i = 0; i < 10; i++) {
            put(leader);
            put(leader);
            assertTrue(roundsUntilApplied() <= TRANSIT_ROUNDS);
        }
    }

    /** The same requests at a follower with a watcher are the measure, because its notices never wait. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void shouldAnswerAFollowersRequestsAsSoonAsWithoutTheWait(long seed) {
        int[] idle = slowestRequests(seed);
        watchAll();
        int[] watched = slowestRequests(seed);
        assertEquals(watched[0], idle[0], "a forwarded put");
        assertEquals(watched[1], idle[1], "a linearizable get");
    }

    private int[] slowestRequests(long seed) {
        beginSteadyPuts();
        Random random = new Random(seed);
        int[] rounds = new int[2];
        for (int i = 0; i < 20; i++) {
            cluster.rounds(1_000); // the follower forgets its last read
            for (int puts = 2 + random.nextInt(3); puts > 0; puts--) {
                put(leader);
            }
            long beganNs = cluster.nowNs;
            int kind = random.nextInt(2);
            if (kind == 0) {
                put(follower);
                roundsUntilApplied();
            } else {
                assertEquals("value", follower.getNow("key", false));
            }
            rounds[kind] = Math.max(rounds[kind], roundsSince(beganNs));
        }
        return rounds;
    }

    private int appendsOfSteadyPuts() {
        beginSteadyPuts();
        appendCount = 0;
        for (int i = 0; i < PUT_COUNT; i++) {
            put(leader);
        }
        return appendCount;
    }

    private void beginSteadyPuts() {
        for (int i = 0; i < 5; i++) {
            put(leader);
        }
        followerId = follower.id();
    }

    private int put(Member member) {
        long beganNs = cluster.nowNs;
        assertEquals("ok", member.putNow("key", "value"));
        return roundsSince(beganNs);
    }

    private int roundsUntilApplied() {
        long beganNs = cluster.nowNs;
        long revision = leader.machine().revision();
        cluster.until("the follower has applied", () -> follower.machine().revision() >= revision);
        return roundsSince(beganNs);
    }

    private int roundsSince(long beganNs) {
        return (int) TimeUnit.NANOSECONDS.toMillis(cluster.nowNs - beganNs);
    }

    private void watchAll() {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        WatchCreateRequestEncoder create =
                new WatchCreateRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        create.correlationId(1).watchId(1).startRevision(0).flags().clear();
        create.putKey(new byte[0], 0, 0).putRangeEnd(new byte[1], 0, 1);
        follower.connect().send(buffer, 0, create.limit());
    }
}
