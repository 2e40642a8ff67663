package io.stele.transport.server.limit;

import io.netty.channel.Channel;
import io.stele.protocol.Budget;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Counts the connections of a group of listeners. A connection needs a place here and heap in the {@link ClientBudget}.
 * The places are divided by the rule of the {@link Budget}: among the listeners, and within each among the addresses.
 * At a limit, only an unauthenticated connection is evicted for the new one. Thread-safe.
 */
public final class ConnectionLimit {
    /** Sockets beyond the limit that may stay open while their clients are told why they were refused. */
    static final int REFUSALS_MAX = 64;

    /** Measured for HTTP/2, which takes the most. */
    private static final int CONNECTION_BYTES = 5 * 1024;

    /** What TLS adds to that: the engine, its session and the client's certificate. */
    private static final int TLS_BYTES = 4 * 1024;

    private final ClientBudget budget;
    private final int connectionsMax;
    private final int perAddressMax;
    private final int refusalsMax;
    private final List<Share> shares = new ArrayList<>();
    private final Map<String, AcceptedSocket> unauthenticated = new ConcurrentHashMap<>();
    private int admittedCount;
    private int socketCount;

    /** The connections of one listener. */
    public static final class Share {
        /** Unix domain sockets are not counted here. */
        private final Map<InetAddress, Integer> countByHost = new HashMap<>();

        /** The unauthenticated connections by address, oldest first. */
        private final Map<InetAddress, Set<AcceptedSocket>> evictable = new HashMap<>();

        private final int connectionBytes;
        private int count;
        private int refusedCount;

        private Share(int connectionBytes) {
            this.connectionBytes = connectionBytes;
        }

        private int countOf(InetAddress host) {
            return countByHost.getOrDefault(host, 0);
        }
    }

    public ConnectionLimit(int connectionsMax, int perAddressMax, int listenerCount, ClientBudget budget) {
        this.budget = budget;
        this.connectionsMax = connectionsMax;
        this.perAddressMax = perAddressMax;
        refusalsMax = Math.max(1, REFUSALS_MAX / Math.max(1, listenerCount));
    }

    public synchronized Share addListener(boolean hasTls) {
        Share share = new Share(CONNECTION_BYTES + (hasTls ? TLS_BYTES : 0));
        shares.add(share);
        return share;
    }

    /**
     * Counts a socket until {@link #leave}, even a refused one. Returns null if it must be closed immediately.
     *
     * @param onEvicted must close the connection that is evicted for this one
     */
    public synchronized AcceptedSocket admit(Share share, Channel channel, Consumer<AcceptedSocket> onEvicted) {
        AcceptedSocket slot = new AcceptedSocket(share, channel, budget);
        int ownCount = share.countOf(slot.host);
        String refusal = null;
        AcceptedSocket evicted = null;
        if (ownCount >= perAddressMax) {
            refusal = "the limit of " + perAddressMax + " connections for one address is reached";
            evicted = oldest(share.evictable.get(slot.host));
        } else {
            long freeCount = (long) connectionsMax - admittedCount;
            freeCount = shares.size() == 1 ? freeCount : Budget.room(share.count, freeCount);
            if (Budget.room(ownCount, freeCount) <= 0) {
                refusal = freeCount <= 0
                        ? refusal()
                        : "the rest of the " + connectionsMax + " connections is kept for other addresses";
            } else if (!slot.holder.tryHoldLasting(share.connectionBytes)) {
                refusal = "the limit of --max-client-bytes is reached for this address";
            }
            evicted = refusal == null ? null : victim(slot, ownCount);
        }
        if (refusal != null && (evicted == null ? share : evicted.share).refusedCount >= refusalsMax) {
            slot.holder.close();
            return null;
        }
        socketCount++;
        if (evicted != null) {
            vacate(evicted);
            refuse(evicted, refusal);
            slot.holder.holdLasting(share.connectionBytes);
            onEvicted.accept(evicted);
        } else if (refusal != null) {
            refuse(slot, refusal);
            return slot;
        }
        admittedCount++;
        share.count++;
        if (slot.host != null) { // a Unix domain socket is guarded by its file's permissions
            share.countByHost.merge(slot.host, 1, Integer::sum);
            slot.isUnauthenticated = true;
            unauthenticated.put(slot.address, slot);
        }
        return slot;
    }

    /** The socket has an event loop by now, and so can be closed from any thread. */
    public synchronized void onRegistered(AcceptedSocket slot) {
        if (slot.isUnauthenticated && slot.refusal == null) {
            slot.share
                    .evictable
                    .computeIfAbsent(slot.host, host -> new LinkedHashSet<>())
                    .add(slot);
        }
    }

    /** Costs one lookup for a connection that is authenticated already. */
    public void onAuthenticated(String address) {
        AcceptedSocket slot = unauthenticated.get(address);
        if (slot != null) {
            onAuthenticated(slot);
        }
    }

    public synchronized void onAuthenticated(AcceptedSocket slot) {
        slot.isUnauthenticated = false;
        forget(slot);
    }

    public synchronized void leave(AcceptedSocket slot) {
        socketCount--;
        slot.holder.close();
        if (slot.refusal == null) {
            vacate(slot);
            slot.refusal = "the connection is closed";
        } else {
            slot.share.refusedCount--;
        }
    }

    private static void refuse(AcceptedSocket slot, String reason) {
        slot.refusal = reason;
        slot.share.refusedCount++;
    }

    private void vacate(AcceptedSocket slot) {
        admittedCount--;
        slot.share.count--;
        slot.share.countByHost.computeIfPresent(slot.host, (host, count) -> count == 1 ? null : count - 1);
        forget(slot);
    }

    private void forget(AcceptedSocket slot) {
        unauthenticated.remove(slot.address, slot);
        Set<AcceptedSocket> ofHost = slot.share.evictable.get(slot.host);
        if (ofHost != null && ofHost.remove(slot) && ofHost.isEmpty()) {
            slot.share.evictable.remove(slot.host);
        }
    }

    /** An address takes no connection from one that has fewer. */
    private AcceptedSocket victim(AcceptedSocket slot, int ownCount) {
        AcceptedSocket other = oldestOfLargestAddress(slot.share);
        return other != null && other.share.countOf(other.host) >= ownCount
                ? other
                : oldest(slot.share.evictable.get(slot.host));
    }

    /** One address that floods the listeners loses its own connections, not those of clients that are logging in. */
    private AcceptedSocket oldestOfLargestAddress(Share own) {
        Set<AcceptedSocket> largest = Set.of();
        for (Share share : shares) {
            if (share == own || share.count > own.count) {
                for (Set<AcceptedSocket> ofHost : share.evictable.values()) {
                    largest = ofHost.size() > largest.size() ? ofHost : largest;
                }
            }
        }
        return oldest(largest);
    }

    private static AcceptedSocket oldest(Set<AcceptedSocket> slots) {
        return slots == null || slots.isEmpty() ? null : slots.iterator().next();
    }

    public String refusal() {
        return "the limit of " + connectionsMax + " connections is reached";
    }

    public synchronized int count() {
        return socketCount;
    }
}
