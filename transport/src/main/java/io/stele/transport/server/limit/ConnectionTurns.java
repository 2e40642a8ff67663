package io.stele.transport.server.limit;

import io.stele.protocol.Budget;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Bounds how many connections do something that takes much memory, such as a TLS handshake. The others wait, so a burst
 * of clients is delayed and not refused. Addresses take turns, and share them by the rule of the {@link Budget}, so
 * that the stalled clients of one do not block the others. Thread-safe.
 */
public final class ConnectionTurns<T> {
    private final int turnsMax;
    private final Map<InetAddress, Set<T>> waiting = new LinkedHashMap<>();
    private final Map<InetAddress, Set<T>> running = new HashMap<>();
    private int runningCount;

    public ConnectionTurns(int turnsMax) {
        this.turnsMax = turnsMax;
    }

    /** True if the connection's turn begins now; otherwise a later {@link #release} returns it. */
    public synchronized boolean acquire(T connection, InetAddress address) {
        if (!waiting.containsKey(address) && hasRoom(address)) {
            begin(connection, address);
            return true;
        }
        waiting.computeIfAbsent(address, key -> new LinkedHashSet<>()).add(connection);
        return false;
    }

    /** Ends a turn, or the wait for one. Returns the connection whose turn begins instead, or null. */
    public synchronized T release(T connection, InetAddress address) {
        remove(waiting, connection, address);
        if (!remove(running, connection, address)) {
            return null;
        }
        runningCount--;
        for (InetAddress other : waiting.keySet()) {
            if (hasRoom(other)) {
                return beginOldest(other);
            }
        }
        return null;
    }

    private T beginOldest(InetAddress address) {
        Set<T> queue = waiting.remove(address);
        T oldest = queue.iterator().next();
        queue.remove(oldest);
        if (!queue.isEmpty()) {
            waiting.put(address, queue);
        }
        begin(oldest, address);
        return oldest;
    }

    private boolean hasRoom(InetAddress address) {
        return Budget.room(running.getOrDefault(address, Set.of()).size(), turnsMax - runningCount) > 0;
    }

    private void begin(T connection, InetAddress address) {
        running.computeIfAbsent(address, key -> new LinkedHashSet<>()).add(connection);
        runningCount++;
    }

    private boolean remove(Map<InetAddress, Set<T>> byAddress, T connection, InetAddress address) {
        Set<T> ofAddress = byAddress.get(address);
        boolean isRemoved = ofAddress != null && ofAddress.remove(connection);
        if (isRemoved && ofAddress.isEmpty()) {
            byAddress.remove(address);
        }
        return isRemoved;
    }
}
