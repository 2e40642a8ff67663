package io.stele.node.snapshot;

import io.stele.machine.MachineView;
import io.stele.node.diagnostics.BackupStatus;

/** What the node's thread does for continuous backup. No method waits for the destination. */
public interface BackupHooks extends WalHold {
    /** For a member without {@code --backup-dir}. */
    BackupHooks NONE = new BackupHooks() {};

    /** An entry has been applied. */
    default void onApplied(MachineView machine) {}

    /** Call it between applying entries and sending their replies. */
    default int doWork(long nowNs) {
        return 0;
    }

    /** Returns whether the read index is one that the backup has requested. */
    default boolean onReadIndex(long requestId, long readIndex) {
        return false;
    }

    /** Returns whether the request was the backup's. */
    default boolean onReadIndexFailed(long requestId) {
        return false;
    }

    /** Copies part of a snapshot, within the background budget. */
    default int doBackgroundWork(long nowNs) {
        return 0;
    }

    /** Releases the pinned state, because the page store is about to be closed. */
    default void unpin() {}

    default BackupStatus status(long nowNs) {
        return BackupStatus.OFF;
    }
}
