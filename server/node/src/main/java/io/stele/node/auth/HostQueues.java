package io.stele.node.auth;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/** Waiting work by client host. Hosts take turns, so a flood from one delays another by one item. */
final class HostQueues<T> {
    private final Map<String, ArrayDeque<T>> byHost = new LinkedHashMap<>();
    private int count;

    /** A caller's address without its port. */
    static String hostOf(String address) {
        int portAt = address.lastIndexOf(':');
        return portAt < 0 ? address : address.substring(0, portAt);
    }

    int count() {
        return count;
    }

    void add(String host, T item) {
        byHost.computeIfAbsent(host, key -> new ArrayDeque<>()).add(item);
        count++;
    }

    /** There must be an item. */
    T remove() {
        String host = byHost.keySet().iterator().next();
        ArrayDeque<T> queue = byHost.remove(host);
        if (queue.size() > 1) {
            byHost.put(host, queue);
        }
        count--;
        return queue.remove();
    }
}
