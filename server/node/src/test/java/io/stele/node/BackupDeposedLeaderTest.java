package io.stele.node;

import static io.stele.node.BackupFixture.files;
import static io.stele.node.BackupFixture.restore;
import static io.stele.node.BackupFixture.verify;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.backup.DirectoryStore;
import io.stele.backup.OwnerMark;
import io.stele.backup.SegmentReader;
import io.stele.backup.Series;
import io.stele.backup.restore.Target;
import io.stele.node.SimCluster.Member;
import io.stele.storage.file.sim.SimDisk;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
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
 * A member whose view of its cluster is outdated does not begin, fork or take a series, or call the cluster idle.
 */
@Tag("slow")
final class BackupDeposedLeaderTest implements SimPeerFaults {
    /** Twenty intervals, so that a deposed leader outlasts every wait of the backup before it steps down. */
    private static final int ELECTION_MS = 1000;

    @TempDir
    private Path root;

    private final Set<List<Long>> cutLinks = new HashSet<>();
    private BackupFixture site;
    private SimCluster cluster;

    @Override
    public boolean isConnected(long from, long to) {
        return !cutLinks.contains(List.of(from, to));
    }

    @Override
    public long delayNs(long from, long to, StreamKind streamKind, int length) {
        return isConnected(from, to) ? 0 : -1;
    }

    @ParameterizedTest(name = "peers restart: {0}")
    @ValueSource(booleans = {true, false})
    void shouldKeepTheSeriesWhenAPausedLeaderFindsItAhead(boolean peersRestart) throws IOException {
        Member deposed = start(3, true);
        depose(deposed, peersRestart);
        OwnerMark successors = OwnerMark.read(onlySeries());

        resume(deposed);
        for (int i = 0; i < 2 * ELECTION_MS; i++) {
            cluster.round();
            assertEquals(successors.bootId(), OwnerMark.read(onlySeries()).bootId());
        }

        assertHealsToOneTimeline();
        onlySeries();
    }

    @Test
    void shouldNotTakeACutOffLeaderForACopy() throws IOException {
        Member deposed = start(3, true);
        isolate(deposed);
        cluster.others(deposed).forEach(Member::killAndStart);
        writeAtNewestLeader();
        cluster.rounds(ELECTION_MS);

        assertHealsToOneTimeline();
        onlySeries();
    }

    @Test
    void shouldInheritTheSeriesAlthoughAPausedLeadersOwnerMarkLandsLate() throws IOException {
        Member deposed = start(3, true);
        deposed.pausedUntilNs = Long.MAX_VALUE;
        isolate(deposed);
        cluster.others(deposed).forEach(Member::killAndStart);
        cluster.rounds(100);
        Series series = onlySeries();
        OwnerMark last = OwnerMark.read(series);
        OwnerMark late =
                new OwnerMark(last.memberId(), last.bootId(), last.serial() + 100, last.timeMs() + 100, last.leaseMs());
        Files.write(site.directory().resolve(series.ownerMarkPath()), late.encode(series.clusterId()));
        writeAtNewestLeader();
        cluster.rounds(ELECTION_MS);

        assertHealsToOneTimeline();
        onlySeries();
    }

    /** While the leader's mount hangs, one follower holds the owner mark, and the other has never met that process. */
    @Test
    void shouldNotTakeAnUnreachableFollowerForACopy() throws IOException {
        Member leader = start(3, true);
        Member holder = cluster.follower();
        Member other = cluster.beside(leader, holder);
        leader.isBackupHanging = true;
        other.isBackupHanging = true;
        cut(holder, other);
        holder.killAndStart();
        cluster.rounds(ELECTION_MS);
        assertEquals(holder.id(), OwnerMark.read(onlySeries()).memberId());

        other.isBackupHanging = false;
        cluster.rounds(2 * ELECTION_MS);

        assertHealsToOneTimeline();
        onlySeries();
    }

    @Test
    void shouldNotBeginASeriesInAnEmptiedDestinationWithoutAQuorum() throws IOException {
        Member deposed = start(3, false);
        depose(deposed, false);
        Path directory = site.directoryOf(deposed.name);
        Files.move(directory, root.resolve("emptied"));
        Files.createDirectory(directory);

        resume(deposed);
        cluster.rounds(2 * ELECTION_MS);
        assertEquals(List.of(), files(directory, ""));

        heal();
        assertFalse(files(directory, ".snap").isEmpty());
    }

    @Test
    void shouldNotCallTheClusterIdleWithoutAQuorum() throws IOException {
        Member deposed = start(3, false);
        long deposedMs = site.nowMs();
        depose(deposed, false);

        resume(deposed);
        cluster.rounds(2 * ELECTION_MS);
        assertTrue(idleTimeMs(deposed) <= deposedMs);

        heal();
        cluster.rounds(10);
        long stoppedMs = site.nowMs();
        deposed.node.backupAgent().finish();
        cluster.until("the last attempt", deposed.node.backupAgent()::isFinished);
        assertTrue(idleTimeMs(deposed) >= stoppedMs);
    }

