package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.node.SimCluster.Member;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.SupersededTimelines;
import io.stele.node.recovery.rules.TimelineFile;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.MetricsReplyDecoder;
import io.stele.protocol.codec.MetricsRequestEncoder;
import io.stele.storage.file.FileStore;
import io.stele.storage.wal.TimelineId;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The old members return after m1 has begun a new cluster without them. */
@Tag("slow")
final class LostMemberTest {
    /** A peer counts as silent, and is then queried twice. */
    private static final int QUERIED_ROUNDS = 7_000;

    @AutoClose
    private SimCluster cluster;

    @AutoClose
    private SimCluster elsewhere;

    private Member m1;
    private Member m2;
    private Member m3;
    private long cutOffId;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopForGoodWhicheverReleaseBeganTheCluster(boolean isLegacy) {
        begin();
        cluster.members.forEach(Member::kill);
        if (isLegacy) {
            cluster.members.forEach(member -> member.host.saveTimelineId(TimelineId.LEGACY));
        }
        recover(m1);
        m2.start();
        m3.start();
        awaitLost(m2, m3);
        assertEquals(2, refusedPeers(m1));

        m1.kill();
        long lastIndex = m2.node.raft().lastIndex();
        for (Member member : List.of(m2, m3)) {
            member.host.cutPower(1);
            member.start();
            assertTrue(member.node.isLost());
        }
        cluster.rounds(1_000);
        awaitLost(m2, m3);
        assertEquals(lastIndex, m2.node.raft().lastIndex());
        assertFalse(m2.node.raft().isLed());
    }

