package io.stele.machine.record;

/** The page store's trees, one meaning each. The numbers are part of the format on disk. */
public final class TreeIds {
    /** Live keys, newest version only; every entry counted. {@link KeyDescriptor}. */
    public static final int KEYS = 0;
    /** Every version that has not been compacted, in order of revision. {@link RevisionDescriptor}. */
    public static final int REVISIONS = 1;
    /** Leases and the keys attached to them. {@link LeaseDescriptor}. */
    public static final int LEASES = 2;
    /** Members, alarms, the downgrade target. {@code MemberTable}, {@code AlarmTable}. */
    public static final int SYSTEM = 3;
    /** Deleted keys whose deletion is not compacted yet. {@link TombstoneDescriptor}. */
    public static final int TOMBSTONES = 4;
    /** Client sessions; one entry of each is counted. {@link SessionDescriptor}. */
    public static final int SESSIONS = 5;
    /** Users and roles. {@link AuthDescriptor}. */
    public static final int AUTH = 6;
    /** Label indexes; empty at feature level 1. See {@code IndexDescriptor}. */
    public static final int INDEXES = 7;
    /** Compacted versions that are still in {@link #REVISIONS}; empty below feature level 3. */
    public static final int COMPACTED = 8;

    private TreeIds() {}
}
