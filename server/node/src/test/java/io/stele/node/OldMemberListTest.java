package io.stele.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.node.recovery.rules.KeptMember;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.TimelineQuery;
import io.stele.node.state.SetAsideStates;
import io.stele.protocol.codec.MemberOperation;
import io.stele.settings.MemberRules;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.FaultPlan;
import io.stele.storage.file.sim.SimCrash;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.Superblock;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member's list of members is only as new as its disk. */
@Tag("slow")
final class OldMemberListTest {
    /** A peer counts as silent, and is then queried twice. */
    private static final int QUERIED_ROUNDS = 7_000;

    private static final String STRAY = "a write that only the old disk has";

    @AutoClose
    private SimCluster cluster;

    private Member m1;
    private long m1Id;
    private long cutOffId;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRepairASoleVoterOnAnOldImageOnlyOnceItsDataIsMovedAway(boolean isEncrypted) {
        begin(1, isEncrypted);
        SimDisk image = m1.host.image();
        add("m2");
        add("m3");
        revertAndServeAlone(image);

        cutOffId = 0;
        assertWaitsWithItsData();
        moveDataAway();

        assertRepaired();
    }

    /** The learner of the image is a voter now, so the two sides list each other, and each has a leader. */
    @Test
    void shouldSendNoEntryOfTheOldImageToItsFormerLearner() {
        begin(1, false);
        Member m2 = addLearner("m2");
        SimDisk image = m1.host.image();
        promote(m2);
        add("m3");
        revertAndServeAlone(image);

        cutOffId = 0;
        assertWaitsWithItsData();
        moveDataAway();

        assertRepaired();
    }

    /** The process has had its number for as long as it has run, so only the change of membership dates the image. */
    @Test
    void shouldDetectAnImageFromBetweenARemovalAndTheNextAddition() {
        begin(2, false);
        Member gone = cluster.others(m1).get(0);
        remove(gone);
        SimDisk image = m1.host.image();
        add("m3");
        add("m4");
        revertAndServeAlone(image);

        cutOffId = 0;
        assertWaitsWithItsData();
        moveDataAway();

        assertRepaired();
    }

    /** No peer remembers a number of the member, because all of them were added while it was down. */
    @Test
    void shouldDetectAnImageOfASoleVoterAfterAllItsPeersWereReplaced() {
        begin(1, false);
        SimDisk image = m1.host.image();
        List<Member> former = List.of(add("m2"), add("m3"));
        m1.kill();
        add("m4");
        add("m5");
        former.forEach(this::remove);
        revertAndServeAlone(image);

        cutOffId = 0;
        assertWaitsWithItsData();
        moveDataAway();

        assertRepaired();
    }

    @Test
    void shouldFollowARequestOfTheLastReleaseIfThePowerFailsAtAnyStep() {
        begin(1, false);
        SimDisk image = m1.host.image();
        add("m2");
        add("m3");
        revertAndServeAlone(image);
        cutOffId = 0;
        cluster.until("the rollback is found", () -> m1.node.raft().hasVoteFloor());
        killWithSetAsideRequest();
        SimDisk marked = m1.host.image();

        int step = 0;
        for (boolean hasCrashed = true; hasCrashed; step++) {
            m1.host.restore(marked);
            hasCrashed = startUntilStep(step);
            m1.host.cutPower(step);
            m1.start();
            assertTrue(m1.node.isFenced() && hasStrayWrite(), "step " + step);
            assertEquals(0, m1.node.raft().lastIndex(), "step " + step);
            m1.kill();
        }
        assertTrue(step > 5, step + " steps");
        m1.start();
        assertRepaired();
    }

    /** The other voter cannot elect a leader. The old image has the higher term and the longer log. */
    @Test
    void shouldWaitWithOneOtherVoterAndNeverFollowFromTheOldImage() {
        begin(1, false);
        SimDisk image = m1.host.image();
        Member m2 = add("m2");
        assertEquals("ok", m1.putNow("k", "real"));
        revert(image);
        for (int i = 0; i < 10; i++) {
            assertEquals("ok", m1.putNow("stray", STRAY));
        }

        cutOffId = 0;
        cluster.until("the rollback is found", () -> m1.node.raft().hasVoteFloor());
        m1.killAndStart();
        cluster.rounds(QUERIED_ROUNDS);
        assertFalse(m1.node.raft().isLeader() || m2.node.raft().isLeader());
        assertWaitsWithItsData();

        // Its log counts as empty, and so a recovery has not compared it.
        m2.stop();
        m2.keptMembers = List.of(new KeptMember(m1Id, m1.node.superblock().timelineId(), LogEnd.EMPTY, false));
        m2.start();
        cluster.rounds(QUERIED_ROUNDS);
        assertFalse(m1.node.isKept());
        assertEquals("real", m2.getNow("k", false));
    }

