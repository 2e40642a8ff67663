package io.stele.node.recovery;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.StateCheck;
import io.stele.machine.record.MemberRecord;
import io.stele.node.SimCluster;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MemberOperation;
import io.stele.settings.ClusterConfig;
import io.stele.settings.MemberRules;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.TimelineId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of three members are permanently lost, and the third restarts with {@code --force-new-cluster}. */
final class ForceNewClusterTest {

    @AutoClose
    private SimCluster cluster;

    private Member survivorOf() {
        Member survivor = cluster.leader();
        cluster.others(survivor).forEach(Member::kill);
        return survivor;
    }

    private void assertAlone(Member member) {
        assertEquals(member, cluster.leader());
        assertArrayEquals(
                new long[] {member.id()}, member.node.raft().membership().memberIds());
        assertEquals(1, member.machine().members().members().size());
        assertEquals(List.of(), StateCheck.run(member.machine()));
    }

    @Test
    void shouldContinueAloneWithAllItsData() {
        cluster = new SimCluster(3);
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        Member survivor = survivorOf();
        List<Long> lost = survivor.machine().members().members().stream()
                .map(MemberRecord::memberId)
                .filter(id -> id != survivor.id())
                .toList();
        survivor.put(7, "b", "whether this entry was committed is unknown");
        cluster.rounds(20);
        survivor.kill();
        cluster.forcesNew = true;
        survivor.start();
        assertAlone(survivor);
        assertEquals("1", survivor.getNow("a", false));
        assertEquals("whether this entry was committed is unknown", survivor.getNow("b", false));
        lost.forEach(id -> assertTrue(survivor.machine().members().wasRemoved(id)));
        assertEquals("ok", survivor.putNow("a", "2"));

        cluster.forcesNew = false;
        survivor.killAndStart();
        assertAlone(survivor);
        assertEquals("2", survivor.getNow("a", false));
        Member fourth = add(survivor, "m4");
        assertEquals("ok", fourth.putNow("a", "3"));
        assertEquals("3", fourth.getNow("a", false));
        assertEquals(survivor.machine().revision(), fourth.machine().revision());
    }

    @Test
    void shouldNeverIssueTheRevisionOfALostWriteAgain() {
        cluster = new SimCluster(3);
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        Member survivor = cluster.follower();
        cluster.untilCaughtUp(survivor, cluster.leader());
        survivor.kill();
        assertEquals("ok", cluster.leader().putNow("lost", "1"));
        long lostRevision = cluster.leader().machine().revision();
        cluster.others(survivor).forEach(Member::kill);
        cluster.forcesNew = true;
        survivor.start();
        cluster.forcesNew = false;
        survivor.killAndStart();

        assertAlone(survivor);
        long revision = lostRevision - 1 + ClusterConfig.REVISION_BUMP_DEFAULT;
        assertEquals(revision, survivor.machine().compactRevision());
        assertEquals("1", survivor.getNow("a", false));
        assertEquals("ok", survivor.putNow("a", "2"));
        assertEquals(revision + 1, survivor.machine().revision());
    }

    @Test
    void shouldKeepTheHistoryOfASoleMemberThatAlwaysHasTheFlag() {
        cluster = new SimCluster(3);
        Member member = recovered();
        long compacted = member.machine().compactRevision();
        TimelineId timelineId = member.node.superblock().timelineId();
        assertEquals("ok", member.putNow("a", "2"));

        member.restart();
        member.killAndStart();
        assertAlone(member);
        assertEquals("2", member.getNow("a", false));
        assertEquals(compacted + 1, member.machine().revision());
        assertEquals(compacted, member.machine().compactRevision());
        assertEquals(timelineId, member.node.superblock().timelineId());
    }

