package io.stele.machine.request;

/** What only some rows of the request table have. */
public enum Trait {
    /** May read many keys, so it counts towards a user's rate of reads. */
    RATED_AS_READ,
    /** The I/O threads can answer its reads from the key index. */
    INDEXED,
    /** While the cluster follows etcd, it is served to health checks and to the mirror, and to no other client. */
    SERVED_TO_MIRROR,
    /** Its reply reports usage, so the counts of the I/O threads are collected first. */
    REPORTS_USAGE,
    /** A read that goes through etcd's log, so without a leader it fails as a write does. */
    PROPOSED_IN_ETCD,
    /** An internal request that followers make too, so the leader accepts it from them. */
    FROM_FOLLOWERS,
    /** May take a revision. A restore needs this only for a backup that has not recorded the entry's revision. */
    TAKES_REVISION;

    @SuppressWarnings("EnumOrdinal") // the bit is never stored or sent
    int bit() {
        return 1 << ordinal();
    }
}
