package io.stele.simulator.message;

import java.util.Arrays;

/**
 * One change of one key, as a watcher must receive it.
 *
 * @param createRevision 0 for a deletion, as are the version and the lease
 * @param previous the key-value pair at the previous revision; null if there was none
 */
@SuppressWarnings("ArrayRecordComponent") // compared field by field
public record Change(
        long revision, byte[] key, long createRevision, long version, long lease, byte[] value, Change previous) {
    public boolean isDeletion() {
        return version == 0;
    }

    /** Compares the new key-value pairs, ignoring the previous ones. */
    public boolean isSamePair(Change other) {
        return revision == other.revision
                && createRevision == other.createRevision
                && version == other.version
                && lease == other.lease
                && Arrays.equals(key, other.key)
                && Arrays.equals(value, other.value);
    }
}
