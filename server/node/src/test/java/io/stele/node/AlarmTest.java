package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.StatusReplyDecoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quotas and operators raise alarms, and all members refuse the same requests until an alarm is disarmed. */
final class AlarmTest {
    private static final String NO_SPACE = "etcdserver: mvcc: database space exceeded";
    private static final String CORRUPT = "etcdserver: corrupt cluster";
    private static final long QUOTA = 512 * 1024;

    private final RequestCodec codec = new RequestCodec();
    private final MutableDirectBuffer buffer = codec.buffer();

    @AutoClose
    private SimCluster cluster;

    @Test
    void shouldRefuseWritesOnAllMembersUntilSpaceIsFreedAndTheAlarmIsDisarmed() {
        cluster = new SimCluster(3, SimPeerFaults.FAIR, QUOTA);
        Member leader = cluster.leader();
        String answer = fill(leader);
        assertEquals(NO_SPACE, answer);
        cluster.until("raised everywhere", () -> cluster.members.stream().allMatch(m -> isRaised(m, 1)));
        for (Member member : cluster.members) {
            assertEquals(NO_SPACE, member.putNow("more", ""));
            assertEquals(NO_SPACE, ask(member, grant()));
            assertTrue(errors(member).contains("alarm:NOSPACE"), errors(member));
        }
        assertEquals("ok", ask(cluster.follower(), deleteAll()));
        assertEquals("ok", ask(leader, compact(leader.machine().revision())));
        cluster.until("freed", () -> leader.node.store().spaceUsed() < QUOTA / 2);
        assertEquals(NO_SPACE, leader.putNow("more", ""), "only an operator disarms the alarm");
        for (AlarmTable.Alarm alarm : leader.machine().alarms().alarms()) {
            assertEquals("ok", ask(cluster.follower(), alarm(AlarmAction.DISARM, alarm.alarm(), alarm.memberId())));
        }
        assertEquals("ok", leader.putNow("more", ""));
        cluster.until("disarmed everywhere", () -> cluster.members.stream().noneMatch(m -> isRaised(m, 1)));
        assertEquals("", errors(leader));
    }

    @Test
    void shouldRefuseAWriteThatExceedsOnlyTheFollowersQuota() {
        cluster = new SimCluster(3);
        Member leader = cluster.leader();
        Member follower = cluster.follower();
        cluster.quotaBytes = 1;
        follower.restart();
        cluster.untilReady(follower);
        assertEquals(NO_SPACE, follower.putNow("k", "v"));
        cluster.until("raised", () -> isRaised(leader, 1));
    }

    @Test
    @Tag("slow")
    void shouldAllowAuthChangesBeyondTheQuota() {
        cluster = new SimCluster(1, SimPeerFaults.FAIR, QUOTA);
        Member member = cluster.leader();
        String longKey = "k".repeat(2000);
        for (int i = 0; member.node.store().spaceUsed() <= QUOTA; i++) {
            assertEquals("ok", member.sendNow(AuthRequests.change(AuthChange.ROLE_ADD, "role" + i, "")));
            assertEquals("ok", member.sendNow(AuthRequests.grant("role" + i, PermissionType.READ, longKey, "")));
        }
        assertEquals("ok", member.sendNow(AuthRequests.change(AuthChange.ROLE_ADD, "one-more", "")));
    }

    @Test
    void shouldKeepAlarmsOverARestart() {
        cluster = new SimCluster(1);
        Member member = cluster.leader();
        assertEquals("ok", ask(member, alarm(AlarmAction.ACTIVATE, AlarmTable.NO_SPACE, 7)));
        long low = member.machine().digestLow();
        member.killAndStart();
        assertEquals(NO_SPACE, cluster.leader().putNow("a", "1"));
        assertEquals(low, member.machine().digestLow());
        assertEquals("ok", ask(member, alarm(AlarmAction.DISARM, AlarmTable.NO_SPACE, 7)));
        assertEquals("ok", member.putNow("a", "1"));
        assertNotEquals(low, member.machine().digestLow());
    }

