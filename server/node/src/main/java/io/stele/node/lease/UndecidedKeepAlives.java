package io.stele.node.lease;

import io.stele.node.queue.Envelope;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The keep-alives that wait for the outcome of their lease's pending expiry or renewal. An outcome touches only those
 * of its own lease, since a whole fleet may wait here after a leader change.
 */
final class UndecidedKeepAlives {
    /** What the two maps take for one keep-alive. */
    private static final int ENTRY_BYTES = 128;

    private final MemoryAccount account;

    /** The lease of each keep-alive, in order of arrival. */
    private final LinkedHashMap<Envelope, Long> leaseIds = new LinkedHashMap<>();

    private final Long2ObjectHashMap<ArrayDeque<Envelope>> byLease = new Long2ObjectHashMap<>();

    UndecidedKeepAlives(MemoryAccount account) {
        this.account = account;
    }

    /** Returns false if there is no memory for it. */
    boolean offer(Envelope request, long leaseId) {
        if (!account.tryAdd(request.retain().footprint() + ENTRY_BYTES)) {
            return false;
        }
        leaseIds.put(request, leaseId);
        byLease.computeIfAbsent(leaseId, (long id) -> new ArrayDeque<>(1)).add(request);
        return true;
    }

    /** Hands over the keep-alives of one lease. {@code to} may offer them again. */
    void drain(long leaseId, Consumer<Envelope> to) {
        ArrayDeque<Envelope> requests = byLease.get(leaseId);
        for (int i = requests == null ? 0 : requests.size(); i > 0; i--) {
            to.accept(poll(leaseId));
        }
    }

    void drainAll(Consumer<Envelope> to) {
        for (long leaseId : List.copyOf(leaseIds.values())) {
            to.accept(poll(leaseId));
        }
    }

    /** Removes the oldest keep-alive if it has passed its deadline; else returns null. */
    Envelope pollExpired(long nowNs) {
        Envelope oldest =
                leaseIds.isEmpty() ? null : leaseIds.keySet().iterator().next();
        return oldest != null && oldest.isExpired(nowNs) ? poll(leaseIds.get(oldest)) : null;
    }

    private Envelope poll(long leaseId) {
        ArrayDeque<Envelope> requests = byLease.get(leaseId);
        Envelope request = requests.poll();
        if (requests.isEmpty()) {
            byLease.remove(leaseId);
        }
        leaseIds.remove(request);
        account.add(-request.footprint() - ENTRY_BYTES);
        return request;
    }
}
