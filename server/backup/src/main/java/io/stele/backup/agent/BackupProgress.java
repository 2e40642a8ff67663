package io.stele.backup.agent;

import java.util.concurrent.atomic.AtomicLong;

/** What the {@link BackupAgent} and the node's thread publish for each other. */
public final class BackupProgress {
    public static final long UNKNOWN = -1;

    public final AtomicLong writtenBytes = new AtomicLong();
    public final AtomicLong errorCount = new AtomicLong();
    public final AtomicLong gapCount = new AtomicLong();
    public final AtomicLong damagedCount = new AtomicLong();

    /** The last entry of the log in the destination. */
    public volatile long tipIndex = UNKNOWN;

    /** Whether a snapshot and the log after it reach {@link #tipIndex}. */
    public volatile boolean isTipRestorable;

    public volatile long restorableRevision;
    public volatile long snapshotTimeMs;

    /** When the newest snapshot and the log after it were last read back whole; 0 if they never were. */
    public volatile long verifiedTimeMs;

    /** Set by the node's thread: it waits for the log up to this index, so the agent does not wait for its interval. */
    public volatile long urgentIndex = UNKNOWN;

    /** Set by the node's thread: the latest one. */
    public volatile Confirmation confirmation = Confirmation.NONE;

    /** Set by the node's thread, after {@link #confirmation}: the last view whose read index has come or failed. */
    public volatile long answeredView;

    /** Null while the destination works. */
    public volatile String problem;

    /** When the agent last completed a step. It stands still while the destination hangs. */
    public volatile long aliveNs;

    public BackupProgress(long nowNs) {
        aliveNs = nowNs;
    }
}
