package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.restore.BackupTimeline;
import io.stele.machine.StateCheck;
import io.stele.machine.StateMachine;
import io.stele.node.SimCluster.Member;
import io.stele.node.state.SetAsideStates;
import io.stele.node.watch.Received;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RevisionJumpRequestEncoder;
import io.stele.protocol.codec.WatchCreateRequestEncoder;
import io.stele.settings.ClusterConfig;
import io.stele.storage.file.FileStore;
import io.stele.storage.wal.Superblock;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.sim.SimClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that has lost writes waits and says so. One recovery brings all its members back. */
@Tag("slow")
final class LostWritesTest {
    private static final long BUMP = ClusterConfig.REVISION_BUMP_DEFAULT;

    /** Longer than a member waits for an election before it names a command. */
    private static final int ADVICE_ROUNDS = 4_000;

    @AutoClose
    private SimCluster cluster;

    private long issuedRevision;

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void shouldRecoverFromTheNewestImageWithAllMembers(int count) {
        cluster = new SimCluster(count);
        rollBack(takeImages());
        Member newest = member(count - 1);
        assertAllWait();

        recoverFrom(newest);
        assertEquals(newest.name, member(0).getNow("image", false));
        assertEquals("none", member(0).getNow("lost", false));
        assertTrue(newest.machine().revision() < 2 * BUMP);
        newest.kill();
        cluster.others(newest).forEach(Member::killAndStart);
        newest.start();
        assertServes();
    }

    @Test
    void shouldRecoverWhenEveryMemberIsRecognised() {
        cluster = new SimCluster(3);
        List<Runnable> images = takeImages();
        rollBack(images.subList(1, 3));
        rollBack(images.subList(0, 1));
        assertTrue(
                cluster.members.stream().allMatch(member -> member.node.raft().hasVoteFloor()));
        assertAllWait();
        recoverFrom(member(2));
    }

    /** Only the newest image shows that the second one is old. */
    @Test
    void shouldWaitAlthoughTheNewestImageBootsAMinuteLate() {
        cluster = new SimCluster(3);
        List<Runnable> images = takeImages();
        cluster.members.forEach(Member::kill);
        images.forEach(Runnable::run);
        cluster.others(member(2)).forEach(Member::start);
        cluster.rounds(62_000);

        member(2).start();
        assertAllWait();
        recoverFrom(member(2));
    }

    @Test
    void shouldWaitAlthoughTheOlderImagesRestartBeforeTheNewestBoots() {
        cluster = new SimCluster(3);
        List<Runnable> images = takeImages();
        cluster.members.forEach(Member::kill);
        images.forEach(Runnable::run);
        cluster.others(member(2)).forEach(Member::start);
        for (int i = 0; i < 8; i++) {
            cluster.rounds(300);
            member(i % 2).killAndStart();
        }

        member(2).start();
        assertAllWait();
        recoverFrom(member(2));
    }

    @Test
    void shouldKeepTheLostWritesInTheirOwnBackupTimeline(@TempDir Path root) throws IOException {
        BackupFixture backup = new BackupFixture(root);
        cluster = backup.start(3);
        List<Runnable> images = takeImages();
        backup.awaitBackedUp();
        long lostRevision = issuedRevision;
        rollBack(images);
        recoverFrom(member(2));
        backup.awaitBackedUp();

        List<Long> ends = new ArrayList<>();
        for (BackupTimeline timeline : backup.catalog().timelines()) {
            assertEquals(List.of(), BackupFixture.verify(timeline));
            ends.add(timeline.ranges().get(timeline.ranges().size() - 1).last().revision());
        }
        assertEquals(List.of(lostRevision, issuedRevision), ends);
    }

    @Test
    void shouldLeaveOneOldImageToTheQuorum() {
        cluster = new SimCluster(3);
        rollBack(takeImages().subList(0, 1));
        cluster.leader();
        assertEquals("yes", member(0).getNow("lost", false));
    }

