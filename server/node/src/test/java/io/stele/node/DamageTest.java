package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.StateCheck;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster.Member;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageCheck;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.WalCheck;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One member's disk is corrupted. The member starts, respects its vote floor, and recovers the lost data from its
 * peers.
 */
@Tag("slow")
final class DamageTest {
    private static final int ENTRIES = 40;
    private static final int BLOCK = 4096;
    private static final int ROOTS_LENGTH = 4 * 4096;

    @Test
    void shouldRecoverTheEntriesOfADamagedWal() {
        healsFrom(member -> flip(member, firstLog(member), indexOf(member, "value-20")));
    }

    @Test
    void shouldRecoverTheEntriesAfterADamagedHeader() {
        healsFrom(member -> {
            int at = indexOf(member, "value-20");
            for (int offset = at - 120; offset < at; offset += 8) {
                flip(member, firstLog(member), offset);
            }
        });
    }

    @Test
    void shouldRecoverAWalWhoseFirstBytesAreDamaged() {
        healsFrom(member -> flip(member, firstLog(member), 8));
    }

    @Test
    void shouldRecoverALostWal() {
        healsFrom(member -> logs(member).forEach(member.disk::lose));
    }

    @Test
    void shouldRecoverAWalLostTogetherWithItsHeaderCopies() {
        healsFrom(member -> {
            logs(member).forEach(member.disk::lose);
            member.disk.lose("wal.headers");
        });
    }

    @Test
    void shouldStartWithoutTheHeaderCopies() {
        healsFrom(member -> {
            for (int offset = 0; offset < member.disk.bytes("wal.headers").length; offset += 64) {
                flip(member, "wal.headers", offset);
            }
        });
    }

    @Test
    void shouldInstallASnapshotWhenPagesAreDamaged() {
        healsFrom(member -> {
            for (int at = ROOTS_LENGTH; at < member.disk.bytes("pages").length; at += BLOCK) {
                flip(member, "pages", at + 100);
            }
        });
    }

    @Test
    void shouldInstallASnapshotWhenAllRootsAreDamaged() {
        healsFrom(DamageTest::flipRoots);
    }

    @Test
    void shouldInstallASnapshotWhenThePageFileIsTruncated() {
        healsFrom(member -> member.disk.replace("pages", new byte[0]));
    }

    /** An operator deletes the page file to free space for the snapshot. */
    @Test
    void shouldInstallASnapshotWhenDamagedPagesWereDeleted() {
        healsFrom(member -> {
            loseState(member);
            member.disk.lose("pages");
        });
    }

    @Test
    void shouldRecoverFromUnreadableSectors() {
        healsFrom(member -> {
            member.disk.wearOut(firstLog(member), indexOf(member, "value-20"));
            member.disk.wearOut("pages", ROOTS_LENGTH);
            member.disk.wearOut("pages", 0);
            member.disk.wearOut(Superblock.NAME, 0);
        });
    }

    @Test
    void shouldSurviveDamageToLogAndPages() {
        healsFrom(member -> {
            flipRoots(member);
            flip(member, firstLog(member), indexOf(member, "value-20"));
        });
    }

    @Test
    void shouldStartWithADamagedWalWhileFenced() {
        healsFrom(member -> {
            loseState(member);
            flip(member, firstLog(member), indexOf(member, "value-20"));
        });
    }

    private static void loseState(Member member) {
        try (FileStore files = member.disk.mount();
                Superblock superblock = Superblock.open(files)) {
            superblock.saveStateLost(true);
        }
    }

