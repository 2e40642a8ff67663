package io.stele.node;

import static io.stele.machine.AuthRequests.blank;
import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.login;
import static io.stele.machine.AuthRequests.password;
import static io.stele.machine.AuthRequests.watch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.model.Request;
import io.stele.machine.request.Availability;
import io.stele.machine.request.RequestType;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.MemberOperation;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member serves no client until it has its state, and from then on never an earlier one. */
final class CatchUpTest {
    private static final String UNHEALTHY = ApiError.UNHEALTHY.text();
    private static final Caller ROOT = new Caller("", "root", "host:1", false);
    private static final int EARLIER_PUTS = 60;

    /** An apply of a put takes so long that a cycle holds few of them. */
    private static final long SLOW_APPLY_NS = 1_000_000;

    /** Cuts one member off. */
    private static final class Network implements SimPeerFaults {
        private long apart;

        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            return from == apart || to == apart ? -1 : 0;
        }
    }

    private final Network network = new Network();

    @AutoClose
    private SimCluster cluster;

    @ParameterizedTest
    @EnumSource(names = {"ADD", "ADD_LEARNER", "ADD_REPLICA"})
    void shouldReportOnlyItsStatusBeforeItsFirstSnapshot(MemberOperation addition) {
        cluster = new SimCluster(3, network);
        Member leader = writeHistory();
        assertEquals("ok", leader.change(addition, 0, "http://m4:2380"));
        network.apart = leader.idOf("m4");
        Member added = cluster.join("m4", network.apart);

        assertNotEquals("ok", added.putNow("k", "waits until it times out"));
        Set<RequestType> served = Set.of(RequestType.STATUS, RequestType.METRICS);
        for (RequestType type : RequestType.values()) {
            Availability.Source source = type.availability().source();
            boolean isOfClients = source == Availability.Source.CLIENT_PORT || source == Availability.Source.ANY_PORT;
            if (isOfClients && type != RequestType.CANCEL) { // which has no reply
                ApiError expected = served.contains(type) ? null : ApiError.UNHEALTHY;
                assertEquals(expected, ask(added, Caller.ANONYMOUS, blank(type)), type.name());
            }
        }
        assertEquals(UNHEALTHY, added.getNow("k", true));
        assertTrue(added.node.status().lacksState());

        network.apart = 0;
        cluster.untilReady(added);
        assertFalse(added.node.status().lacksState());
        assertEquals("v", added.getNow("k", true));
    }

    @Test
    void shouldLetAWriteWaitForAShortCatchUp() {
        cluster = new SimCluster(3, network);
        Member leader = writeHistory();
        assertEquals("ok", leader.change(MemberOperation.ADD, 0, "http://m4:2380"));
        Member added = cluster.join("m4", leader.idOf("m4"));

        assertEquals("ok", added.putNow("early", "write"));
        assertEquals("v", added.getNow("k", true));
    }

    /** The member is killed at seeded points of a catch-up from the log, and of the replays that follow it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void shouldNeverServeAnEarlyPartOfTheLog(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        cluster = new SimCluster(3, network);
        boolean isEmptied = seed % 2 == 0;
        Member late = cluster.members.get(2);
        if (isEmptied) {
            cluster.members.forEach(cluster::untilReady);
            cluster.rounds(100);
        }
        long lateId = late.id();
        late.kill();
        late.host.emptyDisk();
        writeHistory();
        late.updateNs = SLOW_APPLY_NS;

        late.start();
        assertEquals(UNHEALTHY, late.getNow("k", true));
        int target = 1 + random.nextInt(EARLIER_PUTS / 2);
        cluster.until("a part is applied", () -> late.machine().keyCount() >= target);
        assertTrue(late.machine().keyCount() < EARLIER_PUTS, "seed " + seed);
        late.stop();
        network.apart = lateId;
        late.start();
        assertTrue(late.machine().keyCount() >= target);
        cluster.rounds(random.nextInt(200));
        assertEquals(UNHEALTHY, late.getNow("k", true), "seed " + seed);

        network.apart = 0;
        cluster.until("it serves", () -> {
            String answer = late.getNow("k", true);
            assertNotEquals("none", answer, "seed " + seed);
            return answer.equals("v");
        });

        network.apart = lateId;
        for (int i = 0; i < 3; i++) {
            late.host.cutPower(random.nextLong());
            late.start();
            assertEquals("v", late.getNow("k", true), "without a quorum, seed " + seed);
        }
    }

    @Test
    void shouldServeNoAnonymousClientFromBeforeAuthenticationWasEnabled() {
        cluster = new SimCluster(3, network);
        Member late = cluster.members.get(2);
        long lateId = late.id();
        cluster.until("authentication is possible", () -> late.machine().featureLevel() >= FeatureLevel.AUTH);
        late.kill();
        late.host.emptyDisk();
        Member leader = writeHistory();
        for (DirectBuffer change : List.of(
                password(AuthChange.USER_ADD, "root", "secret"),
                change(AuthChange.USER_GRANT, "root", "root"),
                change(AuthChange.ENABLE, "", ""))) {
            assertNull(ask(leader, ROOT, change));
        }
        late.updateNs = SLOW_APPLY_NS;
        late.start();
        cluster.until("a part is applied", () -> late.machine().keyCount() > 0);
        late.stop();
        network.apart = lateId;
        late.start();
        assertFalse(late.machine().auth().isEnabled());

        DirectBuffer range = AuthRequests.of(new Request.Range("a", "z", 0, 0, 0, 0, 0, 0, 0, 0, false, false, true));
        for (DirectBuffer request :
                List.of(range, watch("", "\0"), blank(RequestType.SNAPSHOT), blank(RequestType.DIAGNOSTICS))) {
            assertEquals(ApiError.UNHEALTHY, ask(late, Caller.ANONYMOUS, request));
        }
        network.apart = 0;
        cluster.untilReady(late);
        assertEquals(ApiError.USER_NAME_EMPTY, ask(late, Caller.ANONYMOUS, range));
        assertNull(ask(late, Caller.ANONYMOUS, login("root", "secret")));
    }

    @Test
    void shouldKeepWritesInOrderUntilANewClusterHasALeader() {
        cluster = new SimCluster(3, network);
        for (Member member : cluster.members) {
            member.put(1, member.name, "first");
            member.put(2, member.name, "second");
        }
        assertNull(ask(cluster.members.get(0), Caller.ANONYMOUS, blank(RequestType.DIAGNOSTICS)));
        for (Member member : cluster.members) {
            assertEquals(List.of("ok", "ok"), List.of(member.answer(), member.answer()));
            assertEquals("second", member.getNow(member.name, true));
        }
    }

    @Test
    void shouldLetAReadWaitForTheReplayOfASoleVoter() {
        cluster = new SimCluster(1, network);
        Member member = writeHistory();
        member.killAndStart();
        assertTrue(member.machine().keyCount() < EARLIER_PUTS);
        assertEquals("v", member.getNow("k", true));
    }

    /** Writes the key {@code k} after many others, and returns the leader. */
    private Member writeHistory() {
        Member leader = cluster.leader();
        for (int i = 0; i < EARLIER_PUTS; i++) {
            assertEquals("ok", leader.putNow("early" + i, "v"));
        }
        assertEquals("ok", leader.putNow("k", "v"));
        return leader;
    }

    private ApiError ask(Member member, Caller caller, DirectBuffer request) {
        SimClient client = member.connect().caller(caller);
        client.send(request, 0, request.capacity());
        return AuthRequests.error(cluster.next(client));
    }
}
