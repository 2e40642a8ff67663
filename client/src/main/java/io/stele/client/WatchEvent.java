package io.stele.client;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A put or delete of one key.
 *
 * <p>A selector watch shows the selection as if no other keys existed. A key that stops matching is a delete, whose
 * pair is the new one. A key that starts to match has no previous pair; every other event has one, in which only the
 * key is set unless it was requested.
 *
 * @param pair the new pair; for a delete, only the key and mod revision are set
 * @param previous the previous pair, or null if it was not requested, did not exist or was compacted
 */
public record WatchEvent(
        boolean isDelete, KeyValue pair, @Nullable KeyValue previous) {
    /** Whether the put created the key. */
    public boolean isCreate() {
        return !isDelete && pair.createRevision() == pair.modRevision();
    }

    /** Classifies an event of a watch {@link WatchOptions#withSelector with a selector}, or of a prefix cache. */
    public SelectorChange selectorChange() {
        if (isDelete) {
            return pair.version() == 0 ? SelectorChange.DELETED : SelectorChange.LEFT;
        }
        return previous == null ? SelectorChange.ENTERED : SelectorChange.MODIFIED;
    }

    /** The previous pair, if it was requested and the key existed. */
    public Optional<KeyValue> findPrevious() {
        return Optional.ofNullable(previous);
    }
}
