package io.stele.client.internal.kv;

import io.stele.client.Bytes;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs one client's updates of a key one at a time, in order. Otherwise n concurrent updates would conflict with each
 * other, and take up to n rounds of requests each. Atomicity does not depend on this.
 */
final class UpdateQueues {
    /** The first update of each key is running. */
    private final Map<Bytes, LinkedHashSet<Update<?>>> queues = new HashMap<>();

    private final Map<Bytes, Update<?>> lasts = new HashMap<>();

    /** The update that was added last, or null if that has ended. */
    synchronized @Nullable Update<?> last(Bytes key) {
        return lasts.get(key);
    }

    /** Returns whether the update may run now. */
    synchronized boolean add(Bytes key, Update<?> update) {
        LinkedHashSet<Update<?>> queue = queues.computeIfAbsent(key, absent -> new LinkedHashSet<>());
        queue.add(update);
        lasts.put(key, update);
        return queue.size() == 1;
    }

    /** Returns the update that may run in place of this one, or null. A second call does nothing. */
    synchronized @Nullable Update<?> remove(Bytes key, Update<?> update) {
        LinkedHashSet<Update<?>> queue = queues.get(key);
        if (queue == null) {
            return null;
        }
        boolean wasRunning = queue.iterator().next() == update;
        queue.remove(update);
        lasts.remove(key, update);
        if (queue.isEmpty()) {
            queues.remove(key);
            return null;
        }
        return wasRunning ? queue.iterator().next() : null;
    }
}
