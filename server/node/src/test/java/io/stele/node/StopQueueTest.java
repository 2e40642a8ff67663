package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.machine.cluster.StopQueue.Entry;
import io.stele.machine.request.RequestType;
import io.stele.node.SimCluster.Member;
import io.stele.node.maintenance.StopQueueKeeper;
import io.stele.protocol.codec.MemberOperation;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StopQueueTest {
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldAgreeOnExactlyThePresentRequestsDespiteCrashes(long seed) {
        Random random = new Random(seed);
        try (SimCluster cluster = new SimCluster(3)) {
            Set<Entry> wanted = new HashSet<>();
            cluster.leader();
            for (long id = 1; id <= 24; id++) {
                Member member = cluster.members.get(random.nextInt(3));
                wanted.removeIf(entry -> entry.memberId() == member.id());
                switch (random.nextInt(6)) {
                    case 0 -> member.killAndStart();
                    case 1 -> member.restart();
                    case 2 -> keeper(member).want(StopQueueKeeper.NO_REQUEST);
                    default -> {
                        keeper(member).want(id);
                        wanted.add(new Entry(member.id(), id));
                    }
                }
                cluster.rounds(random.nextInt(300));
                if (id % 4 == 0) {
                    cluster.until(
                            "all have " + wanted,
                            () -> cluster.members.stream()
                                    .allMatch(each -> Set.copyOf(queue(each)).equals(wanted)));
                    for (Member other : cluster.members) {
                        assertEquals(queue(member), queue(other));
                        assertEquals(
                                member.machine().members().digestLow(),
                                other.machine().members().digestLow());
                    }
                }
            }
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Tier.count(1, 4));
    }

    @Test
    void shouldKeepTheEntryOfAStoppedMemberUntilItIsRemoved() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            List<Entry> both = List.of(new Entry(follower.id(), 7), new Entry(leader.id(), 8));
            keeper(follower).want(7);
            cluster.until("the follower is queued", () -> !queue(leader).isEmpty());
            follower.kill();
            keeper(leader).want(8);
            cluster.until(
                    "the leader is second", () -> both.equals(keeper(leader).entries()));
            leader.change(MemberOperation.REMOVE, both.get(0).memberId(), "");
            assertEquals(both.subList(1, 2), queue(leader));
        }
    }

    @Test
    void shouldNotRemoveAVoterOnWhichAStoppingMemberCounts() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member leader = cluster.leader();
            Member first = cluster.follower();
            Member second = cluster.beside(leader, first);
            keeper(first).want(7);
            cluster.until("one is queued", () -> queue(leader).size() == 1);
            keeper(second).want(8);
            cluster.until("both are queued", () -> queue(leader).size() == 2);
            String refusal = leader.change(MemberOperation.REMOVE, second.id(), "");
            assertTrue(refusal.contains("unhealthy"), refusal);
            leader.change(MemberOperation.REMOVE, first.id(), "");
            assertEquals(2, leader.machine().members().membership().voterCount());
        }
    }

    @Test
    void shouldProposeNothingBelowItsFeatureLevel() {
        try (SimCluster cluster = new SimCluster(
                3,
                SimPeerFaults.FAIR,
                0,
                member -> member.featureLevelMax = RequestType.STOP_QUEUE.featureLevel() - 1)) {
            Member leader = cluster.leader();
            keeper(leader).want(7);
            cluster.rounds(3_000);
            assertNull(keeper(leader).entries());
            assertTrue(queue(leader).isEmpty());
        }
    }

    private static StopQueueKeeper keeper(Member member) {
        return member.node.nodeAgent().stopQueue();
    }

    private static List<Entry> queue(Member member) {
        return member.machine().members().stopQueue();
    }
}
