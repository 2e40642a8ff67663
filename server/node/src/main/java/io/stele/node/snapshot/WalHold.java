package io.stele.node.snapshot;

/** Asks the node to retain a bounded amount of WAL that a checkpoint or a snapshot already covers. */
public interface WalHold {
    /** The index up to which the WAL may be released. */
    default long releasableIndex() {
        return Long.MAX_VALUE;
    }

    /** The length beyond which the WAL is released all the same. */
    default long walBytesMax() {
        return Long.MAX_VALUE;
    }

    /**
     * Whether a follower has to wait before it replaces its WAL with this member's snapshot at an index.
     *
     * @param sinceNs when this was first asked for the snapshot
     */
    default boolean holdsSnapshot(long logIndex, long sinceNs, long nowNs) {
        return false;
    }
}
