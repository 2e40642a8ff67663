package io.stele.node.read;

import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.grant;
import static io.stele.machine.AuthRequests.login;
import static io.stele.machine.AuthRequests.password;
import static io.stele.machine.AuthRequests.revoke;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.model.Reply;
import io.stele.machine.model.ReplyCodec;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.node.state.StateStore;
import io.stele.protocol.ApiError;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthenticateReplyDecoder;
import io.stele.protocol.codec.CancelRequestEncoder;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.ProbeReplyDecoder;
import io.stele.protocol.codec.ProbeRequestDecoder;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the I/O thread of a simulated member answers by itself, and what it leaves to the node. */
class HitReaderTest {
    private static final Caller ROOT = new Caller("", "root", "host:1", false);
    private static final DirectBuffer GET = AuthRequests.of(Request.get("k"));
    private static final DirectBuffer LOCAL_GET = AuthRequests.of(local("k"));

    @AutoClose
    private final SimCluster cluster = new SimCluster(3);

    private final Member leader = cluster.leader();
    private final Member follower = cluster.follower();

    @BeforeEach
    void fill() {
        admin(AuthRequests.of(Request.put("k", "v")), AuthRequests.of(Request.put("other", "w")));
        cluster.until("the level", () -> follower.machine().featureLevel() == FeatureLevel.CURRENT);
        cluster.rounds(20);
    }

    @Test
    void shouldGiveTheNodesReplyWithoutTheNode() {
        for (Member member : cluster.members) {
            for (DirectBuffer read : List.of(LOCAL_GET, AuthRequests.of(Request.txn(local("k"), local("other"))))) {
                DirectBuffer expected = cluster.next(send(member, ROOT, read));
                warm(member, ROOT, read);
                long before = hits(member);

                assertEquals(
                        expected,
                        new UnsafeBuffer(withoutNode(member, ROOT, read).receive()));
                assertEquals(before + 1, hits(member));
            }
        }
    }

    @Test
    void shouldAnswerALinearizableHitOnlyAfterItsReadIndex() {
        warm(follower, ROOT, LOCAL_GET);
        long before = hits(follower);

        assertEquals("new", getAfterMissing(Request.put("k", "new")));
        assertEquals(before, hits(follower), "the put has outdated the entry");

        assertEquals("new", getAfterMissing(Request.put("other", "v")));
        assertEquals(before + 1, hits(follower));
    }

    private String getAfterMissing(Request write) {
        follower.pausedUntilNs = Long.MAX_VALUE;
        admin(AuthRequests.of(write));
        SimClient client = withoutNode(follower, ROOT, GET);
        assertNull(client.receive());
        follower.pausedUntilNs = 0;
        return value(cluster.next(client));
    }

    @Test
    void shouldLeaveAWaitingReadToTheNodeWhenTheQuorumIsLost() {
        warm(leader, ROOT, LOCAL_GET);
        cluster.others(leader).forEach(Member::kill);

        ApiError error = ask(leader, ROOT, GET);

        assertEquals(ErrorCode.UNAVAILABLE, error.code());
    }

    @Test
    void shouldCancelAWaitingRead() {
        warm(leader, ROOT, LOCAL_GET);
        SimClient client = withoutNode(leader, ROOT, GET);
        UnsafeBuffer cancel = new UnsafeBuffer(new byte[64]);
        int length = new CancelRequestEncoder()
                .wrapAndApplyHeader(cancel, 0, new MessageHeaderEncoder())
                .correlationId(ReplySplitter.correlationId(GET, 0))
                .limit();

        client.send(cancel, 0, length);

        assertEquals(ApiError.CANCELLED, AuthRequests.error(cluster.next(client)));
    }

    @Test
    void shouldAnswerOnlyWhatTheUserMayRead() {
        Caller user = enableAuth();
        DirectBuffer both = AuthRequests.of(Request.txn(local("k"), local("other")));
        warm(follower, ROOT, both);
        warm(follower, user, LOCAL_GET);

        assertEquals(ApiError.PERMISSION_DENIED, ask(follower, user, AuthRequests.of(local("other"))));
        assertEquals(ApiError.PERMISSION_DENIED, ask(follower, user, both));
        assertEquals(ApiError.USER_NAME_EMPTY, ask(follower, user.withToken(""), LOCAL_GET));
    }

    static Stream<DirectBuffer> revocations() {
        return Stream.of(
                revoke("r", "k", ""),
                change(AuthChange.USER_REVOKE, "u", "r"),
                change(AuthChange.ROLE_DELETE, "r", ""),
                change(AuthChange.USER_DELETE, "u", ""),
                password(AuthChange.USER_PASSWORD, "u", "other"));
    }

    @ParameterizedTest
    @MethodSource("revocations")
    void shouldEndAPermitWithItsPermission(DirectBuffer revocation) {
        Caller user = enableAuth();
        warm(leader, user, LOCAL_GET);
        warm(follower, user, LOCAL_GET);
        follower.pausedUntilNs = Long.MAX_VALUE;

        admin(revocation);
        SimClient local = withoutNode(leader, user, LOCAL_GET);
        SimClient waiting = withoutNode(follower, user, GET);
        follower.pausedUntilNs = 0;

        assertNotNull(AuthRequests.error(cluster.next(local)));
        assertNotNull(AuthRequests.error(cluster.next(waiting)));
    }

