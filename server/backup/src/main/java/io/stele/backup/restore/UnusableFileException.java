package io.stele.backup.restore;

import io.stele.backup.BackupException;
import io.stele.backup.BackupFile;

/** A replay has failed because of one file, so it may succeed with others. */
final class UnusableFileException extends BackupException {
    private static final long serialVersionUID = 1;

    private final transient BackupFile file;

    /** {@code cause}: why the file could not be read; null if it was read, but does not fit the other files. */
    UnusableFileException(BackupFile file, String message, Throwable cause) {
        super(message, cause);
        this.file = file;
    }

    BackupFile file() {
        return file;
    }
}
