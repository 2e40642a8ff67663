package io.stele.node;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.consensus.Role;
import io.stele.machine.StateCheck;
import io.stele.node.SimCluster.Member;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.ForwardedRequestDecoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** End-to-end behaviour of three nodes, from request frame to reply frame. */
final class ClusterTest {
    @Test
    @Tag("slow")
    void shouldElectOneLeaderAndReplicate() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member leader = cluster.leader();
            assertEquals("ok", leader.putNow("a", "1"));
            for (Member member : cluster.members) {
                assertEquals("1", member.getNow("a", false), member.name);
            }
            cluster.until(
                    "ready",
                    () -> cluster.members.stream().allMatch(m -> m.node.status().ready()));
            assertEquals(1, cluster.members.stream().filter(Member::isLeader).count());
        }
    }

    /** The leader is elected, but its first entry is never delivered, so it cannot confirm a read. */
    @Test
    void shouldTimeOutAReadOnALeaderThatCannotCommit() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member first = cluster.leader();
            assertEquals("ok", first.putNow("a", "1"));
            cluster.rounds(100);
            first.kill();
            List<Member> others = cluster.others(first);
            others.forEach(member -> member.pauseFsync(30_000_000_000L));
            cluster.until(
                    "led", () -> others.stream().anyMatch(m -> m.node.raft().role() == Role.LEADER));
            Member follower = others.stream()
                    .filter(m -> m.node.raft().role() != Role.LEADER)
                    .findFirst()
                    .orElseThrow();
            follower.get(1, "a", false);
            cluster.rounds(15_000);
            assertEquals("etcdserver: request timed out", follower.receive());
        }
    }

    @Test
    void shouldAcceptWritesAtAnyMember() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member follower = cluster.follower();
            assertEquals("ok", follower.putNow("a", "1"));
            assertEquals("1", cluster.leader().getNow("a", true));
            assertEquals("1", follower.getNow("a", false));
            assertTrue(follower.putNow("", "x").contains("key is not provided"));
        }
    }

    @Test
    void shouldFailOverAndLetTheOldLeaderRejoin() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member first = cluster.leader();
            assertEquals("ok", first.putNow("a", "1"));
            Member bystander = cluster.follower();
            first.kill();
            assertEquals("ok", bystander.putNow("a", "1"), "waits for the election");
            Member second = cluster.leader();
            assertNotEquals(first.name, second.name);
            assertEquals("1", second.getNow("a", false));
            for (int i = 0; i < 200; i++) {
                assertEquals("ok", second.putNow("b" + i, "x".repeat(1000)));
            }
            first.start();
            cluster.untilCaughtUp(first, second);
            assertEquals("x".repeat(1000), first.getNow("b199", true));
            assertEquals(second.machine().digestLow(), first.machine().digestLow());
        }
    }

    @Test
    @Tag("slow")
    void shouldAnswerNothingWithoutAQuorum() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member leader = cluster.leader();
            assertEquals("ok", leader.putNow("a", "1"));
            cluster.others(leader).forEach(Member::kill);
            assertEquals(
                    "etcdserver: request timed out, possibly due to previous leader failure",
                    leader.putNow("a", "2"),
                    "proposed, and the outcome is unknown");
            assertEquals("etcdserver: request timed out", leader.putNow("a", "3"));
            assertEquals("etcdserver: request timed out", leader.getNow("a", false));
            assertEquals("1", leader.getNow("a", true));
        }
    }

    @Test
    @Tag("slow")
    void shouldSurviveNetworkFaults() {
        Random random = new Random(5);
        SimPeerFaults storm = new SimPeerFaults() {
            @Override
            public long delayNs(long from, long to, StreamKind streamKind, int length) {
                return random.nextInt(10) == 0 ? -1 : random.nextInt(4_000_000);
            }

            @Override
            public boolean repeats(long from, long to, StreamKind streamKind, int length) {
                return random.nextInt(10) == 0;
            }

            @Override
            public int flippedBit(long from, long to, int bits) {
                return random.nextInt(50) == 0 ? random.nextInt(bits) : -1;
            }
        };
        try (SimCluster cluster = new SimCluster(3, storm)) {
            for (int i = 0; i < 100; i++) {
                Member member = cluster.members.get(i % 3);
                String value = "v" + i;
                String key = "k" + i % 7;
                cluster.until("put " + value, () -> member.putNow(key, value).equals("ok"));
            }
            cluster.until(
                    "agreed",
                    () -> cluster.members.stream()
                                    .mapToLong(member -> member.machine().appliedIndex())
                                    .distinct()
                                    .count()
                            == 1);
            assertEquals(
                    1,
                    cluster.members.stream()
                            .mapToLong(member -> member.machine().digestLow())
                            .distinct()
                            .count());
        }
    }

    @Test
    @Tag("slow")
    void shouldBringAMemberUpToDateByASnapshot() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member late = cluster.follower();
            assertEquals("ok", late.putNow("old", "1"));
            late.kill();
            writeBeyondTheLog(cluster);
            Member leader = cluster.leader();
            late.start();
            cluster.until("installed", () -> late.machine().installedIndex() > 0);
            assertEquals("ok", leader.putNow("new", "1"));
            cluster.untilCaughtUp(late, leader);
            checkSame(leader, late);
            assertEquals("1", late.getNow("new", true));
            assertEquals("1", late.getNow("old", false));

            late.killAndStart();
            assertEquals("1", late.getNow("new", false));
            cluster.untilCaughtUp(late, leader); // the leader raises the feature level meanwhile
            checkSame(leader, late);
        }
    }

    @Test
    @Tag("slow")
    void shouldSurviveACrashAtAnyMomentOfASnapshot() {
        for (int cycles = 1; cycles <= 16; cycles++) {
            try (SimCluster cluster = new SimCluster(3)) {
                Member late = cluster.follower();
                assertEquals("ok", late.putNow("old", "1"));
                late.kill();
                writeBeyondTheLog(cluster);
                late.start();
                cluster.until(
                        "the snapshot begins",
                        () -> late.disk.names().stream().anyMatch(name -> name.startsWith("incoming")));
                cluster.rounds(cycles);
                late.kill();
                late.disk.crash(cycles);
                late.start();
                Member leader = cluster.leader();
                cluster.untilCaughtUp(late, leader);
                checkSame(leader, late);
            }
        }
    }

    @Test
    void shouldDropTruncatedPeerFrames() {
        try (SimCluster cluster = new SimCluster(3)) {
            Member follower = cluster.follower();
            cluster.garbler = ClusterTest::cutOff;
            assertEquals("etcdserver: request timed out", follower.putNow("a", "1"));
            cluster.garbler = frame -> {};
            assertEquals("ok", follower.putNow("a", "2"));
        }
    }

    /** Truncates a forwarded request to its frame length field, which is 0. */
    private static void cutOff(UnsafeBuffer frame) {
        if (frame.getShort(MessageHeaderDecoder.templateIdEncodingOffset(), LITTLE_ENDIAN)
                == ForwardedRequestDecoder.TEMPLATE_ID) {
            frame.putShort(MessageHeaderDecoder.blockLengthEncodingOffset(), (short) 0);
            frame.putInt(MessageHeaderDecoder.ENCODED_LENGTH, 0);
            frame.wrap(frame.byteArray(), 0, MessageHeaderDecoder.ENCODED_LENGTH + Integer.BYTES);
        }
    }

    /** Writes so much that a member that missed it needs a snapshot. */
    private static void writeBeyondTheLog(SimCluster cluster) {
        Member leader = cluster.leader();
        long before = leader.node.log().lastIndex();
        for (int i = 0; leader.node.log().firstIndex() <= before; i++) {
            for (int j = 0; j < 100; j++) {
                leader.put(100 * i + j, "key" + i % 7 + "/" + j, "value " + i + "x".repeat(900));
            }
            for (int j = 0; j < 100; j++) {
                cluster.until("answered", () -> leader.receive() != null);
            }
        }
    }

    private static void checkSame(Member a, Member b) {
        assertEquals(a.machine().revision(), b.machine().revision());
        assertEquals(a.machine().digestLow(), b.machine().digestLow());
        assertEquals(a.machine().digestHigh(), b.machine().digestHigh());
        assertEquals(a.machine().keyCount(), b.machine().keyCount());
        assertEquals(a.machine().members().members(), b.machine().members().members());
        assertEquals(List.of(), StateCheck.run(b.machine()));
    }
}