    @Test
    void shouldRecoverWhenAMajorityWasEmptied() {
        cluster = new SimCluster(3);
        takeImages();
        rollBack(List.of(member(0).host::emptyDisk, member(2).host::emptyDisk));
        assertAllWait();
        recoverFrom(member(1));
        assertEquals("yes", member(0).getNow("lost", false));
    }

    @Test
    void shouldWaitForAnElectionAfterARollbackIsDetectedLate() {
        cluster = new SimCluster(3);
        List<Runnable> images = takeImages();
        cluster.members.forEach(Member::kill);
        images.get(0).run();
        member(0).start();
        cluster.rounds(ADVICE_ROUNDS);

        cluster.others(member(0)).forEach(Member::start);
        cluster.until("the rollback is detected", () -> member(0).node.raft().hasVoteFloor());
        while (member(0).node.raft().hasVoteFloor()) {
            String errors = member(0).errors();
            assertFalse(errors.contains("writes may be missing"), errors);
            cluster.round();
        }
    }

    @Test
    void shouldRecoverFromTheLongestOfCutWals() {
        cluster = new SimCluster(3);
        cluster.rounds(500);
        IntStream.range(10, 40).forEach(i -> put("key", "value-" + i));
        rollBack(List.of(
                () -> damage(member(0), "value-20"),
                () -> damage(member(1), "value-30"),
                () -> damage(member(2), "value-25")));
        assertAllWait();
        recoverFrom(member(1));
        assertEquals("value-29", member(0).getNow("key", false));
    }

    @Test
    void shouldRecoverAgainAfterALaterRollback() {
        cluster = new SimCluster(3);
        rollBack(takeImages());
        recoverFrom(member(2));
        rollBack(takeImages().subList(0, 2));
        assertAllWait();
        recoverFrom(member(2));
    }

    /** A clean stop keeps the given-up writes in the state. After a kill they are only in the WAL. */
    @ParameterizedTest
    @CsvSource({"0, true, 0", "2, true, 0", "1, true, 40", "0, false, 0", "2, false, 40"})
    void shouldServeNoGivenUpWriteWhenItsDiskReturns(int position, boolean isApplied, int laterWriteCount) {
        cluster = new SimCluster(3);
        List<Runnable> images = takeImages();
        for (int i = 0; i < 9; i++) {
            member(i % 3).killAndStart();
            cluster.rounds(300);
            put("lost", "yes");
        }
        Member returning = member(position);
        cluster.members.forEach(isApplied ? Member::stop : Member::kill);
        var givenUp = returning.host.image();
        images.forEach(Runnable::run);
        cluster.members.forEach(Member::start);
        cluster.rounds(500);
        recoverFrom(member(2));
        IntStream.range(0, laterWriteCount).forEach(i -> put("later", "yes"));

        returning.kill();
        returning.host.restore(givenUp);
        returning.start();
        for (int i = 0; i < 1_000; i++) {
            returning.get(i + 1, "lost", false);
            cluster.round();
            for (String reply = returning.receive(); reply != null; reply = returning.receive()) {
                assertFalse(reply.contains("yes"), reply);
            }
        }

        put("after", "the return");
        assertEquals("none", cluster.leader().getNow("lost", false));
        cluster.until("it is refused", () -> returning.errors().contains("origin mismatch"));
        assertTrue(!returning.node.isKept() && returning.machine().revision() < BUMP, "it keeps its data");
    }

    /** The image is the very disk that the recovery has compared, and its member has voted since. */
    @Test
    void shouldNoticeAMemberThatFollowsASecondTime() {
        cluster = new SimCluster(3);
        takeImages();
        for (int i = 0; i < 10; i++) { // raises its number above those of the new timeline
            member(1).killAndStart();
            cluster.rounds(300);
        }
        put("compared", "yes");
        cluster.members.forEach(Member::stop);
        member(1).start();
        member(2).start();
        Member recovered = member(0);
        var image = member(1).host.image();
        recoverFrom(recovered);
        member(2).kill();
        put("last", "yes");

        recovered.kill();
        member(1).kill();
        member(1).host.restore(image);
        member(2).start();
        member(1).start();
        member(1).follow();
        cluster.until("the rollback is found", () -> member(1).node.raft().hasVoteFloor());
        cluster.rounds(1_000);
        assertFalse(member(1).isLeader() || member(2).isLeader());

        recovered.start();
        assertServes();
        assertEquals("yes", member(1).getNow("last", false));
    }

