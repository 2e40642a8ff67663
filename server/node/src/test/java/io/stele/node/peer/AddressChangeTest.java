package io.stele.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MemberOperation;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member restarts at another address. Frames reach it only from peers that have learned that address. */
final class AddressChangeTest implements SimPeerFaults {
    private static final String HOST = "moved";
    private static final String URL = "http://moved:2380";

    @AutoClose
    private SimCluster cluster;

    private long movedId;
    /** A member that looks connected, but gets no frames from the moved one. */
    private long deafId;

    @Override
    public boolean isConnected(long from, long to) {
        return to != movedId
                || cluster.members.stream()
                        .anyMatch(member -> member.node != null && member.id() == from && follows(member));
    }

    @Override
    public long delayNs(long from, long to, StreamKind streamKind, int length) {
        return from == movedId && to == deafId ? -1 : 0;
    }

    @ParameterizedTest
    @CsvSource({"2,false", "2,true", "3,false", "3,true", "5,false"})
    void shouldServeAndUpdateItsOwnPeerUrl(int count, boolean wasLeader) {
        start(count);
        Member moved = wasLeader ? cluster.leader() : cluster.follower();

        move(moved);
        cluster.until("it has a leader", () -> moved.node.raft().leaderId() != 0);

        assertEquals("1", moved.getNow("a", false));
        assertEquals("ok", moved.change(MemberOperation.UPDATE, movedId, URL));
        assertEquals("ok", moved.putNow("b", "2"));
        assertEquals(
                List.of(URL),
                cluster.leader().machine().members().member(movedId).peerUrls());
    }

    /** The original may be running beside the member that is down, and the two would make a quorum of their own. */
    @Test
    void shouldNotAnnounceItselfWhileTooFewVotersAreReachable() {
        start(3);
        Member leader = cluster.leader();
        Member moved = cluster.follower();
        Member down = cluster.beside(leader, moved);
        down.kill();

        move(moved);
        cluster.rounds(4_000);
        assertFalse(follows(leader));

        down.start();
        cluster.until("it has a leader", () -> moved.node.raft().leaderId() != 0);
    }

    @Test
    void shouldNotCompleteAQuorumBeforeEnoughVotersHaveAcknowledgedIt() {
        start(3);
        Member leader = cluster.leader();
        Member moved = cluster.follower();
        deafId = cluster.beside(leader, moved).id();

        move(moved);
        cluster.until("the leader has its address", () -> follows(leader));
        assertEquals("ok", leader.putNow("b", "2"));
        cluster.rounds(1_000);
        assertEquals(0, moved.node.raft().leaderId());
        assertTrue(leader.node.raft().matchIndex(movedId) < leader.node.raft().commitIndex());

        deafId = 0;
        cluster.until("it has caught up", () -> moved.machine().keyCount() == 2);
    }

    /** After 'member update', the flag often keeps the old URL. */
    @Test
    void shouldIgnoreAnOutdatedAdvertisedUrlWhileItsPeersReachIt() {
        start(3);
        Member leader = cluster.leader();
        Member member = cluster.follower();
        cluster.beside(leader, member).kill();

        member.stop();
        member.peerHost = HOST;
        member.start();
        cluster.rounds(3_000);

        assertEquals("ok", member.putNow("b", "2"));
        assertEquals(member.name, leader.addresses.get(member.id()).host());
    }

    private void start(int count) {
        cluster = new SimCluster(count, this);
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        cluster.rounds(100);
    }

    private void move(Member member) {
        movedId = member.id();
        member.stop();
        member.peerHost = HOST;
        member.start();
    }

    private boolean follows(Member peer) {
        return peer.addresses.get(movedId).host().equals(HOST);
    }
}
