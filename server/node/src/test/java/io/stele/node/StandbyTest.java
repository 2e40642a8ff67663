package io.stele.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.node.SimCluster.Member;
import io.stele.protocol.codec.MemberOperation;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A standby is a read replica with the cluster's keys. It becomes a voter, and a voter a standby, in place. */
@Tag("slow")
final class StandbyTest {
    /** Separates some members from the rest. */
    private static final class Network implements SimPeerFaults {
        private final Set<Long> apart = new HashSet<>();

        @Override
        public long delayNs(long from, long to, StreamKind streamKind, int length) {
            return apart.contains(from) == apart.contains(to) ? 0 : -1;
        }
    }

    private final Network network = new Network();

    @AutoClose
    private SimCluster cluster;

    @Test
    void shouldListAReplicaAsAStandbyWhileItHasTheKeys() {
        cluster = new SimCluster(3, network);
        Member leader = cluster.leader();
        Member replica = addStandby("r1");

        replica.hasClusterKeys = false;
        replica.restart();
        cluster.until("it is a plain replica", () -> !leader.machine().members().isStandby(replica.id()));
        assertTrue(leader.machine().members().isReplica(replica.id()));
        cluster.untilCaughtUp(replica, leader);
        assertEquals(leader.machine().digestLow(), replica.machine().digestLow());
    }

    @Test
    void shouldListTheReplicasOfAnOlderLevelAsStandbysOnceTheLevelHasRisen() {
        startBelowTheLevel();
        assertEquals("ok", cluster.leader().change(MemberOperation.ADD_REPLICA, 0, "http://r1:2380"));
        List<Member> voters = List.copyOf(cluster.members);
        Member replica = cluster.join("r1", cluster.leader().idOf("r1"));
        cluster.until("it has published", () -> replica.node.isPublished());
        assertFalse(replica.machine().members().isStandby(replica.id()));

        for (Member voter : voters) {
            voter.featureLevelMax = FeatureLevel.CURRENT;
            voter.restart();
        }
        untilStandby(replica);
    }

    private void startBelowTheLevel() {
        cluster = new SimCluster(3, network, 0, member -> member.featureLevelMax = FeatureLevel.STANDBYS - 1);
        cluster.until("the lower level", () -> cluster.leader().machine().featureLevel() == FeatureLevel.STANDBYS - 1);
    }

    private Member addStandby(String name) {
        Member leader = cluster.leader();
        assertEquals("ok", leader.change(MemberOperation.ADD_REPLICA, 0, "http://" + name + ":2380"));
        Member standby = cluster.join(name, leader.idOf(name));
        untilStandby(standby);
        return standby;
    }

    private void untilStandby(Member member) {
        cluster.until(
                member.name + " serves as a standby",
                () -> member.machine().members().isStandby(member.id()) && !member.node.isBehind());
    }
}
