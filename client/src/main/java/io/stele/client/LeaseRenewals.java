package io.stele.client;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The leases that a client keeps alive. */
final class LeaseRenewals implements AutoCloseable {
    private final LeaseClient leases;
    private final Set<LeaseKeeping> kept = Collections.synchronizedSet(new LinkedHashSet<>());
    private boolean isClosed;

    LeaseRenewals(LeaseClient leases) {
        this.leases = leases;
    }

    /**
     * Starts renewing a lease. It counts as live until the deadline, which each renewal extends. If the client has been
     * closed, the lease is lost at once.
     */
    LeaseKeeping keep(long leaseId, long deadlineNs, LeaseListener listener) {
        LeaseKeeping keeping = new LeaseKeeping(this, leaseId, deadlineNs, listener, leases.callbacks());
        if (register(keeping)) {
            keeping.start();
        } else {
            keeping.lose(SteleClient.CLOSED);
        }
        return keeping;
    }

    /** Registers the lease atomically with the check for closure, so that {@link #close} cannot miss it. */
    private synchronized boolean register(LeaseKeeping keeping) {
        return !isClosed && kept.add(keeping);
    }

    synchronized void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException(SteleClient.CLOSED);
        }
    }

    boolean anyEndsWithin(long durationNs) {
        return List.copyOf(kept).stream().anyMatch(lease -> lease.remaining().toNanos() <= durationNs);
    }

    void forget(LeaseKeeping keeping) {
        kept.remove(keeping);
    }

    CompletableFuture<LeaseKeepAliveResult> send(long leaseId, long ttlNs) {
        return leases.renew(leaseId, ttlNs);
    }

    /** Why the server does not know a lease. A renewal's reply can overtake the check for a restore. */
    String whyGone() {
        boolean mayBeRestored = leases.owner().timeline().isInDoubt();
        return "lease expired or revoked" + (mayBeRestored ? ", or the cluster was restored" : "");
    }

    long nanoTime() {
        return leases.owner().scheduler().nanoTime();
    }

    /** The task runs on a network thread, so it must not block. */
    void schedule(Runnable task, long delayNs) {
        leases.owner().schedule(task, delayNs);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        loseAll(SteleClient.CLOSED);
    }

    void loseAll(String why) {
        List.copyOf(kept).forEach(keeping -> keeping.lose(why));
    }
}