    @Test
    void shouldChangeNothingWhileThereIsACorruptAlarm() {
        cluster = new SimCluster(1);
        Member member = cluster.leader();
        assertEquals("ok", member.putNow("a", "1"));
        assertEquals("ok", ask(member, alarm(AlarmAction.ACTIVATE, AlarmTable.CORRUPT, member.id())));
        assertEquals(CORRUPT, member.putNow("a", "2"));
        assertEquals(CORRUPT, ask(member, deleteAll()));
        assertEquals(CORRUPT, ask(member, grant()));
        assertEquals(CORRUPT, ask(member, compact(2)));
        assertEquals("1", member.getNow("a", false));
        cluster.rounds(3000);
        assertTrue(isRaised(member, AlarmTable.CORRUPT), "only an operator disarms the alarm");
        assertEquals("ok", ask(member, alarm(AlarmAction.DISARM, AlarmTable.CORRUPT, member.id())));
        assertEquals("ok", member.putNow("a", "2"));
    }

    @Test
    @Tag("slow")
    void shouldReportANearlyFullDiskInItsStatusWithoutRaisingAnAlarm() {
        cluster = new SimCluster(3);
        cluster.reserveBytes = 1024 * 1024;
        Member member = cluster.follower();
        member.restart();
        cluster.untilReady(member);
        member.host.fillDisk(512 * 1024);
        cluster.until("nearly full", member.node::isOutOfSpace);
        assertTrue(errors(member).startsWith("NOSPACE: the disk of this member"), errors(member));
        cluster.rounds(1000);
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        member.host.freeDisk();
        cluster.until("space is available", () -> !member.node.isOutOfSpace());
        assertEquals("", errors(member));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldEndAPausedReaderBeforeItFillsTheDisk(boolean isSnapshot) {
        cluster = new SimCluster(1);
        cluster.reserveBytes = 4 << 20;
        cluster.leader().restart();
        Member member = cluster.leader();
        String value = "v".repeat(40_000);
        for (int i = 0; i < 50; i++) {
            assertEquals("ok", member.putNow("key" + i, value));
        }
        member.host.fillDisk((isSnapshot ? 9 : 12) << 20); // a snapshot holds only 2 MB
        RequestCodec codec = new RequestCodec();
        int length = isSnapshot ? codec.snapshot().withId(1) : codec.encode(Request.range("key", "kez"), 1);
        member.connect().send(codec.buffer(), 0, length);

        for (int i = 0; i < 400; i++) {
            assertEquals("ok", member.putNow("key" + i % 50, value), "put " + i);
            member.ask(new Request.Compact(member.machine().revision()));
            cluster.rounds(50);
        }
        assertEquals(0, member.node.nodeAgent().openScanCount());
    }

    private String fill(Member member) {
        String answer = "ok";
        String value = "x".repeat(4000);
        for (int i = 0; i < 1000 && answer.equals("ok"); i++) {
            answer = member.putNow("key" + i, value);
        }
        long used = member.node.store().spaceUsed();
        assertTrue(used > QUOTA / 2 && used < 2 * QUOTA, "used: " + used);
        return answer;
    }

    private static boolean isRaised(Member member, int alarm) {
        return member.machine().alarms().isRaised(alarm);
    }

    private String ask(Member member, int length) {
        return member.sendNow(buffer, length);
    }

    private String errors(Member member) {
        member.send(buffer, codec.status().withId(5));
        UnsafeBuffer frame = member.answerFrame();
        StatusReplyDecoder reply = new StatusReplyDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder());
        reply.skipServerVersion();
        reply.skipStorageVersion();
        return reply.errors();
    }

    private int alarm(AlarmAction action, int alarm, long memberId) {
        return codec.alarm(action, memberId, alarm).withId(1);
    }

    private int grant() {
        return codec.leaseGrant(0, 100).withId(2);
    }

    private int compact(long revision) {
        return codec.compact(revision, false).withId(3);
    }

    private int deleteAll() {
        return codec.encode(Request.deleteRange("\0", "\0"), 4);
    }
}
