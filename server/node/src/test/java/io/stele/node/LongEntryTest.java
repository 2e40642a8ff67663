package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.node.SimCluster.Member;
import io.stele.node.sim.SimThread;
import io.stele.protocol.codec.MemberOperation;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.SnapshotAckDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An entry that takes many election timeouts to apply does not trigger an election. */
final class LongEntryTest {
    private static final int KEYS = 3000;

    /** 3 s for all keys; a follower campaigns after at most 100 ms. */
    private static final long REMOVAL_NS = 1_000_000;

    @Test
    void shouldKeepLeadershipWhileDeletingManyKeys() {
        try (SimCluster cluster = filled()) {
            Member leader = cluster.leader();
            long term = leader.node.raft().term();
            leader.removalNs = REMOVAL_NS;
            assertEquals("ok", deleteAll(leader));
            leader.removalNs = 0;
            assertSame(leader, cluster.leader());
            assertEquals(term, leader.node.raft().term());
            assertEquals("none", cluster.follower().getNow("k1", false));
        }
    }

    @Test
    void shouldKeepLeadershipWhileTheOnlyReachableFollowerDeletesManyKeys() {
        try (SimCluster cluster = filled()) {
            Member leader = cluster.leader();
            long term = leader.node.raft().term();
            cluster.follower().kill();
            Member slow = cluster.follower();
            slow.removalNs = REMOVAL_NS;
            assertEquals("ok", deleteAll(leader));
            assertEquals("none", slow.getNow("k1", false));
            slow.removalNs = 0;
            assertSame(leader, cluster.leader());
            assertEquals(term, leader.node.raft().term());
        }
    }

    /** The member needs a snapshot in the middle of the deletion, when the leader has no consistent state to send. */
    @Test
    @Tag("slow")
    void shouldSendAConsistentSnapshotToAMemberThatJoinsDuringADeletion() {
        try (SimCluster cluster = filled()) {
            Member leader = cluster.leader();
            assertEquals("ok", leader.change(MemberOperation.ADD, 0, "http://m4:2380"));
            int[] refused = new int[1];
            cluster.garbler = frame -> refused[0] += isRefusal(frame) ? 1 : 0;
            Member joined = cluster.join("m4", leader.idOf("m4"));
            joined.pausedUntilNs = cluster.nowNs + 100 * REMOVAL_NS;
            leader.removalNs = REMOVAL_NS;
            assertEquals("ok", deleteAll(leader));
            leader.removalNs = 0;
            cluster.untilReady(joined);
            assertEquals("none", joined.getNow("k1", false));
            assertEquals(0, refused[0]);
        }
    }

    @Test
    void shouldActOnAnFsyncThatEndsDuringASliceOfApplies() {
        try (SimCluster cluster = new SimCluster(1)) {
            Member member = cluster.leader();
            List<String> keys = List.of("a", "b");
            keys.forEach(key -> member.putNow(key, "v"));
            RequestCodec codec = new RequestCodec();
            keys.forEach(key -> member.send(codec.buffer(), codec.encode(Request.delete(key), key.charAt(0))));
            member.host.step(SimThread.NODE);
            member.host.step(SimThread.SYNC);
            List<Long> uncommitted = new ArrayList<>();
            member.duringRemoval = () -> {
                uncommitted.add(
                        member.node.raft().lastIndex() - member.node.raft().commitIndex());
                member.host.step(SimThread.SYNC);
            };

            member.put(1, "c", "v");
            member.host.step(SimThread.NODE);

            assertEquals(List.of(1L, 0L), uncommitted);
            assertEquals(List.of("ok", "ok", "ok"), List.of(member.answer(), member.answer(), member.answer()));
        }
    }

    private static boolean isRefusal(DirectBuffer frame) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, 0);
        return header.templateId() == SnapshotAckDecoder.TEMPLATE_ID
                && new SnapshotAckDecoder().wrapAndApplyHeader(frame, 0, header).outcome() > 1;
    }

    private static SimCluster filled() {
        SimCluster cluster = new SimCluster(3);
        Member leader = cluster.leader();
        for (int i = 0; i < KEYS; i++) {
            leader.put(i, "k" + i, "v");
            if (i % 100 == 99) {
                for (int j = 0; j < 100; j++) {
                    assertEquals("ok", leader.answer());
                }
            }
        }
        cluster.rounds(200);
        return cluster;
    }

    private static String deleteAll(Member member) {
        RequestCodec codec = new RequestCodec();
        return member.sendNow(codec.buffer(), codec.encode(Request.deleteRange("k", "l"), KEYS + 1));
    }

    /** Otherwise no member would serve any request for minutes. */
    @Test
    void shouldRefuseComparisonsThatLookAtAllKeysThousandsOfTimes() {
        try (SimCluster cluster = new SimCluster(1)) {
            cluster.leader().kill();
            cluster.maxRequestBytes = 1536 * 1024;
            cluster.members.get(0).start();
            Member member = cluster.leader();
            for (int i = 0; i < 2_000; i++) {
                assertEquals("ok", member.putNow("k" + i, "v"));
            }
            Request.Compare all = new Request.Compare("a", "z", 2, 1, 0, ""); // each was modified after revision 0
            Request.Operation each = new Request.Txn(Collections.nCopies(60, all), List.of(), List.of());
            for (int count : new int[] {25, 20}) {
                each = new Request.Txn(List.of(), Collections.nCopies(count, each), List.of());
            }
            Reply.Refusal refusal = (Reply.Refusal) member.ask(each);
            assertEquals("etcdserver: too many operations in txn request", refusal.text());
        }
    }
}
