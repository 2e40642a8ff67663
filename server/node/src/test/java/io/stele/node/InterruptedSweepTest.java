package io.stele.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Tier;
import io.stele.machine.StateCheck;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.node.SimCluster.Member;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.SimCrash;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.cursor.Cursor;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A member that starts from a checkpoint in the middle of a sweep keeps its history, and finishes the sweep. */
final class InterruptedSweepTest {
    /** Recorded by {@code system-tests/record-mid-sweep}. */
    private static final String FIXTURE = "../../system-tests/data/releases/0.10.0/mid-sweep.zip";

    private static final int OPERATIONS = 2400;
    private static final int STEP_VERSIONS_MAX = 100;

    /** A few of these cause a checkpoint. They add too few versions to pay for a step of the sweep. */
    private static final Request LONG_PUT = Request.put("p/long", "v".repeat(50_000));

    private enum Phase {
        WALK,
        REMOVAL
    }

    @AutoClose
    private SimCluster cluster;

    private boolean hasListed;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Tier.count(1, 6));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldSurvivePowerCutsInTheWalkAndInTheRemoval(int seed) {
        Random random = new Random(seed);
        cluster = new SimCluster(3);
        CompactedHistory.prepare(cluster);
        // The second sweep meets the versions that the first one has listed.
        for (int i = 0; i < 2; i++) {
            Member victim = random.nextInt(3) == 0 ? cluster.leader() : cluster.follower();
            interruptSweep(victim, Phase.values()[(seed + i) % 2], random);
        }
        assertTrue(hasListed, "a member was cut off with listed versions");
        assertPurgesEverythingElse();
    }

    @Test
    void shouldFinishTheSweepThatRelease0100Began() throws IOException {
        SimDisk recorded = new SimDisk();
        List<String> expected;
        try (ZipFile zip = new ZipFile(FIXTURE)) {
            for (ZipEntry entry : zip.stream().toList()) {
                if (entry.getName().startsWith("data/") && !entry.isDirectory()) {
                    recorded.replace(entry.getName().substring("data/".length()), read(zip, entry));
                }
            }
            expected = new String(read(zip, zip.getEntry("expected")), UTF_8)
                    .lines()
                    .toList();
        }
        cluster = new SimCluster(1, SimPeerFaults.FAIR, 0, member -> member.host.restore(recorded));
        Member member = cluster.members.get(0);
        member.isSweepShareSpent = true;
        long revision = member.machine().compactRevision();
        MachineMetadata metadata = metadata(member);
        assertEquals(7, metadata.featureLevel());
        assertEquals(revision, metadata.sweptTarget());
        assertTrue(metadata.sweptMain() > revision / 2 && metadata.sweptMain() < revision);
        assertTrue(entryCount(member, TreeIds.COMPACTED) > 0, "versions are listed as compacted");
        assertConsistent(member);

        cluster.untilReady(member);
        assertIterableEquals(expected, CompactedHistory.describe(member));
        long keptCount = countBefore(revision, CompactedHistory.pairs(member, revision));
        assertTrue(versionsBefore(revision, member) > keptCount, "the sweep has versions left to remove");

        finishSweep(revision, keptCount);
        assertIterableEquals(expected, CompactedHistory.describe(member));
        member.restart();
        assertIterableEquals(expected, CompactedHistory.describe(cluster.leader()));
        assertPurgesEverythingElse();
    }

    private void interruptSweep(Member victim, Phase phase, Random random) {
        victim.isSweepShareSpent = true; // its sweep takes only the steps of this script
        CompactedHistory.write(victim, random, OPERATIONS);
        long revision = victim.machine().revision();
        CompactedHistory.write(victim, random, OPERATIONS / 10);
        long hashRevision = victim.machine().revision();
        List<Reply.Pair> pairs = CompactedHistory.pairs(victim, revision);
        List<String> selected = CompactedHistory.selected(victim, revision);
        assertFalse(selected.isEmpty());
        long storedCount = versionsBefore(revision, victim);
        long keptCount = countBefore(revision, pairs);
        CompactedHistory.compact(victim, revision, false);
        long hash = CompactedHistory.hashKv(victim, hashRevision);
        Runnable assertSameHistory = () -> {
            for (Member member : cluster.members) {
                assertIterableEquals(pairs, CompactedHistory.pairs(member, revision), member.name);
                assertEquals(selected, CompactedHistory.selected(member, revision), member.name);
                assertEquals(hash, CompactedHistory.hashKv(member, hashRevision), member.name);
            }
        };

        if (phase == Phase.WALK) {
            for (int steps = 1 + random.nextInt(OPERATIONS / STEP_VERSIONS_MAX / 2); steps > 0; steps--) {
                step(victim, random);
            }
        } else {
            long leftCount = storedCount - random.nextLong((storedCount - keptCount) * 2 / 3);
            while (versionsBefore(revision, victim) >= leftCount) {
                step(victim, random);
            }
        }
        checkpoint(victim);
        step(victim, random);
        cutPowerInAWriteOfPages(victim, random);

        victim.start();
        assertEquals(revision, metadata(victim).sweptTarget(), "the checkpoint is from after the stretch began");
        assertFalse(victim.machine().hasSwept(revision), "the checkpoint is from before the stretch ended");
        long recoveredCount = versionsBefore(revision, victim);
        assertEquals(phase == Phase.REMOVAL, recoveredCount < storedCount, "versions are gone");
        assertTrue(recoveredCount > keptCount, "the sweep has versions left to remove");
        hasListed |= entryCount(victim, TreeIds.COMPACTED) > 0;
        assertConsistent(victim);

        cluster.untilReady(victim);
        assertSameHistory.run();
        finishSweep(revision, keptCount);
        assertSameHistory.run();
    }

    private static void step(Member member, Random random) {
        assertTrue(member.machine().sweep().doBackgroundWork(1 + random.nextInt(STEP_VERSIONS_MAX)) > 0);
    }

    /** Writes until a checkpoint has begun, and waits for its end. */
    private void checkpoint(Member member) {
        cluster.until("no checkpoint", () -> !member.node.checkpointAgent().isBusy());
        while (!member.node.checkpointAgent().isBusy()) {
            assertEquals(Reply.Put.class, member.ask(LONG_PUT).getClass());
        }
        cluster.until("the checkpoint", () -> !member.node.checkpointAgent().isBusy());
    }

    /** The power fails inside one of the next calls to the page file, and tears what has not been synced. */
    private void cutPowerInAWriteOfPages(Member member, Random random) {
        int[] callsLeft = {random.nextInt(30)};
        member.disk.plan((call, operation, name) ->
                name.equals("pages") && callsLeft[0]-- == 0 ? DiskFault.CRASH_INSIDE : DiskFault.NONE);
        assertThrows(SimCrash.class, () -> {
            for (int i = 0; i < 100; i++) {
                member.ask(LONG_PUT);
            }
        });
        member.host.cutPower(random.nextLong());
        member.node = null;
    }

    /** The members finish on their own, and then have only the versions that a read at the revision returns. */
    private void finishSweep(long revision, long keptCount) {
        for (Member member : cluster.members) {
            member.isSweepShareSpent = false;
            cluster.until("the end of the sweep", () -> member.machine().hasSwept(revision));
            assertEquals(keptCount, versionsBefore(revision, member), member.name);
            assertConsistent(member);
        }
    }

    /** After a physical compaction, each member stores one version of each key, and lists none. */
    private void assertPurgesEverythingElse() {
        Member leader = cluster.leader();
        assertEquals("ok", leader.putNow("last", ""));
        long revision = leader.machine().revision();
        CompactedHistory.compact(leader, revision, true);
        for (Member member : cluster.members) {
            cluster.until("the purge", () -> member.machine().isPhysicallyCompacted(revision));
            assertEquals(member.machine().keyCount(), entryCount(member, TreeIds.REVISIONS), member.name);
            assertEquals(0, entryCount(member, TreeIds.COMPACTED), member.name);
            assertEquals(0, entryCount(member, TreeIds.TOMBSTONES), member.name);
            assertConsistent(member);
        }
    }

    private static void assertConsistent(Member member) {
        assertEquals(List.of(), StateCheck.run(member.machine()), member.name);
    }

    private static long countBefore(long revision, List<Reply.Pair> pairs) {
        return pairs.stream().filter(pair -> pair.mod() < revision).count();
    }

    /** The stored versions before a revision, without those that are listed as compacted. */
    private static long versionsBefore(long revision, Member member) {
        long count = -entryCount(member, TreeIds.COMPACTED);
        Cursor cursor = member.node.store().tree(TreeIds.REVISIONS).cursor();
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            count += RevisionDescriptor.main(cursor.key().buffer(), cursor.key().offset()) < revision ? 1 : 0;
        }
        return count;
    }

    private static long entryCount(Member member, int treeId) {
        return member.node.store().tree(treeId).entryCount();
    }

    private static MachineMetadata metadata(Member member) {
        return new MachineMetadata(member.node.store().userMetadata());
    }

    private static byte[] read(ZipFile zip, ZipEntry entry) throws IOException {
        return zip.getInputStream(entry).readAllBytes();
    }
}
