package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.record.LeaseRecord;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.LeaseGrantReplyDecoder;
import io.stele.protocol.codec.LeaseItemDecoder;
import io.stele.protocol.codec.LeaseKeepAliveReplyDecoder;
import io.stele.protocol.codec.LeaseRevokeReplyDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lease expiry on one leader, across leader changes and across pauses. A round is a millisecond. */
class LeaseClusterTest {
    private static final long ODD_TTL = 123_456_789;

    private final RequestCodec codec = new RequestCodec();
    private final MutableDirectBuffer buffer = codec.buffer();
    private final MessageHeaderDecoder replyHeader = new MessageHeaderDecoder();

    @AutoClose
    private SimCluster cluster;

    @Test
    void shouldExpireALeaseWithItsKeysOnTimeAndNotBefore() {
        start(1);
        Member node = cluster.leader();
        grant(node, 7, 2);
        put(node, "a", 7);
        put(node, "b", 7);
        cluster.rounds(1950);
        assertEquals("v", node.getNow("a", false));
        long revision = node.machine().revision();
        cluster.rounds(200);
        assertEquals("none", node.getNow("a", false));
        assertEquals("none", node.getNow("b", false));
        assertEquals(revision + 1, node.machine().revision(), "all its keys in one revision");
        assertEquals(0, node.machine().leases().count());
        assertEquals(0, keepAlive(node, 7));
        assertEquals(-1, timeToLive(node, 7));
    }

    @Test
    void shouldExpireALeaseOnTimeWhileTheLeaderSleepsBetweenHeartbeats() {
        start(1);
        Member node = cluster.leader();
        grant(node, 7, 2);
        node.sleepsAsPlanned = true;
        cluster.rounds(1950);
        assertEquals(1, node.machine().leases().count());
        cluster.rounds(200);
        assertEquals(0, node.machine().leases().count());
    }

