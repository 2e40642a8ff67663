package io.stele.node.diagnostics;

/**
 * A member's view of its backup directory, for metrics and the status page.
 *
 * @param problem why the destination cannot be written to or restored from; null if it can
 * @param lagMs for how long applied entries have not been restorable; 0 if all are
 * @param revision the newest revision that can be restored; 0 if none can
 * @param snapshotTimeMs the time of the newest snapshot; 0 if there is none
 * @param verifiedTimeMs when the backup last passed its verification; 0 if it has not since the start
 */
public record BackupStatus(
        boolean isEnabled,
        String problem,
        long lagMs,
        long revision,
        long snapshotTimeMs,
        long verifiedTimeMs,
        long writtenBytes,
        long errorCount,
        long gapCount,
        long damagedCount) {
    public static final BackupStatus OFF = new BackupStatus(false, null, 0, 0, 0, 0, 0, 0, 0, 0);
}
