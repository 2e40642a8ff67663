package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.restore.BackupTimeline;
import io.stele.machine.FeatureLevel;
import io.stele.machine.StateCheck;
import io.stele.machine.model.RequestCodec;
import io.stele.node.SimCluster.Member;
import io.stele.node.continuation.Continuation.Outcome;
import io.stele.node.watch.Received;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.StatusReplyDecoder;
import io.stele.protocol.codec.WatchCreateRequestEncoder;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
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

/** A cluster that has lost writes waits, names its newest member, and continues from it on one command. */
@Tag("slow")
final class ContinueTest {
    /** As large as a jump from the clock, after which the records have their wide form. */
    private static final long BUMP = 1L << 51;

    /** Long enough for a survey in which a member does not answer. */
    private static final int SURVEY_ROUNDS = 7_000;

    @AutoClose
    private SimCluster cluster;

    private long issuedRevision;

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void shouldContinueFromTheNewestImageWithAllMembers(int count) {
        cluster = new SimCluster(count);
        rollBack(takeImages());
        Member newest = member(count - 1);
        assertAllName(newest);
        assertRefused(member(0), newest.name + " (");

        continueFrom(newest);
        assertEquals(newest.name, member(0).getNow("image", false));
        assertEquals("none", member(0).getNow("lost", false));
        assertRefused(newest, "has a leader");
        assertTrue(newest.machine().revision() < 2 * BUMP);
        for (Member member : cluster.members) {
            assertEquals(
                    member.machine().compactRevision(), member.host.timeline().startRevision());
        }

        newest.kill();
        cluster.others(newest).forEach(Member::killAndStart);
        newest.start();
        assertServes();
    }

    @Test
    void shouldContinueWhenEveryMemberIsRecognised() {
        cluster = new SimCluster(3);
        List<Runnable> images = takeImages();
        rollBack(images.subList(1, 3));
        rollBack(images.subList(0, 1));
        assertTrue(
                cluster.members.stream().allMatch(member -> member.node.raft().hasVoteFloor()));
        assertAllName(member(2));
        continueFrom(member(2));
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
        assertAllName(member(2));
        continueFrom(member(2));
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
        assertAllName(member(2));
        continueFrom(member(2));
    }

    @Test
    void shouldKeepTheLostWritesInTheirOwnBackupTimeline(@TempDir Path root) throws IOException {
        BackupFixture backup = new BackupFixture(root);
        cluster = backup.start(3);
        List<Runnable> images = takeImages();
        backup.awaitBackedUp();
        long lostRevision = issuedRevision;
        rollBack(images);
        continueFrom(member(2));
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
        assertRefused(member(2), "has a leader");
        assertEquals("yes", member(0).getNow("lost", false));
    }

    @Test
    void shouldContinueWhenAMajorityWasEmptied() {
        cluster = new SimCluster(3);
        takeImages();
        rollBack(List.of(member(0).host::emptyDisk, member(2).host::emptyDisk));
        assertAllName(member(1));
        continueFrom(member(1));
        assertEquals("yes", member(0).getNow("lost", false));
    }

    @Test
    void shouldContinueFromTheLongestOfCutWals() {
        cluster = new SimCluster(3);
        cluster.rounds(500);
        IntStream.range(10, 40).forEach(i -> put("key", "value-" + i));
        rollBack(List.of(
                () -> damage(member(0), "value-20"),
                () -> damage(member(1), "value-30"),
                () -> damage(member(2), "value-25")));
        assertAllName(member(1));
        continueFrom(member(1));
        assertEquals("value-29", member(0).getNow("key", false));
    }

    @Test
    void shouldForgetACommandThatASilentMemberHasRefused() {
        cluster = new SimCluster(3);
        rollBack(takeImages());
        member(0).kill();
        assertRefused(member(2), "no answer from m1");
        member(0).start();
        assertAllName(member(2));
    }

    @Test
    void shouldNeedEveryMemberToOfferTheFeatureLevel() {
        cluster =
                new SimCluster(3, SimPeerFaults.FAIR, 0, member -> member.featureLevelMax = FeatureLevel.CONTINUE - 1);
        List<Runnable> images = takeImages();
        cluster.others(member(0)).forEach(member -> member.featureLevelMax = FeatureLevel.CONTINUE);
        rollBack(images);
        assertRefused(member(2), "no answer from m1");

        member(0).featureLevelMax = FeatureLevel.CONTINUE;
        member(0).killAndStart();
        assertAllName(member(2));
        continueFrom(member(2));
    }

