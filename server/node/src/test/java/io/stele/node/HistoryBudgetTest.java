package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.machine.MachineRestore;
import io.stele.node.SimCluster.Member;
import io.stele.node.log.NodeIdentity;
import io.stele.node.snapshot.MemberDirectory;
import io.stele.protocol.codec.MemberOperation;
import io.stele.settings.AutoCompaction;
import io.stele.settings.ClusterConfig;
import io.stele.storage.file.FileStore;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new cluster keeps as much history as fits its budget. Any other keeps all of it, until its operator asks. */
final class HistoryBudgetTest {
    private static final long MIB = 1 << 20;
    private static final long DISK_BYTES = 40 * MIB;
    private static final int VALUE_LENGTH = 32 * 1024;

    @AutoClose
    private SimCluster cluster;

    private SplittableRandom random = new SplittableRandom(1);

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void shouldKeepWhatFitsAndNoMoreThroughRestartsAndColdCaches(long seed) {
        random = new SplittableRandom(seed);
        start(3, 0, member -> member.disk.quota(member.name.endsWith("2") ? DISK_BYTES : 10 * DISK_BYTES));
        long budget = budget();
        assertTrue(budget <= DISK_BYTES / 5 && budget > DISK_BYTES / 6, "budget: " + budget);
        boolean wasFull = false;
        for (long written = 0; written < 3 * budget; ) {
            int lengthMax = random.nextInt(3) == 0 ? 2000 : VALUE_LENGTH;
            for (int i = 0; i < 20; i++) {
                int length = random.nextInt(lengthMax);
                written += length;
                put("k" + random.nextInt(8), length);
                long used = usedBytes();
                wasFull |= used > budget - budget / 32;
                assertTrue(wasFull || compactRevision() < 0, "compacted with only " + used);
                assertTrue(used < budget + budget / 4, "in use: " + used);
                assertTrue(!wasFull || used > budget - budget / 4, "history that fits is lost: " + used);
            }
            if (random.nextInt(8) == 0) {
                Member victim = random.nextBoolean() ? cluster.leader() : cluster.follower();
                victim.killAndStart();
                cluster.untilReady(victim);
                cluster.members.forEach(member -> member.disk.evict(random.nextLong(), 1));
            }
        }
        assertSettlesAt(budget);
    }

    @Test
    void shouldCountTheSmallestVoterWhileItIsDownAndUntilItIsRemoved() {
        start(3, 0, member -> member.disk.quota(member.name.endsWith("2") ? DISK_BYTES : 10 * DISK_BYTES));
        long budget = budget();
        Member small = cluster.members.stream()
                .filter(member -> member.name.endsWith("2"))
                .findFirst()
                .orElseThrow();
        long smallId = small.id();
        small.kill();
        cluster.others(small).forEach(Member::killAndStart);
        overwrite(2 * budget);
        assertSettlesAt(budget);

        small.start();
        cluster.until("it is repaired from a snapshot", () -> small.machine().installedIndex() > 0);
        assertTrue(small.machine().members().isNewCluster());

        small.kill();
        cluster.rounds(6000);
        assertEquals("ok", cluster.leader().change(MemberOperation.REMOVE, smallId, ""));
        assertTrue(budget() > 9 * budget);
    }

    /** A slow checkpoint frees nothing while it runs, so the page file grows to over twice the budget. */
    @Test
    @Tag("slow")
    void shouldLeaveRoomForARepairWhenThePageFileIsFarBeyondTheBudget() {
        start(3, 0, member -> member.disk.quota(2 * DISK_BYTES));
        long budget = budget();
        overwrite(budget);
        Member late = cluster.follower();
        late.checkpointStepNs = TimeUnit.SECONDS.toNanos(1);
        for (int i = 0; late.node.store().fileLength() < 2.2 * budget; i++) {
            assertTrue(i < 10_000, "the file does not grow");
            put("k" + random.nextInt(8), random.nextInt(VALUE_LENGTH));
        }
        late.kill();
        late.checkpointStepNs = 0;
        overwrite(budget / 4);

        late.start();
        cluster.until("it is repaired from a snapshot", () -> late.machine().installedIndex() > 0);
        cluster.rounds(1_000);
        for (Member member : cluster.members) {
            assertTrue(member.metric("stele_repair_needed_bytes") < member.metric("stele_disk_free_bytes"));
        }
    }

    @Test
    void shouldKeepTheNewestWritesIfTheLiveKeysAloneExceedTheBudget() {
        start(1, 0, member -> member.disk.quota(DISK_BYTES));
        long budget = budget();
        for (int i = 0; i < 1.25 * budget / VALUE_LENGTH; i++) {
            put("live" + i, VALUE_LENGTH);
        }
        overwrite(budget);
        cluster.rounds(3000);
        long keptBytes = (cluster.leader().machine().revision() - compactRevision()) * VALUE_LENGTH;
        assertEquals(budget / 4.0, (double) keptBytes, 2 * VALUE_LENGTH);

        long appliedIndex = cluster.leader().machine().appliedIndex();
        cluster.rounds(3000);
        assertEquals(appliedIndex, cluster.leader().machine().appliedIndex(), "an idle cluster proposes nothing");
    }