    @Test
    void shouldKeepALeaseAliveThroughAnyMember() {
        start(3);
        Member follower = cluster.follower();
        grant(follower, 7, 2);
        for (int i = 0; i < 10; i++) {
            cluster.rounds(1500);
            assertEquals(2, keepAlive(follower, 7));
        }
        assertEquals(1, timeToLive(follower, 7));
        assertEquals(1, timeToLive(cluster.leader(), 7));
        cluster.rounds(2200);
        assertEquals(-1, timeToLive(follower, 7));
        assertEquals(0, keepAlive(follower, 7));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldExpireALeaseDuringALongTransfer(boolean hasTargetCaughtUp) {
        start(3);
        cluster.rounds(500);
        cluster.members.forEach(member -> member.fsyncNs = 700_000_000);
        for (int i = 0; i < 4; i++) {
            put(cluster.leader(), "slow", 0); // the transfer's timeout follows these fsyncs
        }
        Member leader = cluster.leader();
        Member target = cluster.follower();
        grant(leader, 7, 2);
        cluster.rounds(1500);
        target.pausedUntilNs = Long.MAX_VALUE;
        if (!hasTargetCaughtUp) {
            put(leader, "a", 7);
        }
        long lastIndex = leader.node.raft().lastIndex();
        leader.send(buffer, codec.moveLeader(target.id()).withId(1));
        cluster.until("the transfer", leader.node.raft()::isTransferring);

        cluster.until("the expiry", () -> leader.node.raft().lastIndex() > lastIndex);
        assertTrue(leader.node.raft().isTransferring(), "the expiry has waited for the transfer's timeout");
        cluster.until("the lease's end", () -> leader.machine().leases().count() == 0);
    }

    @Test
    void shouldCompleteATransferWhoseRequestToCampaignWasLost() {
        AtomicBoolean isLossy = new AtomicBoolean();
        cluster = new SimCluster(3, new SimPeerFaults() {
            @Override
            public long delayNs(long from, long to, StreamKind streamKind, int length) {
                return isLossy.get() ? -1 : 0;
            }
        });
        Member leader = cluster.leader();
        Member target = cluster.follower();
        cluster.rounds(500);

        isLossy.set(true);
        leader.send(buffer, codec.moveLeader(target.id()).withId(1));
        cluster.until("the transfer", leader.node.raft()::isTransferring);
        cluster.rounds(2);
        isLossy.set(false);

        cluster.until("the transfer's end", () -> !leader.node.raft().isTransferring());
        assertEquals(target.id(), leader.node.raft().leaderId());
    }

    @Test
    void shouldReplyLikeEtcdForAnUnknownLease() {
        start(1);
        Member node = cluster.leader();
        assertEquals(0, keepAlive(node, 99));
        assertEquals(-1, timeToLive(node, 99));
        assertEquals("etcdserver: requested lease not found", revoke(node, 99));
        assertEquals("etcdserver: too large lease TTL", grant(node, 5, 9_000_000_001L));
        assertEquals("2", grant(node, 5, 0), "raised, not refused");
        assertEquals("2", grant(node, 6, -17));
        assertEquals("9000000000", grant(node, 8, 9_000_000_000L));
        assertEquals("etcdserver: lease already exists", grant(node, 5, 60));
    }

    @Test
    void shouldListLeasesInExpiryOrder() {
        start(1);
        Member node = cluster.leader();
        grant(node, 3, 10);
        grant(node, 1, 30);
        grant(node, 2, 12);
        assertEquals(List.of(3L, 2L, 1L), list(node));
        cluster.rounds(3000);
        assertEquals(10, keepAlive(node, 3));
        assertEquals(List.of(2L, 3L, 1L), list(node));
    }

    private List<Long> list(Member at) {
        at.send(buffer, codec.leases().withId(5));
        UnsafeBuffer reply = at.answerFrame();
        MessageSequence sequence = new MessageSequence().wrap(reply, 0, reply.capacity());
        List<Long> ids = new ArrayList<>();
        sequence.next();
        LeaseItemDecoder item = new LeaseItemDecoder();
        while (sequence.next()) {
            item.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
            ids.add(item.leaseId());
        }
        return ids;
    }

    @Test
    void shouldGiveALeaseMoreTimeNotLessWhenTheLeaderChanges() {
        start(3);
        Member first = cluster.leader();
        grant(first, 7, 2);
        cluster.rounds(1900);
        first.kill();
        Member second = cluster.leader();
        cluster.rounds(1990);
        assertTrue(timeToLive(second, 7) >= 0);
        cluster.rounds(300);
        assertEquals(-1, timeToLive(second, 7));
    }

    @Test
    void shouldNotExpireALeaseWhoseRenewalWaitsDuringALeaderPause() {
        start(1);
        Member node = cluster.leader();
        grant(node, 7, 2);
        cluster.rounds(1900);
        cluster.nowNs += 30_000_000_000L; // a pause: the renewal waits in the socket
        sendKeepAlive(node, 7);
        cluster.rounds(500);
        assertEquals(2, receiveKeepAlive(node));
        cluster.rounds(1400);
        assertTrue(timeToLive(node, 7) >= 0);
        cluster.rounds(1000);
        assertEquals(-1, timeToLive(node, 7));
    }

    @Test
    void shouldNotChargeALeaseForTheTimeBeforeItsGrant() {
        start(1);
        Member node = cluster.leader();
        node.stop();
        cluster.electionTimeoutMs = 1000;

        node.start();
        cluster.leader();
        cluster.rounds(1000);
        cluster.nowNs += 450_000_000L; // too short to be a pause
        assertEquals("3", grant(node, 7, 3));
        cluster.rounds(2990);
        assertEquals(1, node.machine().leases().count());
        cluster.rounds(200);
        assertEquals(0, node.machine().leases().count());
    }

    @Test
    void shouldRenewNothingOnALeaderThatWasReplacedDuringAPause() {
        start(3);
        Member old = cluster.leader();
        Member other = cluster.follower();
        grant(old, 7, 2);
        sendKeepAlive(old, 7);
        asleep(old, 400);
        assertTrue(other.isLeader() || cluster.members.stream().anyMatch(member -> member != old && member.isLeader()));
        assertEquals(2, receiveKeepAlive(old), "forwarded to the new leader");
        cluster.rounds(1900);
        assertTrue(timeToLive(other, 7) >= 0);
    }

    @Test
    void shouldRepeatAKeepAliveAndATimeToLiveQueryAtTheNextLeader() {
        start(3);
        Member old = cluster.leader();
        List<Member> others = cluster.others(old);
        grant(old, 7, 60);
        others.forEach(other -> assertEquals(60, keepAlive(other, 7)));
        old.pausedUntilNs = Long.MAX_VALUE;
        sendKeepAlive(others.get(0), 7);
        assertTrue(timeToLive(others.get(1), 7) >= 59);
        assertEquals(60, receiveKeepAlive(others.get(0)));
    }

    @Test
    void shouldRenewALeaseOnASoleMemberDuringALongFsync() {
        start(1);
        Member node = cluster.leader();
        grant(node, 7, 2);
        node.pauseFsync(6_000_000_000L);
        node.put(2, "a", "1");
        for (int i = 0; i < 5; i++) {
            cluster.rounds(1000);
            assertEquals(2, keepAlive(node, 7));
        }
        assertEquals("ok", node.answer());
        assertEquals(2, keepAlive(node, 7));
    }

    private void asleep(Member sleeper, int rounds) {
        for (int i = 0; i < rounds; i++) {
            cluster.nowNs += 1_000_000;
            cluster.others(sleeper).forEach(Member::round);
        }
    }

    /** Each entry takes longer than a heartbeat interval; clients are polled between entries. */
    @Test
    void shouldExpireLeasesBetweenConsecutiveLongEntries() {
        start(1);
        Member node = cluster.leader();
        grant(node, 7, 2);
        node.removalNs = 5_000_000;
        for (int i = 0; i < 150; i++) {
            for (int j = 0; j < 4; j++) {
                put(node, "a" + j, 0);
            }
            deleteAll(node);
        }
        node.removalNs = 0;
        assertEquals(0, node.machine().leases().count());
    }

    private void deleteAll(Member at) {
        assertEquals("ok", at.sendNow(buffer, codec.encode(Request.deleteRange("a", "b"), 6)));
    }

    @Test
    void shouldKeepLeasesOverARestart() {
        start(1);
        Member node = cluster.leader();
        grant(node, 7, 3);
        put(node, "a", 7);
        cluster.rounds(1000);
        node.killAndStart();
        node = cluster.leader();
        assertEquals(3, timeToLive(node, 7));
        cluster.rounds(3300);
        assertEquals("none", node.getNow("a", false));
    }

    @Test
    @Tag("slow")
    void shouldCheckpointTheRemainingTtlOfALongLeaseForTheNextLeader() {
        start(3);
        Member first = cluster.leader();
        grant(first, 7, 600);
        grant(first, 8, 600);
        skip(301);
        cluster.rounds(1200); // checkpointed in a batch within a second
        assertTrue(remaining(first, 7) <= 300, "left: " + remaining(first, 7));
        assertEquals(600, keepAlive(first, 8));
        assertEquals(600, remaining(first, 8), "the renewal is in the log before it is answered");
        first.kill();
        Member second = cluster.leader();
        long left = timeToLive(second, 7);
        assertTrue(left >= 298 && left <= 300, "left: " + left);
        assertEquals(600, timeToLive(second, 8));
    }

    @Test
    void shouldRenewThousandsOfCheckpointedLeasesAtOnce() {
        start(1);
        Member node = cluster.leader();
        node.leaseCheckpointMs = 2000;
        node.restart();
        cluster.untilReady(node);
        int count = 3000;
        for (int i = 1; i <= count; i++) {
            node.send(buffer, codec.leaseGrant(i, 30).withId(1));
        }
        for (int i = 1; i <= count; i++) {
            assertFalse(isError(node.answerFrame()));
        }
        cluster.until("all are checkpointed", () -> remaining(node, 1) < 30 && remaining(node, count) < 30);
        for (int i = 1; i <= count; i++) {
            sendKeepAlive(node, i);
        }
        for (int i = 1; i <= count; i++) {
            assertEquals(30, receiveKeepAlive(node));
        }
    }

    /** Such a checkpoint would end a keep-alive's wait for its renewal, and a later one would then shorten the TTL. */
    @Test
    void shouldLogNoCheckpointThatRoundsUpToTheFullTtl() {
        start(1);
        Member node = cluster.leader();
        node.leaseCheckpointMs = 500;
        node.restart();
        cluster.untilReady(node);
        grant(node, 7, 3);
        cluster.rounds(700);
        long lastIndex = node.node.raft().lastIndex();

        assertEquals(3, keepAlive(node, 7));

        assertEquals(lastIndex + 1, node.node.raft().lastIndex(), "only the renewal is logged");
    }

    /** On a slow disk, such a checkpoint would void the leader's second attempt to expire the lease too. */
    @ParameterizedTest
    @ValueSource(ints = {500, 700, 1200, 1400, 1900, 2000, 2500})
    void shouldLogNoCheckpointAfterTheExpiry(int intervalMs) {
        start(1);
        Member node = cluster.leader();
        node.leaseCheckpointMs = intervalMs;
        node.restart();
        cluster.untilReady(node);
        grant(node, 7, 3);
        node.pauseFsync(5_000_000_000L);
        cluster.rounds(3100);
        long expiryIndex = node.node.raft().lastIndex();

        cluster.rounds(1500);

        assertEquals(expiryIndex, node.node.raft().lastIndex());
        cluster.rounds(600);
        assertEquals(-1, remaining(node, 7));
    }

    /** Advances that many seconds, in steps too short to count as pauses. */
    private void skip(int seconds) {
        for (int i = 0; i < seconds * 50; i++) {
            cluster.nowNs += 19_000_000;
            cluster.round();
        }
    }

    private static long remaining(Member member, long leaseId) {
        LeaseRecord record = new LeaseRecord();
        return member.machine().leases().find(leaseId, record) ? record.remaining() : -1;
    }

    @Test
    void shouldKeepServingWhileManyLeasesExpireTogether() {
        start(1);
        Member node = cluster.leader();
        for (int i = 1; i <= 2000; i++) {
            grant(node, i, 4);
        }
        long grantedAt = cluster.nowNs;
        cluster.until("all leases have expired", () -> node.machine().leases().count() == 0);
        assertTrue(
                cluster.nowNs - grantedAt < 4_500_000_000L, "took " + (cluster.nowNs - grantedAt) / 1_000_000 + " ms");
        assertEquals("ok", node.putNow("k", "v"));
    }

    @Test
    void shouldHoldAKeepAliveUntilAProposedExpiryIsDecided() {
        start(1);
        Member node = cluster.leader();
        grant(node, 7, 4);
        cluster.rounds(3500); // lets the start-up writes finish
        proposeExpiry(node);
        sendKeepAlive(node, 7);
        for (int i = 0; i < 1000; i++) {
            step(node);
        }
        assertNull(node.receiveFrame());
        assertEquals(1, node.machine().leases().count());
        assertEquals(0, receiveKeepAlive(node));
    }

    /** A leader whose disk hangs stays the leader and commits nothing. */
    @Test
    void shouldTimeOutAKeepAliveThatWaitsForAnExpiry() {
        start(1);
        Member node = cluster.leader();
        grant(node, 7, 4);
        cluster.rounds(3500);
        proposeExpiry(node);
        sendKeepAlive(node, 7);
        for (int i = 0; i < 8000; i++) {
            step(node);
        }
        byte[] answer = node.receiveFrame();
        assertNotNull(answer);
        assertEquals("etcdserver: request timed out", error(new UnsafeBuffer(answer)));
    }

    /** A follower never reads the leases, so it finds the damage only once it leads. */
    @Test
    @Tag("slow")
    void shouldInstallASnapshotWhenTheLeasesAreUnreadable() {
        start(3);
        cluster.expectsFences = true;
        Member leader = cluster.leader();
        int count = 2000;
        for (int i = 1; i <= count; i++) {
            grant(leader, i, ODD_TTL);
        }
        cluster.rounds(300);
        Member victim = cluster.follower();
        victim.node.store().checkpoint();
        victim.kill();
        damageLeases(victim);
        victim.start();
        cluster.untilReady(victim);
        for (int i = 0; !victim.node.isFenced(); i++) {
            assertTrue(i < 20, "the member never became the leader");
            cluster.leader().moveLeader(victim.id());
            cluster.rounds(10);
        }
        cluster.until("healed", () -> !victim.node.isFenced());
        assertEquals(count, victim.machine().leases().count());
        assertEquals("ok", cluster.leader().putNow("a", "1"));
    }

    private static void damageLeases(Member member) {
        UnsafeBuffer pages = new UnsafeBuffer(member.disk.bytes("pages"));
        int blockLength = 4096;
        for (int block = 4 * blockLength; block + blockLength <= pages.capacity(); block += blockLength) {
            for (int at = block; at < block + blockLength - Long.BYTES; at++) {
                if (pages.getLong(at, ByteOrder.LITTLE_ENDIAN) == ODD_TTL) {
                    member.disk.flipBit("pages", at, 3);
                    break;
                }
            }
        }
    }

    /** Runs the leader without an fsync, until the expiry is proposed and not committed. */
    private void proposeExpiry(Member leader) {
        long proposed = leader.node.raft().lastIndex() + 1;
        while (leader.node.raft().lastIndex() < proposed) {
            step(leader);
        }
    }

    private void step(Member member) {
        cluster.nowNs += 1_000_000;
        member.node.nodeAgent().doWork();
    }

    private void start(int count) {
        cluster = new SimCluster(count);
        cluster.leader();
    }

    /** The time to live that was granted, or the error. */
    private String grant(Member member, long leaseId, long ttl) {
        UnsafeBuffer reply = ask(member, codec.leaseGrant(leaseId, ttl).withId(1));
        return isError(reply)
                ? error(reply)
                : String.valueOf(new LeaseGrantReplyDecoder()
                        .wrapAndApplyHeader(reply, 0, replyHeader)
                        .ttl());
    }

    private String revoke(Member member, long leaseId) {
        UnsafeBuffer reply = ask(member, codec.leaseRevoke(leaseId).withId(1));
        return isError(reply)
                ? error(reply)
                : String.valueOf(new LeaseRevokeReplyDecoder()
                        .wrapAndApplyHeader(reply, 0, replyHeader)
                        .revision());
    }

    private long keepAlive(Member member, long leaseId) {
        sendKeepAlive(member, leaseId);
        return receiveKeepAlive(member);
    }

    private void sendKeepAlive(Member member, long leaseId) {
        member.send(buffer, codec.leaseKeepAlive(leaseId).withId(1));
    }

    private long receiveKeepAlive(Member member) {
        UnsafeBuffer reply = member.answerFrame();
        assertFalse(isError(reply), () -> error(reply));
        return new LeaseKeepAliveReplyDecoder()
                .wrapAndApplyHeader(reply, 0, replyHeader)
                .ttl();
    }

    private long timeToLive(Member member, long leaseId) {
        UnsafeBuffer reply = ask(member, codec.leaseTimeToLive(leaseId, false).withId(1));
        assertFalse(isError(reply), () -> error(reply));
        return new LeaseTimeToLiveReplyDecoder()
                .wrapAndApplyHeader(reply, 0, replyHeader)
                .ttl();
    }

    private void put(Member member, String key, long leaseId) {
        assertFalse(isError(ask(member, codec.encode(Request.put(key, "v", leaseId), 1))));
    }

    private UnsafeBuffer ask(Member member, int length) {
        member.send(buffer, length);
        return member.answerFrame();
    }

    private boolean isError(UnsafeBuffer reply) {
        return replyHeader.wrap(reply, 0).templateId() == ErrorReplyDecoder.TEMPLATE_ID;
    }

    private String error(UnsafeBuffer reply) {
        return new ErrorReplyDecoder().wrapAndApplyHeader(reply, 0, replyHeader).text();
    }
}
