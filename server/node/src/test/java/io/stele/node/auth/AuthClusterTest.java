package io.stele.node.auth;

import static io.stele.machine.AuthRequests.blank;
import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.grant;
import static io.stele.machine.AuthRequests.login;
import static io.stele.machine.AuthRequests.password;
import static io.stele.machine.AuthRequests.revoke;
import static io.stele.machine.AuthRequests.watch;
import static io.stele.machine.AuthRequests.with;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.model.Reply;
import io.stele.machine.model.ReplyCodec;
import io.stele.machine.model.Request;
import io.stele.machine.request.RequestType;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.protocol.ApiError;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthenticateReplyDecoder;
import io.stele.protocol.codec.MemberChangeRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PermissionType;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Authentication in a simulated cluster: forwarding, lagging members, watches and the members' own requests. */
@Tag("slow")
class AuthClusterTest {
    private static final Caller ROOT = new Caller("", "root", "host:1", false);
    private static final DirectBuffer PUT = AuthRequests.of(Request.put("k", "v"));
    private static final DirectBuffer GET = AuthRequests.of(Request.get("k"));

    @AutoClose
    private SimCluster cluster = new SimCluster(3);

    private Member leader = cluster.leader();
    private Member follower = cluster.follower();

    @BeforeEach
    void enableAuth() {
        cluster.until("level 2", () -> follower.machine().featureLevel() >= FeatureLevel.AUTH);
        admin(
                password(AuthChange.USER_ADD, "root", "secret"),
                change(AuthChange.USER_GRANT, "root", "root"),
                password(AuthChange.USER_ADD, "u", "secret"),
                change(AuthChange.ROLE_ADD, "r", ""),
                grant("r", PermissionType.READWRITE, "k", ""),
                change(AuthChange.USER_GRANT, "u", "r"),
                change(AuthChange.ENABLE, "", ""));
    }

    @Test
    void shouldEnforceOnEveryMemberWithATokenFromAFollower() {
        Caller user = loginAt(follower);
        for (Member member : cluster.members) {
            for (DirectBuffer request :
                    List.of(PUT, GET, blank(RequestType.LEASE_KEEP_ALIVE), blank(RequestType.STATUS))) {
                assertNull(ask(member, user, request));
                assertEquals(ApiError.USER_NAME_EMPTY, ask(member, Caller.ANONYMOUS, request));
                assertEquals(ApiError.INVALID_AUTH_TOKEN, ask(member, ROOT.withToken(user.token() + "000"), request));
            }
            assertEquals(ApiError.PERMISSION_DENIED, ask(member, user, blank(RequestType.MEMBER_CHANGE)));
            assertEquals(ApiError.PERMISSION_DENIED, ask(member, user, blank(RequestType.SNAPSHOT)));
        }
    }

    @Test
    void shouldRevokeOnlyTheCallersTokenOnEveryMemberAndAlsoAfterACrash() {
        Caller user = loginAt(leader);
        Caller other = loginAt(leader);
        Caller forged = user.withToken("x".repeat(43) + other.token().substring(43));
        cluster.members.forEach(member -> assertNull(ask(member, user, GET)));
        assertEquals(ApiError.INVALID_AUTH_TOKEN, ask(follower, forged, blank(RequestType.LOGOUT)));
        assertNull(ask(follower, user, blank(RequestType.LOGOUT)));
        long revokedIndex = leader.machine().appliedIndex();
        for (Member member : cluster.members) {
            cluster.until("the revocation is applied", () -> member.machine().appliedIndex() >= revokedIndex);
            assertEquals(ApiError.INVALID_AUTH_TOKEN, ask(member, user, GET));
            assertNull(ask(member, other, GET));
        }

        cluster.members.forEach(Member::kill);
        follower.start();
        assertEquals(ApiError.NO_LEADER, ask(follower, user, blank(RequestType.STATUS)), "before the replay");
        assertEquals(ApiError.INVALID_AUTH_TOKEN, ask(follower, user, blank(RequestType.STATUS)));
    }

