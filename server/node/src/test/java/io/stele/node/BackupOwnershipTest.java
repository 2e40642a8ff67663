package io.stele.node;

import static io.stele.node.BackupFixture.files;
import static io.stele.node.BackupFixture.restore;
import static io.stele.node.BackupFixture.verify;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.DirectoryStore;
import io.stele.backup.OwnerMark;
import io.stele.backup.Series;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Catalog;
import io.stele.backup.restore.Target;
import io.stele.node.SimCluster.Member;
import io.stele.storage.file.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster keeps its series and expires its files through restarts and outages. A cluster that is booted from exact
 * images of its disks changes nothing in that series, and is another timeline.
 */
@Tag("slow")
final class BackupOwnershipTest {
    /** Longer than a bookmark runs ahead of the owner mark. */
    private static final int AGEING_ROUNDS = 3000;

    @TempDir
    private Path root;

    private BackupFixture original;
    private BackupFixture copy;
    private final Map<String, SimDisk> images = new HashMap<>();
    private final Map<String, String> imagedBookmarks = new HashMap<>();

    static IntStream seeds() {
        return IntStream.range(
                Integer.getInteger("stele.backup.firstSeed", 0), Integer.getInteger("stele.backup.seeds", 8));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldKeepImagesOutOfTheOriginalsSeries(int seed) throws IOException {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        int size = random.nextBoolean() ? 1 : 3;
        start(size, size == 1 || random.nextInt(3) > 0);
        int eventCount = 1 + random.nextInt(5);
        int imagedAt = random.nextInt(eventCount + 1);
        for (int i = 0; i < eventCount; i++) {
            takeImagesIf(i == imagedAt);
            disturb(random, i);
        }
        takeImagesIf(imagedAt == eventCount);
        if (size == 3 && original.isShared && random.nextBoolean()) {
            original.cluster.follower().kill();
        }
        Set<String> series = seriesInUse();
        assertEquals(original.isShared ? 1 : size, series.size(), series::toString);

        boolean isStopped = random.nextBoolean();
        if (isStopped) {
            original.cluster.rounds(AGEING_ROUNDS);
            running().forEach(Member::kill);
        }
        runCopy(size);
        assertTrue(Collections.disjoint(series, copy.changedSeries), copy.changedSeries::toString);
        assertExpires(copy);
        assertRestoresOnlyItsOwnState(copy, original);

        original.cluster.members.stream().filter(member -> member.node == null).forEach(Member::start);
        assertEquals(series, seriesInUse());
        assertExpires(original);
        assertRestoresOnlyItsOwnState(original, copy);
    }

    @Test
    void shouldKeepAnImageOutOnceItsOriginalHasRestarted() throws IOException {
        start(1, true);
        takeImagesIf(true);
        original.cluster.leader().restart();
        Set<String> series = seriesInUse();
        original.cluster.leader().stop();

        runCopy(1);
        assertTrue(Collections.disjoint(series, copy.changedSeries));
    }

    /** The image cannot be told from a restart. The original must then not write its own entries among the image's. */
    @Test
    void shouldLeaveTheSeriesToAnImageThatStartedFirst() throws IOException {
        start(1, true);
        Member member = original.cluster.leader();
        member.stop();
        takeImagesIf(true);
        runCopy(1);

        member.start();
        assertTrue(Collections.disjoint(seriesInUse(), copy.changedSeries));
        assertExpires(original);
        assertRestoresOnlyItsOwnState(original, copy);
        assertRestoresOnlyItsOwnState(copy, original);
    }

    /** A clone of a running VM renews the owner mark under the same boot ID. */
    @Test
    void shouldLeaveASeriesThatACloneOfTheProcessHasTaken() throws IOException {
        start(1, true);
        Series series = Series.parse(
                DirectoryStore.forReading(original.directory()),
                seriesInUse().iterator().next());
        OwnerMark own = OwnerMark.read(series);
        OwnerMark clones =
                new OwnerMark(own.memberId(), own.bootId(), own.serial() + 100, own.timeMs() + 100, own.leaseMs());
        Files.write(original.directory().resolve(series.ownerMarkPath()), clones.encode(series.clusterId()));
        List<Path> before = files(original.directory(), "");

        assertFalse(seriesInUse().contains(series.name()));
        assertExpires(original);
        assertTrue(before.stream().allMatch(Files::exists));
        assertEquals(2, original.catalog().timelines().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReplaceADamagedOwnerMarkOnlyInTheSeriesInUse(boolean isRunning) throws IOException {
        start(1, true);
        String series = seriesInUse().iterator().next();
        Files.write(original.directory().resolve(series).resolve("0.idle"), new byte[3]);
        if (!isRunning) {
            original.cluster.leader().restart();
        }

        assertEquals(isRunning, seriesInUse().contains(series));
    }

    /** Releases up to 0.7.0 write no owner mark. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldContinueASeriesWithoutAnOwnerMark(int size) throws IOException {
        start(size, true);
        Set<String> series = seriesInUse();
        running().forEach(Member::stop);
        Files.delete(original.directory().resolve(series.iterator().next()).resolve("0.idle"));
        original.cluster.members.forEach(Member::start);

        assertEquals(series, seriesInUse());
        assertExpires(original);
    }

    @Test
    void shouldExpireTheIdleMarkOfAMemberThatIsGone() throws IOException {
        start(3, true);
        Member gone = original.cluster.follower();
        String mark = "/" + Long.toHexString(gone.id()) + ".idle";
        assertEquals(1, files(original.directory(), mark).size());
        gone.kill();

        assertExpires(original);
        assertEquals(List.of(), files(original.directory(), mark));
    }

    @Test
    void shouldExpireSnapshotsWhileAnIdleMarkIsUnreadable() throws IOException {
        start(1, true);
        Path series = original.directory().resolve(seriesInUse().iterator().next());
        List<Path> before = files(series, ".snap");
        assertFalse(before.isEmpty());
        Path mark = Files.createDirectory(series.resolve("abc.idle")); // reading it is an I/O error

        original.write("later", 2);
        original.cluster.until(
                "the snapshots have expired", () -> before.stream().noneMatch(Files::exists));
        original.cluster.rounds(150);
        assertNotNull(original.status(original.cluster.leader()).problem());
        Files.delete(mark);
        original.awaitBackedUp();
    }

    /** Some buckets lock their objects, or limit how often one may be replaced. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldContinueTheLogWhileTheOwnerMarkCannotBeReplaced(int size) throws IOException {
        start(size, true);
        Set<String> series = seriesInUse();
        original.refusesReplacement = true;

        assertBacksUpDespiteTheLock("held");
        running().forEach(Member::kill);
        original.cluster.members.forEach(Member::start);
        assertBacksUpDespiteTheLock("inherited");

        original.refusesReplacement = false;
        assertEquals(series, seriesInUse());
    }

    private void assertBacksUpDespiteTheLock(String prefix) throws IOException {
        original.cluster.leader();
        original.cluster.rounds(600);
        original.write(prefix, 2);
        original.cluster.rounds(600);
        Member leader = original.cluster.leader();
        assertEquals(
                leader.machine().digestLow(),
                restore(Target.latest(original.timeline())).digest());
        assertTrue(original.status(leader).problem().contains("is locked"));
    }

    private void start(int size, boolean isShared) {
        original = fixture(isShared);
        original.start(size);
        original.write("first", 3);
        original.awaitBackedUp();
        original.cluster.rounds(200);
    }

    private BackupFixture fixture(boolean isShared) {
        BackupFixture fixture = new BackupFixture(root);
        fixture.isShared = isShared;
        fixture.snapshotIntervalMs = 200;
        fixture.retentionCount = 1;
        fixture.bookmarks = new HashMap<>();
        return fixture;
    }

    private void disturb(Random random, int number) throws IOException {
        SimCluster cluster = original.cluster;
        switch (random.nextInt(6)) {
            case 0 -> original.write("event" + number, 2);
            case 1 ->
                cluster.members.get(random.nextInt(cluster.members.size())).restart();
            case 2 -> {
                Member leader = cluster.leader();
                leader.kill();
                cluster.rounds(random.nextInt(2 * AGEING_ROUNDS / 3));
                leader.start();
            }
            case 3 -> { // a power failure, after which one member is late
                cluster.members.forEach(Member::kill);
                Member late = cluster.members.get(random.nextInt(cluster.members.size()));
                cluster.others(late).forEach(Member::start);
                cluster.rounds(random.nextInt(1000));
                late.start();
            }
            case 4 -> {
                original.isFull = true;
                cluster.rounds(random.nextInt(AGEING_ROUNDS));
                original.isFull = false;
            }
            default -> {
                for (Path directory : directories()) {
                    Files.move(directory, root.resolve("emptied-" + number + directory.getFileName()));
                    Files.createDirectory(directory);
                }
            }
        }
        cluster.rounds(600 + random.nextInt(100));
        original.awaitBackedUp();
    }

    private void takeImagesIf(boolean isNow) {
        if (isNow) {
            original.cluster.members.forEach(member -> images.put(member.name, member.host.image()));
            imagedBookmarks.putAll(original.bookmarks);
        }
    }

    /** The copy is first idle, so it passes through the state of an idle original. */
    private void runCopy(int size) {
        copy = fixture(original.isShared);
        copy.bookmarks.putAll(imagedBookmarks);
        copy.setUp = member -> member.host.restore(images.get(member.name));
        copy.startBeside(original, size);
        for (int round = 0; round < 2000; round++) {
            original.cluster.round();
            copy.cluster.round();
            if (round >= 1000 && round % 100 == 0) {
                copy.cluster.leader().put(round, "copy", "value " + round);
            }
        }
        copy.cluster.members.forEach(member -> {
            while (member.receive() != null) {
                copy.cluster.round();
            }
        });
    }

    private Set<String> seriesInUse() {
        original.cluster.leader();
        original.cluster.rounds(600);
        original.awaitBackedUp();
        original.changedSeries.clear();
        original.cluster.rounds(150);
        return Set.copyOf(original.changedSeries);
    }

    private void assertExpires(BackupFixture site) throws IOException {
        List<Path> before = new ArrayList<>();
        for (Path directory : directories()) {
            before.addAll(files(directory, ".snap"));
        }
        before.removeIf(file ->
                !site.changedSeries.contains(file.getParent().getFileName().toString()));
        assertFalse(before.isEmpty());
        site.write(site == copy ? "copy" : "original", 2);
        site.cluster.until("the snapshots have expired", () -> before.stream().noneMatch(Files::exists));
        site.cluster.rounds(150);
        site.awaitBackedUp();
    }

    private void assertRestoresOnlyItsOwnState(BackupFixture site, BackupFixture other) throws IOException {
        for (Path directory : directories()) {
            List<BackupTimeline> own =
                    Catalog.read(DirectoryStore.forReading(directory), original.warnings::add).timelines().stream()
                            .filter(timeline -> hasSeriesOf(timeline, site))
                            .toList();
            assertEquals(1, own.size());
            assertFalse(hasSeriesOf(own.get(0), other), "the two sites are listed as one timeline");
            assertEquals(List.of(), verify(own.get(0)));
            assertEquals(
                    site.cluster.leader().machine().digestLow(),
                    restore(Target.latest(own.get(0))).digest());
        }
        assertEquals(List.of(), original.warnings);
    }

    private static boolean hasSeriesOf(BackupTimeline timeline, BackupFixture site) {
        return timeline.series().stream()
                .anyMatch(
                        content -> site.changedSeries.contains(content.series().name()));
    }

    private List<Member> running() {
        return original.cluster.members.stream()
                .filter(member -> member.node != null)
                .toList();
    }

    private List<Path> directories() {
        return original.cluster.members.stream()
                .map(member -> original.directoryOf(member.name))
                .distinct()
                .toList();
    }
}
