package io.stele.storage.wal;

/**
 * The commit index in the {@link Superblock}.
 *
 * @param logIndex an entry that is committed, and that was durable in this member's WAL
 * @param term that entry's term, which shows whether the WAL still holds it
 * @param coversAccess true if no later entry has changed the users or permissions that the member enforces
 */
public record SavedCommit(long logIndex, long term, boolean coversAccess) {
    /** The value in a new data directory. */
    public static final SavedCommit INITIAL = new SavedCommit(0, 0, true);

    /** No commit index is known. Releases up to 0.6.0 write this value at each start. */
    public static final SavedCommit UNKNOWN = new SavedCommit(0, 0, false);
}