    @Test
    void shouldNameTheRecoveryThatGivesUpTheLaterMembers() {
        begin(1, false);
        SimDisk image = m1.host.image();
        Member m2 = add("m2");
        revert(image);
        cutOffId = 0;
        cluster.until("the rollback is found", () -> m1.node.raft().hasVoteFloor());
        m2.kill();
        cluster.rounds(2 * QUERIED_ROUNDS);
        assertTrue(m1.errors().contains("run 'stele recover' here"));

        recover();
        m2.start();
        cluster.until("the later member is lost", m2.node::isLost);
        assertEquals("old", m1.getNow("k", false));
    }

    /**
     * To the node, the original of a clone is an image that has gone on by itself. The clone's members keep asking. A
     * learner lets the original's number pass the one that they remember.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAndRecoverTheOriginalOfACloneThatHasGrown(boolean hasHigherNumber) {
        begin(1, false);
        Member learner = addLearner("learner");
        learner.stop();
        SimDisk original = m1.host.image();
        remove(learner);
        List<Member> staging = List.of(add("m2"), add("m3"));
        for (int i = 0; i < 3; i++) {
            m1.restart();
            cluster.untilReady(m1);
        }
        assertEquals("ok", cluster.leader().putNow("k", "staging"));
        long clonesNumber = m1.host.readDurable(Superblock::incarnation);
        staging.forEach(Member::stop);
        m1.kill();
        m1.host.restore(original);
        m1.start();
        learner.start();
        while (hasHigherNumber && m1.host.readDurable(Superblock::incarnation) <= clonesNumber + 1) {
            m1.restart();
            cluster.rounds(1000);
        }
        cluster.untilReady(m1);
        assertEquals("ok", m1.putNow("stray", STRAY));
        assertEquals(hasHigherNumber, m1.host.readDurable(Superblock::incarnation) > clonesNumber);

        staging.forEach(Member::start);
        assertWaitsWithItsData();
        assertTrue(staging.stream().anyMatch(Member::isLeader));
        String text = m1.errors();
        assertTrue(
                text.contains("learner")
                        && text.contains(Long.toHexString(staging.get(0).id())),
                text);

        recover();
        cluster.rounds(QUERIED_ROUNDS);
        assertEquals(STRAY, m1.getNow("stray", false));
        assertEquals("old", m1.getNow("k", false));
    }

    /** Release 0.9.0 left this file without the operator's word. */
    @Test
    void shouldKeepItsDataBesideTheMarkOfAnAutomaticRepair() {
        stopInDoubt();
        m1.kill();
        try (FileStore files = m1.disk.mount()) {
            files.create("forked", 0).close();
        }
        m1.start();
        assertWaitsWithItsData();
        assertFalse(m1.disk.names().contains("forked"));
    }

    @Test
    void shouldFollowARecoveryThatComesAfterARequestOfTheLastRelease() {
        stopInDoubt();
        killWithSetAsideRequest();
        cluster.forcesNew = true;
        m1.start();
        cluster.forcesNew = false;
        m1.restart();
        cluster.untilReady(m1);
        assertEquals(STRAY, m1.getNow("stray", false));
    }

