package io.stele.settings;

/** The file format of a snapshot. */
public enum SnapshotFormat {
    /** Holds everything, and only Stele reads it. */
    STELE,

    /** A bbolt database that both etcd and Stele restore. It has no label indexes. */
    ETCD
}
