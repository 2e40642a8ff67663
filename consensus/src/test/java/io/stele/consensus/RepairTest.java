package io.stele.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.membership.Membership;
import org.junit.jupiter.api.Test;

/** What the core does for a member that has lost entries, a vote or its state. */
final class RepairTest {
    private static final Membership THREE = Membership.ofVoters(1, 2, 3);
    private static final int MANY_TIMEOUTS = 50 * Cluster.config(1).electionTicks();

    @Test
    void shouldElectNoLeaderWithoutAnEntryThatAVoterHasLost() {
        Cluster cluster = new Cluster(Cluster::config);
        cluster.addWithLog(1, THREE, 1, 1, 1);
        cluster.addWithLog(2, THREE, 1, 1).raft().raiseVoteFloor(2, 1);
        cluster.addWithLog(3, THREE, 1, 1);
        cluster.cutOff(1);

        cluster.ticks(MANY_TIMEOUTS);
        assertNull(cluster.leader());
        assertTrue(cluster.raft(2).hasVoteFloor());

        cluster.heal();
        cluster.cutOff(3);
        cluster.ticks(MANY_TIMEOUTS);
        assertEquals(1, cluster.leader().id());
        assertFalse(cluster.raft(2).hasVoteFloor());
    }

    @Test
    void shouldVoteInNoTermWhoseVoteItMayHaveLost() {
        Cluster cluster = Cluster.ofVoters(3);
        TestMember voter = cluster.member(1);
        voter.raft().abstainThrough(5);
        cluster.work(voter);
        voter.crash(0);
        voter.restart(Cluster.config(1));

        for (long term = 1; term <= 6; term++) {
            voter.raft().step(new Message().reset(MessageType.VOTE, 2, 1, term));
            cluster.work(voter);

            assertEquals(term == 6, voter.hardState().vote() == 2, "term " + term);
        }
    }

    @Test
    void shouldDiscardOnlyUncommittedEntries() {
        Cluster cluster = Cluster.ofVoters(3);
        cluster.elect(1);
        long committed = cluster.member(1).propose("kept");
        cluster.settle();
        cluster.cutOff(1);
        assertEquals(committed + 1, cluster.member(1).propose("dropped"));
        cluster.settle();

        cluster.raft(1).discardUncommitted();
        cluster.settle();

        assertEquals(Role.FOLLOWER, cluster.raft(1).role());
        assertEquals(committed, cluster.member(1).log().lastIndex());
    }

    @Test
    void shouldAcceptAnotherStateOnlyAtAnEntryOfItsLog() {
        Raft raft = TestMember.withLog(Cluster.config(1), THREE, RaftTrace.NONE, 2, 1, 1, 2)
                .raft();

        assertFalse(raft.replaceState(4, 2, THREE), "beyond the log");
        assertFalse(raft.replaceState(2, 2, THREE), "of another term");
        assertEquals(0, raft.appliedIndex());

        assertTrue(raft.replaceState(2, 1, THREE));
        assertFalse(raft.replaceState(1, 1, THREE), "before the applied index");
        assertEquals(2, raft.appliedIndex());
        assertEquals(3, raft.lastIndex());
    }
}