    @Test
    void shouldRefuseALogoutWhileAMemberCannotApplyIt() {
        cluster.close();
        cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, member -> member.featureLevelMax = FeatureLevel.LOGOUT - 1);
        leader = cluster.leader();
        follower = cluster.follower();
        enableAuth();
        Caller user = loginAt(follower);
        assertEquals(ApiError.FEATURE_LEVEL_TOO_LOW, ask(follower, user, blank(RequestType.LOGOUT)));
        assertNull(ask(follower, user, PUT));
    }

    @Test
    void shouldAcceptANewTokenAndANewGrantOnALaggingMemberInOrder() {
        follower.stop();
        admin(grant("r", PermissionType.WRITE, "new", ""));
        Caller user = loginAt(leader);
        follower.start();
        SimClient byToken = send(follower, user, PUT);
        SimClient byCertificate =
                send(follower, new Caller("", "u", "host:2", false), AuthRequests.of(Request.put("new", "v")), PUT);
        assertNull(AuthRequests.error(cluster.next(byToken)));
        assertNull(AuthRequests.error(cluster.next(byCertificate)));
        assertNull(AuthRequests.error(cluster.next(byCertificate)));
        assertTrue(modRevision("new") < modRevision("k"));
    }

    @Test
    void shouldKeepThePrincipalWhileMembersReplayFromLevelOne() {
        cluster.close();
        cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, member -> member.featureLevelMax = FeatureLevel.BASE);
        assertEquals("ok", cluster.leader().putNow("old", "data"));
        cluster.rounds(100);
        cluster.members.forEach(Member::stop);
        for (Member member : cluster.members) {
            member.featureLevelMax = FeatureLevel.CURRENT;
            member.start();
        }
        leader = cluster.leader();
        follower = cluster.follower();
        enableAuth();

        cluster.members.forEach(Member::kill);
        cluster.members.forEach(Member::start);
        assertEquals(FeatureLevel.BASE, follower.machine().featureLevel());
        List<SimClient> clients =
                cluster.members.stream().map(member -> send(member, ROOT, PUT)).toList();
        for (SimClient client : clients) {
            assertNull(AuthRequests.error(cluster.next(client)));
        }
    }

    @Test
    void shouldDenyARevokedUserOnALaggingMember() {
        Caller user = loginAt(follower);
        assertNull(ask(follower, user, GET));
        follower.pausedUntilNs = Long.MAX_VALUE;
        admin(revoke("r", "k", ""));
        SimClient client = send(follower, user, GET, PUT);
        follower.pausedUntilNs = 0;
        assertEquals(ApiError.PERMISSION_DENIED, AuthRequests.error(cluster.next(client)));
        assertEquals(ApiError.PERMISSION_DENIED, AuthRequests.error(cluster.next(client)));
    }

    @Test
    void shouldEndTheWatchesOfTheOldPassword() {
        SimClient byToken = send(follower, loginAt(leader), watch("k", ""));
        SimClient byCertificate = send(follower, new Caller("", "u", "host:2", false), watch("k", ""));
        assertEquals(WatchCreatedReplyDecoder.TEMPLATE_ID, RequestFrame.templateId(cluster.next(byToken), 0));
        assertEquals(WatchCreatedReplyDecoder.TEMPLATE_ID, RequestFrame.templateId(cluster.next(byCertificate), 0));
        admin(password(AuthChange.USER_PASSWORD, "u", "other"), PUT);
        assertEquals(ApiError.AUTH_OLD_REVISION.text(), cancelReason(byToken));
        assertEquals(WatchEventsDecoder.TEMPLATE_ID, RequestFrame.templateId(cluster.next(byCertificate), 0));
    }

    @Test
    void shouldEnforceItsAuthChangesWithoutALeaderAfterACrash() {
        admin(PUT);
        Caller user = loginAt(leader);
        leader.restart();
        assertNull(ask(leader, ROOT, change(AuthChange.USER_DELETE, "u", "")));
        cluster.members.forEach(Member::kill);
        leader.start();
        assertEquals(ApiError.NO_LEADER, ask(leader, user, blank(RequestType.STATUS)), "before the replay");
        for (Caller caller : List.of(user, Caller.ANONYMOUS)) {
            ApiError denial = caller.equals(user) ? ApiError.INVALID_AUTH_TOKEN : ApiError.USER_NAME_EMPTY;
            for (RequestType type : List.of(RequestType.SNAPSHOT, RequestType.STATUS, RequestType.ACCESS_CHECK)) {
                assertEquals(denial, ask(leader, caller, blank(type)));
            }
            assertEquals(denial, ask(leader, caller, watch("k", "")));
        }
        assertNull(ask(leader, ROOT, blank(RequestType.STATUS)));
        assertNull(ask(leader, Caller.PROBE, blank(RequestType.STATUS)));
        cluster.others(leader).forEach(Member::start);
        assertEquals(ApiError.INVALID_AUTH_TOKEN, ask(leader, user, GET));
        assertNull(ask(leader, ROOT, blank(RequestType.STATUS)));
    }

    @Test
    void shouldServeAloneAfterACrashIfOnlyKeysHaveChanged() {
        Caller user = loginAt(leader);
        leader.restart();
        admin(PUT);
        cluster.members.forEach(Member::kill);
        leader.start();
        assertNull(ask(leader, user, blank(RequestType.STATUS)));
    }

    @Test
    void shouldAcknowledgeAnAuthChangeOnlyWhenTheMemberEnforcesIt() {
        follower.pauseFsync(TimeUnit.MILLISECONDS.toNanos(100));
        assertNull(ask(follower, ROOT, change(AuthChange.USER_DELETE, "u", "")));
        assertNull(follower.machine().auth().user("u".getBytes(UTF_8)));
    }

    @Test
    void shouldEndAWatchOnRevocation() {
        SimClient watcher = send(follower, loginAt(leader), watch("k", ""));
        assertEquals(WatchCreatedReplyDecoder.TEMPLATE_ID, RequestFrame.templateId(cluster.next(watcher), 0));
        admin(password(AuthChange.USER_PASSWORD, "root", "other"), PUT);
        assertEquals(WatchEventsDecoder.TEMPLATE_ID, RequestFrame.templateId(cluster.next(watcher), 0));
        send(leader, ROOT, revoke("r", "k", ""), PUT);
        assertEquals(ApiError.PERMISSION_DENIED.text(), cancelReason(watcher));
        cluster.rounds(20);
        assertNull(watcher.receive());
    }

    @Test
    void shouldEndAnonymousWatchesWhenAuthenticationIsEnabled() {
        admin(change(AuthChange.DISABLE, "", ""));
        SimClient anonymous = send(follower, Caller.ANONYMOUS, watch("k", ""));
        SimClient certified = send(follower, ROOT, watch("", "\0"));
        assertNull(AuthRequests.error(cluster.next(anonymous)));
        assertNull(AuthRequests.error(cluster.next(certified)));
        admin(change(AuthChange.ENABLE, "", ""), PUT);
        assertEquals(ApiError.USER_NAME_EMPTY.text(), cancelReason(anonymous));
        assertEquals(WatchEventsDecoder.TEMPLATE_ID, RequestFrame.templateId(cluster.next(certified), 0));
    }

    @Test
    void shouldNotQueueALongInvalidToken() {
        Envelope request = new Envelope()
                .open(Origin.CLIENT, 1, GET, 0, GET.capacity(), 0)
                .from(ROOT.withToken("x".repeat(16_000)), 0);
        request.dropUnusedToken();
        assertTrue(request.caller().token().length() < 100);
        assertEquals(ApiError.INVALID_AUTH_TOKEN, ask(leader, request.caller(), GET));
    }

    @Test
    void shouldLogInUnderAlarms() {
        for (int alarm : new int[] {AlarmTable.NO_SPACE, AlarmTable.CORRUPT}) {
            UnsafeBuffer activate = with(blank(RequestType.ALARM), AlarmRequestDecoder.actionEncodingOffset(), 1);
            admin(with(activate, AlarmRequestDecoder.alarmEncodingOffset(), alarm));
            cluster.rounds(20);
            assertNull(ask(follower, loginAt(follower), blank(RequestType.ALARM)));
        }
    }

    @Test
    void shouldExpireLeasesAndLetANewMemberPublishItself() {
        Caller user = loginAt(leader);
        admin(AuthRequests.of(new Request.LeaseGrant(1, 2)), AuthRequests.of(Request.put("leased", "v", 1)));
        cluster.until("the lease expires", () -> leader.machine().keyCount() == 0);
        UnsafeBuffer add = AuthRequests.message(
                MemberChangeRequestDecoder.TEMPLATE_ID,
                MemberChangeRequestDecoder.BLOCK_LENGTH,
                "",
                "http://m4:2380",
                "");
        assertNull(ask(follower, ROOT, with(add, MemberChangeRequestDecoder.operationEncodingOffset(), 2)));
        Member learner = cluster.join("m4", leader.idOf("m4"));
        SimClient early = send(learner, Caller.ANONYMOUS, blank(RequestType.DIAGNOSTICS), watch("", "\0"));
        assertEquals(ApiError.UNHEALTHY, AuthRequests.error(cluster.next(early)), "the new member has no state yet");
        assertEquals(ApiError.UNHEALTHY, AuthRequests.error(cluster.next(early)));
        cluster.until(
                "the new member has published its name",
                () -> leader.machine().members().member(learner.id()).name().equals("m4"));
        assertNull(ask(learner, user, blank(RequestType.STATUS)));
        assertEquals(ApiError.USER_NAME_EMPTY, ask(learner, Caller.ANONYMOUS, blank(RequestType.STATUS)));
    }

    private long modRevision(String key) {
        DirectBuffer reply = cluster.next(send(leader, ROOT, AuthRequests.of(Request.get(key))));
        return ((Reply.Range) new ReplyCodec().decode(reply, 0, reply.capacity()))
                .pairs()
                .get(0)
                .mod();
    }

    private String cancelReason(SimClient watcher) {
        return new WatchCanceledReplyDecoder()
                .wrapAndApplyHeader(cluster.next(watcher), 0, new MessageHeaderDecoder())
                .reason();
    }

    private Caller loginAt(Member member) {
        DirectBuffer reply = cluster.next(send(member, Caller.ANONYMOUS, login("u", "secret")));
        assertNull(AuthRequests.error(reply));
        return Caller.ANONYMOUS.withToken(new AuthenticateReplyDecoder()
                .wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder())
                .token());
    }

    private void admin(DirectBuffer... requests) {
        for (DirectBuffer request : requests) {
            assertNull(ask(leader, ROOT, request));
        }
    }

    private ApiError ask(Member member, Caller caller, DirectBuffer request) {
        return AuthRequests.error(cluster.next(send(member, caller, request)));
    }

    private static SimClient send(Member member, Caller caller, DirectBuffer... requests) {
        SimClient client = member.connect().caller(caller);
        for (DirectBuffer request : requests) {
            client.send(request, 0, request.capacity());
        }
        return client;
    }
}
