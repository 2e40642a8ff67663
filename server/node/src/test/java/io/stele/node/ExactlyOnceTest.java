package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A retried write is applied once, across leader changes, crashes and snapshots. */
final class ExactlyOnceTest {
    @Test
    void shouldReplayTheReplyAfterTheLeaderWasKilled() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member first = cluster.leader();
            Request put = new Request.Once(open(first), 1, Request.put("a", "1"));
            Reply reply = first.ask(put);
            first.kill();
            Member second = cluster.leader();
            assertEquals(reply, second.ask(put));
            assertEquals(reply, cluster.follower().ask(put));
            first.start();
            assertEquals(reply, first.ask(put));
            assertEquals(2, second.machine().revision());
        }
    }

    @Test
    void shouldReplayTheReplyAfterAllMembersWereKilled() {
        try (SimCluster cluster = new SimCluster(3)) {
            Request delete = new Request.Once(open(cluster.leader()), 7, new Request.DeleteRange("a", "", true));
            cluster.leader().ask(Request.put("a", "1"));
            Reply reply = cluster.follower().ask(delete);
            cluster.members.forEach(Member::kill);
            cluster.members.forEach(Member::start);
            assertEquals(reply, cluster.leader().ask(delete));
        }
    }

    @Test
    void shouldReplayTheReplyFromASnapshot() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member late = cluster.follower();
            Member leader = cluster.leader();
            late.kill();
            Request put = new Request.Once(open(leader), 1, new Request.Put("a", "1", 0, true, false, false));
            Reply reply = leader.ask(put);
            long before = leader.node.log().lastIndex();
            for (int i = 0; leader.node.log().firstIndex() <= before; i++) {
                leader.ask(Request.put("k" + i % 20, "x".repeat(20_000)));
            }
            late.start();
            cluster.until("installed", () -> late.machine().installedIndex() > 0);
            cluster.untilCaughtUp(late, leader);
            cluster.rounds(100); // it may lead only after its incarnation handshake
            assertEquals("ok", leader.moveLeader(late.id()));
            assertEquals(reply, late.ask(put));
            assertEquals(leader.machine().digestLow(), late.machine().digestLow());
        }
    }

    /** The client retries at one member after another until it gets a reply. */
    @Test
    @Tag("slow")
    void shouldApplyEachWriteOnceDespiteKillsAndNetworkFaults() {
        Random random = new Random(23);
        SimPeerFaults storm = new SimPeerFaults() {
            @Override
            public long delayNs(long from, long to, StreamKind streamKind, int length) {
                return random.nextInt(20) == 0 ? -1 : random.nextInt(3_000_000);
            }

            @Override
            public boolean repeats(long from, long to, StreamKind streamKind, int length) {
                return random.nextInt(5) == 0;
            }
        };
        try (SimCluster cluster = new SimCluster(3, storm)) {
            long session = open(cluster.leader());
            int uncertain = 0;
            for (int i = 1; i <= 100; i++) {
                if (i % 10 == 0) {
                    Member killed = cluster.leader();
                    killed.kill();
                    cluster.rounds(random.nextInt(100));
                    killed.start();
                }
                Request put = new Request.Once(session, i, Request.put("counter", "value " + i));
                Reply reply = cluster.members.get(random.nextInt(3)).ask(put);
                for (int attempt = 0; isUnavailable(reply); attempt++) {
                    assertTrue(attempt < 100, () -> "never applied");
                    uncertain++;
                    reply = cluster.members.get(random.nextInt(3)).ask(put);
                }
                if (random.nextInt(3) == 0) {
                    Reply again = cluster.members.get(random.nextInt(3)).ask(put);
                    assertTrue(again.equals(reply) || isUnavailable(again), again::toString);
                }
            }
            assertTrue(uncertain > 0, "no fault occurred");
            Reply.Range counter = (Reply.Range) cluster.leader().ask(Request.get("counter"));
            assertEquals(100, counter.pairs().get(0).version());
        }
    }

    private static boolean isUnavailable(Reply reply) {
        return reply instanceof Reply.Refusal refusal && refusal.code() == ErrorCode.UNAVAILABLE.value();
    }

    private static long open(Member member) {
        return assertInstanceOf(Reply.OpenSession.class, member.ask(new Request.OpenSession(1)))
                .id();
    }
}
