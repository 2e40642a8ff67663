package io.stele.backup.restore;

import io.stele.backup.BackupFile;
import java.util.List;

/**
 * Snapshots of one timeline and the unbroken log from the first of them. Every state in between can be restored.
 *
 * @param snapshots in log order; at least one
 * @param last the file that reaches furthest
 * @param endTimeMs the state at the end is known to have lasted until this time
 */
public record Span(List<BackupFile> snapshots, BackupFile last, long endTimeMs) {
    public BackupFile first() {
        return snapshots.get(0);
    }

    boolean holds(long index) {
        return first().index() <= index && index <= last.index();
    }
}
