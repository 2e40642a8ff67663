package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.MembershipChange;
import io.stele.node.SimCluster.Member;
import io.stele.node.watch.Received;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MemberProblem;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.StatusReplyDecoder;
import io.stele.protocol.codec.WatchCreateRequestEncoder;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.Superblock;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read replica serves as a follower does, says when it is behind, and holds up no voter. */
@Tag("slow")
final class ReplicaTest {
    private static final String BEHIND = ApiError.REPLICA_BEHIND.text();

    /** Separates some members from the rest, or only delays the entries that are sent to them. */
    private static final class Network implements SimPeerFaults {
        private final Set<Long> apart = new HashSet<>();
        private final Set<Long> mute = new HashSet<>();
        private boolean passesHeartbeats;
        private long bulkDelayNs = -1;

        /** The only member that gets frames from the mute ones. */
        private long hearsMute;

        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            if (mute.contains(from) && to != hearsMute) {
                return -1;
            }
            if (apart.contains(from) == apart.contains(to) || (passesHeartbeats && streamKind == StreamKind.URGENT)) {
                return 0;
            }
            return bulkDelayNs;
        }
    }

    private final Network network = new Network();

    @AutoClose
    private SimCluster cluster;

    @Test
    void shouldServeEveryRequestAndStayALearner() {
        cluster = new SimCluster(3, network);
        Member replica = addReplica("r1");
        SimClient watch = watch(replica);

        assertEquals("ok", replica.putNow("k", "through the replica"));
        assertEquals("ok", cluster.leader().putNow("k", "at the leader"));
        assertEquals("at the leader", replica.getNow("k", false));
        cluster.rounds(10_000);
        assertEquals(2, take(watch).eventCount);
        assertEquals(MemberProblem.NONE, status(replica).problem());
        assertEquals(1, status(replica).replica());
        assertTrue(cluster.leader().node.raft().membership().isLearner(replica.id()));

        replica.restart();
        untilCurrent(replica);
        assertEquals("at the leader", replica.getNow("k", false));
    }

    @Test
    void shouldLeaveOrdinaryLearnersAndTheirPlacesAlone() {
        cluster = new SimCluster(3, network);
        Member replica = addReplica("r1");
        assertEquals("ok", replica.change(MemberOperation.ADD_LEARNER, 0, "http://l1:2380"));
        Member learner = cluster.join("l1", cluster.leader().idOf("l1"));
        cluster.untilReady(learner);
        assertEquals(ApiError.NOT_FOR_LEARNER.text(), learner.getNow("k", false));

        for (int i = 2; i <= 17; i++) {
            assertEquals(
                    i <= 16 ? "ok" : ApiError.TOO_MANY_LEARNERS.text(),
                    cluster.leader().change(MemberOperation.ADD_REPLICA, 0, "http://r" + i + ":2380"));
        }
        assertEquals("ok", cluster.leader().change(MemberOperation.PROMOTE, learner.id(), ""));
    }

    @Test
    void shouldBeReplacedByAReplicaAndPromotedOnRequest() {
        cluster = new SimCluster(3, network);
        Member first = addReplica("r1");
        first.kill();
        Member leader = cluster.leader();
        assertEquals("ok", leader.change(MemberOperation.REPLACE, first.host.memberId(), "http://r2:2380"));
        Member second = cluster.join("r2", leader.idOf("r2"));
        untilCurrent(second);

        assertEquals("ok", second.change(MemberOperation.PROMOTE, second.id(), ""));
        cluster.untilCaughtUp(second, leader);
        assertEquals(4, second.machine().members().membership().voterCount());
        assertEquals(0, second.machine().members().replicaCount());
        assertEquals(leader.machine().digestLow(), second.machine().digestLow());
    }

    /** A replica that hears every heartbeat can still be far behind. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndWatchesAndServeOnlyStaleReadsWhileBehind(boolean passesHeartbeats) {
        cluster = new SimCluster(3, network);
        Member replica = addReplica("r1");
        assertEquals("ok", replica.putNow("k", "old"));
        SimClient watch = watch(replica);
        cluster.rounds(10);

        network.apart.add(replica.id());
        network.passesHeartbeats = passesHeartbeats;
        assertEquals("ok", cluster.leader().putNow("k", "new"));
        cluster.rounds(3_000);
        assertFalse(replica.node.isBehind(), "an election may take this long");
        cluster.rounds(2_100);

        assertEquals(ApiError.UNHEALTHY.text(), take(watch).watches.get(1L).reason);
        assertEquals(MemberProblem.REPLICA_BEHIND, status(replica).problem());
        assertEquals("old", replica.getNow("k", true));
        assertEquals(BEHIND, replica.getNow("k", false));
        assertEquals(BEHIND, replica.putNow("k", "refused"));
        SimClient refused = watch(replica);
        cluster.rounds(10);
        assertEquals(List.of(BEHIND), take(refused).errors);

        network.apart.clear();
        untilCurrent(replica);
        assertEquals("new", replica.getNow("k", false));
    }

    @Test
    void shouldKeepAWatchAcrossASnapshot() {
        cluster = new SimCluster(3, network);
        Member leader = cluster.leader();
        Member replica = addReplica("r1");
        SimClient watch = watch(replica);
        cluster.rounds(10);

        network.apart.add(replica.id());
        int putCount = 0;
        while (leader.node.log().firstIndex() <= replica.node.log().lastIndex() + 1) {
            assertTrue(++putCount < 1_000, "the leader keeps its log");
            assertEquals("ok", leader.putNow("k" + putCount, "v".repeat(10_000)));
        }
        network.apart.clear();
        assertEquals("ok", leader.putNow("k", "after"));
        assertEquals("after", replica.getNow("k", false));
        Received received = new Received();
        for (int round = 0; round < 2_000; round++) {
            cluster.round();
            take(watch, received);
        }
        assertEquals(putCount + 1, received.eventCount);
    }

    @Test
    void shouldCountForNoCommitAndNoRead() {
        cluster = new SimCluster(3, network);
        Member leader = cluster.leader();
        List<Member> replicas = List.of(addReplica("r1"), addReplica("r2"), addReplica("r3"));
        network.apart.add(leader.id());
        replicas.forEach(replica -> network.apart.add(replica.id()));
        long commitIndex = leader.node.raft().commitIndex();

        leader.put(1, "k", "without a quorum");
        assertNotEquals("none", replicas.get(0).getNow("k", false));
        assertEquals(commitIndex, leader.node.raft().commitIndex());
        assertEquals("ok", cluster.leader().putNow("k", "with one"));
    }

    /** It has no state, so it takes its quorum from the members that it was given. */
    @Test
    void shouldNotCountAReplicasAcknowledgementOfAJoiningVoter() {
        cluster = new SimCluster(1, network);
        Member leader = cluster.leader();
        List<Member> replicas = List.of(addReplica("r1"), addReplica("r2"));
        assertEquals("ok", leader.change(MemberOperation.ADD, 0, "http://v2:2380"));
        cluster.rounds(50);
        replicas.forEach(replica -> network.apart.add(replica.id()));
        network.apart.add(leader.idOf("v2"));
        Member voter = cluster.join("v2", leader.idOf("v2"));
        cluster.rounds(3_000);
        assertTrue(voter.node.superblock().incarnation() < Superblock.FIRST_VOTING_INCARNATION);

        network.apart.clear();
        cluster.untilReady(voter);
        assertEquals("ok", voter.putNow("k", "v"));
    }

    @Test
    void shouldRaiseTheLevelWithoutAReplicaThatIsOff() {
        cluster = new SimCluster(3, network, 0, member -> member.featureLevelMax = FeatureLevel.REPLICAS - 1);
        cluster.until("the lower level", () -> cluster.leader().machine().featureLevel() == FeatureLevel.REPLICAS - 1);
        assertTrue(cluster.leader()
                .change(MemberOperation.ADD_REPLICA, 0, "http://r1:2380")
                .startsWith(ApiError.FEATURE_LEVEL_TOO_LOW.text()));
        assertEquals("ok", cluster.leader().change(MemberOperation.ADD_LEARNER, 0, "http://l1:2380"));
        for (Member member : cluster.members) {
            member.featureLevelMax = FeatureLevel.CURRENT;
            member.restart();
        }
        Member leader = cluster.leader();
        cluster.rounds(5_000);
        assertEquals(FeatureLevel.REPLICAS - 1, leader.machine().featureLevel(), "an ordinary learner holds it back");

        // No later level exists yet, so the replica has to be there before the one that allows it.
        ExpandableArrayBuffer record = new ExpandableArrayBuffer();
        int length = new MemberRecord(99, "", List.of("http://r1:2380"), List.of())
                .withReplicaMark(true)
                .encode(record, 0);
        leader.node
                .raft()
                .proposeMembership(MembershipChange.addLearner(99)
                        .and(MembershipChange.Kind.REMOVE, leader.idOf("l1"))
                        .context(record, 0, length));
        cluster.until("the level has risen", () -> leader.machine().featureLevel() == FeatureLevel.CURRENT);
        assertTrue(leader.machine().members().isReplica(99));
    }

    @Test
    void shouldReleaseTheLogWhileASnapshotForAReplicaCrawls() {
        cluster = new SimCluster(3, network);
        Member leader = cluster.leader();
        String value = "v".repeat(10_000);
        for (int i = 0; i < 100; i++) {
            assertEquals("ok", leader.putNow("k" + i, value));
        }
        assertEquals("ok", leader.change(MemberOperation.ADD_REPLICA, 0, "http://r1:2380"));
        network.apart.add(leader.idOf("r1"));
        network.passesHeartbeats = true;
        network.bulkDelayNs = 0;
        Member replica = cluster.join("r1", leader.idOf("r1"));
        cluster.until(
                "the snapshot has begun",
                () -> !leader.node.counters().snapshots().active().isEmpty());
        network.bulkDelayNs = 10_000_000_000L;
        long snapshotIndex = leader.machine().appliedIndex();

        for (int i = 0; leader.node.log().firstIndex() <= snapshotIndex + 1; i++) {
            assertTrue(i < 1_000, "the WAL has " + leader.node.log().lengthInBytes() + " bytes");
            assertEquals("ok", leader.putNow("k", value));
            if (i % 20 == 0) {
                leader.ask(new Request.Compact(leader.machine().revision(), false));
            }
        }
        cluster.rounds(10);
        assertTrue(leader.node.counters().snapshots().active().isEmpty(), "the snapshot still pins its pages");

        network.apart.clear();
        untilCurrent(replica);
        assertEquals(value, replica.getNow("k99", false));
    }

    @Test
    void shouldRecoverWithoutAReplicaThatThenKeepsTheLostWrites() {
        cluster = new SimCluster(3, network);
        List<Member> voters = List.copyOf(cluster.members);
        Member replica = addReplica("r1");
        List<Runnable> restores = new ArrayList<>();
        for (Member voter : voters) {
            assertEquals("ok", cluster.leader().putNow("image", voter.name));
            cluster.rounds(20);
            var image = voter.host.image();
            restores.add(() -> voter.host.restore(image));
            voter.killAndStart();
            cluster.untilReady(voter);
            cluster.rounds(300);
        }
        assertEquals("ok", replica.putNow("lost", "yes"));
        cluster.rounds(20);
        voters.forEach(Member::kill);
        restores.forEach(Runnable::run);
        voters.forEach(Member::start);
        cluster.rounds(7_000);

        Member newest = voters.get(2);
        replica.stop();
        newest.recover(voters.subList(0, 2));
        voters.subList(0, 2).forEach(Member::follow);
        assertEquals("ok", cluster.leader().putNow("after", "yes"));

        replica.start();
        cluster.until("it is lost", replica.node::isLost);
        assertTrue(new String(replica.disk.bytes("pages"), StandardCharsets.ISO_8859_1).contains("lost"));
        assertEquals("none", cluster.leader().getNow("lost", false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldForceNoElectionWithAnOldOrEmptiedDisk(boolean isEmptied) {
        cluster = new SimCluster(3, network);
        List<Member> replicas = List.of(addReplica("r1"), addReplica("r2"));
        List<SimDisk> images = replicas.stream().map(this::oldImage).toList();
        Member leader = cluster.leader();
        long term = leader.node.raft().term();
        assertEquals("ok", leader.putNow("k", "later"));

        replicas.forEach(Member::kill);
        for (int i = 0; i < replicas.size(); i++) {
            replicas.get(i).host.restore(isEmptied ? new SimDisk() : images.get(i));
            replicas.get(i).start();
        }
        for (Member replica : replicas) {
            untilCurrent(replica);
            assertEquals("later", replica.getNow("k", false));
            cluster.until("the floor has ended", () -> replica.node.superblock().voteFloorTerm() == 0);
        }
        assertEquals(
                "ok", leader.change(MemberOperation.PROMOTE, replicas.get(0).id(), ""));
        cluster.rounds(3_000);
        assertEquals(term, cluster.leader().node.raft().term());
    }

    /** The followers have the promotion in their logs, and cannot know whether the leader has committed it. */
    @Test
    void shouldAbstainOnADiskFromBeforeAPossiblePromotion() {
        cluster = new SimCluster(3, network);
        Member leader = cluster.leader();
        List<Member> followers = cluster.others(leader);
        Member replica = addReplica("r1");
        SimDisk image = oldImage(replica);
        long term = leader.node.raft().term();

        followers.forEach(follower -> network.mute.add(follower.id()));
        network.hearsMute = replica.id();
        leader.sendChange(1, MemberOperation.PROMOTE, replica.id(), "");
        cluster.until(
                "the followers have the promotion",
                () -> followers.stream().allMatch(each -> each.node.raft().isMembershipChangePending()));
        leader.kill();
        replica.kill();
        replica.host.restore(image);
        replica.start();
        cluster.rounds(3_000);
        assertEquals(term, replica.node.superblock().voteFloorTerm());

        network.mute.clear();
        leader.start();
        cluster.until("it votes", () -> replica.machine().members().membership().isVoter(replica.id()));
        assertTrue(replica.node.raft().term() > term + 60_000, "it may have voted in any recent term");
    }

    @Test
    void shouldCatchUpAfterAllVotersWereReplacedWhileItWasOff() {
        cluster = new SimCluster(3, network);
        List<Member> voters = List.copyOf(cluster.members);
        Member replica = addReplica("r1");
        replica.stop();
        for (Member old : voters) {
            String name = "new-" + old.name;
            long oldId = old.id();
            old.stop();
            cluster.rounds(500);
            Member leader = cluster.leader();
            assertEquals("ok", leader.change(MemberOperation.REPLACE, oldId, "http://" + name + ":2380"));
            Member added = cluster.join(name, leader.idOf(name));
            cluster.untilReady(added);
            cluster.until(
                    "it votes", () -> added.machine().members().membership().isVoter(added.id()));
        }
        assertEquals("ok", cluster.leader().putNow("k", "among new voters"));

        replica.start();
        untilCurrent(replica);
        assertEquals("among new voters", replica.getNow("k", false));
    }

    /** An image from before a start that the peers remember. */
    private SimDisk oldImage(Member replica) {
        SimDisk image = replica.host.image();
        replica.restart();
        untilCurrent(replica);
        cluster.rounds(300);
        return image;
    }

    private Member addReplica(String name) {
        Member leader = cluster.leader();
        assertEquals("ok", leader.change(MemberOperation.ADD_REPLICA, 0, "http://" + name + ":2380"));
        Member replica = cluster.join(name, leader.idOf(name));
        untilCurrent(replica);
        return replica;
    }

    private void untilCurrent(Member replica) {
        cluster.until(
                replica.name + " is current",
                () -> replica.machine().members().isReplica(replica.id()) && !replica.node.isBehind());
    }

    private StatusReplyDecoder status(Member member) {
        RequestCodec codec = new RequestCodec();
        SimClient probe = member.connect();
        probe.caller(Caller.PROBE);
        probe.send(codec.buffer(), 0, codec.status().withId(5));
        return new StatusReplyDecoder().wrapAndApplyHeader(cluster.next(probe), 0, new MessageHeaderDecoder());
    }

    static SimClient watch(Member member) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        WatchCreateRequestEncoder create =
                new WatchCreateRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        create.correlationId(1).watchId(1).startRevision(member.machine().revision() + 1);
        create.putKey(new byte[0], 0, 0).putRangeEnd(new byte[1], 0, 1);
        SimClient client = member.connect();
        client.send(buffer, 0, create.limit());
        return client;
    }

    static Received take(SimClient client) {
        return take(client, new Received());
    }

    private static Received take(SimClient client, Received received) {
        for (byte[] frame = client.receive(); frame != null; frame = client.receive()) {
            received.onFrame(new UnsafeBuffer(frame), 0, frame.length);
        }
        return received;
    }
}