    @Test
    void shouldKeepTheMembersThatWereAddedWhileTheFlagStayedSet() {
        cluster = new SimCluster(3);
        Member member = recovered();
        Member added = add(member, "m4");
        long revision = member.machine().revision();

        member.killAndStart();
        added.killAndStart();
        assertEquals("ok", cluster.leader().putNow("a", "2"));
        assertEquals(2, member.machine().members().members().size());
        assertEquals(revision + 1, cluster.leader().machine().revision());
        assertFalse(added.node.isLost());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRecoverAgainAfterAStartWithoutTheFlagOrItsFile(boolean startsWithout) {
        cluster = new SimCluster(3);
        Member member = recovered();
        add(member, "m4").kill();
        long revision = member.machine().revision();
        member.kill();
        if (startsWithout) {
            cluster.forcesNew = false;
            member.start();
            member.kill();
            cluster.forcesNew = true;
        } else {
            try (FileStore files = member.disk.mount()) {
                files.delete(ForceFlag.USED);
            }
        }

        member.start();
        assertAlone(member);
        assertEquals(
                revision + ClusterConfig.REVISION_BUMP_DEFAULT, member.machine().revision());
    }

    @Test
    void shouldFinishARecoveryThatCrashedAtAnyStep() {
        cluster = new SimCluster(3);
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        Member survivor = survivorOf();
        survivor.kill();
        SimDisk image = survivor.host.image();
        cluster.forcesNew = true;

        int step = 0;
        for (boolean hasCrashed = true; hasCrashed; step++) {
            survivor.host.restore(image);
            hasCrashed = survivor.startUntilStep(step);
            survivor.host.cutPower(step);
            survivor.start();
            assertAlone(survivor);
            assertEquals("1", survivor.getNow("a", false), "step " + step);
            long revision = survivor.machine().revision();
            assertTrue(revision > ClusterConfig.REVISION_BUMP_DEFAULT, "step " + step);
            survivor.killAndStart();
            assertEquals(revision, survivor.machine().revision(), "step " + step);
            survivor.kill();
        }
        assertTrue(step > 5, step + " steps");
    }

    @Test
    void shouldBeginATimelineOnASoleMemberThatHasNoCheckpointYet() {
        cluster = new SimCluster(1);
        Member member = recovered();
        assertEquals("1", member.getNow("a", false));
        assertEquals(2 + ClusterConfig.REVISION_BUMP_DEFAULT, member.machine().revision());
    }

    /** The flag stays set. */
    private Member recovered() {
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        Member survivor = survivorOf();
        cluster.forcesNew = true;
        survivor.killAndStart();
        assertAlone(survivor);
        return survivor;
    }

    private Member add(Member sole, String name) {
        assertEquals("ok", sole.change(MemberOperation.ADD, 0, "http://" + name + ":2380"));
        long id = sole.machine().members().members().stream()
                .mapToLong(MemberRecord::memberId)
                .filter(each -> each != sole.id())
                .findFirst()
                .orElseThrow();
        Member added = cluster.join(name, id);
        assertEquals("ok", added.putNow("added", name));
        cluster.untilCaughtUp(sole, cluster.leader());
        return added;
    }

    @Test
    void shouldContinueAloneDuringAMembershipChange() {
        cluster = new SimCluster(3);
        cluster.leader();
        cluster.members.forEach(Member::kill);
        cluster.rules = new MemberRules(1, false);
        cluster.members.forEach(Member::start);
        Member survivor = survivorOf();
        assertNotEquals("ok", survivor.change(MemberOperation.ADD, 0, "http://m4:2380"));
        survivor.kill();
        cluster.forcesNew = true;
        survivor.start();
        assertAlone(survivor);
        assertEquals("ok", survivor.putNow("a", "1"));
    }

    @Test
    void shouldKeepTheWalOfASoleMemberWhileItIsNeeded() {
        cluster = new SimCluster(1);
        Member alone = cluster.leader();
        alone.stop(); // from then on the membership is in the page file
        alone.start();
        cluster.leader();
        String value = "v".repeat(1000);
        for (int i = 0; i < 200; i++) {
            assertEquals("ok", alone.putNow("k" + i, value));
        }
        alone.kill();
        cluster.forcesNew = true;
        cluster.walRetainedBytes = 0;
        alone.start();
        for (int i = 0; i < 10; i++) {
            alone.node.spaceAgent().doWork(); // the released WAL entries are gone now
        }
        alone.killAndStart();
        assertEquals(value, cluster.leader().getNow("k199", false));
    }

    @Test
    void shouldContinueWithoutTheEntriesOfItsDamagedWal() {
        cluster = new SimCluster(3);
        for (int i = 0; i < 40; i++) {
            assertEquals("ok", cluster.leader().putNow("k" + i, "value-" + i));
        }
        Member survivor = survivorOf();
        survivor.kill();
        String log = survivor.disk.names().stream()
                .filter(name -> name.startsWith("wal-"))
                .findFirst()
                .orElseThrow();
        String text = new String(survivor.disk.bytes(log), StandardCharsets.ISO_8859_1);
        survivor.disk.flipBit(log, text.indexOf("value-20"), 3);
        cluster.forcesNew = true;
        survivor.start();
        assertAlone(survivor);
        assertFalse(survivor.node.raft().hasVoteFloor());
        assertEquals("value-19", survivor.getNow("k19", false));
        assertEquals("none", survivor.getNow("k20", false));
    }

    @Test
    void shouldRefuseAFencedState() {
        cluster = new SimCluster(3);
        assertEquals("ok", cluster.leader().putNow("a", "1"));
        Member survivor = survivorOf();
        survivor.kill();
        survivor.disk.replace("pages", new byte[0]);
        cluster.forcesNew = true;
        StorageException refused = assertThrows(StorageException.class, survivor::start);
        assertTrue(refused.getMessage().startsWith("--force-new-cluster: the state of this member is damaged"));
        survivor.node = null;
    }
}
