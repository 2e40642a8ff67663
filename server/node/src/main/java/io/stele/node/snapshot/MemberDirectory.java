package io.stele.node.snapshot;

import io.stele.node.log.MemberMetadata;
import io.stele.node.log.NodeIdentity;
import io.stele.storage.file.FileStore;
import io.stele.storage.wal.Wal;
import io.stele.storage.wal.WalContext;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.agrona.CloseHelper;

/** Data directories that begin with a state, and are made before any node starts there. */
public final class MemberDirectory implements AutoCloseable {
    /** Short, to save its zeros. The node prepares a segment of the configured length as soon as it starts. */
    private static final int FIRST_SEGMENT_BYTES = 8 * 1024 * 1024;

    private final FileStore files;
    private final CompletableFuture<Wal> emptyLog;
    private boolean isLogTaken;

    /** Creates the WAL's files with the executor, which may do that while the caller loads the state. */
    public MemberDirectory(FileStore files, Executor executor) {
        this.files = files;
        emptyLog = CompletableFuture.supplyAsync(() -> createLog(files), executor);
    }

    private static Wal createLog(FileStore files) {
        return Wal.open(
                files, new WalContext().segmentLength(FIRST_SEGMENT_BYTES).salt(new SecureRandom().nextLong()));
    }

    /**
     * Turns a directory that holds a finished state into a member's data directory, with an empty log that continues
     * after the state. The superblock is written last, so that an incomplete directory cannot be started.
     */
    public void complete(NodeIdentity identity, long logIndex, long logTerm, int featureLevel) {
        isLogTaken = true;
        try (Wal wal = awaitLog()) {
            wal.reset(logIndex, logTerm);
            wal.sync();
        }
        MemberMetadata.create(files, identity.clusterId(), identity.memberId(), logTerm, featureLevel)
                .close();
    }

    private Wal awaitLog() {
        try {
            return emptyLog.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Waits for the executor, so that no file appears afterwards. Only {@link #complete} reports its failure. */
    @Override
    public void close() {
        if (!isLogTaken) {
            isLogTaken = true;
            CloseHelper.close(emptyLog.exceptionally(failure -> null).join());
        }
    }
}
