package io.stele.node;

import static io.stele.machine.AuthRequests.blank;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.MachineRestore;
import io.stele.machine.StateBootstrap;
import io.stele.machine.follow.FollowRecords;
import io.stele.machine.follow.FollowState;
import io.stele.machine.model.Request;
import io.stele.machine.record.AuthRecord;
import io.stele.machine.request.RequestType;
import io.stele.node.SimCluster.Member;
import io.stele.node.log.NodeIdentity;
import io.stele.node.snapshot.MemberDirectory;
import io.stele.protocol.ApiError;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.FollowAction;
import io.stele.protocol.codec.FollowRequestEncoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.settings.AutoCompaction;
import io.stele.settings.ClusterConfig;
import io.stele.storage.file.FileStore;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A cluster that follows etcd changes only as its mirror says, and serves no client until it has taken over. */
final class FollowEtcdTest {
    private static final String OK = "ok";
    private static final String FOLLOWS = ApiError.FOLLOWS_ETCD.text();
    private static final String OUT_OF_ORDER = ApiError.FOLLOW_OUT_OF_ORDER.text();
    private static final String INVALID = ApiError.FOLLOW_INVALID.text();
    private static final long LEASE = 7;

    @AutoClose
    private final SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, FollowEtcdTest::restore);

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private long correlationId;

    @Test
    void shouldRefuseClientsOnEveryMemberUntilItServes() {
        assertEquals(OK, changes(cluster.leader(), 2, put("k", 1, 2, 0)));
        for (Member member : cluster.members) {
            cluster.untilReady(member);
            assertEquals(OK, send(member, FollowAction.REPORT, 0));
            assertEquals("k", member.getNow("k", false)); // the mirror's own connection
            for (Request request : List.of(
                    Request.put("k", "v"),
                    Request.range("k", ""),
                    Request.delete("k"),
                    Request.txn(Request.delete("k")))) {
                assertEquals(ApiError.FOLLOWS_ETCD, asClient(member, AuthRequests.of(request)), request.toString());
            }
            for (RequestType type : List.of(
                    RequestType.WATCH_CREATE,
                    RequestType.LEASE_GRANT,
                    RequestType.LEASE_KEEP_ALIVE,
                    RequestType.LEASE_TIME_TO_LIVE,
                    RequestType.LEASE_LEASES,
                    RequestType.LEASE_REVOKE,
                    RequestType.COMPACT)) {
                assertEquals(ApiError.FOLLOWS_ETCD, asClient(member, blank(type)), type.name());
            }
            assertEquals(FOLLOWS, member.sendNow(AuthRequests.change(AuthChange.ROLE_ADD, "role", "")));
            assertEquals(FOLLOWS, member.putNow("k", "not even the mirror"));
            assertNull(asClient(member, blank(RequestType.STATUS)));
            assertTrue(member.node.status().followsEtcd());
        }

        assertEquals(OUT_OF_ORDER, send(cluster.follower(), FollowAction.SERVE, 3));
        assertEquals(OK, send(cluster.follower(), FollowAction.SERVE, 2));
        assertEquals(OK, changes(cluster.leader(), 3, put("late", 1, 3, 0)));
        assertEquals(2, cluster.leader().machine().revision());
        for (Member member : cluster.members) {
            cluster.until("it serves", () -> !member.node.status().followsEtcd());
            assertNull(asClient(member, AuthRequests.of(Request.put("k", "v"))));
        }
    }

    @Test
    void shouldNameTheEtcdWhoseTimelineItContinuesOnceItServes() {
        cluster.until("the level is raised", () -> cluster.leader().machine().featureLevel() == FeatureLevel.CURRENT);
        assertEquals(OK, changes(cluster.leader(), 2, put("k", 1, 2, 0)));
        assertEquals(OK, send(cluster.leader(), FollowAction.REPORT, 2, new byte[] {1, 2, 0, 0, 0, 0, 0, 0}));
        assertEquals(OK, send(cluster.leader(), FollowAction.REPORT, 0));
        cluster.members.forEach(member -> assertEquals(TimelineMark.PENDING, member.host.timeline()));

        assertEquals(OK, send(cluster.leader(), FollowAction.SERVE, 2));
        TimelineMark served = new TimelineMark(cluster.leader().host.timeline().timelineId(), 2, 0x201, false);
        assertTrue(served.timelineId() > 0);
        cluster.follower().killAndStart();
        for (Member member : cluster.members) {
            cluster.until("it names the timeline", () -> member.host.timeline().equals(served));
        }
    }

    @Test
    void shouldApplyEachRevisionOnceAndRefuseWhatDoesNotFit() {
        Member leader = cluster.leader();
        assertEquals(OK, changes(leader, 2, put("a", 1, 2, 0), put("b", 1, 2, 0)));
        assertEquals(OK, changes(leader, 2, put("a", 1, 2, 0), put("b", 1, 2, 0)));
        assertEquals(OUT_OF_ORDER, changes(leader, 4, put("a", 2, 2, 0)));
        String diverged = ApiError.FOLLOW_DIVERGED.text();
        assertEquals(diverged, changes(leader, 3, put("a", 3, 2, 0)));
        assertEquals(diverged, changes(leader, 3, put("a", 1, 3, 0)));
        assertEquals(diverged, changes(leader, 3, put("absent", 0, 0, 0)));
        assertEquals(INVALID, changes(leader, 3));
        assertEquals(INVALID, changes(leader, 3, put("a", 2, 2, 0), put("", 1, 3, 0)));
        assertEquals(INVALID, changes(leader, 3, put("a", 2, 2, 0), Arrays.copyOf(put("cut", 1, 3, 0), 35)));
        assertEquals(OK, send(leader, FollowAction.REPORT, 9));
        assertEquals(new FollowState(7, 1234), leader.machine().followState());

        assertEquals(OK, changes(leader, 3, put("b", 0, 0, 0), put("a", 2, 2, 0)));
        assertEquals(3, leader.machine().revision());
        assertEquals("none", leader.getNow("b", false));
    }

    @Test
    void shouldCompleteARevisionAfterPowerCutsAndOnAMemberThatGotASnapshot() {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        for (int i = 0; i < 1000; i++) {
            records.writeBytes(put("key" + i, 1, 2, LEASE));
        }
        byte[] first = Arrays.copyOf(records.toByteArray(), 30_001);
        byte[] last = Arrays.copyOfRange(records.toByteArray(), first.length, records.size());
        assertEquals(OUT_OF_ORDER, part(cluster.leader(), FollowAction.CHANGES, 2, 1, false, last));
        assertEquals(OK, part(cluster.leader(), FollowAction.CHANGES, 2, 0, true, first));

        cluster.members.forEach(member -> member.host.cutPower(1));
        cluster.members.forEach(Member::start);
        cluster.members.forEach(cluster::untilReady);
        cluster.rounds(200);
        assertEquals(OK, cluster.leader().change(MemberOperation.ADD, 0, "http://m4:2380"));
        Member added = cluster.join("m4", cluster.leader().idOf("m4"));
        cluster.untilReady(added);
        assertNotEquals(0, added.machine().installedIndex());
        assertEquals(FOLLOWS, added.getNow("key0", true));
        assertEquals(0, added.machine().keyCount());

        assertEquals(OK, part(added, FollowAction.CHANGES, 2, 1, false, last));
        for (Member member : cluster.members) {
            cluster.until("it has the revision", () -> member.machine().revision() == 2);
            assertEquals(1000, member.machine().keyCount());
        }
    }

    @Test
    void shouldExpireNoLeaseAndCompactNothingUntilItServes() {
        cluster.autoCompaction = new AutoCompaction(AutoCompaction.Mode.PERIODIC, TimeUnit.MILLISECONDS.toNanos(500));
        cluster.members.forEach(Member::restart);
        Member leader = cluster.leader();
        assertEquals(OK, changes(leader, 2, put("k", 1, 2, LEASE)));
        assertEquals(
                OK, send(leader, FollowAction.LEASES, 0, FollowRecords.lease(LEASE, 2), FollowRecords.lease(8, 2)));
        assertEquals(
                OK, send(leader, FollowAction.LEASES, 0, FollowRecords.lease(LEASE, 0), FollowRecords.lease(8, 0)));
        assertEquals(
                INVALID, send(leader, FollowAction.LEASES, 0, FollowRecords.lease(9, 2), FollowRecords.lease(0, 2)));
        cluster.rounds(3000);
        assertEquals(1, leader.machine().leases().count());
        assertEquals(2, leader.machine().revision());
        assertEquals(1, leader.machine().compactRevision());

        assertEquals(OK, send(leader, FollowAction.SERVE, 2));
        cluster.rounds(1900);
        assertEquals("k", leader.getNow("k", false));
        cluster.rounds(400);
        assertEquals("none", leader.getNow("k", false));
    }

    @Test
    void shouldReplaceUsersOnlyWithNewerOnes() {
        Member leader = cluster.leader();
        assertEquals(INVALID, send(leader, FollowAction.ACCESS, FollowRecords.accessNumber(5, true), user("other")));
        assertFalse(leader.machine().auth().isEnabled());
        assertEquals(OK, send(leader, FollowAction.ACCESS, FollowRecords.accessNumber(5, false), user("other")));
        assertEquals(OK, send(leader, FollowAction.ACCESS, FollowRecords.accessNumber(5, true), user("root")));
        assertEquals(ApiError.USER_NAME_EMPTY.text(), send(leader, FollowAction.SERVE, 1));

        leader.callAs(new Caller("", "root", "host:1", false));
        assertEquals(OK, send(leader, FollowAction.ACCESS, FollowRecords.accessNumber(5, false), user("other")));
        assertTrue(leader.machine().auth().isEnabled());
        assertNull(leader.machine().auth().user("other".getBytes(UTF_8)));
    }

    private static void restore(Member member) {
        ClusterConfig flags = member.host.flags(false);
        NodeIdentity identity = NodeIdentity.of(flags, member.name, 1);
        try (FileStore files = member.disk.mount();
                MemberDirectory directory = new MemberDirectory(files, Runnable::run)) {
            try (PageStore store = PageStore.open(files, new PageStoreContext().regionBytes(1024 * 1024))) {
                new StateBootstrap(store).finish(1, identity.initialMembers(flags));
                MachineRestore.followEtcd(store);
                store.checkpoint();
            }
            directory.complete(identity, StateBootstrap.LOG_INDEX, StateBootstrap.TERM, FeatureLevel.FOLLOW_ETCD);
        }
    }

    /** The value is the key. Version 0 deletes it. */
    private static byte[] put(String key, long version, long createRevision, long lease) {
        ByteBuffer bytes = ByteBuffer.wrap(key.getBytes(UTF_8));
        return FollowRecords.change(version, createRevision, lease, bytes, bytes);
    }

    private static byte[] user(String name) {
        AuthRecord.User user = new AuthRecord.User(true, new byte[0]);
        user.grant("root".getBytes(UTF_8));
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        FollowRecords.user(name.getBytes(UTF_8), user, records::writeBytes);
        return records.toByteArray();
    }

    private String changes(Member member, long revision, byte[]... records) {
        return send(member, FollowAction.CHANGES, revision, records);
    }

    private String send(Member member, FollowAction action, long number, byte[]... records) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Arrays.stream(records).forEach(all::writeBytes);
        return part(member, action, number, 0, false, all.toByteArray());
    }

    private String part(Member member, FollowAction action, long number, int part, boolean isPartial, byte[] bytes) {
        int length = new FollowRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(++correlationId)
                .sessionId(0)
                .sequence(0)
                .number(number)
                .timeMs(1234)
                .part(part)
                .partial((short) (isPartial ? 1 : 0))
                .action(action)
                .putRecords(bytes, 0, bytes.length)
                .limit();
        return member.sendNow(buffer, length);
    }

    /** On a connection that has sent no {@code FollowRequest}. */
    private ApiError asClient(Member member, DirectBuffer request) {
        SimClient client = member.connect();
        client.send(request, 0, request.capacity());
        return AuthRequests.error(cluster.next(client));
    }
}