    /** A deposed leader's entries reappear if the record that truncated them is damaged. */
    @Test
    void shouldNotMistakeADeposedLeadersEntriesForAppliedOnes() {
        try (SimCluster cluster = new SimCluster(3)) {
            cluster.expectsFences = true;
            Member deposed = cluster.leader();
            assertEquals("ok", deposed.putNow("k1", "first"));
            cluster.rounds(300);
            List<Member> others = cluster.others(deposed);
            others.forEach(Member::kill);
            for (int i = 0; i < ENTRIES; i++) {
                deposed.put(i, "lost" + i, "lost-" + i);
            }
            cluster.rounds(20);
            deposed.kill();
            others.forEach(Member::start);
            cluster.leader();
            deposed.start();
            for (int i = 0; i < 3; i++) {
                assertEquals("ok", cluster.leader().putNow("k" + i, "second"));
            }
            cluster.until(
                    "caught up",
                    () -> deposed.machine().appliedIndex()
                            == cluster.leader().machine().appliedIndex());
            cluster.rounds(6000); // the applied entries are checkpointed
            deposed.kill();
            flip(deposed, firstLog(deposed), indexOf(deposed, "lost-38"));
            deposed.start();
            long applied = deposed.machine().appliedIndex();
            assertEquals(deposed.machine().appliedTerm(), deposed.node.log().term(applied));
            assertEquals("ok", cluster.leader().putNow("k1", "new"));
            assertHealed(cluster, deposed);
        }
    }

    @Test
    void shouldRepairCopiesOfTheSuperblock() {
        healsFrom(member -> {
            for (int copy = 0; copy < Superblock.copyCount() - 1; copy++) {
                flip(member, Superblock.NAME, copy * BLOCK + 44);
            }
        });
    }

    @Test
    void shouldNotStartUnderItsOldIdentityWithoutASuperblock() {
        try (SimCluster cluster = filled()) {
            Member victim = cluster.follower();
            victim.kill();
            for (int copy = 0; copy < Superblock.copyCount(); copy++) {
                flip(victim, Superblock.NAME, copy * BLOCK + 44);
            }
            assertRefused(victim, "none of its 4 copies is valid");
            victim.disk.lose(Superblock.NAME);
            assertRefused(victim, "no superblock");
        }
    }

    @Test
    void shouldElectNoMemberWhoseLogIsBelowTheVoteFloor() {
        try (SimCluster cluster = filled()) {
            Member leader = cluster.leader();
            Member damaged = cluster.follower();
            Member behind = cluster.beside(leader, damaged);
            behind.kill();
            for (int i = 0; i < 10; i++) {
                assertEquals("ok", leader.putNow("late" + i, "late-value-" + i));
            }
            leader.kill();
            damaged.kill();
            flip(damaged, firstLog(damaged), indexOf(damaged, "late-value-5"));
            damaged.start();
            behind.start();
            cluster.rounds(3000);
            assertFalse(damaged.isLeader());
            assertFalse(behind.isLeader());
            damaged.killAndStart();
            cluster.rounds(3000);
            assertFalse(behind.isLeader(), "also after another restart");
            leader.start();
            assertEquals("late-value-9", cluster.leader().getNow("late9", false));
            assertHealed(cluster, damaged);
            leader.kill();
            assertNotSame(leader, cluster.leader());
            assertEquals("late-value-7", cluster.leader().getNow("late7", false));
        }
    }

    /** The header copies lag behind the WAL, so the last one of a segment may not be its last entry. */
    @Test
    void shouldSetTheVoteFloorBeyondTheHeaderCopiesOfADamagedSegment() {
        try (SimCluster cluster = filled()) {
            Member leader = cluster.leader();
            Member damaged = cluster.follower();
            Member behind = cluster.beside(leader, damaged);
            cluster.rounds(100);
            damaged.node.log().syncHeaders();
            byte[] headers = damaged.disk.durableBytes("wal.headers");
            behind.kill();
            for (int i = 0; i < 10; i++) {
                assertEquals("ok", leader.putNow("late" + i, "late-value-" + i));
            }
            leader.kill();
            damaged.kill();
            damaged.disk.replace("wal.headers", headers);
            flip(damaged, firstLog(damaged), 8);
            damaged.start();
            behind.start();
            cluster.rounds(3000);
            assertFalse(behind.isLeader());
            leader.start();
            assertEquals("late-value-9", cluster.leader().getNow("late9", false));
            assertHealed(cluster, damaged);
        }
    }

