package io.stele.node.auth;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map of bounded size that evicts the entry used longest ago. For one thread. */
final class LruCache<K, V> {
    private final Map<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final int entriesMax;

    LruCache(int entriesMax) {
        this.entriesMax = entriesMax;
    }

    /** Null if absent. */
    V get(K key) {
        return entries.get(key);
    }

    void put(K key, V value) {
        entries.put(key, value);
        if (entries.size() > entriesMax) {
            entries.remove(entries.keySet().iterator().next());
        }
    }

    void clear() {
        entries.clear();
    }
}
