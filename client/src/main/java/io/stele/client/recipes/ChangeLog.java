package io.stele.client.recipes;

import io.stele.client.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A position in the events that a cache has received. Positions are linked only forwards, and the cache holds only the
 * last, so events are garbage once no reader is behind them. The cache publishes each new position safely.
 */
final class ChangeLog {
    private List<WatchEvent> events = List.of();
    private long restoreCount;

    /** Null at the end. */
    private @Nullable ChangeLog next;

    /** Call at the end. Returns the new end. */
    ChangeLog append(List<WatchEvent> added, long currentRestoreCount) {
        if (added.isEmpty()) {
            return this;
        }
        events = added;
        restoreCount = currentRestoreCount;
        next = new ChangeLog();
        return next;
    }

    /** Returns the events from here up to a later position, without those from before the last restore. */
    List<WatchEvent> until(ChangeLog end, long currentRestoreCount) {
        List<WatchEvent> found = new ArrayList<>();
        for (ChangeLog position = this; !position.equals(end); position = Objects.requireNonNull(position.next)) {
            if (position.restoreCount == currentRestoreCount) {
                found.addAll(position.events);
            }
        }
        return found;
    }
}
