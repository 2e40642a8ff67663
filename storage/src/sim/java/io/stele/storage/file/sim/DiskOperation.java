package io.stele.storage.file.sim;

/** The disk calls that a {@link FaultPlan} distinguishes. */
public enum DiskOperation {
    CREATE,
    OPEN,
    EXISTS,
    RENAME,
    DELETE,
    LIST,
    FREE_BYTES,
    EXTEND,
    TRUNCATE,
    MAP,
    SYNC,
    READ,
    WRITE,
    WRITE_BACK
}
