package io.stele.protocol.snapshot;

/** A file is not a snapshot, or is damaged. The message is one line with the cause. */
public final class SnapshotException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public SnapshotException(String message) {
        super(message);
    }

    public SnapshotException(String message, Throwable cause) {
        super(message, cause);
    }
}