    /** The series is the cluster's own, but holds writes that the cluster no longer has. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldLeaveASeriesThatIsAheadOfAConfirmedLeaderUnderConstantWrites(int size) throws IOException {
        start(size, true);
        Map<Member, SimDisk> images = new HashMap<>();
        cluster.members.forEach(member -> images.put(member, member.host.image()));
        site.write("given up", 300);
        site.awaitBackedUp();
        String left = onlySeries().name();
        for (Member member : cluster.members) {
            member.kill();
            member.host.restore(images.get(member));
        }
        cluster.members.forEach(Member::start);
        site.changedSeries.clear();

        for (int i = 0; i < 100; i++) {
            site.write("kept " + i, 1);
            cluster.rounds(10);
        }

        assertEquals(2, site.catalog().timelines().size());
        assertFalse(site.changedSeries.contains(left));
    }

    static IntStream seeds() {
        return IntStream.range(
                Integer.getInteger("stele.backup.firstSeed", 0), Integer.getInteger("stele.backup.seeds", 8));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldKeepOneTimelineThroughPausesPartitionsAndRestarts(int seed) throws IOException {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        start(random.nextInt(3) == 0 ? 5 : 3, true);
        for (int step = 0; step < 16; step++) {
            Member any = cluster.members.get(random.nextInt(cluster.members.size()));
            Member victim = random.nextBoolean() || newestLeader() == null ? any : newestLeader();
            switch (random.nextInt(10)) {
                case 0 -> victim.pausedUntilNs = cluster.nowNs + random.nextInt(4 * ELECTION_MS) * 1_000_000L;
                case 1 -> isolate(victim);
                case 2 -> cut(victim, cluster.others(victim).get(random.nextInt(2)));
                case 3 -> victim.killAndStart();
                case 4 -> cluster.others(victim).forEach(Member::killAndStart);
                case 5 -> victim.isBackupHanging = !victim.isBackupHanging;
                case 6 -> {
                    isolate(victim);
                    victim.pausedUntilNs = cluster.nowNs + random.nextInt(4 * ELECTION_MS) * 1_000_000L;
                    cluster.others(victim).forEach(Member::killAndStart);
                    cluster.rounds(5 * ELECTION_MS);
                }
                default -> cutLinks.clear();
            }
            for (int i = random.nextBoolean() ? 0 : random.nextInt(30); i > 0; i--) {
                if (newestLeader() != null && step % 2 == 0) {
                    newestLeader().put(100L * step + i, "key", "value " + i);
                }
                cluster.rounds(ELECTION_MS / 10);
            }
        }

        assertHealsToOneTimeline();
    }

    /** Returns the leader. */
    private Member start(int size, boolean isShared) {
        site = new BackupFixture(root);
        site.isShared = isShared;
        site.network = this;
        site.bookmarks = new HashMap<>();
        cluster = site.start(size);
        site.write("first", 3);
        site.awaitBackedUp();
        cluster.electionTimeoutMs = ELECTION_MS;
        cluster.members.forEach(Member::restart);
        site.write("second", 3);
        cluster.rounds(ELECTION_MS);
        site.awaitBackedUp();
        return cluster.leader();
    }

    private void depose(Member leader, boolean peersRestart) {
        leader.pausedUntilNs = Long.MAX_VALUE;
        isolate(leader);
        if (peersRestart) {
            cluster.others(leader).forEach(Member::killAndStart);
        }
        writeAtNewestLeader();
        cluster.rounds(ELECTION_MS);
    }

    private void resume(Member deposed) {
        deposed.pausedUntilNs = 0;
        cluster.rounds(10);
        assertTrue(deposed.isLeader());
    }

    private void writeAtNewestLeader() {
        Member before = newestLeader();
        cluster.until("another leader", () -> newestLeader() != null && newestLeader() != before);
        assertEquals("ok", newestLeader().putNow("after", "the election"));
    }

    private Member newestLeader() {
        return cluster.members.stream()
                .filter(Member::isLeader)
                .max(Comparator.comparingLong(member -> member.node.raft().term()))
                .orElse(null);
    }

    private void isolate(Member member) {
        cluster.others(member).forEach(other -> cut(member, other));
    }

    private void cut(Member one, Member other) {
        cutLinks.add(List.of(one.id(), other.id()));
        cutLinks.add(List.of(other.id(), one.id()));
    }

    private void heal() {
        cutLinks.clear();
        for (Member member : cluster.members) {
            member.pausedUntilNs = 0;
            member.isBackupHanging = false;
        }
        cluster.rounds(3 * ELECTION_MS);
        cluster.leader();
        site.awaitBackedUp();
    }

    private void assertHealsToOneTimeline() throws IOException {
        heal();
        assertEquals(List.of(), allSeries().stream().filter(Series::isFork).toList());
        assertEquals(List.of(), verify(site.timeline()));
        assertEquals(
                cluster.leader().machine().digestLow(),
                restore(Target.latest(site.timeline())).digest());
    }

    private List<Series> allSeries() throws IOException {
        DirectoryStore store = DirectoryStore.forReading(site.directory());
        return store.list("").stream().map(name -> Series.parse(store, name)).toList();
    }

    private Series onlySeries() throws IOException {
        List<Series> all = allSeries();
        assertEquals(1, all.size(), all::toString);
        return all.get(0);
    }

    private long idleTimeMs(Member member) throws IOException {
        DirectoryStore store = DirectoryStore.forReading(site.directoryOf(member.name));
        Series series = Series.parse(store, store.list("").get(0));
        return SegmentReader.readPoint(store, series.clusterId(), series.idlePath(member.id()))
                .timeMs();
    }
}
