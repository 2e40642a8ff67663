package io.stele.node.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.stele.settings.ClusterConfig;
import io.stele.settings.InitialMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeIdentityTest {
    private static final List<InitialMember> MEMBERS = InitialMember.parseList(
            "--initial-cluster", "a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380");
    private static final ClusterConfig CLUSTER =
            ClusterConfig.of("token", MEMBERS.get(0).peerUrls(), MEMBERS);

    /** The restored members have the same flags, and a member of the old cluster may return with its old directory. */
    @Test
    void shouldTellARestoredClusterFromTheOldOne() {
        NodeIdentity old = NodeIdentity.of(CLUSTER, "a", 1);
        NodeIdentity restored = NodeIdentity.of(CLUSTER, "a", 2).restoredFrom("one");
        assertNotEquals(old.clusterId(), restored.clusterId());
        assertEquals(old.memberId(), restored.memberId(), "the flags still name the members");
        assertEquals(
                restored.clusterId(),
                NodeIdentity.of(CLUSTER, "b", 3).restoredFrom("one").clusterId());
        assertNotEquals(
                restored.clusterId(),
                NodeIdentity.of(CLUSTER, "b", 3).restoredFrom("another").clusterId());
    }
}
