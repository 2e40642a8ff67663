package io.stele.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MemberOperation;
import io.stele.settings.MemberRules;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import org.junit.jupiter.api.Test;

/** A member that was down while another was added accepts the new member once its known peers announce it. */
final class ProvisionalPeersTest {
    /** Adds a fourth member and makes it the leader. Returns the member that was down meanwhile and still is. */
    private static Member fourthLeads(SimCluster cluster) {
        cluster.rules = new MemberRules(1, false); // the strict check adds no learner while a voter is down
        cluster.members.forEach(Member::restart);
        Member leader = cluster.leader();
        Member away = cluster.follower();
        assertEquals("ok", leader.putNow("a", "1"));
        away.kill();
        assertEquals("ok", leader.change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
        long id = leader.idOf("m4");
        Member fourth = cluster.join("m4", id);
        cluster.until(
                "the new member has installed a snapshot",
                () -> fourth.machine().keyCount() == 1);
        cluster.until("promoted", () -> "ok".equals(cluster.leader().change(MemberOperation.PROMOTE, id, "")));
        cluster.until(
                "the new member can campaign",
                () -> fourth.node.raft().membership().isVoter(id)
                        && leader.node.raft().hasNormalPriority(id));
        assertEquals("ok", cluster.leader().moveLeader(id));
        cluster.until("the new member leads", fourth::isLeader);
        assertEquals("ok", fourth.putNow("b", "2"));
        return away;
    }

    @Test
    void shouldFollowALeaderThatJoinedWhileItWasDown() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member away = fourthLeads(cluster);
            Member fourth = cluster.leader();
            long term = fourth.node.raft().term();
            away.start();
            assertFalse(away.machine().members().membership().contains(fourth.id()));
            cluster.until("the member has caught up", () -> away.machine().keyCount() == 2);
            assertTrue(away.machine().members().membership().contains(fourth.id()));
            assertTrue(fourth.isLeader());
            assertEquals(term, fourth.node.raft().term(), "no election was needed");
            assertEquals("2", away.getNow("b", false));
        }
    }

    /** The leader has keys for the previous process, and only a frame from the new one makes it change them. */
    @Test
    void shouldFollowAProvisionalLeaderAfterARestartWithEncryptedFrames() {
        long[] getsNoEntries = new long[1];
        SimPeerFaults networkFaults = new SimPeerFaults() {
            @Override
            public long delayNs(long from, long to, StreamKind streamKind, int length) {
                return to == getsNoEntries[0] && streamKind == StreamKind.BULK ? -1 : 0;
            }
        };
        try (SimCluster cluster = new SimCluster(3, networkFaults)) {
            cluster.encryptPeerFrames();
            Member away = fourthLeads(cluster);
            Member fourth = cluster.leader();
            long term = fourth.node.raft().term();
            away.start();
            getsNoEntries[0] = away.id();
            cluster.until("the member follows", () -> away.node.raft().leaderId() == fourth.id());
            cluster.rounds(1_000);

            away.killAndStart();
            getsNoEntries[0] = 0;
            assertFalse(away.machine().members().membership().contains(fourth.id()));
            cluster.until("the member has caught up", () -> away.machine().keyCount() == 2);
            assertEquals(term, fourth.node.raft().term(), "no election was needed");
            assertEquals("2", away.getNow("b", false));
        }
    }

    /** Otherwise it would reply to the old address, and never receive the entry with the new one. */
    @Test
    void shouldLearnANewPeerUrlBeforeApplyingTheChange() {
        long[] cutOff = new long[2];
        SimPeerFaults networkFaults = new SimPeerFaults() {
            @Override
            public boolean isConnected(long from, long to) {
                return !(from == cutOff[0] && to == cutOff[1]) && !(from == cutOff[1] && to == cutOff[0]);
            }
        };
        try (SimCluster cluster = new SimCluster(3, networkFaults)) {
            Member leader = cluster.leader();
            Member away = cluster.follower();
            long id = away.id();
            away.kill();
            assertEquals("ok", leader.change(MemberOperation.UPDATE, leader.id(), "http://moved:2380"));
            cutOff[0] = leader.id();
            cutOff[1] = id;
            away.start();
            PeerAddress moved = new PeerAddress("moved", 2380);
            cluster.until("URL learned", () -> moved.equals(away.addresses.get(leader.id())));
            assertTrue(away.machine().appliedIndex() < leader.machine().appliedIndex());
            cutOff[0] = 0;
            assertEquals("ok", away.putNow("a", "1"));
            assertEquals(moved, away.addresses.get(leader.id()));
        }
    }

    @Test
    void shouldDropAProvisionalPeerOnceItsEntryIsApplied() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member away = fourthLeads(cluster);
            Member fourth = cluster.leader();
            away.start();
            cluster.until("the member has caught up", () -> away.machine().keyCount() == 2);
            cluster.rounds(5_000);
            assertEquals("ok", away.putNow("c", "3"));
            Member other = cluster.members.stream()
                    .filter(member -> member != away && member != fourth)
                    .findFirst()
                    .orElseThrow();
            other.kill();
            assertEquals("ok", cluster.leader().putNow("d", "4"));
            assertEquals("4", away.getNow("d", false));
        }
    }
}
