package io.stele.server.node.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stele.server.node.SimCluster;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.DiskOperation;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * With a single member and a single client, the node thread fsyncs inline. Otherwise the sync agent does, so that other
 * requests are served meanwhile.
 */
final class InlineFsyncTest {
    private static final long AGENT_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    @Test
    void shouldFsyncInlineForASingleWriter() {
        try (SimCluster cluster = new SimCluster(1, SimPeerFaults.FAIR)) {
            SimCluster.Member member = restart(cluster);
            pauseSyncAgent(member);
            for (int i = 0; i < 3; i++) {
                member.put(i, "a", "v" + i);
                cluster.rounds(1);
                assertEquals("ok", member.receive());
            }
            member.kill();
            member.disk.crash(1);
            member.start();
            assertEquals("v2", cluster.leader().getNow("a", false));
        }
    }

    @Test
    void shouldUseTheSyncAgentOnceOtherRequestsArriveDuringAnFsync() {
        try (SimCluster cluster = new SimCluster(1, SimPeerFaults.FAIR)) {
            SimCluster.Member member = restart(cluster);
            pauseSyncAgent(member);
            member.disk.plan((call, operation, name) -> {
                if (operation == DiskOperation.SYNC) {
                    member.connect();
                }
                return DiskFault.NONE;
            });
            member.put(1, "a", "1");
            cluster.rounds(1);
            assertEquals("ok", member.receive());
            member.put(2, "a", "2");
            cluster.rounds(10);
            assertNull(member.receive());
            member.get(3, "a", true);
            cluster.rounds(1);
            assertEquals("1", member.receive());
        }
    }

    @Test
    void shouldNotFsyncInlineInACluster() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            cluster.allowsInlineFsync = true;
            cluster.members.forEach(member -> {
                member.kill();
                member.start();
            });
            SimCluster.Member leader = cluster.leader();
            cluster.members.forEach(InlineFsyncTest::pauseSyncAgent);
            leader.put(1, "a", "1");
            cluster.rounds(10);
            assertNull(leader.receive());
        }
    }

    private static SimCluster.Member restart(SimCluster cluster) {
        cluster.allowsInlineFsync = true;
        SimCluster.Member member = cluster.leader();
        member.kill();
        member.start();
        SimCluster.Member leader = cluster.leader();
        cluster.rounds(100); // the member publishes its name, which is also a write
        return leader;
    }

    /** The sync agent has just run, and is paused for a long time. */
    private static void pauseSyncAgent(SimCluster.Member member) {
        member.pauseFsync(AGENT_PAUSE_NS);
    }
}
