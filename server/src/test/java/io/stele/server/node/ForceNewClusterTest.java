package io.stele.server.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.StateCheck;
import io.stele.machine.record.MemberRecord;
import io.stele.server.config.MemberRules;
import io.stele.server.node.request.MemberRequests;
import io.stele.storage.file.StorageException;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two of three members are permanently lost, and the third restarts with {@code --force-new-cluster}. */
final class ForceNewClusterTest {
    private static SimCluster.Member survivorOf(SimCluster cluster) {
        SimCluster.Member survivor = cluster.leader();
        for (SimCluster.Member member : cluster.members) {
            if (member != survivor) {
                member.kill();
            }
        }
        return survivor;
    }

    private static void assertAlone(SimCluster cluster, SimCluster.Member member) {
        assertEquals(member, cluster.leader());
        assertArrayEquals(
                new long[] {member.id()}, member.node.raft().membership().memberIds());
        assertEquals(1, member.node.machine().members().members().size());
        assertEquals(List.of(), StateCheck.run(member.node.machine()));
    }

    @Test
    void shouldContinueAloneWithAllItsData() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            assertEquals("ok", cluster.leader().putNow("a", "1"));
            SimCluster.Member survivor = survivorOf(cluster);
            List<Long> lost = survivor.node.machine().members().members().stream()
                    .map(MemberRecord::memberId)
                    .filter(id -> id != survivor.id())
                    .toList();
            survivor.put(7, "b", "whether this entry was committed is unknown");
            cluster.rounds(20);
            survivor.kill();
            cluster.forcesNew = true;
            survivor.start();
            assertAlone(cluster, survivor);
            assertEquals("1", survivor.getNow("a", false));
            assertEquals("whether this entry was committed is unknown", survivor.getNow("b", false));
            lost.forEach(id -> assertTrue(survivor.node.machine().members().wasRemoved(id)));
            assertEquals("ok", survivor.putNow("a", "2"));

            cluster.forcesNew = false;
            survivor.kill();
            survivor.start();
            assertAlone(cluster, survivor);
            assertEquals("2", survivor.getNow("a", false));
            assertEquals("ok", survivor.change(MemberRequests.ADD, 0, "http://m4:2380"));
            long added = survivor.node.machine().members().members().stream()
                    .mapToLong(MemberRecord::memberId)
                    .filter(id -> id != survivor.id())
                    .findFirst()
                    .orElseThrow();
            SimCluster.Member fourth = cluster.join("m4", added);
            assertEquals("ok", fourth.putNow("a", "3"));
            assertEquals("3", fourth.getNow("a", false));
        }
    }

    @Test
    void shouldContinueAloneDuringAMembershipChange() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            cluster.leader();
            cluster.members.forEach(SimCluster.Member::kill);
            cluster.rules = new MemberRules(1, false);
            cluster.members.forEach(SimCluster.Member::start);
            SimCluster.Member survivor = survivorOf(cluster);
            assertNotEquals("ok", survivor.change(MemberRequests.ADD, 0, "http://m4:2380"));
            survivor.kill();
            cluster.forcesNew = true;
            survivor.start();
            assertAlone(cluster, survivor);
            assertEquals("ok", survivor.putNow("a", "1"));
        }
    }

    @Test
    void shouldKeepTheWalOfASoleMemberWhileItIsNeeded() {
        try (SimCluster cluster = new SimCluster(1, SimPeerFaults.FAIR)) {
            SimCluster.Member alone = cluster.leader();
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
            alone.kill();
            alone.start();
            assertEquals(value, cluster.leader().getNow("k199", false));
        }
    }

    @Test
    void shouldContinueWithoutTheEntriesOfItsDamagedWal() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            for (int i = 0; i < 40; i++) {
                assertEquals("ok", cluster.leader().putNow("k" + i, "value-" + i));
            }
            SimCluster.Member survivor = survivorOf(cluster);
            survivor.kill();
            String log = survivor.disk.names().stream()
                    .filter(name -> name.startsWith("wal-"))
                    .findFirst()
                    .orElseThrow();
            String text = new String(survivor.disk.bytes(log), StandardCharsets.ISO_8859_1);
            survivor.disk.flipBit(log, text.indexOf("value-20"), 3);
            cluster.forcesNew = true;
            survivor.start();
            assertAlone(cluster, survivor);
            assertFalse(survivor.node.raft().hasVoteFloor());
            assertEquals("value-19", survivor.getNow("k19", false));
            assertEquals("none", survivor.getNow("k20", false));
        }
    }

    @Test
    void shouldRefuseAFencedState() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            assertEquals("ok", cluster.leader().putNow("a", "1"));
            SimCluster.Member survivor = survivorOf(cluster);
            survivor.kill();
            survivor.disk.replace("pages", new byte[0]);
            cluster.forcesNew = true;
            StorageException refused = assertThrows(StorageException.class, survivor::start);
            assertTrue(refused.getMessage().startsWith("--force-new-cluster: the state of this member is damaged"));
            survivor.node = null;
        }
    }
}
