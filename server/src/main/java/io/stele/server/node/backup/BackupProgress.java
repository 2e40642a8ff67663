package io.stele.server.node.backup;

import java.util.concurrent.atomic.AtomicLong;

/** What the {@link BackupAgent} publishes for the node's thread. */
final class BackupProgress {
    static final long UNKNOWN = -1;

    final AtomicLong writtenBytes = new AtomicLong();
    final AtomicLong errorCount = new AtomicLong();
    final AtomicLong gapCount = new AtomicLong();

    /** The last entry of the log in the destination. */
    volatile long tipIndex = UNKNOWN;

    /** Whether a snapshot and the log after it reach {@link #tipIndex}. */
    volatile boolean isTipRestorable;

    volatile long restorableRevision;
    volatile long snapshotTimeMs;

    /** Null while the destination works. */
    volatile String problem;

    /** When the agent last completed a step. It stands still while the destination hangs. */
    volatile long aliveNs;

    BackupProgress(long nowNs) {
        aliveNs = nowNs;
    }
}
