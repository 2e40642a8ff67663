package io.stele.node;

import static io.stele.machine.AuthRequests.blank;
import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.password;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.StateMachine;
import io.stele.machine.model.Request;
import io.stele.machine.request.RequestType;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.TokenAction;
import io.stele.protocol.codec.TokenRequestDecoder;
import io.stele.storage.file.FileStore;
import io.stele.storage.wal.SavedCommit;
import io.stele.storage.wal.Superblock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No power cut takes back a change of membership or access that a member has applied. */
@Tag("slow")
final class DurableCommitTest {
    private static final DirectBuffer ENABLE_AUTH = change(AuthChange.ENABLE, "", "");
    private static final DirectBuffer ROOT_USER = password(AuthChange.USER_ADD, "root", "secret");
    private static final String DENIED = ApiError.USER_NAME_EMPTY.text();
    private static final int STEPS_MAX = 1000;

    @AutoClose
    private SimCluster cluster;

    private int turnCount;

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldServeAfterAPowerCutAtEveryStepOfRemovingOneOfTwoVoters(boolean removesLeader, boolean asksLeader) {
        boolean isAcknowledged = false;
        for (int steps = 0; !isAcknowledged; steps++) {
            begin(2);
            Member removed = removesLeader ? cluster.leader() : cluster.follower();
            Member left = cluster.others(removed).get(0);
            Member asked = asksLeader ? cluster.leader() : cluster.follower();
            asked.sendChange(1, MemberOperation.REMOVE, removed.id(), "");
            run(steps);
            String reply = asked.receive();
            isAcknowledged = reply != null;
            assertTrue(!isAcknowledged || reply.equals("ok"), reply);
            boolean wasSeen = isAcknowledged || cluster.members.stream().anyMatch(DurableCommitTest::listsOneVoter);

            cutPower(steps);
            left.start();
            if (!wasSeen) {
                removed.start();
            }
            cluster.rounds(500);
            assertEquals("1", left.getNow("a", false), "after " + steps + " steps");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldEnforceAloneAfterAPowerCutAtEveryStepOfEnablingAuthentication(int count) {
        List<Member> enforcing = List.of();
        for (int steps = 0; enforcing.size() < count; steps++) {
            begin(count);
            cluster.leader().send(ENABLE_AUTH, ENABLE_AUTH.capacity());
            run(steps);
            enforcing =
                    cluster.members.stream().filter(DurableCommitTest::enforces).toList();

            cutPower(steps);
            for (Member member : cluster.members) {
                member.start();
                String duringReplay = member.getNow("a", true);
                cluster.rounds(100);
                String where = member.name + " after " + steps + " steps";
                assertEquals(enforces(member) ? DENIED : "1", member.getNow("a", true), where);
                if (enforcing.contains(member)) {
                    assertTrue(enforces(member), where);
                    assertTrue(List.of(DENIED, ApiError.NO_LEADER.text()).contains(duringReplay), where);
                }
                member.kill();
            }
        }
    }

    /** The leader proposes the removal and loses its role, so the removed member commits it and applies it first. */
    @Test
    void shouldKeepARemovedMemberRunningUntilTheLastVoterHasAppliedTheRemoval() {
        begin(2);
        Member left = cluster.leader();
        Member removed = cluster.follower();
        long lastIndex = left.node.raft().lastIndex();
        left.sendChange(1, MemberOperation.REMOVE, removed.id(), "");
        runUntil(() -> removed.node.raft().lastIndex() > lastIndex);
        left.node.raft().stepDown();
        removed.node.raft().campaign();
        runUntil(() -> removed.node.raft().membership().voterCount() == 1);
        left.kill();
        left.disk.crash(1);

        cluster.rounds(5000);
        assertTrue(listsOneVoter(removed));
        assertFalse(removed.node.status().removed());
        left.start();
        assertEquals(2, left.node.raft().membership().voterCount());
        cluster.until("the removed member stops", () -> removed.node.status().removed());

        cutPower(1);
        left.start();
        assertEquals("1", left.getNow("a", false));
    }

    @Test
    void shouldSaveNothingForWritesOrAPublishedName() {
        cluster = new SimCluster(3);
        cluster.rounds(300);
        assertEquals("ok", cluster.follower().putNow("a", "1"));
        for (Member member : cluster.members) {
            assertTrue(member.node.isPublished());
            assertEquals(1, member.node.superblock().commit().logIndex(), "where the member caught up");
        }
    }

    @Test
    void shouldSaveAnExpiryOfTokensWithoutWaitingForIt() {
        begin(1);
        Member member = cluster.leader();
        long logIndex = expireTokens(member);
        assertTrue(member.node.superblock().commit().logIndex() < logIndex);
        assertFalse(member.node.syncAgent().hasWork());
        cluster.until("it is saved", () -> member.node.superblock().commit().logIndex() == logIndex);
    }

    @Test
    void shouldWaitForALeaderAfterACrashBeforeAnExpiryOfTokensIsSaved() {
        begin(3);
        Member member = cluster.leader();
        expireTokens(member);
        cutPower(1);
        member.start();
        assertWaitsAlone(member);
    }

    private long expireTokens(Member leader) {
        DirectBuffer expiry = AuthRequests.with(
                blank(RequestType.TOKEN), TokenRequestDecoder.actionEncodingOffset(), TokenAction.EXPIRE.value());
        long logIndex = leader.node.raft().propose(StateMachine.COMMAND, expiry, 0, expiry.capacity());
        runUntil(() -> leader.machine().appliedIndex() == logIndex);
        return logIndex;
    }

    @Test
    void shouldSaveOnAFullDiskAndNeverOnTheNodeThread() {
        begin(1);
        Member member = cluster.leader();
        member.send(ENABLE_AUTH, ENABLE_AUTH.capacity());
        runUntil(member.node.syncAgent()::isSavePending);
        member.disk.quota(member.disk.usedBytes());
        long syncCount = member.disk.syncCount();
        for (int i = 0; i < 100; i++) {
            cluster.nowNs += TimeUnit.MILLISECONDS.toNanos(1);
            member.node.nodeAgent().doWork();
        }
        assertEquals(syncCount, member.disk.syncCount());
        assertFalse(enforces(member));
        assertEquals("ok", member.answer());
    }

    /** What an older release leaves, an index beyond the WAL, and one whose entry was replaced. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldWaitForALeaderIfTheSavedIndexDoesNotDescribeTheLog(int variant) {
        begin(3);
        Member member = cluster.leader();
        assertEquals("ok", member.sendNow(ENABLE_AUTH));
        SavedCommit saved = member.node.superblock().commit();
        cutPower(1);
        List<SavedCommit> variants = List.of(
                SavedCommit.UNKNOWN,
                new SavedCommit(saved.logIndex() + 10, saved.term(), true),
                new SavedCommit(saved.logIndex(), saved.term() + 1, true));
        plant(member, variants.get(variant));
        member.start();
        assertWaitsAlone(member);

        cluster.members.forEach(Member::start);
        cluster.until("the change is applied again", () -> enforces(member));
        assertEnforcesAlone(member);
    }

    @Test
    void shouldNotServeOlderPermissionsAfterAPowerCutAtEveryStepOfRepairingALostWal() {
        boolean isRepaired = false;
        for (int steps = 0; !isRepaired; steps++) {
            begin(3);
            Member member = cluster.follower();
            member.restart(); // its checkpoint has the user
            for (int i = 0; i < 5; i++) {
                assertEquals("ok", member.putNow("b", "1"));
                assertEquals("ok", member.sendNow(AuthRequests.of(Request.delete("b"))));
            }
            SavedCommit before = member.node.superblock().commit();
            assertEquals("ok", member.sendNow(ENABLE_AUTH));
            member.kill();
            plant(member, before); // as in an image of the disk
            member.disk.names().stream().filter(name -> name.startsWith("wal-")).forEach(member.disk::lose);
            member.start();
            member.removalNs = TimeUnit.MILLISECONDS.toNanos(2); // so the repair ends before the replay does
            assertTrue(member.node.raft().hasVoteFloor());
            runUntil(() -> member.node.raft().lastIndex() > before.logIndex());
            run(steps);
            isRepaired = enforces(member)
                    && member.node.superblock().voteFloorTerm() == 0
                    && !member.node.superblock().isCatchingUp();

            cutPower(steps);
            member.start();
            cluster.rounds(100);
            String expected = isRepaired ? DENIED : ApiError.UNHEALTHY.text();
            assertTrue(List.of(DENIED, expected).contains(member.getNow("a", true)), "after " + steps + " steps");
        }
    }

    @Test
    void shouldSaveAgainInAForcedClusterWhoseLogEndsBeforeTheSavedIndex() {
        begin(3);
        Member member = cluster.leader();
        long term = member.node.raft().term();
        cutPower(1);
        plant(member, new SavedCommit(1000, term, true));
        cluster.forcesNew = true;
        member.start();
        cluster.forcesNew = false;
        assertEquals("ok", cluster.leader().sendNow(ENABLE_AUTH));
        long logIndex = member.machine().appliedIndex();
        cutPower(1);
        member.start();
        assertEquals(logIndex, member.node.raft().commitIndex());
    }

    private void assertWaitsAlone(Member member) {
        cluster.rounds(100);
        assertEquals(ApiError.NO_LEADER.text(), member.getNow("a", true));
        member.kill();
    }

    private void assertEnforcesAlone(Member member) {
        cutPower(1);
        member.start();
        cluster.rounds(100);
        assertEquals(DENIED, member.getNow("a", true));
    }

    private static void plant(Member member, SavedCommit commit) {
        try (FileStore files = member.disk.mount();
                Superblock superblock = Superblock.open(files)) {
            superblock.noteCommit(commit);
            superblock.saveNotes();
        }
    }

    /** A new cluster with one key and a root user. */
    private void begin(int count) {
        if (cluster != null) {
            cluster.close();
        }
        cluster = new SimCluster(count);
        turnCount = 0;
        Member leader = cluster.leader();
        cluster.until("the level has risen", () -> leader.machine().featureLevel() == FeatureLevel.CURRENT);
        assertEquals("ok", leader.putNow("a", "1"));
        assertEquals("ok", leader.sendNow(ROOT_USER));
        assertEquals("ok", leader.sendNow(change(AuthChange.USER_GRANT, "root", "root")));
        cluster.rounds(100);
    }

    /** A step is one turn of one member's node, sync or space thread that does work. No checkpoint ends meanwhile. */
    private void run(int steps) {
        assertTrue(steps < STEPS_MAX, "the change never ends");
        for (int done = 0; done < steps; ) {
            done += Math.min(1, turn());
        }
    }

    private void runUntil(BooleanSupplier condition) {
        for (int steps = 0; !condition.getAsBoolean(); steps++) {
            assertTrue(steps < STEPS_MAX, "the condition never holds");
            run(1);
        }
    }

    private int turn() {
        cluster.nowNs += TimeUnit.MICROSECONDS.toNanos(100);
        int turn = turnCount++;
        Node node = cluster.members.get(turn % cluster.members.size()).node;
        return switch (turn / cluster.members.size() % 3) {
            case 0 -> node.nodeAgent().doWork();
            case 1 -> node.syncAgent().doWork();
            default -> node.spaceAgent().doWork();
        };
    }

    private void cutPower(long seed) {
        for (Member member : cluster.members) {
            if (member.node != null) {
                member.kill();
            }
            member.disk.crash(seed);
        }
    }

    private static boolean enforces(Member member) {
        return member.machine().auth().isEnabled();
    }

    private static boolean listsOneVoter(Member member) {
        return member.machine().members().membership().voterCount() == 1;
    }
}
