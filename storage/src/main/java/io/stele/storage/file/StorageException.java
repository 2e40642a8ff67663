package io.stele.storage.file;

/** A disk operation failed. On the durability path this stops the node: a failed fsync is never retried. */
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The kind of failure, which decides how the node reacts. */
    public enum Kind {
        /** The disk is full; nothing was lost. */
        NO_SPACE,
        /** A read, write or sync failed: the contents of the disk are unknown. */
        IO,
        /** Previously durable bytes fail their checksum or are at the wrong position. */
        CORRUPT,
        /** The directory belongs to another process, another cluster or another version. */
        FOREIGN
    }

    private final Kind kind;

    public StorageException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public StorageException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
