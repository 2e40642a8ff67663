package io.stele.client;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The timer for all leases that a client keeps alive. Its thread starts with the first lease. */
final class LeaseRenewals implements AutoCloseable {
    private final LeaseClient leases;
    private final Set<LeaseKeeping> kept = ConcurrentHashMap.newKeySet();
    private ScheduledThreadPoolExecutor executor;
    private boolean isClosed;

    LeaseRenewals(LeaseClient leases) {
        this.leases = leases;
    }

    /** Starts renewing a lease. It counts as live until the deadline, which each renewal extends. */
    LeaseKeeping keep(long leaseId, long deadlineNs, LeaseListener listener) {
        LeaseKeeping keeping = new LeaseKeeping(this, leaseId, deadlineNs, listener, leases.callbacks());
        begin(keeping);
        keeping.start();
        return keeping;
    }

    /** Registers the lease atomically with the check for closure, so that {@link #close} cannot miss it. */
    private synchronized void begin(LeaseKeeping keeping) {
        if (isClosed) {
            throw new IllegalStateException("the client was closed");
        }
        if (executor == null) {
            executor = new ScheduledThreadPoolExecutor(1, task -> {
                Thread thread = new Thread(task, "stele-client-leases");
                thread.setDaemon(true);
                return thread;
            });
        }
        kept.add(keeping);
    }

    void forget(LeaseKeeping keeping) {
        kept.remove(keeping);
    }

    CompletableFuture<LeaseKeepAliveResult> send(long leaseId) {
        return leases.renew(leaseId);
    }

    /** Why the server does not know a lease. A renewal's reply can overtake the check for a restore. */
    String whyGone() {
        boolean mayBeRestored = leases.owner().history().isInDoubt();
        return "lease expired or revoked" + (mayBeRestored ? ", or the cluster was restored" : "");
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the tasks do not throw
    void schedule(Runnable task, long delayNs) {
        try {
            executor.schedule(task, delayNs, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The client is closed.
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            if (executor == null) {
                return;
            }
            executor.shutdownNow();
        }
        loseAll(SteleClient.CLOSED);
    }

    void loseAll(String why) {
        kept.forEach(keeping -> keeping.lose(why));
    }
}
