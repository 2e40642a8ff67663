package io.stele.storage.wal;

/**
 * The commit index in the {@link Superblock}.
 *
 * @param logIndex an entry that is committed, and that was durable in this member's WAL
 * @param term that entry's term, which shows whether the WAL still holds it
 * @param coversAccess whether the member has enforced no change of access from a later entry
 */
public record SavedCommit(long logIndex, long term, boolean coversAccess) {
    /** That of a new data directory. */
    public static final SavedCommit INITIAL = new SavedCommit(0, 0, true);

    /** Says nothing. Releases up to 0.6.0 leave this behind at each start. */
    public static final SavedCommit UNKNOWN = new SavedCommit(0, 0, false);
}
