package io.stele.transport.client;

import io.netty.channel.Channel;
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
 * Counts the connections of a group of listeners. Each listener has a reserve that the others cannot take, and all
 * share the rest. A connection needs a place here and heap in the {@link ClientBudget}, and for both the largest
 * address is refused first. At a limit, only an unauthenticated connection is evicted for the new one.
 * Thread-safe.
 */
final class ConnectionLimit {
    /** Sockets beyond the limit that may stay open while their clients are told why they were refused. */
    static final int REFUSALS_MAX = 64;

    /** The listeners' reserves together are the limit divided by this. */
    private static final int RESERVED_SHARE = 5;

    private final ClientBudget budget;
    private final int connectionsMax;
    private final int perAddressMax;
    private final int reserve;
    private final int refusalsMax;
    private final List<Share> shares = new ArrayList<>();
    private final Map<String, AcceptedSocket> unauthenticated = new ConcurrentHashMap<>();
    private int sharedFree;
    private int socketCount;

    /** The connections of one listener. */
    static final class Share {
        private final AddressCounts addresses = new AddressCounts();
        /** The unauthenticated connections by address, oldest first. */
        private final Map<InetAddress, Set<AcceptedSocket>> evictable = new HashMap<>();

        private final int connectionBytes;
        private int count;
        private int refusedCount;

        private Share(int connectionBytes) {
            this.connectionBytes = connectionBytes;
        }
    }

    ConnectionLimit(int connectionsMax, int perAddressMax, int listenerCount, ClientBudget budget) {
        this.budget = budget;
        this.connectionsMax = connectionsMax;
        this.perAddressMax = perAddressMax;
        reserve = listenerCount < 2 ? 0 : connectionsMax / RESERVED_SHARE / listenerCount;
        refusalsMax = Math.max(1, REFUSALS_MAX / Math.max(1, listenerCount));
        sharedFree = connectionsMax - reserve * listenerCount;
    }

    synchronized Share addListener(boolean hasTls) {
        Share share = new Share(ClientBudget.CONNECTION_BYTES + (hasTls ? ClientBudget.TLS_BYTES : 0));
        shares.add(share);
        return share;
    }

    /**
     * Counts a socket until {@link #leave}, even a refused one. Returns null if it must be closed immediately.
     *
     * @param onEvicted must close the connection that is evicted for this one
     */
    synchronized AcceptedSocket admit(Share share, Channel channel, Consumer<AcceptedSocket> onEvicted) {
        AcceptedSocket slot = new AcceptedSocket(share, channel, budget);
        int ownCount = share.addresses.count(slot.host);
        String refusal = null;
        AcceptedSocket evicted = null;
        if (ownCount >= perAddressMax) {
            refusal = "the limit of " + perAddressMax + " connections for one address is reached";
            evicted = oldest(share.evictable.get(slot.host));
        } else {
            int freeCount = sharedFree + Math.max(0, reserve - share.count);
            if (!ClientBudget.mayGrow(ownCount, freeCount)) {
                refusal = freeCount == 0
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
        sharedFree -= share.count++ < reserve ? 0 : 1;
        share.addresses.add(slot.host);
        if (slot.host != null) { // a Unix domain socket is guarded by its file's permissions
            slot.isUnauthenticated = true;
            unauthenticated.put(slot.address, slot);
        }
        return slot;
    }

    /** The socket has an event loop by now, and so can be closed from any thread. */
    synchronized void onRegistered(AcceptedSocket slot) {
        if (slot.isUnauthenticated && slot.refusal == null) {
            slot.share
                    .evictable
                    .computeIfAbsent(slot.host, host -> new LinkedHashSet<>())
                    .add(slot);
        }
    }

    /** Costs one lookup for a connection that is authenticated already. */
    void onAuthenticated(String address) {
        AcceptedSocket slot = unauthenticated.get(address);
        if (slot != null) {
            onAuthenticated(slot);
        }
    }

    synchronized void onAuthenticated(AcceptedSocket slot) {
        slot.isUnauthenticated = false;
        forget(slot);
    }

    synchronized void leave(AcceptedSocket slot) {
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
        sharedFree += --slot.share.count < reserve ? 0 : 1;
        slot.share.addresses.remove(slot.host);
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
        return other != null && other.share.addresses.count(other.host) >= ownCount
                ? other
                : oldest(slot.share.evictable.get(slot.host));
    }

    /** One address that floods the listeners loses its own connections, not those of clients that are logging in. */
    private AcceptedSocket oldestOfLargestAddress(Share own) {
        Set<AcceptedSocket> largest = Set.of();
        for (Share share : shares) {
            if (share == own || share.count > reserve) {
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

    String refusal() {
        return "the limit of " + connectionsMax + " connections is reached";
    }

    synchronized int count() {
        return socketCount;
    }
}
