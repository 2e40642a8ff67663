package io.stele.client;

/**
 * A put or delete of one key.
 *
 * @param pair the new pair; for a delete, only the key and mod revision are set
 * @param previous the previous pair, or null if it was not requested, did not exist or was compacted
 */
public record WatchEvent(boolean isDelete, KeyValue pair, KeyValue previous) {
    /** Whether the put created the key. */
    public boolean isCreate() {
        return !isDelete && pair.createRevision() == pair.modRevision();
    }
}
