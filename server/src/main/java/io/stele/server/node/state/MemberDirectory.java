package io.stele.server.node.state;

import io.stele.storage.file.FileStore;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.Wal;
import io.stele.storage.wal.WalContext;
import java.security.SecureRandom;

/** Data directories that begin with a state, and are made before any node starts there. */
public final class MemberDirectory {
    private MemberDirectory() {}

    /**
     * Makes a directory that holds a finished state a member's: with an empty log that goes on after the state's last
     * entry. The superblock comes last: without it nobody takes the directory for a member's.
     */
    public static void complete(FileStore files, NodeIdentity identity, long logIndex, long logTerm, int featureLevel) {
        try (Wal wal = Wal.open(files, new WalContext().salt(new SecureRandom().nextLong()))) {
            wal.reset(logIndex, logTerm);
            wal.sync();
        }
        Superblock.create(files, identity.clusterId(), identity.memberId(), logTerm, featureLevel)
                .close();
    }
}
