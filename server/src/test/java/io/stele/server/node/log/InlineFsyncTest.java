package io.stele.server.node.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stele.server.node.SimCluster;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.DiskOperation;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Who writes alone does not wait for the agent that forces the log; everybody else does, and is served meanwhile. */
final class InlineFsyncTest {
    private static final long AGENT_REST_NS = TimeUnit.SECONDS.toNanos(5);

    @Test
    void shouldForceTheLogItselfForOneWhoWritesAlone() {
        try (SimCluster cluster = new SimCluster(1, SimPeerFaults.FAIR)) {
            SimCluster.Member member = restart(cluster);
            letAgentRest(member);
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
    void shouldLeaveTheLogToTheAgentOnceOthersAskMeanwhile() {
        try (SimCluster cluster = new SimCluster(1, SimPeerFaults.FAIR)) {
            SimCluster.Member member = restart(cluster);
            letAgentRest(member);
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
    void shouldNotForceItselfBesideOtherMembers() {
        try (SimCluster cluster = new SimCluster(3, SimPeerFaults.FAIR)) {
            cluster.allowsInlineFsync = true;
            cluster.members.forEach(member -> {
                member.kill();
                member.start();
            });
            SimCluster.Member leader = cluster.leader();
            cluster.members.forEach(InlineFsyncTest::letAgentRest);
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
        cluster.rounds(100); // it makes its name known, which is a write as well
        return leader;
    }

    /** It has forced just now, and does not look again for long. */
    private static void letAgentRest(SimCluster.Member member) {
        member.pauseFsync(AGENT_REST_NS);
    }
}
