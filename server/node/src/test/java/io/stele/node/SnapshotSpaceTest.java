package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Request;
import io.stele.node.state.SetAsideStates;
import io.stele.storage.file.Ballast;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.DiskOperation;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.peer.codec.SnapshotChunkDecoder;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member needs a snapshot that does not fit on its disk. It stays behind but keeps running, and the sender is not
 * affected, whatever is written meanwhile.
 */
@Tag("slow")
class SnapshotSpaceTest {
    private static final long MEBIBYTE = 1024 * 1024;
    private static final int BATCHES = 40;
    private static final String NEEDED = "stele_repair_needed_bytes";

    private int filesBegun;

    /** One member is behind a slow link with a short queue. */
    private static final class SlowLine implements SimPeerFaults {
        private static final long QUEUE_NS_MAX = 20_000_000;

        private SimCluster cluster;
        private long memberId;
        private long nsPerByte;
        private long freeNs;

        void begin(SimCluster of, long behind, long bytesPerMs) {
            cluster = of;
            memberId = behind;
            nsPerByte = 1_000_000 / bytesPerMs;
        }

        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            if (to != memberId || streamKind != StreamKind.BULK) {
                return 0;
            }
            freeNs = Math.max(cluster.nowNs, freeNs) + length * nsPerByte;
            return freeNs - cluster.nowNs;
        }

