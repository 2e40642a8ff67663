package io.stele.backup.restore;

import io.stele.backup.BackupFile;

/**
 * States that cannot be restored although the cluster had them.
 *
 * @param after the last file before the gap
 * @param before the snapshot that ends it; null if there is none
 */
public record Gap(BackupFile after, BackupFile before) {
    public String describe() {
        String begin = "log entries are missing after revision " + after.revision() + " ("
                + Times.format(after.timeMs()) + ", log index " + after.index() + ", " + after.path() + ")";
        return before == null
                ? begin + ", and no later snapshot exists"
                : begin + "; the backup resumes at revision " + before.revision() + " (" + Times.format(before.timeMs())
                        + ")";
    }
}