    /** The fenced member alone has the longest log, so no leader can be elected unless it leads for a while. */
    @Test
    void shouldLetAFencedMemberLeadUntilAnotherHasItsLog() {
        try (SimCluster cluster = new SimCluster(3)) {
            cluster.expectsFences = true;
            cluster.follower().kill();
            Member ahead = cluster.leader();
            Member behind = cluster.follower();
            assertEquals("ok", ahead.putNow("a", "1"));
            cluster.rounds(100);
            cluster.garbler = frame -> frame.setMemory(0, frame.capacity(), (byte) 0);
            ahead.put(1, "a", "2");
            cluster.rounds(5);
            ahead.kill();
            cluster.garbler = frame -> {};
            loseState(ahead);
            ahead.start();
            cluster.until("the other member leads", behind::isLeader);
            assertEquals("2", behind.getNow("a", false));
            cluster.until("the member has installed a snapshot", () -> !ahead.node.isFenced());
        }
    }

    @Test
    void shouldStopRatherThanSendAnEntryCorruptedAtRunTime() {
        try (SimCluster cluster = filled()) {
            Member leader = cluster.leader();
            Member behind = cluster.follower();
            behind.kill();
            for (int i = 0; i < ENTRIES; i++) {
                assertEquals("ok", leader.putNow("late" + i, "late-value-" + i));
            }
            flip(leader, firstLog(leader), indexOf(leader, "late-value-2"));
            behind.start();
            StorageException found = assertThrows(StorageException.class, () -> cluster.rounds(3000));
            assertEquals(StorageException.Kind.CORRUPT, found.kind());
            assertTrue(found.getMessage().contains("has been damaged since it was written"), found.getMessage());
            leader.killAndStart();
            assertEquals("late-value-2", cluster.leader().getNow("late2", false));
            assertHealed(cluster, leader);
            assertHealed(cluster, behind);
        }
    }

    /** Routing a transaction already reads its keys. */
    @Test
    void shouldAnswerATransactionThatMeetsADamagedPage() {
        try (SimCluster cluster = filled()) {
            Member victim = cluster.follower();
            victim.kill();
            flipEach(victim, "k1");
            victim.start();
            var range = new Request.Range("k", "l", 0, 0, 0, 0, 0, 0, 0, 0, false, false, true);
            Reply answer = victim.ask(Request.txn(range));
            assertEquals("etcdserver: unhealthy cluster", ((Reply.Refusal) answer).text());
            assertHealed(cluster, victim);
        }
    }

    /** The member's report of its loss, and the leader's confirmation, travel with heartbeats. */
    @Test
    void shouldClearTheVoteFloorWithoutNewWrites() {
        try (SimCluster cluster = filled()) {
            Member leader = cluster.leader();
            Member victim = cluster.follower();
            victim.node.store().checkpoint(); // the checkpoint covers the whole log
            victim.kill();
            logs(victim).forEach(victim.disk::lose);
            victim.disk.lose("wal.headers");
            victim.start();
            cluster.until("the vote floor is cleared", () -> !victim.node.raft().hasVoteFloor());
            leader.kill();
            assertNotSame(leader, cluster.leader());
        }
    }

    @Test
    void shouldStopASoleVoterWithADamagedDisk() {
        for (String file : List.of("pages", "log")) {
            try (SimCluster cluster = new SimCluster(1)) {
                Member alone = cluster.leader();
                for (int i = 0; i < ENTRIES; i++) {
                    assertEquals("ok", alone.putNow("k" + i, "value-" + i));
                }
                alone.node.store().checkpoint();
                alone.kill();
                if (file.equals("pages")) {
                    flipRoots(alone);
                } else {
                    flip(alone, firstLog(alone), indexOf(alone, "value-20"));
                }
                assertRefused(alone, file.equals("pages") ? "pages" : "wal-");
            }
        }
    }