    @Test
    void shouldStopMembersThatKeptServingAndLetTheOperatorGoBack() {
        begin();
        cutOffId = m1.id();
        m1.kill();
        recover(m1);
        cluster.rounds(QUERIED_ROUNDS);
        assertEquals("ok", m2.putNow("owner", "old, later"));
        cutOffId = 0;
        awaitLost(m2, m3);

        m2.kill();
        recover(m2);
        m2.killAndStart();
        cluster.rounds(QUERIED_ROUNDS);
        assertEquals("old, later", m2.getNow("owner", false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLearnItFromAHostThatJoinedAgainAtALostAddress(boolean isLegacy) {
        begin();
        cluster.members.forEach(Member::kill);
        if (isLegacy) {
            cluster.members.forEach(member -> member.host.saveTimelineId(TimelineId.LEGACY));
        }
        recover(m1);
        Member joined = rejoin("m2");
        assertEquals(0, refusedPeers(m1) + refusedPeers(joined));
        m1.kill();
        joined.killAndStart();
        m3.start();
        awaitLost(m3);
        assertEquals(1, refusedPeers(joined));
        assertFalse(joined.node.isLost());
    }

    @Test
    void shouldExitOnlyOnceTheNewClusterHasAddedAMemberAtItsAddress() {
        recoverWithoutTheOthers();
        m2.start();
        m3.start();
        awaitLost(m2, m3);
        assertEquals("ok", m1.change(MemberOperation.ADD_LEARNER, 0, "http://m2:2380"));
        cluster.rounds(QUERIED_ROUNDS);
        assertTrue(m2.node.status().removed());
        assertFalse(m3.node.status().removed());
    }

    @Test
    void shouldLearnItFromAnotherLostMember() {
        recoverWithoutTheOthers();
        m2.start();
        awaitLost(m2);
        m1.kill();
        m3.start();
        awaitLost(m3);
    }

    @Test
    void shouldStopTheMembersOfBothTimelinesAfterTwoRecoveries() {
        recoverWithoutTheOthers();
        Member joined = rejoin("m2");
        m1.kill();
        joined.kill();
        recover(joined);
        m3.start();
        awaitLost(m3);
        m1.start();
        awaitLost(m1);
        assertEquals("ok", joined.putNow("owner", "third"));
    }

    @Test
    void shouldStopOnAFullDiskAndSaveThatLater() {
        recoverWithoutTheOthers();
        cutOffId = m1.id();
        cluster.ballastBytes = 0;
        m2.disk.lose("ballast");
        m2.start();
        cluster.rounds(100);
        m2.host.fillDisk(0);
        cutOffId = 0;
        awaitLost(m2);
        assertFalse(m2.disk.names().contains(TimelineFile.NAME));
        m2.host.freeDisk();
        cluster.rounds(2);
        m2.killAndStart();
        assertTrue(m2.node.isLost());
    }

    @Test
    void shouldLearnItAgainAfterDamage() {
        recoverWithoutTheOthers();
        m2.start();
        awaitLost(m2);
        m2.kill();
        m2.disk.flipBit(TimelineFile.NAME, 20, 0);
        m2.start();
        awaitLost(m2);
    }

    @Test
    void shouldStopForAnotherClusterOnlyIfItWasRestoredInAMembersPlace() {
        begin();
        MemberTimeline former = m1.node.timelineReport().member();
        m1.kill();
        elsewhere = new SimCluster(1);
        Member other = elsewhere.leader();
        leadAllQueriesTo(other);
        assertEquals("ok", m2.putNow("owner", "still"));
        assertEquals(1, refusedPeers(m2));

        other.stop();
        saveRecovery(other, former);
        other.start();
        awaitLost(m2, m3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"staging", "m3"})
    void shouldNotStopForACopyEvenIfAListedNameLeadsToIt(String address) {
        begin();
        elsewhere = new SimCluster(3);
        elsewhere.members.forEach(Member::kill);
        Member copy = elsewhere.members.get(0);
        copy.host.restore(m1.host.image());
        copy.peerHost = address;
        elsewhere.forcesNew = true;
        elsewhere.timelineQuery = cluster.timelineQuery;
        copy.start();
        assertEquals("ok", elsewhere.leader().putNow("owner", "staging"));
        elsewhere.rounds(QUERIED_ROUNDS);
        assertEquals(0, refusedPeers(m2));

        leadAllQueriesTo(copy);
        cluster.members.forEach(member -> assertEquals("old", member.getNow("owner", false)));
    }

    @Test
    void shouldIgnoreARecoveryThatCrashedBeforeItChangedTheTimelineId() {
        begin();
        MemberTimeline former = m1.node.timelineReport().member();
        cluster.members.forEach(Member::kill);
        saveRecovery(m1, former);
        cluster.members.forEach(Member::start);
        cluster.rounds(QUERIED_ROUNDS);
        cluster.members.forEach(member -> assertEquals("old", member.getNow("owner", false)));
    }

    private void begin() {
        SimPeerFaults faults = new SimPeerFaults() {
            @Override
            public boolean isConnected(long from, long to) {
                return from != cutOffId && to != cutOffId;
            }
        };
        cluster = new SimCluster(3, faults, 0, member -> {});
        m1 = cluster.members.get(0);
        m2 = cluster.members.get(1);
        m3 = cluster.members.get(2);
        assertEquals("ok", cluster.leader().putNow("owner", "old"));
        cluster.until("m1 reports its timeline ID and level", () -> {
            MemberTimeline timeline = m1.node.timelineReport().member();
            return !timeline.timelineId().isProvisional() && timeline.featureLevel() == FeatureLevel.CURRENT;
        });
    }

    private void recoverWithoutTheOthers() {
        begin();
        cluster.members.forEach(Member::kill);
        recover(m1);
    }

    private void recover(Member member) {
        cluster.forcesNew = true;
        member.start();
        cluster.forcesNew = false;
        cluster.untilReady(member);
    }

    private Member rejoin(String name) {
        assertEquals("ok", m1.change(MemberOperation.ADD, 0, "http://" + name + ":2380"));
        Member joined = cluster.join(name, m1.idOf(name));
        cluster.rounds(QUERIED_ROUNDS);
        assertEquals("ok", joined.putNow("owner", "new"));
        return joined;
    }

    private static void saveRecovery(Member stopped, MemberTimeline former) {
        try (FileStore files = stopped.disk.mount()) {
            new TimelineFile(files).save(new TimelineReport(former, SupersededTimelines.NONE.after(former)));
        }
    }

    private void leadAllQueriesTo(Member other) {
        cluster.timelineQuery = (urls, sender) -> CompletableFuture.completedFuture(other.node.answerQuery(sender));
        m2.restart();
        m3.restart();
        cluster.rounds(QUERIED_ROUNDS);
    }

    private void awaitLost(Member... members) {
        for (Member member : members) {
            cluster.until(member.name + " is lost", member.node::isLost);
            assertEquals(ApiError.DECLARED_LOST.text(), member.putNow("owner", "lost"));
            assertEquals(ApiError.DECLARED_LOST.text(), member.getNow("owner", true));
            assertTrue(refusedPeers(member) > 0);
        }
    }

    private static int refusedPeers(Member member) {
        MetricsRequestEncoder request = new MetricsRequestEncoder()
                .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder());
        member.send(request.buffer(), request.limit());
        String page = new MetricsReplyDecoder()
                .wrapAndApplyHeader(member.answerFrame(), 0, new MessageHeaderDecoder())
                .page();
        return Integer.parseInt(page.replaceFirst("(?s).*\nstele_refused_peers (\\d+).*", "$1"));
    }
}
