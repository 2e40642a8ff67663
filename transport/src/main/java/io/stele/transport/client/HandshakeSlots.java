package io.stele.transport.client;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Bounds the TLS handshakes in progress, each of which holds an engine and its buffers. Others wait in order, so a
 * burst of clients is delayed and not refused, and one address cannot take all slots. Thread-safe.
 */
final class HandshakeSlots<T> {
    private final int slotsMax;
    private final int perAddressMax;
    private final Map<T, InetAddress> waiting = new LinkedHashMap<>();
    private final Map<T, InetAddress> running = new HashMap<>();
    private final Map<InetAddress, Integer> counts = new HashMap<>();

    HandshakeSlots(int slotsMax, int perAddressMax) {
        this.slotsMax = slotsMax;
        this.perAddressMax = perAddressMax;
    }

    /** True if the handshake may start now; otherwise a later {@link #release} returns it. */
    synchronized boolean acquire(T handshake, InetAddress address) {
        if (take(handshake, address)) {
            return true;
        }
        waiting.put(handshake, address);
        return false;
    }

    /** Ends a handshake, running or waiting. Returns the one that takes its slot, or null. */
    synchronized T release(T handshake) {
        waiting.remove(handshake);
        if (!running.containsKey(handshake)) {
            return null;
        }
        counts.computeIfPresent(running.remove(handshake), (address, count) -> count == 1 ? null : count - 1);
        for (Map.Entry<T, InetAddress> entry : waiting.entrySet()) {
            T next = entry.getKey();
            if (take(next, entry.getValue())) {
                waiting.remove(next);
                return next;
            }
        }
        return null;
    }

    private boolean take(T handshake, InetAddress address) {
        if (running.size() == slotsMax || counts.getOrDefault(address, 0) == perAddressMax) {
            return false;
        }
        running.put(handshake, address);
        counts.merge(address, 1, Integer::sum);
        return true;
    }
}