    private static SimCluster filled() {
        SimCluster cluster = new SimCluster(3);
        cluster.expectsFences = true;
        Member leader = cluster.leader();
        for (int i = 0; i < ENTRIES; i++) {
            assertEquals("ok", leader.putNow("k" + i, "value-" + i));
        }
        cluster.rounds(300);
        for (Member member : cluster.members) {
            member.node.store().checkpoint(); // so that there is data to corrupt
        }
        for (int i = 0; i < ENTRIES; i++) {
            assertEquals("ok", leader.putNow("l" + i, "other-" + i));
        }
        cluster.rounds(300);
        return cluster;
    }

    private static void healsFrom(Consumer<Member> damage) {
        for (boolean ofLeader : new boolean[] {false, true}) {
            try (SimCluster cluster = filled()) {
                Member victim = ofLeader ? cluster.leader() : cluster.follower();
                victim.kill();
                damage.accept(victim);
                victim.start();
                Member leader = cluster.leader();
                assertEquals("ok", leader.putNow("k1", "new"));
                assertHealed(cluster, victim);
                assertEquals("new", victim.getNow("k1", false));
                assertEquals("value-" + (ENTRIES - 1), victim.getNow("k" + (ENTRIES - 1), false));
                victim.stop();
                FileStore files = victim.disk.mount();
                assertEquals(List.of(), WalCheck.run(files).problems());
                assertEquals(List.of(), PageCheck.check(files, "pages").problems());
                files.close();
                victim.start();
                assertFalse(victim.node.isFenced());
                cluster.untilReady(victim);
            }
        }
    }

    private static void assertHealed(SimCluster cluster, Member healed) {
        Member leader = cluster.leader();
        cluster.until(
                "healed",
                () -> !healed.node.isFenced()
                        && !healed.node.raft().hasVoteFloor()
                        && healed.machine().appliedIndex() == leader.machine().appliedIndex());
        healed.getNow("k1", true); // finds damage that no request has hit yet
        cluster.until("sound", () -> !healed.node.isFenced());
        assertEquals(leader.machine().digestLow(), healed.machine().digestLow());
        assertEquals(List.of(), StateCheck.run(healed.machine()));
    }

    private static void assertRefused(Member member, String text) {
        StorageException refused = assertThrows(StorageException.class, member::start);
        assertEquals(StorageException.Kind.CORRUPT, refused.kind());
        assertTrue(refused.getMessage().contains(text), refused.getMessage());
        member.node = null;
    }

    private static void flipRoots(Member member) {
        for (int at = 0; at < ROOTS_LENGTH; at += BLOCK) {
            flip(member, "pages", at + 40);
        }
    }

    private static void flip(Member member, String file, int at) {
        member.disk.flipBit(file, at, 3);
    }

    /** Corrupts every page that contains this text. */
    private static void flipEach(Member member, String text) {
        String pages = new String(member.disk.bytes("pages"), StandardCharsets.ISO_8859_1);
        for (int at = pages.indexOf(text, ROOTS_LENGTH); at >= 0; at = pages.indexOf(text, (at / BLOCK + 1) * BLOCK)) {
            flip(member, "pages", at);
        }
    }

    private static List<String> logs(Member member) {
        return member.disk.names().stream()
                .filter(name -> name.startsWith("wal-"))
                .toList();
    }

    private static String firstLog(Member member) {
        List<String> logs = logs(member);
        return logs.get(0);
    }

    private static int indexOf(Member member, String text) {
        byte[] log = member.disk.bytes(firstLog(member));
        int at = new String(log, StandardCharsets.ISO_8859_1).indexOf(text);
        assertTrue(at > 0, text);
        return at;
    }
}
