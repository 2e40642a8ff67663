package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.storage.file.StorageException;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An entry changes in the page cache just after it was written, when {@code Wal.read} does not verify it yet. */
final class RecentEntryDamageTest {
    private static final String KEY = "account";
    private static final String MARK = "balance=1000";

    @ParameterizedTest
    @ValueSource(ints = {0, 2000})
    void shouldNotApplyADamagedEntry(int padding) {
        try (SimCluster cluster = cluster(1)) {
            Member alone = cluster.leader();
            putAndDamage(cluster, alone, padding);

            assertCorrupt(() -> cluster.rounds(100));
            assertTrue(alone.node.log().isDamaged());
            alone.kill();
        }
    }

    @Test
    void shouldNotServeALongValueThatWasDamagedBeforeItWasApplied() {
        try (SimCluster cluster = cluster(1)) {
            Member alone = cluster.leader();
            putAndDamage(cluster, alone, 10_000);
            assertEquals("ok", alone.answer());

            assertCorrupt(() -> alone.getNow(KEY, false));
            alone.kill();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10_000})
    void shouldNotReplicateADamagedEntry(int padding) {
        try (SimCluster cluster = cluster(3)) {
            Member leader = cluster.leader();
            Member lagging = cluster.follower();
            lagging.kill();
            assertEquals("ok", leader.putNow(KEY, MARK + "x".repeat(padding)));
            assertTrue(damage(leader));
            lagging.start();

            assertCorrupt(() -> cluster.rounds(2000));
            assertTrue(leader.node.log().isDamaged());
            leader.kill();
            cluster.leader();
            assertEquals(MARK + "x".repeat(padding), lagging.getNow(KEY, false));
            assertFalse(lagging.node.isFenced());
        }
    }

    @Test
    void shouldNotBackUpADamagedEntry(@TempDir Path root) {
        BackupFixture backup = new BackupFixture(root);
        backup.setUp = member -> member.walFreshBytes = 1 << 20;
        try (SimCluster cluster = backup.start(1)) {
            Member alone = cluster.leader();
            backup.awaitBackedUp();
            alone.isBackupHanging = true;
            assertEquals("ok", alone.putNow(KEY, MARK));
            assertTrue(damage(alone));

            alone.isBackupHanging = false;

            assertCorrupt(() -> cluster.rounds(500));
            alone.kill();
        }
    }

    private static SimCluster cluster(int memberCount) {
        SimCluster cluster =
                new SimCluster(memberCount, SimPeerFaults.FAIR, 0, member -> member.walFreshBytes = 1 << 20);
        assertEquals("ok", cluster.leader().putNow(KEY, "first"));
        cluster.rounds(500);
        return cluster;
    }

    private static void putAndDamage(SimCluster cluster, Member member, int padding) {
        member.pauseFsync(TimeUnit.MILLISECONDS.toNanos(20));
        member.put(1000, KEY, MARK + "x".repeat(padding));
        cluster.until("written", () -> damage(member));
    }

    /** Flips a bit of the value in the WAL; false if it is not there. */
    private static boolean damage(Member member) {
        for (String name : member.disk.names()) {
            int at = name.startsWith("wal-")
                    ? new String(member.disk.bytes(name), StandardCharsets.ISO_8859_1).indexOf(MARK)
                    : -1;
            if (at >= 0) {
                member.disk.flipBit(name, at + MARK.length() - 1L, 0);
                return true;
            }
        }
        return false;
    }

    private static void assertCorrupt(Runnable action) {
        assertEquals(
                StorageException.Kind.CORRUPT,
                assertThrows(StorageException.class, action::run).kind());
    }
}