    @Test
    void shouldEndAnAnonymousPermitWhenAuthenticationIsEnabled() {
        addUsers();
        warm(leader, Caller.ANONYMOUS, LOCAL_GET);

        admin(change(AuthChange.ENABLE, "", ""));

        assertEquals(ApiError.USER_NAME_EMPTY, ask(leader, Caller.ANONYMOUS, LOCAL_GET));
    }

    @Test
    void shouldKeepAPermitOnlyWhileTheNodeRenewsIt() {
        warm(follower, ROOT, LOCAL_GET);
        for (int i = 0; i < 20; i++) {
            cluster.rounds(100);
            assertNotNull(withoutNode(follower, ROOT, LOCAL_GET).receive());
        }

        follower.pausedUntilNs = Long.MAX_VALUE;
        cluster.rounds(2000);

        assertNull(withoutNode(follower, ROOT, LOCAL_GET).receive());
    }

    @Test
    void shouldAnswerEveryReadOfAFloodInBoundedMemory() {
        warm(leader, ROOT, LOCAL_GET);
        long before = hits(leader);
        List<SimClient> clients =
                Stream.generate(() -> send(leader, ROOT, GET)).limit(5000).toList();

        clients.forEach(client -> assertEquals("v", value(cluster.next(client))));

        long hits = hits(leader) - before;
        assertTrue(hits > 0 && hits < clients.size(), hits + " reads were held");
    }

    @Test
    void shouldNeitherAnswerNorConfirmOnceItIsFenced() {
        warm(follower, ROOT, LOCAL_GET);
        assertEquals(1, probe(follower).confirms());
        assertEquals(0, probe(follower).votersLength());
        assertEquals(3 * Long.BYTES, probe(leader).votersLength());

        cluster.expectsFences = true;
        ((StateStore) follower.node.state()).integrity().fence("a test");

        assertNull(withoutNode(follower, ROOT, LOCAL_GET).receive());
        assertEquals(0, probe(follower).confirms());
    }

    @Test
    void shouldNotKeepAReplacedStateInMemoryWhileItIsIdle() {
        warm(follower, ROOT, LOCAL_GET);
        StateStore state = (StateStore) follower.node.state();
        WeakReference<Object> replaced = new WeakReference<>(state.inspectPages());

        cluster.expectsFences = true;
        state.integrity().fence("a test");
        cluster.until("the repair", state::serves);
        admin(AuthRequests.of(Request.put("k", "new")));
        cluster.rounds(1000);
        System.gc();

        assertNull(replaced.get());
        warm(follower, ROOT, LOCAL_GET);
    }

    private static ProbeReplyDecoder probe(Member member) {
        DirectBuffer request = AuthRequests.message(ProbeRequestDecoder.TEMPLATE_ID, ProbeRequestDecoder.BLOCK_LENGTH);
        UnsafeBuffer reply = new UnsafeBuffer(withoutNode(member, ROOT, request).receive());
        return new ProbeReplyDecoder().wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder());
    }

    private void addUsers() {
        admin(
                password(AuthChange.USER_ADD, "root", "secret"),
                change(AuthChange.USER_GRANT, "root", "root"),
                password(AuthChange.USER_ADD, "u", "secret"),
                change(AuthChange.ROLE_ADD, "r", ""),
                grant("r", PermissionType.READ, "k", ""),
                change(AuthChange.USER_GRANT, "u", "r"));
    }

    /** Returns a user that may read one key. */
    private Caller enableAuth() {
        addUsers();
        admin(change(AuthChange.ENABLE, "", ""));
        DirectBuffer reply = cluster.next(send(follower, Caller.ANONYMOUS, login("u", "secret")));
        return Caller.ANONYMOUS.withToken(new AuthenticateReplyDecoder()
                .wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder())
                .token());
    }

    /** Reads until the I/O thread answers. */
    private void warm(Member member, Caller caller, DirectBuffer read) {
        cluster.until("a hit", () -> withoutNode(member, caller, read).receive() != null);
    }

    private long hits(Member member) {
        cluster.rounds(10); // a heartbeat interval, which has a tick
        return member.node.counters().ioThreadReadCount();
    }

    private void admin(DirectBuffer... requests) {
        for (DirectBuffer request : requests) {
            assertNull(ask(leader, ROOT, request));
        }
    }

    private ApiError ask(Member member, Caller caller, DirectBuffer request) {
        return AuthRequests.error(cluster.next(send(member, caller, request)));
    }

    private static SimClient withoutNode(Member member, Caller caller, DirectBuffer request) {
        SimClient client = send(member, caller, request);
        member.host.runIoThread();
        return client;
    }

    private static SimClient send(Member member, Caller caller, DirectBuffer request) {
        SimClient client = member.connect().caller(caller);
        client.send(request, 0, request.capacity());
        return client;
    }

    private static Request.Range local(String key) {
        return new Request.Range(key, "", 0, 0, 0, 0, 0, 0, 0, 0, false, false, true);
    }

    private static String value(DirectBuffer reply) {
        return ((Reply.Range) new ReplyCodec().decode(reply, 0, reply.capacity()))
                .pairs()
                .get(0)
                .value();
    }
}
