package io.stele.server.node;

import io.stele.server.config.ClusterConfig;
import io.stele.server.machine.FeatureLevel;
import io.stele.server.machine.StateFounding;
import io.stele.server.machine.record.MemberRecord;
import io.stele.server.node.state.MemberDirectory;
import io.stele.server.node.state.NodeIdentity;
import io.stele.storage.file.FileStore;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.util.List;

/**
 * Data directories for a cluster that begins with a state, instead of an empty one: a state is made in the first
 * member's directory, the others get the same pages. Each then has an identity of its own and an empty log that goes on
 * after the state. Who starts such a directory cannot tell it from one that has received a snapshot.
 */
public final class Founding {
    private final ClusterConfig cluster;
    private final long random;

    /** @param random another one for each new cluster */
    public Founding(ClusterConfig cluster, long random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Who the members are. */
    public List<MemberRecord> members() {
        return identity(cluster.members().get(0).name()).founders(cluster);
    }

    private NodeIdentity identity(String memberName) {
        return NodeIdentity.of(cluster, memberName, random);
    }

    /** An empty store to make the state in, by {@link StateFounding}. */
    public static PageStore create(FileStore files) {
        return PageStore.open(files, new PageStoreContext());
    }

    /** Makes a directory that holds a finished state a member's. */
    public void complete(FileStore files, String memberName) {
        MemberDirectory.complete(
                files, identity(memberName), StateFounding.LOG_INDEX, StateFounding.TERM, FeatureLevel.BASE);
    }
}
