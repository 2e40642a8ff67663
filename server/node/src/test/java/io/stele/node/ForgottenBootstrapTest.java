package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.SimCluster.Member;
import io.stele.storage.file.FileStore;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.TimelineId;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A provisional member has the empty entries of an interrupted bootstrap. The other members lose their disks, bootstrap
 * again and use the same terms. The member must never hold those entries under the new timeline ID.
 *
 * <p>In the rows, {@code isRemembered} says whether the others know the member from their new bootstrap, and so find it
 * rolled back. A first term of 2 is the least whose entry is not the same in every timeline, and the new cluster soon
 * uses that term too. A first term of 9 is above all of the new cluster's, so the old entry would win an election.
 */
final class ForgottenBootstrapTest {
    private static final int KEY_COUNT = 10;

    @AutoClose
    private final SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR, 0, member -> {});

    /**
     * The old entries have the terms 1, 2, 3 and so on. Two is the least number with an entry of its own; with three or
     * eight, the last has the index of one of the new cluster's early or later entries.
     */
    @ParameterizedTest
    @CsvSource({"2, false", "3, false", "8, false", "2, true", "8, true"})
    @Tag("slow")
    void shouldTakeNoEmptyEntryForAWrite(int entryCount, boolean isRemembered) {
        Member late = interruptBootstrap(1, entryCount);
        long lastTerm = late.node.raft().term();
        cluster.members.stream().filter(member -> member.node != null).forEach(Member::kill);
        bootstrapAgain(late, lastTerm, isRemembered);

        late.start();
        cluster.untilReady(late);

        for (int i = 0; i < KEY_COUNT; i++) {
            assertEquals("v", late.getNow("k" + i, false));
        }
        cluster.rounds(10_000);
        assertEquals(0, late.node.fencedCount());
    }

    @ParameterizedTest
    @CsvSource({"2, false", "9, false", "2, true", "9, true"})
    @Tag("slow")
    void shouldDropItsEntriesDurablyBeforeItSavesTheTimelineId(int term, boolean isRemembered) {
        Member late = interruptBootstrap(term, 1);
        cluster.members.forEach(Member::kill);
        TimelineId next = bootstrapAgain(late, 1, isRemembered);

        late.start();
        cluster.until("the new timeline ID", () -> timelineId(late).matches(next));
        late.kill();
        late.disk.names().forEach(name -> late.disk.replace(name, late.disk.durableBytes(name)));
        late.start();

        assertEquals(next, timelineId(late));
        assertEquals(0, late.node.raft().lastIndex());
    }

    @ParameterizedTest
    @CsvSource({"2, false", "9, false", "2, true"})
    @Tag("slow")
    void shouldKeepItsTimelineIdIfItHasAppliedAnEntry(int term, boolean isRemembered) {
        Member late = stopAfterFirstApply(term);
        TimelineId next = bootstrapAgain(late, 1, isRemembered);

        late.start();
        cluster.rounds(3000);

        assertEquals(TimelineId.Status.SETTLED, timelineId(late).status());
        assertFalse(timelineId(late).matches(next));
        assertEquals("v", cluster.leader().getNow("k0", false));
    }

    @ParameterizedTest
    @CsvSource({"2", "9"})
    void shouldIgnoreTheCommitIndexOfACandidateOfAnotherTimelineId(int term) {
        Member late = interruptBootstrap(term, 1);
        cluster.members.forEach(Member::kill);
        List<Member> founders = cluster.others(late);
        startEmpty(founders, term);
        Member candidate =
                await(member -> member.node != null && !timelineId(member).isProvisional());
        assertEquals(1, candidate.node.raft().appliedIndex());
        founders.forEach(Member::stop);

        candidate.start();
        late.start();

        assertEquals("ok", cluster.leader().putNow("k", "v"));
        assertEquals(timelineId(candidate), timelineId(late));
    }

    /** The member has taken the new timeline ID, and has restarted, before it meets the peer that it remembers. */
    @Test
    void shouldAccuseNoPeerWithANumberFromTheForgottenBootstrap() {
        Member late = interruptBootstrap(1, 8);
        cluster.members.stream().filter(member -> member.node != null).forEach(Member::kill);
        bootstrapAgain(late, 20, false);
        Member remembered = cluster.others(late).get(0);
        remembered.kill();
        late.start();
        cluster.untilReady(late);
        late.restart();

        remembered.start();
        cluster.rounds(500);

        assertTrue(cluster.leader().node.raft().term() < 100, "a member has given up its votes");
        assertEquals(
                remembered.node.superblock().incarnation(),
                late.node.superblock().peerIncarnation(remembered.id()));
    }

    @ParameterizedTest
    @CsvSource({"2", "9"})
    void shouldKeepItsTimelineIdIfItHasLostTheEntryThatItApplied(int term) {
        Member late = stopAfterFirstApply(term);
        for (String name : late.disk.names()) {
            if (name.startsWith("wal")) {
                late.disk.lose(name);
            }
        }
        TimelineId next = bootstrapAgain(late, 1, false);

        late.start();
        cluster.rounds(3000);

        assertFalse(timelineId(late).matches(next));
        assertEquals(0, late.node.raft().leaderId());
    }

    /**
     * Both bootstraps have the legacy timeline ID, so only their logs tell them apart. The old one has committed in a
     * term that is a little, or far, above those in which the new one has written.
     */
    @ParameterizedTest
    @CsvSource({"5", "9"})
    void shouldRefuseALeaderWhoseTermsCannotFollowItsCommittedEntries(int term) {
        cluster.members.forEach(Member::kill);
        startEmpty(cluster.members, term);
        Member late = cluster.leader();
        assertEquals("ok", late.putNow("old", "v"));
        cluster.members.forEach(Member::stop);
        bootstrapAgain(late, 1, false);
        cluster.others(late).forEach(Member::stop);
        cluster.members.forEach(member -> member.host.saveTimelineId(TimelineId.LEGACY));
        cluster.others(late).forEach(Member::start);
        cluster.leader();

        late.start();
        cluster.rounds(3000);

        assertEquals(0, late.node.raft().leaderId());
        assertEquals("v", late.getNow("old", true));
        assertEquals("v", cluster.leader().getNow("k0", false));
    }

    /** Returns a member that has stopped after it applied an entry, and before it settled its timeline ID. */
    private Member stopAfterFirstApply(int term) {
        interruptBootstrap(term, 1);
        Member late = await(member -> !member.isLeader() && member.node.raft().appliedIndex() > 0);
        TimelineId provisional = timelineId(late);
        assertTrue(provisional.isProvisional());
        cluster.others(late).forEach(Member::kill);
        late.stop();
        try (FileStore files = late.disk.mount();
                Superblock superblock = Superblock.open(files)) {
            superblock.saveTimelineId(provisional);
        }
        return late;
    }

    /** Returns a member that has won this many terms, and committed nothing. */
    private Member interruptBootstrap(long firstTerm, int entryCount) {
        cluster.members.forEach(Member::kill);
        startEmpty(cluster.members, firstTerm);
        Member leader = await(member -> member.node.raft().durableIndex() > 0);
        while (leader.node.raft().lastIndex() < entryCount) {
            long lastIndex = leader.node.raft().lastIndex();
            cluster.members.stream().filter(member -> member.node != null).forEach(Member::kill);
            leader.start();
            cluster.others(leader).get(0).start();
            cluster.until("one more term", () -> leader.node.raft().durableIndex() > lastIndex);
        }
        assertTrue(timelineId(leader).isProvisional());
        return leader;
    }

    /** If {@code isRemembered}, the late member takes part on another disk, and then gets its own back. */
    private TimelineId bootstrapAgain(Member late, long firstTerm, boolean isRemembered) {
        var own = late.host.image();
        List<Member> founders = isRemembered ? cluster.members : cluster.others(late);
        startEmpty(founders, firstTerm);
        for (int i = 0; i < KEY_COUNT; i++) {
            assertEquals("ok", cluster.leader().putNow("k" + i, "v"));
        }
        cluster.rounds(500);
        founders.forEach(Member::kill);
        late.host.restore(own);
        cluster.others(late).forEach(Member::start); // a new leader compares from the end of its log
        return timelineId(cluster.leader());
    }

    private static void startEmpty(List<Member> members, long firstTerm) {
        for (Member member : members) {
            member.host.emptyDisk();
            member.start();
            member.kill();
            try (FileStore files = member.disk.mount();
                    Superblock superblock = Superblock.open(files)) {
                superblock.save(firstTerm - 1, 0);
            }
            member.start();
        }
    }

    private Member await(Predicate<Member> condition) {
        cluster.until("a member's first entry", () -> cluster.members.stream().anyMatch(condition));
        return cluster.members.stream().filter(condition).findFirst().orElseThrow();
    }

    private static TimelineId timelineId(Member member) {
        return member.node.superblock().timelineId();
    }
}
