package io.stele.backup;

/** A backup is damaged, incomplete or ambiguous. The message is one line that names the file or the gap. */
public class BackupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public BackupException(String message) {
        super(message);
    }

    public BackupException(String message, Throwable cause) {
        super(message, cause);
    }
}
