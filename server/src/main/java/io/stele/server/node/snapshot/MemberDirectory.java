package io.stele.server.node.snapshot;

import io.stele.server.node.metadata.MemberMetadata;
import io.stele.server.node.state.NodeIdentity;
import io.stele.storage.file.FileStore;
import io.stele.storage.wal.Wal;
import io.stele.storage.wal.WalContext;
import java.security.SecureRandom;

/** Data directories that begin with a state, and are made before any node starts there. */
public final class MemberDirectory {
    /** Short, to save its zeros. The node prepares a segment of the configured length as soon as it starts. */
    private static final int FIRST_SEGMENT_BYTES = 8 * 1024 * 1024;

    private MemberDirectory() {}

    /**
     * Turns a directory that holds a finished state into a member's data directory, with an empty log that continues
     * after the state. The superblock is written last, so that an incomplete directory cannot be started.
     */
    public static void complete(FileStore files, NodeIdentity identity, long logIndex, long logTerm, int featureLevel) {
        try (Wal wal = Wal.open(
                files, new WalContext().segmentLength(FIRST_SEGMENT_BYTES).salt(new SecureRandom().nextLong()))) {
            wal.reset(logIndex, logTerm);
            wal.sync();
        }
        MemberMetadata.create(files, identity.clusterId(), identity.memberId(), logTerm, featureLevel)
                .close();
    }
}