    @Test
    void shouldWaitAgainAfterALaterRollback() {
        cluster = new SimCluster(3);
        List<Runnable> images = takeImages();
        rollBack(images);
        continueFrom(member(2));

        rollBack(images.subList(0, 2));
        assertAllName(member(2));
        continueFrom(member(2));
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
        continueFrom(member(2));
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
        assertEquals(isApplied, returning.node.raft().hasVoteFloor());
        assertEquals(isApplied, returning.machine().revision() < BUMP, "it keeps the writes that it has applied");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRefuseWhileAMemberRunsThatWasAddedAfterTheImages(boolean isNewestRemoved) {
        cluster = new SimCluster(3);
        List<Runnable> images = takeImages();
        assertEquals("ok", cluster.leader().change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
        Member added = cluster.join("m4", cluster.leader().idOf("m4"));
        cluster.untilReady(added);
        if (isNewestRemoved) {
            assertEquals(
                    "ok", member(0).change(MemberOperation.REMOVE, member(2).id(), ""));
            cluster.rounds(200);
        }
        rollBack(images);
        cluster.rounds(3_000);

        assertRefused(member(2), Long.toHexString(added.id()));

        added.kill();
        cluster.members.remove(added);
        cluster.rounds(13_000);
        continueFrom(member(2));
    }

    @Test
    void shouldEndWatchesThatMayHaveSeenLostWrites() {
        cluster = new SimCluster(3);
        rollBack(takeImages());
        SimClient resumed = watch(member(2), issuedRevision + 1);
        SimClient later = watch(member(2), BUMP + issuedRevision);
        continueFrom(member(2));
        IntStream.range(0, 10).forEach(i -> put("key", "value"));

        Received.Watch ended = received(resumed);
        assertTrue(ended.isCanceled && ended.compactRevision > BUMP && ended.revisions.isEmpty());
        assertTrue(received(later).revisions.containsKey(issuedRevision));
    }

    @Test
    void shouldBackUpTheContinuedCluster(@TempDir Path root) throws IOException {
        BackupFixture backup = new BackupFixture(root);
        cluster = backup.start(3);
        takeImages();
        backup.awaitBackedUp();
        rollBack(List.of(member(0).host::emptyDisk, member(2).host::emptyDisk));
        continueFrom(member(1));
        backup.awaitBackedUp();

        BackupTimeline timeline = backup.timeline();
        assertEquals(List.of(), BackupFixture.verify(timeline));
        assertEquals(
                issuedRevision,
                timeline.ranges().get(timeline.ranges().size() - 1).last().revision());
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("stele.continue.seeds", 30));
    }

    /** Every member gets the command, messages are lost, late and repeated, and members crash at any step. */
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldSurviveInterruptionAndRepetition(int seed) {
        Random random = new Random(seed);
        LateNetwork network = new LateNetwork(random);
        cluster = new SimCluster(3, network);
        rollBack(takeImages());
        network.isFaulty = true;
        for (int i = 0; i < 3; i++) {
            List<CompletableFuture<Outcome>> commands =
                    cluster.members.stream().map(ContinueTest::request).toList();
            cluster.rounds(random.nextInt(200));
            member(random.nextInt(3)).killAndStart();
            cluster.rounds(random.nextInt(200));
            assertFalse(
                    i == 0 && commands.get(0).isDone() && commands.get(0).join().isContinued());
        }
        network.isFaulty = false;
        cluster.members.forEach(Member::killAndStart);
        cluster.rounds(2_000);

        cluster.members.forEach(this::run);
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

    private void assertAllName(Member newest) {
        cluster.rounds(SURVEY_ROUNDS);
        for (Member member : cluster.members) {
            assertFalse(member.isLeader());
            String errors = errors(member);
            assertTrue(
                    errors.matches("(?s).*stele: writes may be missing.*; " + newest.name
                            + " \\S+ has the newest log.*stele continue.*"),
                    errors);
        }
    }

    /** As /health asks. A member that may have lost a change of access refuses other clients. */
    private String errors(Member member) {
        RequestCodec codec = new RequestCodec();
        SimClient probe = member.connect();
        probe.caller(Caller.PROBE);
        probe.send(codec.buffer(), 0, codec.status().withId(5));
        StatusReplyDecoder reply =
                new StatusReplyDecoder().wrapAndApplyHeader(cluster.next(probe), 0, new MessageHeaderDecoder());
        reply.skipServerVersion();
        reply.skipStorageVersion();
        return reply.errors();
    }

    private static CompletableFuture<Outcome> request(Member member) {
        return member.node.nodeAgent().continuation().request(BUMP);
    }

    private Outcome run(Member member) {
        CompletableFuture<Outcome> outcome = request(member);
        cluster.until("the command has ended", outcome::isDone);
        return outcome.join();
    }

    private void assertRefused(Member member, String reason) {
        Outcome outcome = run(member);
        assertTrue(!outcome.isContinued() && outcome.text().contains(reason), outcome.text());
    }

    private void continueFrom(Member member) {
        Outcome outcome = run(member);
        assertTrue(outcome.isContinued(), outcome.text());
        assertServes();
    }

    private void assertServes() {
        cluster.rounds(500);
        long before = issuedRevision;
        put("after", "yes");
        assertTrue(issuedRevision > Math.max(before, BUMP), "revision " + issuedRevision);
        for (Member member : cluster.members) {
            cluster.untilCaughtUp(member, cluster.leader());
            assertFalse(member.node.raft().hasVoteFloor());
            assertEquals(cluster.members.size(), member.node.raft().membership().voterCount());
            assertEquals(
                    cluster.leader().machine().digestLow(), member.machine().digestLow());
            assertEquals(List.of(), StateCheck.run(member.machine()));
            assertEquals("", errors(member));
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