    /** Release 0.7.0 gives no URL in its queries. */
    @Test
    void shouldStopLeadingForPeersThatItCannotConnectTo() {
        begin(1, false);
        TimelineQuery direct = cluster.timelineQuery;
        cluster.timelineQuery = (urls, sender) ->
                direct.send(urls, MemberTimeline.of(sender.clusterId(), sender.timelineId(), sender.memberId()));
        SimDisk image = m1.host.image();
        Member m2 = add("m2");
        add("m3");
        revertAndServeAlone(image);

        cutOffId = 0;
        cluster.until("it has stepped down", () -> !m1.node.raft().isLeader());
        long term = m1.node.raft().term();
        cluster.rounds(2 * QUERIED_ROUNDS);
        assertEquals(term, m1.node.raft().term());
        assertFalse(m1.node.status().ready());

        cluster.timelineQuery = direct;
        m2.restart();
        cluster.until("the rollback is found", () -> m1.node.raft().hasVoteFloor());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHelpToElectALeaderAfterAllItsPeersWereReplaced(boolean isEncrypted) {
        begin(3, isEncrypted);
        List<Member> former = cluster.others(m1);
        m1.kill();
        Member m4 = add("m4");
        Member m5 = add("m5");
        former.forEach(this::remove);
        assertEquals("ok", cluster.leader().putNow("k", "real"));
        m5.kill();

        m1.start();

        cluster.untilReady(m1);
        assertEquals("real", m1.getNow("k", false));
        assertTrue(m4.isLeader());
        assertFalse(m1.node.raft().hasVoteFloor());
    }

    /** The removed member still lists the sole voter, and keeps querying it. */
    @Test
    void shouldNotStopForARemovedMember() {
        begin(2, false);
        Member gone = cluster.others(m1).get(0);
        SimDisk image = gone.host.image();
        remove(gone);
        m1.restart();
        long term = cluster.leader().node.raft().term();

        gone.host.restore(image);
        gone.start();
        cluster.rounds(QUERIED_ROUNDS);

        assertEquals(term, m1.node.raft().term());
        assertEquals("ok", m1.putNow("k", "v"));
        assertTrue(gone.node.status().removed());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldStopAMemberThatWasRemovedWhileItWasDown(int remainingCount) {
        begin(remainingCount, false);
        Member gone = addLearner("gone");
        gone.kill();
        remove(gone);
        cluster.others(gone).forEach(Member::restart);
        gone.start();
        cluster.until("it knows of its removal", () -> gone.node.status().removed());
    }

    /** The image answers queries, but does not hear the member. Its list lacks the member, as after a removal. */
    @Test
    void shouldNotStopAMemberThatAnOldImageLacks() {
        begin(1, false);
        SimDisk image = m1.host.image();
        cluster.timelineQuery = (urls, sender) -> CompletableFuture.completedFuture(
                m1.node == null
                        ? null
                        : m1.host.answerQuery(MemberTimeline.of(0, sender.timelineId(), sender.memberId())));
        Member m2 = add("m2");
        revertAndServeAlone(image);
        cluster.rounds(3 * QUERIED_ROUNDS);
        assertTrue(m1.isLeader());
        assertFalse(m2.node.status().removed());
    }

    /** The learner of the image has become a voter since, and has the only copy of a write. */
    @Test
    void shouldNotStopAMemberThatOnlyAnOldImageHasRemoved() {
        begin(1, false);
        Member m2 = addLearner("m2");
        SimDisk image = m1.host.image();
        promote(m2);
        revertAndServeAlone(image);
        assertEquals("ok", m1.change(MemberOperation.REMOVE, m2.id(), ""));
        m1.restart();
        cutOffId = 0;
        cluster.rounds(3 * QUERIED_ROUNDS);
        assertFalse(m2.node.status().removed());
        assertEquals("real", m2.getNow("k", true));
    }

    private void begin(int count, boolean isEncrypted) {
        cluster = new SimCluster(count, new SimPeerFaults() {
            @Override
            public boolean isConnected(long from, long to) {
                return from != cutOffId && to != cutOffId;
            }
        });
        cluster.rules = new MemberRules(1, false); // the strict check adds no member while a voter is down
        if (isEncrypted) {
            cluster.encryptPeerFrames();
        }
        cluster.members.forEach(Member::restart);
        m1 = cluster.members.get(0);
        m1Id = m1.id();
        assertEquals("ok", cluster.leader().putNow("k", "old"));
        cluster.rounds(200);
    }

    private Member add(String name) {
        Member member = addLearner(name);
        promote(member);
        return member;
    }

    private Member addLearner(String name) {
        assertEquals("ok", cluster.leader().change(MemberOperation.ADD_LEARNER, 0, "http://" + name + ":2380"));
        Member member = cluster.join(name, cluster.leader().idOf(name));
        cluster.untilReady(member);
        cluster.rounds(200);
        return member;
    }

    private void promote(Member member) {
        cluster.until("promoted", () -> "ok".equals(cluster.leader().change(MemberOperation.PROMOTE, member.id(), "")));
        cluster.rounds(200);
    }

    private void remove(Member member) {
        assertEquals("ok", cluster.leader().change(MemberOperation.REMOVE, member.host.memberId(), ""));
        cluster.rounds(200);
        if (member.node != null) {
            member.kill();
        }
        cluster.rounds(500);
    }

    /** Restarts raise the term of the old image above the cluster's. */
    private void revert(SimDisk image) {
        cutOffId = m1Id;
        m1.kill();
        m1.host.restore(image);
        m1.start();
        for (int i = 0; i < 5; i++) {
            cluster.untilReady(m1);
            cluster.rounds(100);
            m1.killAndStart();
        }
        cluster.untilReady(m1);
    }

    private void revertAndServeAlone(SimDisk image) {
        assertEquals("ok", cluster.leader().putNow("k", "real"));
        revert(image);
        for (int i = 0; i < 50; i++) { // its log becomes the longer one too
            assertEquals("ok", m1.putNow("stray", STRAY));
        }
    }

    private void stopInDoubt() {
        begin(1, false);
        SimDisk image = m1.host.image();
        add("m2");
        add("m3");
        revertAndServeAlone(image);
        cutOffId = 0;
        cluster.until("the rollback is found", () -> m1.node.raft().hasVoteFloor());
    }

    /** Also after a restart, at which no other member reaches it. */
    private void assertWaitsWithItsData() {
        cluster.until("the rollback is found", () -> m1.node.raft().hasVoteFloor());
        long lastIndex = m1.node.raft().lastIndex();
        cluster.rounds(QUERIED_ROUNDS);
        cutOffId = m1Id;
        m1.killAndStart();
        assertNotEquals(STRAY, m1.getNow("stray", true));
        assertFalse(m1.isLeader());
        cutOffId = 0;
        cluster.rounds(QUERIED_ROUNDS);

        assertEquals(lastIndex, m1.node.raft().lastIndex());
        assertFalse(m1.node.isFenced() || m1.node.status().ready());
        assertTrue(m1.disk.names().stream().noneMatch(name -> name.startsWith("set-aside")));
        String text = m1.errors();
        assertTrue(text.contains("move its data away") && text.contains("'stele recover --lost "), text);
    }

    /** And starts it as a member of an existing cluster. */
    private void moveDataAway() {
        m1.kill();
        m1 = cluster.join("m1", m1Id);
    }

    /** As {@code stele continue --set-aside} of release 0.10.0 has left it. */
    private void killWithSetAsideRequest() {
        m1.kill();
        try (FileStore files = m1.disk.mount()) {
            files.create("set-aside-request", 0).close();
        }
    }

    private void recover() {
        cluster.forcesNew = true;
        m1.restart();
        cluster.forcesNew = false;
    }

    /** Returns whether the start was cut off at that change of the disk. */
    private boolean startUntilStep(int step) {
        int[] remaining = {step};
        m1.disk.plan((call, operation, name) -> remaining[0]-- == 0 ? DiskFault.CRASH_INSIDE : DiskFault.NONE);
        try {
            m1.start();
            return false;
        } catch (SimCrash e) {
            return true;
        } finally {
            m1.disk.plan(FaultPlan.NONE);
        }
    }

    private boolean hasStrayWrite() {
        return new String(m1.disk.durableBytes(SetAsideStates.FIRST_DIVERGED), ISO_8859_1).contains(STRAY);
    }

    private void assertRepaired() {
        cluster.untilReady(m1);
        cluster.until("it may vote", () -> !m1.node.raft().hasVoteFloor());
        cluster.rounds(500);
        for (Member member : cluster.members) {
            if (member.node != null) {
                assertEquals("real", member.getNow("k", false));
                assertNotEquals(STRAY, member.getNow("stray", false));
            }
        }
        assertEquals("ok", m1.putNow("k", "later"));
        assertFalse(m1.disk.names().contains("set-aside-request"));
    }
}
