package io.stele.machine.record;

/** The metadata of a key's version. Reusable: a lookup fills it. */
public final class KeyRecord {
    public long createRevision;
    public long modRevision;
    /** Sub-revision of the newest version within its main revision; with it, the version's place in the page store. */
    public int modSubRevision;

    public long version;
    /** Lease id, 0 for none. */
    public long lease;

    /** Hash of the value, so that the state digest can subtract a version without reading its value. */
    public long valueHash;

    /** The number of earlier versions of the key, deletions included. */
    public int depth;

    /** Main revision of an earlier version, a skip pointer for searches in the key's history; 0 for none. */
    public long anchorRevision;

    public int anchorSubRevision;
}
