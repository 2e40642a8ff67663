package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.StateCheck;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MemberOperation;
import io.stele.storage.file.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A byte of the page file changes under a running member, which must not serve it. */
final class LiveDamageTest {
    private static final String KEY = "account";
    private static final String VALUE = "balance=1000";
    private static final int COMPARE_VALUE = 3;

    private final Random random = new Random(1);

    @AutoClose
    private SimCluster cluster;

    @Test
    void shouldRefuseReadsOfDamageAndRepairFromPeers() {
        Request.Compare compare = new Request.Compare(KEY, "", COMPARE_VALUE, 0, 0, VALUE);
        startFilled(3);
        for (Request read : List.of(
                Request.get(KEY),
                Request.range("a", "b"),
                Request.rangeAt(KEY, "", 2),
                new Request.Txn(List.of(compare), List.of(), List.of()))) {
            assertEquals("ok", cluster.leader().putNow(KEY, VALUE));
            Member victim = random.nextBoolean() ? cluster.leader() : cluster.follower();
            damage(victim);
            assertInstanceOf(Reply.Refusal.class, victim.ask(read), read.toString());
            assertRepaired(victim);
        }
    }

    @Test
    void shouldNeitherReturnNorCopyDamageInAWrite() {
        startFilled(3);
        for (Request write : List.of(
                new Request.Put(KEY, VALUE, 0, true, false, false), new Request.Put(KEY, "", 0, false, true, false))) {
            Member victim = cluster.leader();
            damage(victim);
            assertInstanceOf(Reply.Refusal.class, victim.ask(write), write.toString());
            assertRepaired(victim);
        }
    }

    @Test
    void shouldServeTheIntactCopyInTheKeyIndex() {
        startFilled(3);
        Member victim = cluster.leader();
        assertEquals(VALUE, victim.getNow(KEY, false));
        damage(victim);
        assertEquals(VALUE, victim.getNow(KEY, false));
    }

    @Test
    void shouldFindUnreadDamageByScrubbing() {
        startFilled(3);
        Member victim = cluster.follower();
        assertEquals(VALUE, victim.getNow(KEY, false));
        cluster.until(
                "no checkpoint in progress",
                () -> !victim.node.checkpointAgent().isBusy());
        victim.node.store().checkpoint();
        damage(victim);
        cluster.until("fenced", victim.node::isFenced);
        assertRepaired(victim);
    }

    @Test
    void shouldNotFinishASnapshotThatMeetsDamage() {
        startFilled(3);
        Member victim = cluster.leader();
        assertEquals("ok", victim.change(MemberOperation.ADD_LEARNER, 0, "http://m4:2380"));
        long learnerId = victim.idOf("m4");
        damage(victim);
        Member learner = cluster.join("m4", learnerId);
        cluster.until("fenced", victim.node::isFenced);
        assertEquals(0, learner.machine().appliedIndex());

        cluster.until("a state", () -> learner.machine().appliedIndex() > 0 && !victim.node.isFenced());
        assertEquals(VALUE, learner.getNow(KEY, true));
        assertEquals(List.of(), StateCheck.run(learner.machine()));
    }

    @Test
    void shouldStopASoleVoterAndReplayTheUndamagedLog() {
        startFilled(1);
        Member alone = cluster.leader();
        damage(alone);
        StorageException failure = assertThrows(StorageException.class, () -> alone.getNow(KEY, false));
        assertEquals(StorageException.Kind.CORRUPT, failure.kind());
        alone.killAndStart();
        assertEquals(VALUE, cluster.leader().getNow(KEY, false));
    }

    private void startFilled(int memberCount) {
        cluster = new SimCluster(memberCount);
        cluster.expectsFences = true;
        assertEquals("ok", cluster.leader().putNow(KEY, VALUE));
    }

    /** Flips a bit in the key or value of every version, after the member has served the key from its pages. */
    private void damage(Member member) {
        Reply.Range listed = (Reply.Range) member.ask(Request.range("a", "b")); // a get would fill the key index
        assertEquals(VALUE, listed.pairs().get(0).value());
        String pages = new String(member.disk.bytes("pages"), StandardCharsets.ISO_8859_1);
        String version = KEY + VALUE;
        assertTrue(pages.contains(version));
        for (int at = pages.indexOf(version); at >= 0; at = pages.indexOf(version, at + 1)) {
            member.disk.flipBit("pages", at + (long) random.nextInt(version.length()), random.nextInt(8));
        }
    }

    private void assertRepaired(Member victim) {
        cluster.until("repaired", () -> !victim.node.isFenced());
        for (Member member : cluster.members) {
            assertEquals(VALUE, member.getNow(KEY, false));
            assertFalse(member.node.isFenced());
            assertEquals(List.of(), StateCheck.run(member.machine()));
        }
    }
}