    /** The log of the old timeline does not lead to the recovered state, although the flags give the same ID. */
    @Test
    void shouldSendASnapshotToAKeptMemberThatLaterLosesItsDisk() {
        cluster = new SimCluster(3);
        rollBack(takeImages());
        recoverFrom(member(2));
        member(1).kill();
        member(0).kill();
        member(0).host.emptyDisk();
        member(0).start();
        cluster.rounds(500);
        member(1).start();

        assertServes();
    }

    /** As {@code stele continue} of release 0.10.0 has left them: a jump in the log, and high numbers. */
    @Test
    void shouldOpenTheLogsAndSuperblocksOfAContinuedCluster() {
        cluster = new SimCluster(3);
        put("before", "yes");
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = new RevisionJumpRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .amount(BUMP)
                .limit();
        assertTrue(cluster.leader().node.raft().propose(StateMachine.COMMAND, buffer, 0, length) > 0);
        put("after", "the jump");

        rollBack(cluster.members.stream()
                .<Runnable>map(member -> () -> raiseIncarnation(member))
                .toList());

        assertServes();
        assertEquals("yes", member(0).getNow("before", false));
        assertTrue(member(0).machine().compactRevision() > BUMP);
    }

    private static void raiseIncarnation(Member stopped) {
        try (FileStore files = stopped.disk.mount();
                Superblock superblock = Superblock.open(files)) {
            superblock.noteIncarnation(superblock.incarnation() + (1 << 22));
            superblock.saveNotes();
        }
    }

    @Test
    void shouldEndWatchesThatMayHaveSeenLostWrites() {
        cluster = new SimCluster(3);
        rollBack(takeImages());
        long seen = issuedRevision;
        recoverFrom(member(2));

        SimClient resumed = watch(member(0), seen + 1);
        cluster.rounds(100);

        Received.Watch ended = received(resumed);
        assertTrue(ended.isCanceled && ended.compactRevision > BUMP && ended.revisions.isEmpty());
    }

