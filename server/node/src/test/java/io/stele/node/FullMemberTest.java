package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberOperation;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.DiskOperation;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with a full disk neither keeps nor gets leadership while a quorum has space. A round is a millisecond. */
@Tag("slow")
final class FullMemberTest {
    private static final long RESERVE_BYTES = 8 << 20;

    @AutoClose
    private SimCluster cluster;

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.CURRENT - 1, FeatureLevel.CURRENT})
    void shouldHandOverWithoutFailingAWrite(int featureLevel) {
        Member full = start(3, featureLevel);
        long term = term();
        fill(full);
        assertEquals("ok", full.putNow("a", "1"));
        assertNotSame(full, cluster.leader());
        assertEquals("1", full.getNow("a", false));
        free(full);
        cluster.rounds(1000);
        assertEquals(term + 1, term());
    }

    /** As on a volume without free inodes, which reports free bytes. */
    @Test
    void shouldHandOverWhenNoWalSegmentCanBeCreated() {
        Member full = start(3);
        full.disk.plan((call, operation, name) ->
                operation == DiskOperation.CREATE && name.startsWith("wal") ? DiskFault.NO_SPACE : DiskFault.NONE);
        for (int i = 0; i < 500 && full.isLeader(); i++) {
            assertEquals("ok", full.putNow("a", "x".repeat(1000)));
        }
        assertNotSame(full, cluster.leader());
        full.disk.plan((call, operation, name) -> DiskFault.NONE);
        free(full);
    }

    @ParameterizedTest
    @CsvSource({"crash,0", "crash,1", "shutdown,0", "shutdown,1", "removal,0", "removal,1"})
    void shouldNotSucceedTheLeader(String event, int place) {
        Member leader = start(3);
        Member full = cluster.others(leader).get(place);
        fill(full);
        cluster.rounds(100);
        long term = term();
        assertEquals(ApiError.BAD_LEADER_TRANSFEREE.text(), leader.moveLeader(full.id()));
        switch (event) {
            case "crash" -> leader.kill();
            case "shutdown" -> leader.node.transferLeadership();
            default -> assertEquals("ok", leader.change(MemberOperation.REMOVE, leader.id(), ""));
        }
        cluster.until("the member with space leads", cluster.beside(leader, full)::isLeader);
        assertEquals(term + 1, term());
    }

    @Test
    void shouldLeadOnlyUntilAQuorumWithSpaceHasItsEntries() {
        Member leader = start(3);
        Member full = cluster.follower();
        Member behind = cluster.beside(leader, full);
        fill(full);
        behind.kill();
        assertEquals("ok", leader.putNow("a", "1"));
        leader.kill();
        behind.start();
        assertSame(full, cluster.leader());
        assertEquals(ApiError.NO_SPACE.text(), full.putNow("b", "1"));
        leader.start();
        cluster.until("a quorum with space", () -> full.node.raft().hasQuorumWithSpace(false));
        assertEquals("ok", full.putNow("b", "1"));
        assertNotSame(full, cluster.leader());
        assertEquals("1", behind.getNow("a", false));
    }

    @ParameterizedTest
    @CsvSource({"true,1", "true,2", "false,2"})
    void shouldKeepALeaderThatDeletesWhenAMajorityIsFull(boolean isLeaderFull, int fullFollowers) {
        Member leader = start(3);
        long term = term();
        cluster.others(leader).subList(0, fullFollowers).forEach(this::fill);
        cluster.rounds(100);
        if (isLeaderFull) {
            fill(leader);
        }
        for (Member member : cluster.members) {
            cluster.rounds(1000);
            assertEquals(ApiError.NO_SPACE.text(), member.putNow("a", "1"));
            assertEquals("0", member.getNow("a", false));
        }
        assertEquals(term, term());
        leader.kill();
        Member next = cluster.leader();
        cluster.rounds(200);
        next.ask(new Request.DeleteRange("a", "", false));
        assertEquals("none", next.getNow("a", false));
        next.ask(new Request.Compact(next.machine().revision()));
        cluster.rounds(100);
        assertEquals(next.machine().revision(), next.machine().compactRevision());
        cluster.others(leader).forEach(this::free);
        cluster.rounds(100);
        assertEquals("ok", next.putNow("a", "1"));
    }

    @Test
    void shouldNotReturnToAPreferredMemberWhoseSpaceComesAndGoes() {
        start(3);
        Member preferred = cluster.follower();
        preferred.leaderPriority = 5;
        preferred.restart();
        long term = term();
        for (int i = 0; i < 3; i++) {
            fill(preferred);
            cluster.rounds(i == 0 ? 12_000 : 200);
            free(preferred);
            cluster.rounds(6000);
        }
        assertEquals(term, term());
        cluster.until("the preferred member leads", preferred::isLeader);
    }

    @Test
    void shouldServeWhileAFollowerUsesUpItsReserve() {
        Member leader = start(3);
        Member full = cluster.follower();
        long term = term();
        fill(full);
        for (int i = 0; i < 1000 && full.node != null; i++) {
            leader.put(i, "k" + i, "x".repeat(50_000));
            try {
                assertEquals("ok", leader.answer());
            } catch (StorageException e) {
                assertEquals(StorageException.Kind.NO_SPACE, e.kind());
                full.kill();
                assertEquals("ok", leader.answer());
            }
        }
        assertTrue(full.node == null, "the follower never ran out of space");
        assertEquals("ok", leader.putNow("a", "1"));
        full.disk.quota(Long.MAX_VALUE);
        full.start();
        cluster.untilCaughtUp(full, leader);
        assertEquals("1", full.getNow("a", false));
        assertEquals(term, term());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void shouldTakeWritesExactlyWhileAQuorumHasSpace(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int count = 3 + 2 * (seed % 2);
        start(count);
        for (int step = 0; step < 40; step++) {
            Member before = cluster.leader();
            long term = term();
            Member changed = cluster.members.get(random.nextInt(count));
            if (changed.node.isOutOfSpace()) {
                free(changed);
            } else {
                fill(changed);
            }
            cluster.rounds(100);
            boolean hasSpace = cluster.members.stream()
                            .filter(member -> !member.node.isOutOfSpace())
                            .count()
                    > count / 2;
            String answer = cluster.members.get(random.nextInt(count)).putNow("a", "1");
            assertEquals(hasSpace ? "ok" : ApiError.NO_SPACE.text(), answer, "step " + step);
            assertEquals(term + (hasSpace && before.node.isOutOfSpace() ? 1 : 0), term(), "step " + step);
        }
    }

    @ParameterizedTest
    @CsvSource({"off,true", "off,false", "paused,true", "paused,false"})
    void shouldNotCountOnTheSpaceOfASilentMember(String silence, boolean isLeaderFull) {
        Member leader = start(3);
        Member silent = cluster.follower();
        Member other = cluster.beside(leader, silent);
        Member full = isLeaderFull ? leader : other;
        long term = term();
        if (silence.equals("off")) {
            silent.kill();
        } else {
            silent.pausedUntilNs = Long.MAX_VALUE;
        }
        cluster.rounds(100);
        fill(full);
        cluster.rounds(100);
        for (Member member : cluster.others(silent)) {
            assertEquals(ApiError.NO_SPACE.text(), member.putNow("a", "1"));
            assertEquals("0", member.getNow("a", false));
        }
        assertEquals(term, term());

        // A new leader has no report of the silent member at all.
        leader.killAndStart();
        cluster.leader();
        cluster.rounds(15);
        assertEquals(ApiError.NO_SPACE.text(), cluster.leader().putNow("a", "1"));

        free(full);
        cluster.rounds(100);
        assertEquals("ok", other.putNow("a", "1"));
    }

    @Test
    void shouldHoldWritesUntilANewLeaderKnowsWhichVotersHaveSpace() {
        Member leader = start(3);
        Member full = cluster.follower();
        Member next = cluster.beside(leader, full);
        fill(full);
        cluster.rounds(100);
        leader.node.transferLeadership();
        cluster.until("the transfer", next::isLeader);
        leader.killAndStart();
        leader.pausedUntilNs = cluster.nowNs + 25_000_000;
        cluster.until("the full member's report", () -> next.node.raft().isOutOfSpace(full.id()));
        assertEquals("ok", next.putNow("a", "1"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void shouldTakeWritesExactlyWhileAQuorumAnswersAndHasSpace(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int count = 3 + 2 * (seed % 2);
        start(count);
        for (int step = 0; step < 40; step++) {
            Member changed = cluster.members.get(random.nextInt(count));
            if (changed.node == null) {
                changed.start();
            } else if (random.nextInt(3) == 0 && running().size() - 1 > count / 2) {
                changed.kill();
            } else if (changed.node.isOutOfSpace()) {
                free(changed);
            } else {
                fill(changed);
            }
            cluster.rounds(500);
            long term = term();
            List<Member> running = running();
            boolean hasSpace = running.stream()
                            .filter(member -> !member.node.isOutOfSpace())
                            .count()
                    > count / 2;
            String answer = running.get(random.nextInt(running.size())).putNow("a", "1");
            assertEquals(hasSpace ? "ok" : ApiError.NO_SPACE.text(), answer, "step " + step);
            assertEquals(term, term(), "step " + step);
        }
    }

    private List<Member> running() {
        return cluster.members.stream().filter(member -> member.node != null).toList();
    }

    private Member start(int count) {
        return start(count, FeatureLevel.CURRENT);
    }

    private Member start(int count, int featureLevel) {
        cluster = new SimCluster(count, SimPeerFaults.FAIR, 0, member -> member.featureLevel = featureLevel);
        cluster.reserveBytes = RESERVE_BYTES;
        cluster.ballastBytes = 0;
        cluster.members.forEach(Member::restart);
        assertEquals("ok", cluster.leader().putNow("a", "0"));
        cluster.rounds(500);
        return cluster.leader();
    }

    private void fill(Member member) {
        member.disk.quota(member.disk.usedBytes() + RESERVE_BYTES / 2);
        cluster.until("full", member.node::isOutOfSpace);
    }

    private void free(Member member) {
        member.disk.quota(Long.MAX_VALUE);
        cluster.until("not full", () -> !member.node.isOutOfSpace());
    }

    private long term() {
        return cluster.leader().node.raft().term();
    }
}
