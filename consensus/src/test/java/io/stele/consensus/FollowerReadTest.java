package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.TestMember.Read;
import io.stele.membership.MembershipChange;
import io.stele.membership.MembershipChange.Kind;
import io.stele.membership.MembershipChange.Transition;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a follower's request confirms its own read index. The {@link Checker} rejects every stale one. */
final class FollowerReadTest {
    private Cluster cluster;

    @ParameterizedTest
    @CsvSource({"2,false", "3,false", "4,true", "5,true"})
    void shouldSkipTheRoundWhereTwoVotersAreAQuorum(int voterCount, boolean needsRound) {
        start(voterCount);
        assertEquals(needsRound, needsRound(2));
    }

    @Test
    void shouldNotCountALearner() {
        start(4);
        change(new MembershipChange(Transition.AUTO).and(Kind.ADD_LEARNER, 4));
        assertTrue(needsRound(4));
        assertFalse(needsRound(3));
    }

    @Test
    void shouldCountBothHalvesOfAJointConfiguration() {
        start(5);
        change(new MembershipChange(Transition.JOINT_EXPLICIT)
                .and(Kind.REMOVE, 4)
                .and(Kind.REMOVE, 5));
        assertTrue(needsRound(2));
        assertNull(cluster.raft(1).readVoters());
    }

    @Test
    void shouldWaitUntilTheLeaderHasCommittedInItsTerm() {
        cluster = Cluster.ofVoters(3);
        cluster.filter(packet -> packet.message().type() != MessageType.APPEND_REPLY);
        cluster.elect(1);
        long read = cluster.read(2);
        cluster.settle();
        assertEquals(List.of(), cluster.member(2).reads());

        cluster.heal();
        cluster.ticks(5);
        assertEquals(List.of(new Read(read, 1)), cluster.member(2).reads());
    }

    /** The leader's own reads include its lease keep-alives. */
    @Test
    void shouldConfirmNoOtherReadByALateRequest() {
        start(3);
        cluster.read(2);
        cluster.work(cluster.member(2));
        Packet late = cluster.inFlight().remove(0);
        assertEquals(MessageType.READ, late.message().type());
        replaceLeaderUnnoticed();

        cluster.filter(packet -> packet.equals(late) || packet.message().type() == MessageType.READ_REPLY);
        cluster.read(1);
        cluster.read(2);
        cluster.deliver(late);
        cluster.deliver(late);
        cluster.settle();
        assertEquals(List.of(), cluster.member(1).reads());
        assertEquals(List.of(), cluster.member(2).reads());
    }

    @Test
    void shouldNotReadAtALeaderThatHasRemovedItself() {
        start(2);
        cluster.filter(packet -> packet.message().type() != MessageType.CAMPAIGN_NOW);
        change(new MembershipChange(Transition.AUTO).and(Kind.REMOVE, 1));
        cluster.elect(2);
        long write = cluster.member(2).propose("after the removal");
        cluster.settle();
        assertEquals(write, cluster.raft(2).commitIndex());
        assertFalse(cluster.raft(1).readVoters().isVoter(1), "it still leads, and must not count itself");

        long read = cluster.read(1);
        cluster.ticks(40);
        assertEquals(List.of(), cluster.member(1).reads());
        assertEquals(List.of(read), cluster.member(1).droppedReads());
    }

    @Test
    void shouldConfirmNothingAfterARestartOrARollbackUntilALeaderIsHeard() {
        start(3);
        cluster.member(2).crash(0);
        cluster.member(2).restart(cluster.configOf(2));
        assertFalse(cluster.raft(2).confirmsReads());
        cluster.ticks(5);
        assertTrue(cluster.raft(2).confirmsReads());
        cluster.raft(2).abstainThrough(100);
        assertFalse(cluster.raft(2).confirmsReads());
    }

    private void start(int voterCount) {
        cluster = Cluster.ofVoters(voterCount);
        cluster.elect(1);
    }

    private void change(MembershipChange change) {
        assertTrue(cluster.raft(1).proposeMembership(change) > 0);
        cluster.settle();
    }

    private void replaceLeaderUnnoticed() {
        cluster.filter(packet -> packet.to() != 1);
        cluster.raft(1).transferLeadership(3);
        cluster.settle();
        assertTrue(cluster.raft(1).isLeader() && cluster.raft(3).hasCommittedInTerm());
    }

    private boolean needsRound(long readerId) {
        cluster.filter(packet -> packet.message().type() != MessageType.HEARTBEAT);
        Read read = new Read(cluster.read(readerId), cluster.raft(1).commitIndex());
        cluster.settle();
        boolean waits = cluster.member(readerId).reads().isEmpty();
        cluster.heal();
        cluster.ticks(5);
        assertEquals(List.of(read), cluster.member(readerId).reads());
        return waits;
    }
}