    @Test
    void shouldBackUpTheNewTimelineOnAnyLeader(@TempDir Path root) throws IOException {
        BackupFixture backup = new BackupFixture(root);
        cluster = backup.start(3);
        takeImages();
        backup.awaitBackedUp();
        rollBack(List.of(member(0).host::emptyDisk, member(2).host::emptyDisk));
        recoverFrom(member(1));
        backup.awaitBackedUp();
        member(1).stop();
        put("without", "the recovered member");
        backup.awaitBackedUp();

        assertEquals(2, backup.catalog().timelines().size());
        BackupTimeline timeline = backup.catalog().timelines().get(1);
        assertEquals(List.of(), BackupFixture.verify(timeline));
        assertEquals(
                issuedRevision,
                timeline.ranges().get(timeline.ranges().size() - 1).last().revision());
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("stele.recovery.seeds", 10));
    }

    /** Messages are lost, late and repeated, and members crash at any step of following. */
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldSurviveInterruptions(int seed) {
        Random random = new Random(seed);
        LateNetwork network = new LateNetwork(random);
        cluster = new SimCluster(3, network);
        cluster.expectsFences = true;
        rollBack(takeImages());
        network.isFaulty = true;
        member(2).recover(cluster.others(member(2)));
        for (int i = 0; i < 12; i++) {
            cluster.rounds(random.nextInt(400));
            Member member = member(random.nextInt(3));
            if (member.node.isKept() && random.nextBoolean()) {
                member.restart();
            } else {
                member.killAndStart();
            }
        }
        network.isFaulty = false;
        for (Member member : cluster.members) {
            if (!member.disk.names().contains(SetAsideStates.FIRST_DIVERGED) && member != member(2)) {
                member.follow();
            }
        }

        assertServes();
        assertEquals("m3", member(0).getNow("image", false));
    }

    private static final class LateNetwork implements SimPeerFaults {
        private final Random random;
        private boolean isFaulty;

        LateNetwork(Random random) {
            this.random = random;
        }

        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            return isFaulty ? random.nextInt(-2, 15) * 1_000_000L : 0;
        }

        @Override
        public boolean repeats(long from, long to, StreamKind streamKind, int length) {
            return isFaulty && random.nextBoolean();
        }
    }

    private Member member(int position) {
        return cluster.members.get(position);
    }

    private void put(String key, String value) {
        assertEquals("ok", cluster.leader().putNow(key, value));
        cluster.rounds(20);
        issuedRevision = cluster.leader().machine().revision();
    }

    /** One after another, and then a last write. A restart makes an image old, as a minute of service does. */
    private List<Runnable> takeImages() {
        List<Runnable> restores = new ArrayList<>();
        cluster.rounds(500);
        for (Member member : cluster.members) {
            put("image", member.name);
            var image = member.host.image();
            restores.add(() -> member.host.restore(image));
            member.killAndStart();
            cluster.untilReady(member);
            cluster.rounds(300);
        }
        put("lost", "yes");
        return restores;
    }

    private void rollBack(List<Runnable> changes) {
        cluster.members.forEach(Member::kill);
        changes.forEach(Runnable::run);
        cluster.members.forEach(Member::start);
        cluster.rounds(500);
    }

    private static void damage(Member member, String value) {
        String wal = member.disk.names().stream()
                .filter(name -> name.startsWith("wal-"))
                .findFirst()
                .orElseThrow();
        member.disk.flipBit(wal, new String(member.disk.bytes(wal), StandardCharsets.ISO_8859_1).indexOf(value), 3);
    }

    private void assertAllWait() {
        cluster.rounds(ADVICE_ROUNDS);
        for (Member member : cluster.members) {
            assertFalse(member.isLeader());
            String errors = member.errors();
            assertTrue(errors.contains("'stele recover --dry-run'"), errors);
            assertEquals(member.node.raft().hasVoteFloor(), errors.contains("writes may be missing"), errors);
        }
    }

    private void recoverFrom(Member member) {
        member.recover(cluster.others(member));
        cluster.others(member).forEach(Member::follow);
        assertServes();
    }

    private void assertServes() {
        cluster.until(
                "all members vote",
                () -> cluster.members.stream()
                        .allMatch(member -> member.node.status().ready()
                                && member.node.raft().membership().voterCount() == cluster.members.size()));
        cluster.rounds(500);
        long before = issuedRevision;
        put("after", "yes");
        assertTrue(issuedRevision > Math.max(before, BUMP), "revision " + issuedRevision);
        for (Member member : cluster.members) {
            cluster.untilCaughtUp(member, cluster.leader());
            assertFalse(member.node.raft().hasVoteFloor());
            assertEquals(
                    cluster.leader().machine().digestLow(), member.machine().digestLow());
            assertEquals(List.of(), StateCheck.run(member.machine()));
            assertEquals("", member.errors());
        }
    }

    private static SimClient watch(Member member, long startRevision) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        WatchCreateRequestEncoder create =
                new WatchCreateRequestEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        create.correlationId(1).watchId(1).startRevision(startRevision);
        create.putKey(new byte[0], 0, 0).putRangeEnd(new byte[1], 0, 1);
        SimClient client = member.connect();
        client.send(buffer, 0, create.limit());
        return client;
    }

    private static Received.Watch received(SimClient client) {
        Received received = new Received();
        for (byte[] frame = client.receive(); frame != null; frame = client.receive()) {
            received.onFrame(new UnsafeBuffer(frame), 0, frame.length);
        }
        return received.watches.get(1L);
    }
}