    @Test
    void shouldNotReachTheQuotaThroughHistory() {
        start(1, 8 * MIB, member -> {});
        overwrite(16 * MIB);
        assertSettlesAt(4 * MIB);
    }

    @Test
    void shouldFollowADiskThatShrinksOnlyAfterMinutes() {
        start(1, 0, member -> member.disk.quota(2 * DISK_BYTES));
        long budget = budget();
        cluster.leader().disk.quota(DISK_BYTES);
        passMinutes(4);
        assertEquals(budget, budget());
        passMinutes(2);
        assertTrue(budget() <= DISK_BYTES / 5);
        cluster.leader().disk.quota(2 * DISK_BYTES);
        cluster.rounds(1100);
        assertEquals((double) budget, (double) budget(), budget / 100.0);
    }

    @Test
    void shouldNotCountAnOutageTowardsTheMinutesOfAShrunkDisk() {
        start(2, 0, member -> member.disk.quota(2 * DISK_BYTES));
        long budget = budget();
        Member survivor = cluster.leader();
        Member other = cluster.follower();
        other.kill();
        passMinutes(6);
        survivor.disk.quota(DISK_BYTES);
        other.start();
        passMinutes(1);
        assertEquals(budget, budget());
        passMinutes(5);
        assertTrue(budget() <= DISK_BYTES / 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1h"})
    void shouldLetARetentionOverrideTheBudget(String retention) {
        start(1, 0, member -> member.disk.quota(DISK_BYTES));
        restart(AutoCompaction.parse("periodic", retention));
        assertKeepsEverything();
    }

    @Test
    void shouldKeepEverythingAfterAnUpgradeUntilTheOperatorAsks() {
        start(1, 0, member -> {
            member.disk.quota(DISK_BYTES);
            member.featureLevel = FeatureLevel.HISTORY_BUDGET - 1;
        });
        cluster.members.forEach(member -> member.featureLevel = FeatureLevel.CURRENT);
        restart(AutoCompaction.UNSET);
        assertEquals(FeatureLevel.CURRENT, cluster.leader().machine().featureLevel());
        assertKeepsEverything();

        restart(AutoCompaction.BUDGET);
        assertSettlesAt(budget());
    }

    @Test
    void shouldKeepEverythingAfterARestoreOfANewCluster() {
        start(1, 0, member -> member.disk.quota(DISK_BYTES));
        put("k", 1);
        Member member = cluster.leader();
        assertTrue(member.machine().members().isNewCluster());
        restore(member);
        restart(AutoCompaction.UNSET);
        assertEquals("v", member.getNow("k", false));
        assertFalse(member.machine().members().isNewCluster());
        assertKeepsEverything();
    }

    private static void restore(Member member) {
        long logIndex = member.machine().appliedIndex();
        long term = member.machine().appliedTerm();
        member.stop();
        member.disk.names().stream().filter(name -> !name.equals("pages")).forEach(member.disk::lose);
        ClusterConfig flags = member.host.flags(false);
        NodeIdentity identity = NodeIdentity.of(flags, member.name, 1);
        try (FileStore files = member.disk.mount();
                MemberDirectory directory = new MemberDirectory(files, Runnable::run)) {
            try (PageStore store = PageStore.open(files, new PageStoreContext().regionBytes(1024 * 1024))) {
                MachineRestore.begin(store, identity.initialMembers(flags), 0, false);
                store.checkpoint();
            }
            directory.complete(identity, logIndex, term, FeatureLevel.CURRENT);
        }
        member.start();
    }

    private void start(int count, long quotaBytes, Consumer<Member> setUp) {
        cluster = new SimCluster(count, SimPeerFaults.FAIR, quotaBytes, setUp);
        cluster.leader();
        cluster.rounds(100);
        restart(AutoCompaction.UNSET);
    }

    private void restart(AutoCompaction autoCompaction) {
        cluster.autoCompaction = autoCompaction;
        cluster.members.forEach(Member::restart);
        cluster.leader();
        cluster.rounds(1500);
    }

    private void assertKeepsEverything() {
        overwrite(DISK_BYTES / 3);
        cluster.rounds(2000);
        assertEquals(-1, compactRevision());
    }

    private void assertSettlesAt(long budget) {
        cluster.rounds(4000);
        long used = usedBytes();
        assertTrue(used <= budget && used > budget - budget / 8, used + " of " + budget);
    }

    private void overwrite(long bytes) {
        for (long written = 0; written < bytes; written += VALUE_LENGTH) {
            put("k" + random.nextInt(8), VALUE_LENGTH);
        }
    }

    private void put(String key, int length) {
        assertEquals("ok", cluster.leader().putNow(key, "v".repeat(length)));
        cluster.rounds(5);
    }

    private void passMinutes(int minutes) {
        long endNs = cluster.nowNs + TimeUnit.MINUTES.toNanos(minutes);
        while (cluster.nowNs < endNs) {
            cluster.nowNs += 19_000_000;
            cluster.round();
        }
    }

    private long budget() {
        return cluster.leader().machine().members().smallestVoterDiskBytes() / 5;
    }

    private long usedBytes() {
        Member leader = cluster.leader();
        return leader.node.store().spaceUsed() - leader.machine().sweep().compactedBytes();
    }

    private long compactRevision() {
        return cluster.leader().machine().compactRevision();
    }
}
