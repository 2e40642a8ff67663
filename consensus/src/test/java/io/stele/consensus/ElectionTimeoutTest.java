package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.TimedCluster.Pace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What may delay an election, and what must not. */
final class ElectionTimeoutTest {
    private static final Pace FAST = new Pace(1_000, 3_000, 0);
    private static final int TIMEOUT_TICKS = Cluster.config(1).electionTicks();

    private static void forSeeds(LongConsumer test) {
        TimedCluster.forSeeds(20, test);
    }

    @Test
    void shouldElectBesideRivalsThatAskButHearNoReply() {
        forSeeds(seed -> {
            TimedCluster timed = new TimedCluster(5, seed, FAST);
            timed.slowDown(id -> 0, id -> 50_000);
            timed.cluster().filter(packet -> packet.to() <= 3);

            timed.awaitLeader(4000);
        });
    }

    @Test
    void shouldElectAtOnceAfterALongTimeWithoutAQuorum() {
        forSeeds(seed -> {
            TimedCluster timed = new TimedCluster(3, seed, FAST);
            timed.cluster().filter(packet -> false);
            timed.run(30_000);
            timed.cluster().heal();

            timed.awaitLeader(500);
        });
    }

    @Test
    void shouldFailOverQuicklyOnceTheDisksHaveRecovered() {
        forSeeds(seed -> {
            TimedCluster timed = new TimedCluster(3, seed, FAST);
            timed.slowDown(id -> 3_000_000, id -> 0);
            timed.awaitLeader(60_000);
            timed.recoverDisks();
            timed.killLeader();

            timed.awaitLeader(550);
        });
    }

    /** Several members become candidates during the stall, and split the vote when it ends. */
    @Test
    void shouldElectSoonAfterAStallOfAllDisks() {
        forSeeds(seed -> {
            TimedCluster timed = new TimedCluster(5, seed, FAST);
            timed.slowDown(id -> 60_000_000, id -> 0);
            timed.run(20_000);
            timed.recoverDisks();

            timed.awaitLeader(1000);
        });
    }

    @Test
    void shouldFailOverBesideASuccessorWhoseDiskStalledInTheTransfer() {
        forSeeds(seed -> {
            TimedCluster timed = new TimedCluster(3, seed, FAST);
            timed.awaitLeader(1000);
            timed.run(500);
            TestMember leader = timed.cluster().leader();
            long target = leader.id() % 3 + 1;
            timed.slowDown(id -> id == target ? 60_000_000 : 0, id -> 0);
            leader.raft().transferLeadership(target);
            timed.run(10_000);
            assertTrue(leader.propose("a write that makes the successor lose") > 0);
            timed.killLeader();
            timed.recoverDisks();

            timed.awaitLeader(1000);
        });
    }

    @Test
    void shouldNotWaitForADeadCandidateAsLongAsTheDisksHung() {
        Cluster cluster = Cluster.ofVoters(3);
        cluster.member(2).savesSlowly(true);
        cluster.member(3).savesSlowly(true);
        cluster.raft(1).campaign();
        cluster.settle();
        cluster.member(1).crash(0);
        cluster.ticks(1000 * TIMEOUT_TICKS);
        for (long id = 2; id <= 3; id++) {
            cluster.member(id).savesSlowly(false);
            cluster.member(id).endSave();
        }

        cluster.ticks(70 * TIMEOUT_TICKS);

        assertNotNull(cluster.leader());
    }

    /** The fast members time out again and again while the slow one saves the vote that decides. */
    @Test
    void shouldNotLetFastMembersUndoTheVoteOfASlowOne() {
        forSeeds(seed -> {
            TimedCluster timed = new TimedCluster(5, seed, FAST);
            timed.cluster().member(4).crash(0);
            timed.cluster().member(5).crash(0);
            timed.slowDown(id -> id == 3 ? 3_000_000 : 0, id -> 100_000);

            timed.awaitLeader(15_000);

            assertEquals(1, timed.cluster().leader().raft().term());
        });
    }

    /** Every running member is needed for a quorum, so both candidates wait for the slow one's pre-vote. */
    @ParameterizedTest
    @CsvSource({"4,2700,550", "5,1000,550", "5,2700,100", "7,2700,550"})
    @Tag("slow")
    void shouldNotRepeatASplitVoteBesideASlowVoter(int voters, long syncMs, int roundTripMs) {
        forSeeds(seed -> {
            TimedCluster timed = new TimedCluster(voters, seed, new Pace(20 * roundTripMs, 3_000, 0));
            timed.slowDown(id -> 0, id -> roundTripMs * 500L);
            timed.awaitLeader(30_000);
            timed.run(2000);
            long term = timed.term();
            long leaderId = timed.killLeader();
            List<TestMember> others = new ArrayList<>(timed.cluster().members().values());
            others.removeIf(member -> !member.isUp());
            Collections.shuffle(others, new Random(seed));
            others.subList(voters / 2 + 1, others.size()).forEach(member -> member.crash(0));
            timed.slowDown(id -> id == others.get(2).id() ? syncMs * 1000 : 0, id -> roundTripMs * 500L);
            for (TestMember candidate : others.subList(0, 2)) {
                candidate.raft().step(new Message().reset(MessageType.CAMPAIGN_NOW, leaderId, candidate.id(), term));
            }

            timed.awaitLeader(60_000);

            assertEquals(term + 2, timed.term());
        });
    }

    /** A candidate that drops late votes would otherwise use up term after term. */
    @Test
    void shouldCampaignRatherThanSupportAFailedCandidateAgain() {
        Cluster cluster = Cluster.ofVoters(3);
        Raft voter = cluster.raft(1);
        voter.step(new Message().reset(MessageType.VOTE, 2, 1, 1));
        cluster.work(cluster.member(1));
        cluster.inFlight().clear();

        for (int i = 0; i < 2 * TIMEOUT_TICKS && voter.role() == Role.FOLLOWER; i++) {
            voter.step(new Message().reset(MessageType.PRE_VOTE, 2, 1, 2));
            cluster.work(cluster.member(1));
            assertTrue(cluster.inFlight().isEmpty());
            voter.tick();
        }

        assertEquals(Role.PRE_CANDIDATE, voter.role());
    }
}
