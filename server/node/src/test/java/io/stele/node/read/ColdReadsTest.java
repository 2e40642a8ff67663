package io.stele.node.read;

import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.grant;
import static io.stele.machine.AuthRequests.password;
import static io.stele.machine.AuthRequests.revoke;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.StatusReplyDecoder;
import io.stele.protocol.codec.StatusRequestEncoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests for uncached data, on members whose disk reads end only when the test lets them. */
final class ColdReadsTest {
    private static final String VALUE = "v".repeat(9000);
    private static final Caller ROOT = new Caller("", "root", "host:1", false);

    private final SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR);
    private final SimCluster.Member leader = cluster.leader();
    private final Queue<Runnable> reads = new ArrayDeque<>();

    @BeforeEach
    void fill() {
        cluster.until("extents", () -> leader.node.machine().featureLevel() >= FeatureLevel.VALUE_EXTENTS);
        for (int i = 0; i < 40; i++) {
            assertEquals("ok", leader.putNow("key" + i, VALUE));
        }
        leader.node.store().pin().close(); // writes the buffered values
        leader.node.readers(reads::add);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shouldServeAConnectionWhileOneOfItsReadsWaits() {
        evict(leader);
        leader.get(1, "key39", false);
        leader.put(2, "other", "1");
        endReadsUntil(() -> leader.receive() != null);
        endReadsUntil(() -> leader.receive() != null);

        leader.get(3, "key5", false);
        cluster.until("parked", () -> parkedCount() == 1);
        assertEquals("ok", leader.putNow("other", "2"));
        assertEquals("2", leader.getNow("other", false));

        endReadsUntil(() -> parkedCount() == 0);
        assertEquals(VALUE, leader.answer());
    }

    @Test
    void shouldAuthorizeAParkedReadAgain() {
        admin(
                password(AuthChange.USER_ADD, "root", "secret"),
                change(AuthChange.USER_GRANT, "root", "root"),
                password(AuthChange.USER_ADD, "u", "secret"),
                change(AuthChange.ROLE_ADD, "r", ""),
                grant("r", PermissionType.READ, "key5", ""),
                change(AuthChange.USER_GRANT, "u", "r"),
                change(AuthChange.ENABLE, "", ""));
        evict(leader);
        SimClient user = send(new Caller("", "u", "host:2", false), AuthRequests.of(Request.get("key5")));
        cluster.until("parked", () -> parkedCount() == 1);

        admin(revoke("r", "key5", ""));
        endReadsUntil(() -> parkedCount() == 0);

        assertEquals(ApiError.PERMISSION_DENIED, errorOf(user));
    }

    @Test
    void shouldRefuseReadsBeyondTheMemoryForParkedOnesAndForgetThoseOfAClosedConnection() {
        evict(leader);
        int keyLength = 30_000;
        SimClient client = leader.connect();
        DirectBuffer get = AuthRequests.of(Request.get("k".repeat(keyLength)));
        byte[] refusal = null;
        for (int sent = 0; refusal == null; sent++) {
            assertTrue(sent < 2 * ColdReads.BYTES_MAX / keyLength, "no read was refused");
            assertTrue(client.send(get, 0, get.capacity()));
            cluster.round();
            refusal = client.receive();
        }
        assertEquals(ApiError.TOO_MANY_REQUESTS, AuthRequests.error(new UnsafeBuffer(refusal)));
        assertTrue(parkedCount() > 0.9 * ColdReads.BYTES_MAX / keyLength, "" + parkedCount());

        client.cut();

        cluster.until("forgotten", () -> parkedCount() == 0);
    }

    @Test
    void shouldReadForAnEntryBeforeItIsCommittedAndApplyItAfterwards() {
        SimCluster.Member follower = cluster.follower();
        Queue<Runnable> followerReads = new ArrayDeque<>();
        follower.node.readers(followerReads::add);
        evict(leader);
        evict(follower);
        long applied = leader.node.machine().appliedIndex();
        cluster.members.forEach(member -> member.pauseFsync(20_000_000));

        leader.put(1, "key5", "new");
        cluster.until("both read", () -> !reads.isEmpty() && !followerReads.isEmpty());
        assertEquals(applied, leader.node.raft().commitIndex());

        cluster.rounds(200);
        assertTrue(leader.isLeader() && leader.node.raft().commitIndex() > applied);
        assertEquals(applied, leader.node.machine().appliedIndex());
        assertFalse(reads.isEmpty());
        endReadsUntil(() -> leader.node.machine().appliedIndex() > applied);
        assertEquals("ok", leader.answer());
    }

    @Test
    void shouldReportAHangingReadAndTransferLeadership() {
        evict(leader);
        leader.put(1, "key5", "new");
        cluster.rounds(1500);
        assertTrue(leader.isLeader());
        assertEquals("", statusErrors());
        cluster.rounds(1000);
        assertFalse(leader.isLeader());
        cluster.rounds(1000);
        assertTrue(
                statusErrors().matches("stele: cannot apply: entry \\d+ has waited 3 s for a read of the page file;.*"),
                statusErrors());
        assertEquals("ok", cluster.leader().putNow("other", "1"));

        endReadsUntil(() -> statusErrors().isEmpty());
        assertEquals("ok", leader.answer());
    }

    @Test
    @Tag("slow")
    void shouldReportThatTheDiskHangsAfterAMinute() {
        evict(leader);
        leader.put(1, "key5", "new");
        assertEquals("etcdserver: request timed out", leader.answer().replaceAll(",.*", ""));
        cluster.rounds(50_000);
        assertTrue(statusErrors().startsWith("stele: cannot apply: entry"), statusErrors());
        cluster.rounds(4_000);
        assertTrue(statusErrors().startsWith("stele: cannot apply: the disk hangs"), statusErrors());
        endReadsUntil(() -> statusErrors().isEmpty());
    }

    @Test
    void shouldDropTheDiskReadsOfAClientThatHasLeft() {
        evict(leader);
        SimClient client = send(Caller.ANONYMOUS, AuthRequests.of(Request.get("key5")));
        cluster.until("parked", () -> parkedCount() == 1);
        client.cut();
        cluster.until("forgotten", () -> parkedCount() == 0);
        reads.poll().run();
        cluster.rounds(5);
        assertTrue(reads.isEmpty() && !leader.node.store().pageCache().isReading());
    }

    private String statusErrors() {
        ExpandableArrayBuffer request = new ExpandableArrayBuffer();
        int length = new StatusRequestEncoder()
                .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
                .correlationId(1)
                .limit();
        SimClient client = send(Caller.ANONYMOUS, new UnsafeBuffer(request, 0, length));
        cluster.round();
        StatusReplyDecoder reply = new StatusReplyDecoder()
                .wrapAndApplyHeader(new UnsafeBuffer(client.receive()), 0, new MessageHeaderDecoder());
        reply.skipServerVersion();
        reply.skipStorageVersion();
        client.cut();
        return reply.errors();
    }

    @Test
    @Tag("slow")
    void shouldEndAParkedReadWhenASnapshotReplacesTheState() {
        leader.node.readers(Runnable::run);
        SimCluster.Member late = cluster.follower();
        cluster.rounds(20);
        late.stop();
        long lastIndex = leader.node.log().lastIndex();
        for (int i = 0; leader.node.log().firstIndex() <= lastIndex + 1; i++) {
            assertEquals("ok", leader.putNow("more" + i, VALUE));
        }
        late.start();
        late.node.readers(reads::add);
        late.disk.evict(1, 1);

        late.get(1, "key5", true);
        cluster.until("parked", () -> late.node.nodeAgent().parkedReadCount() == 1);

        assertEquals(ApiError.LEADER_CHANGED.text(), late.answer());
        assertTrue(late.node.machine().installedIndex() > lastIndex);
        reads.forEach(Runnable::run); // of the file that was replaced
        late.node.readers(Runnable::run);
        assertEquals(VALUE, late.getNow("key5", true));
    }

    private void evict(SimCluster.Member member) {
        cluster.rounds(20);
        member.disk.evict(1, 1);
        cluster.until("cold", () -> member.node.machine().isCold());
    }

    private void endReadsUntil(BooleanSupplier condition) {
        cluster.until("the reads have helped", () -> {
            while (!reads.isEmpty()) {
                reads.poll().run();
            }
            return condition.getAsBoolean();
        });
    }

    private int parkedCount() {
        return leader.node.nodeAgent().parkedReadCount();
    }

    private void admin(DirectBuffer... requests) {
        for (DirectBuffer request : requests) {
            assertNull(errorOf(send(ROOT, request)));
        }
    }

    private SimClient send(Caller caller, DirectBuffer request) {
        SimClient client = leader.connect().caller(caller);
        client.send(request, 0, request.capacity());
        return client;
    }

    private ApiError errorOf(SimClient client) {
        byte[][] frame = new byte[1][];
        cluster.until("a reply", () -> (frame[0] = client.receive()) != null);
        return AuthRequests.error(new UnsafeBuffer(frame[0]));
    }
}
