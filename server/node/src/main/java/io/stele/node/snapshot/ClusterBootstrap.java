package io.stele.node.snapshot;

import io.stele.machine.FeatureLevel;
import io.stele.machine.StateBootstrap;
import io.stele.machine.record.MemberRecord;
import io.stele.node.log.NodeIdentity;
import io.stele.settings.ClusterConfig;
import io.stele.storage.file.FileStore;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import java.util.List;

/**
 * Bootstraps the data directories of a cluster that starts with imported state. The state is built in the first
 * member's directory and its pages are copied to the others. Each then gets its own identity and an empty log that
 * continues after the state, just as if it had installed a snapshot.
 */
public final class ClusterBootstrap {
    private final ClusterConfig cluster;
    private final long random;

    /**
     * Prepares a cluster.
     *
     * @param random must differ for each new cluster
     */
    public ClusterBootstrap(ClusterConfig cluster, long random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** The initial members. */
    public List<MemberRecord> members() {
        return identity(cluster.members().get(0).name()).initialMembers(cluster);
    }

    private NodeIdentity identity(String memberName) {
        return NodeIdentity.of(cluster, memberName, random);
    }

    /** An empty store to make the state in, by {@link StateBootstrap}. */
    public static PageStore create(FileStore files) {
        return PageStore.open(files, new PageStoreContext());
    }

    /** Turns a directory that holds a finished state into a member's data directory. */
    public void complete(FileStore files, String memberName) {
        try (MemberDirectory directory = new MemberDirectory(files, Runnable::run)) {
            directory.complete(identity(memberName), StateBootstrap.LOG_INDEX, StateBootstrap.TERM, FeatureLevel.BASE);
        }
    }
}