        @Override
        public boolean isBackPressured(long from, long to, StreamKind streamKind) {
            return to == memberId && streamKind == StreamKind.BULK && freeNs - cluster.nowNs > QUEUE_NS_MAX;
        }
    }

    @Test
    void shouldStoreNothingOfASnapshotThatDoesNotFitAndTakeItAsSoonAsItDoes() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            late.host.fillDisk(4 * MEBIBYTE);
            late.start();
            countFiles(late);
            cluster.rounds(40_000); // longer than the leader's longest backoff
            assertEquals(0, filesBegun);
            assertEquals("1", late.getNow("old", true));
            long needed = late.metric(NEEDED);
            assertTrue(needed > cluster.leader().node.store().spaceUsed(), "needed: " + needed);

            late.host.fillDisk(needed - 1);
            cluster.rounds(2_000);
            assertEquals(0, filesBegun);
            late.host.fillDisk(needed);
            cluster.rounds(1_100);
            assertEquals(1, filesBegun);
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
            assertEquals(1, filesBegun);
        }
    }

    /** With exactly the metric's space free, the first attempt succeeds. The longer values need several syncs. */
    @ParameterizedTest(name = "values of up to {0} bytes")
    @ValueSource(ints = {4_000, 64_000})
    void shouldFitIntoTheSpaceThatItAsksFor(int lengthMax) {
        SplittableRandom random = new SplittableRandom(lengthMax);
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            cluster.reserveBytes = MEBIBYTE;
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            SimCluster.Member leader = cluster.leader();
            for (int i = 0; i < 500; i++) {
                assertEquals("ok", leader.putNow("k" + random.nextInt(300), "v".repeat(random.nextInt(lengthMax))));
            }
            late.host.fillDisk(4 * MEBIBYTE);
            late.start();
            countFiles(late);
            cluster.rounds(3_000);
            late.host.fillDisk(late.metric(NEEDED));
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
            assertEquals(1, filesBegun);
        }
    }

    @Test
    void shouldRetryAtOnceWhenSpaceThatWasTakenDuringTheTransferIsFreed() {
        SlowLine line = new SlowLine();
        try (SimCluster cluster = new SimCluster(3, line)) {
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            line.begin(cluster, cluster.leader().idOf(late.name), 10_000);
            late.start();
            countFiles(late);
            cluster.until("the transfer begins", () -> receives(late));
            late.host.fillDisk(MEBIBYTE);
            cluster.until("the partial snapshot is deleted", () -> !receives(late));
            cluster.rounds(20_000);
            assertEquals(1, filesBegun);
            late.host.freeDisk();
            cluster.rounds(1_100);
            assertEquals(2, filesBegun);
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
        }
    }

    @Test
    void shouldCountTheReplacedStateAsFreeAlsoAfterARestart() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            late.start();
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
            late.restart();
            long needed = late.metric(NEEDED);
            long usedBytes = late.disk.usedBytes();
            late.disk.lose(SetAsideStates.REPLACED);
            long replacedBytes = usedBytes - late.disk.usedBytes();
            cluster.rounds(2);
            assertTrue(replacedBytes > 0);
            assertEquals(needed + replacedBytes, late.metric(NEEDED));
        }
    }

    @Test
    void shouldNeedNoSpaceForARepairWithoutOtherMembers() {
        try (SimCluster cluster = new SimCluster(1)) {
            assertEquals(0, cluster.leader().metric(NEEDED));
        }
    }

    @Test
    void shouldTakeASnapshotFromALeaderThatAnnouncesNoSize() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            cluster.garbler = frame -> {
                if (new MessageHeaderDecoder().wrap(frame, 0).templateId() == SnapshotChunkDecoder.TEMPLATE_ID) {
                    new MessageHeaderEncoder().wrap(frame, 0).version(8);
                    frame.putLong(
                            MessageHeaderDecoder.ENCODED_LENGTH + SnapshotChunkDecoder.stateBytesEncodingOffset(),
                            Long.MAX_VALUE / 4); // would not fit, if it were read
                }
            };
            late.disk.quota(1_000 * MEBIBYTE);
            late.start();
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
        }
    }

    @Test
    void shouldWaitWhenNotEvenTheFirstFileFits() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            late.host.fillDisk(MEBIBYTE / 2);
            late.start();
            cluster.rounds(2_000);
            assertTrue(!receives(late));
            late.host.freeDisk();
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
        }
    }

    @Test
    void shouldLeaveTheReserveToTheWal() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            cluster.reserveBytes = 4 * MEBIBYTE;
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            late.host.fillDisk(7 * MEBIBYTE);
            late.start();
            countFiles(late);
            cluster.rounds(3_000);
            assertEquals(0, filesBegun);
            late.host.fillDisk(late.metric(NEEDED) - cluster.reserveBytes);
            cluster.rounds(3_000);
            assertEquals(0, filesBegun);
            late.host.freeDisk();
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
        }
    }

    /** A fenced member writes no checkpoints, so it releases no WAL. */
    @Test
    void shouldAcceptNoMoreEntriesThanFitWhileFenced() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            cluster.expectsFences = true;
            cluster.reserveBytes = MEBIBYTE;
            assertEquals("ok", cluster.leader().putNow("old", "1"));
            SimCluster.Member lost = cluster.follower();
            lost.node.superblock().saveStateLost(true);
            lost.kill();
            lost.host.fillDisk(MEBIBYTE + MEBIBYTE / 4);
            lost.start();
            for (int i = 0; i < 100; i++) {
                assertEquals("ok", cluster.leader().putNow("k" + i, "x".repeat(50_000)));
            }
            cluster.rounds(2_000);
            assertTrue(lost.node.isFenced());
            lost.host.freeDisk();
            cluster.until("healed", () -> !lost.node.isFenced() && isCaughtUp(cluster, lost));
            assertEquals("1", lost.getNow("old", false));
        }
    }

    /** Some file systems report a full disk only at fsync. */
    @Test
    void shouldDiscardASnapshotWhoseFsyncRunsOutOfSpace() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            late.disk.quota(100 * MEBIBYTE);
            late.start();
            failSyncs(late, DiskFault.NO_SPACE);
            cluster.until("a snapshot was attempted", () -> filesBegun == 1 && !receives(late));
            late.disk.quota(1_000 * MEBIBYTE);
            countFiles(late);
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
        }
    }

    @Test
    void shouldStopWhenTheFsyncOfASnapshotFails() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            late.start();
            failSyncs(late, DiskFault.EIO);
            StorageException failure = assertThrows(StorageException.class, () -> cluster.rounds(1_000));
            assertEquals(StorageException.Kind.IO, failure.kind());
        }
    }

    /** More is written during the transfer than the WAL normally retains. */
    @Test
    void shouldNeedNoSecondSnapshotForWritesDuringTheTransfer() {
        SlowLine line = new SlowLine();
        try (SimCluster cluster = new SimCluster(3, line)) {
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            SimCluster.Member leader = cluster.leader();
            line.begin(cluster, leader.idOf(late.name), 10_000);
            late.start();
            countFiles(late);
            for (int i = 0; i < 4_000; i++) {
                write(cluster, leader, i);
            }
            assertEquals(1, filesBegun);
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
            assertEquals(1, filesBegun);
        }
    }

    /** Here the sender's disk is full. */
    @Test
    void shouldAbortASnapshotThatKeepsTheSendersDiskFull() {
        SlowLine line = new SlowLine();
        try (SimCluster cluster = new SimCluster(3, line)) {
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            SimCluster.Member leader = withReserve(cluster, 2 * MEBIBYTE);
            line.begin(cluster, leader.idOf(late.name), 100);
            leader.host.fillDisk(6 * MEBIBYTE);
            late.start();
            cluster.until("the transfer begins", () -> receives(late));
            for (int i = 0; !leader.node.isOutOfSpace(); i++) {
                write(cluster, leader, i);
            }
            leader.ask(new Request.Compact(leader.node.machine().revision()));
            cluster.until("there is space", () -> !leader.node.isOutOfSpace());
            assertEquals("ok", leader.putNow("new", "1"));
            assertEquals("none", late.getNow("new", true));

            leader.host.freeDisk();
            line.begin(cluster, late.id(), 10_000);
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
        }
    }

    /** Allowed while the pinned pages are not needed, because a member with a larger disk may be the remedy. */
    @Test
    void shouldSendASnapshotFromAFullDisk() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            SimCluster.Member late = withoutWhatTheLogKeeps(cluster);
            SimCluster.Member leader = withReserve(cluster, 8 * MEBIBYTE);
            leader.host.fillDisk(MEBIBYTE);
            cluster.until("full", leader.node::isOutOfSpace);
            late.start();
            cluster.until("caught up", () -> isCaughtUp(cluster, late));
            assertTrue(leader.node.isOutOfSpace());
        }
    }

    /** Restarts the running members, and returns the new leader. */
    private static SimCluster.Member withReserve(SimCluster cluster, long bytes) {
        cluster.reserveBytes = bytes;
        for (SimCluster.Member member : cluster.members) {
            if (member.node != null) {
                member.stop();
                member.disk.lose(Ballast.NAME);
                member.start();
            }
        }
        return cluster.leader();
    }

    /** Writes two keys per round. */
    private static void write(SimCluster cluster, SimCluster.Member leader, long round) {
        String value = "x".repeat(1_000);
        leader.put(2 * round, "key" + round % BATCHES + "/1", value);
        leader.put(2 * round + 1, "key" + round % BATCHES + "/2", value);
        cluster.round();
        while (leader.receive() != null) {
            // drains the replies
        }
    }

    /** A stopped follower without ballast on its disk. */
    private static SimCluster.Member withoutWhatTheLogKeeps(SimCluster cluster) {
        cluster.ballastBytes = MEBIBYTE;
        SimCluster.Member late = cluster.follower();
        assertEquals("ok", late.putNow("old", "1"));
        cluster.until("applied", () -> isCaughtUp(cluster, late));
        late.stop();
        late.disk.lose(Ballast.NAME);
        SimCluster.Member leader = cluster.leader();
        long before = leader.node.log().lastIndex();
        for (int i = 0; i < BATCHES || leader.node.log().firstIndex() <= before; i++) {
            for (int j = 0; j < 100; j++) {
                leader.put(100 * i + j, "key" + i + "/" + j, "value " + i + "x".repeat(900));
            }
            for (int j = 0; j < 100; j++) {
                cluster.until("answered", () -> leader.receive() != null);
            }
        }
        return late;
    }

    private static boolean isCaughtUp(SimCluster cluster, SimCluster.Member member) {
        return member.node.machine().appliedIndex()
                == cluster.leader().node.machine().appliedIndex();
    }

    private static boolean receives(SimCluster.Member member) {
        return member.disk.names().stream().anyMatch(SnapshotSpaceTest::isIncoming);
    }

    private static boolean isIncoming(String name) {
        return name.startsWith("incoming");
    }

    private void countFiles(SimCluster.Member member) {
        member.disk.plan((call, operation, name) -> {
            filesBegun += operation == DiskOperation.CREATE && isIncoming(name) ? 1 : 0;
            return DiskFault.NONE;
        });
    }

    private void failSyncs(SimCluster.Member member, DiskFault fault) {
        member.disk.plan((call, operation, name) -> {
            filesBegun += operation == DiskOperation.CREATE && isIncoming(name) ? 1 : 0;
            // The first call that makes the pages durable; those before it make the empty file.
            boolean isSync = operation == DiskOperation.SYNC && isIncoming(name);
            return isSync && member.disk.usedBytes() > 4 * MEBIBYTE ? fault : DiskFault.NONE;
        });
    }
}
