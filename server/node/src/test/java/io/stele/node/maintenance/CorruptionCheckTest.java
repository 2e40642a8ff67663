package io.stele.node.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.StateCheck;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MemberOperation;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.cursor.Cursor;
import io.stele.transport.peer.codec.DigestReplyDecoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member whose state has diverged is detected, fenced and repaired from a snapshot. */
final class CorruptionCheckTest {
    private static final int KEYS = 0;
    private static final int VERSION = 16;

    @AutoClose
    private final SimCluster cluster = new SimCluster(3);

    @Test
    void shouldCompareStatesAsLongAsEntriesAreApplied() {
        Member leader = cluster.leader();
        cluster.rounds(1000);
        List<Long> compared = new ArrayList<>();
        cluster.garbler = frame -> {
            MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, 0);
            if (header.templateId() == DigestReplyDecoder.TEMPLATE_ID) {
                compared.add(new DigestReplyDecoder()
                        .wrapAndApplyHeader(frame, 0, header)
                        .logIndex());
            }
        };
        for (int i = 0; i < 50; i++) {
            assertEquals("ok", leader.putNow("a", "" + i));
            cluster.rounds(10);
        }
        assertTrue(Set.copyOf(compared).size() > 10, "compared at " + compared);

        cluster.rounds(1000);
        assertTrue(compared.contains(leader.machine().appliedIndex()), "compared at " + compared);
        compared.clear();
        cluster.rounds(1000);
        assertEquals(List.of(), compared, "an idle cluster has nothing to compare");
    }

    @Test
    void shouldFenceADivergedFollowerUntilItHasInstalledASnapshot() {
        cluster.expectsFences = true;
        Member leader = filled();
        Member odd = cluster.follower();
        damage(odd, 1);
        cluster.untilReady(odd);
        assertEquals("ok", leader.putNow("k", "2"));
        cluster.until("fenced", odd.node::isFenced);
        assertFalse(odd.node.status().ready());
        assertEquals("etcdserver: unhealthy cluster", odd.getNow("k", true));
        assertEquals("ok", leader.putNow("k", "3"), "the other members keep serving");
        cluster.until("healed", () -> !odd.node.isFenced());
        assertConsistent(odd, leader);
        assertEquals("3", odd.getNow("k", false));
        assertEquals("ok", odd.putNow("k", "4"));
        assertEquals(1, odd.node.fencedCount());
    }

    @Test
    void shouldFenceADivergedLeader() {
        cluster.expectsFences = true;
        Member odd = filled();
        damage(odd, 1);
        cluster.leader();
        cluster.untilReady(odd);
        for (int i = 0; !odd.isLeader(); i++) {
            assertTrue(i < 20, "leads");
            cluster.leader().moveLeader(odd.id());
            cluster.rounds(200);
        }
        odd.putNow("k", "2");
        cluster.until("fenced", odd.node::isFenced);
        cluster.until("another member leads", () -> cluster.leader() != odd);
        cluster.until("healed", () -> !odd.node.isFenced());
        Member next = cluster.leader();
        assertEquals("ok", next.putNow("k", "3"));
        assertConsistent(odd, next);
    }

    @Test
    void shouldStayFencedAcrossARestart() {
        cluster.expectsFences = true;
        Member leader = filled();
        Member odd = cluster.follower();
        damage(odd, 1);
        cluster.untilReady(odd);
        leader.putNow("k", "2");
        cluster.until("fenced", odd.node::isFenced);
        odd.killAndStart();
        assertTrue(odd.node.isFenced());
        cluster.until("healed", () -> !odd.node.isFenced());
        assertConsistent(odd, leader);
        odd.killAndStart();
        assertFalse(odd.node.isFenced());
    }

    @Test
    void shouldWriteAcceptedEntriesWhenDamageEndsTheCycle() {
        cluster.expectsFences = true;
        Member leader = filled();
        Member follower = cluster.follower();
        follower.duringLookup = () -> {
            if (follower.node.raft().lastIndex() > follower.node.log().lastIndex()) {
                throw new StorageException(StorageException.Kind.CORRUPT, "a damaged page");
            }
        };

        for (int i = 1; !follower.node.isFenced(); i++) {
            assertTrue(i < 100, "no read ran between an append and its write to the WAL");
            leader.put(i, "k", "2");
            follower.get(i, "k", true);
            cluster.round();
        }

        assertEquals(follower.node.raft().lastIndex(), follower.node.log().lastIndex());
    }

    /** Afterwards all members' states differ. */
    private List<Member> damageOthers(Member leader) {
        List<Member> others = cluster.others(leader);
        damage(others.get(0), 1);
        cluster.untilReady(others.get(0));
        damage(others.get(1), 2);
        cluster.untilReady(others.get(1));
        return others;
    }

    @Test
    void shouldRefuseEverywhereWhenNoMajorityAgrees() {
        cluster.expectsFences = true;
        Member leader = filled();
        List<Member> others = damageOthers(leader);
        cluster.leader().put(1, "k", "2");
        cluster.until("corrupt", () -> cluster.members.stream().allMatch(m -> m.node.isClusterCorrupt()));
        for (Member member : cluster.members) {
            cluster.rounds(100);
            while (member.receive() != null) {
                // lets the requests in flight finish
            }
            assertEquals("etcdserver: corrupt cluster", member.getNow("k", true), member.name);
        }
        assertEquals(
                "ok",
                cluster.leader().change(MemberOperation.REMOVE, others.get(0).id(), ""));
        cluster.rounds(1000);
        assertEquals(
                "ok",
                cluster.leader().change(MemberOperation.REMOVE, others.get(1).id(), ""));
        cluster.until("serves", () -> !leader.node.isClusterCorrupt());
        assertEquals("2", leader.getNow("k", false));
    }

    /** A snapshot is only a copy, so it must not create a majority. Only the operator knows which state is correct. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldNotLetASnapshotCreateAMajority(boolean oddLeads) {
        cluster.expectsFences = true;
        Member consistent = filled();
        List<Member> others = cluster.others(consistent);
        Member odd = others.get(0);
        Member empty = others.get(1);
        empty.kill();
        empty.host.emptyDisk();
        for (int i = 0; consistent.node.log().firstIndex() == 1; i++) {
            assertTrue(i < 200, "the log begins later");
            assertEquals("ok", consistent.putNow("b", "x".repeat(50_000)));
        }
        damage(odd, 1);
        while (!consistent.isLeader()) {
            cluster.leader().moveLeader(consistent.id());
            cluster.rounds(200);
        }
        consistent.put(1, "k", "2");
        cluster.until("corrupt", () -> consistent.node.isClusterCorrupt() && odd.node.isClusterCorrupt());
        cluster.until("answered", () -> consistent.receive() != null);
        empty.start();
        cluster.rounds(5000);
        assertEquals(0, empty.machine().keyCount());
        assertTrue(consistent.node.isClusterCorrupt());
        assertFalse(odd.node.isFenced());

        while (oddLeads && !odd.isLeader()) {
            cluster.leader().moveLeader(odd.id());
            cluster.rounds(200);
        }
        assertEquals("ok", consistent.change(MemberOperation.REMOVE, odd.id(), ""));
        cluster.until("serves", () -> !consistent.node.isClusterCorrupt());
        cluster.until("the snapshot is installed", () -> empty.machine().keyCount() == 22);
        assertEquals("2", consistent.getNow("k", false));
    }

    /** A fenced member's digest is known to be wrong, and must not count against the others. */
    @Test
    void shouldIgnoreTheDigestOfAFencedMember() {
        cluster.expectsFences = true;
        Member leader = filled();
        Member odd = cluster.follower();
        damage(odd, 1);
        cluster.untilReady(odd);
        odd.host.fillDisk(0); // no space for a snapshot, so the member stays fenced
        assertEquals("ok", leader.putNow("k", "2"));
        cluster.until("fenced", odd.node::isFenced);
        Member third = cluster.beside(leader, odd);
        third.kill();
        cluster.rounds(4000);
        assertFalse(leader.node.isClusterCorrupt());
        assertEquals("2", leader.getNow("k", false));
    }

    /** Clients cannot renew their leases while all requests are refused. */
    @Test
    void shouldNotExpireLeasesWhileTheClusterRefusesRequests() {
        cluster.expectsFences = true;
        Member leader = filled();
        List<Member> others = damageOthers(leader);
        assertEquals(3, ((Reply.LeaseGrant) cluster.leader().ask(new Request.LeaseGrant(7, 3))).ttl());
        cluster.leader().put(1, "k", "2");
        cluster.until("corrupt", () -> cluster.members.stream().allMatch(m -> m.node.isClusterCorrupt()));
        cluster.rounds(4000);
        for (Member other : others) {
            assertEquals("ok", cluster.leader().change(MemberOperation.REMOVE, other.id(), ""));
            cluster.rounds(500);
        }
        cluster.until("serves", () -> !leader.node.isClusterCorrupt());
        cluster.rounds(1200); // overdue leases expire once the alarm is disarmed
        assertEquals(1, leader.machine().leases().count());
        cluster.rounds(3000);
        assertEquals(0, leader.machine().leases().count());
    }

    private Member filled() {
        Member leader = cluster.leader();
        for (int i = 0; i < 20; i++) {
            assertEquals("ok", leader.putNow("a" + i, "x".repeat(100)));
        }
        assertEquals("ok", leader.putNow("k", "1"));
        cluster.rounds(200);
        return leader;
    }

    /** Changes the last key's version in a way that no checksum detects. */
    private static void damage(Member member, int versions) {
        member.stop();
        FileStore files = member.disk.mount();
        try (PageStore store = PageStore.open(files, new PageStoreContext().regionBytes(1024 * 1024))) {
            BTree keys = store.tree(KEYS);
            Cursor cursor = keys.cursor();
            assertTrue(cursor.last());
            byte[] key = cursor.key().toByteArray();
            UnsafeBuffer value = new UnsafeBuffer(cursor.value().toByteArray());
            value.putLong(VERSION, value.getLong(VERSION) + versions);
            keys.put(new UnsafeBuffer(key), 0, key.length, value, 0, value.capacity(), true);
            store.checkpoint();
        }
        files.close();
        member.start();
    }

    private void assertConsistent(Member healed, Member other) {
        cluster.untilCaughtUp(healed, other);
        assertEquals(other.machine().digestLow(), healed.machine().digestLow());
        assertEquals(other.machine().digestHigh(), healed.machine().digestHigh());
        assertEquals(List.of(), StateCheck.run(healed.machine()));
        assertNotEquals(0, healed.machine().appliedIndex());
    }
}
