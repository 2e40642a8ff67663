package io.stele.client.internal.lease;

import io.stele.client.LeaseKeepAliveResult;
import io.stele.client.LeaseListener;
import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.request.Call;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Request.Trait;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The leases that a client keeps alive. */
public final class LeaseRenewals implements AutoCloseable {
    private final ClientCore client;
    private final Set<KeptLease> kept = Collections.synchronizedSet(new LinkedHashSet<>());
    private boolean isClosed;

    public LeaseRenewals(ClientCore client) {
        this.client = client;
    }

    /**
     * Starts renewing a lease. It counts as live until the deadline, which each renewal extends. If the client has been
     * closed, the lease is lost at once.
     */
    public KeptLease keep(long leaseId, long deadlineNs, LeaseListener listener) {
        KeptLease lease = new KeptLease(this, leaseId, deadlineNs, listener, client.callbacks());
        if (register(lease)) {
            lease.start();
        } else {
            lease.lose(ClientCore.CLOSED);
        }
        return lease;
    }

    /** Registers the lease atomically with the check for closure, so that {@link #close} cannot miss it. */
    private synchronized boolean register(KeptLease lease) {
        return !isClosed && kept.add(lease);
    }

    public synchronized void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException(ClientCore.CLOSED);
        }
    }

    /** Whether a lease would be lost within this time without a renewal. */
    public boolean anyEndsWithin(long durationNs) {
        return List.copyOf(kept).stream().anyMatch(lease -> lease.remaining().toNanos() <= durationNs);
    }

    void forget(KeptLease lease) {
        kept.remove(lease);
    }

    public Call<LeaseKeepAliveResult> keepAliveCall(long leaseId) {
        byte[] request = client.writer().leaseKeepAlive(leaseId);
        Call<LeaseKeepAliveResult> call = Call.of(client, request, false, ReplyReader::leaseKeepAlive);
        call.request().mark(Trait.PRIORITY);
        return call;
    }

    /** Renews a lease without blocking the timer thread. A reply that takes longer than the TTL would prove nothing. */
    CompletableFuture<LeaseKeepAliveResult> send(long leaseId, long ttlNs) {
        Call<LeaseKeepAliveResult> call = keepAliveCall(leaseId);
        call.request().mark(Trait.RENEWAL);
        return client.startInternal(call, Math.min(ttlNs, client.settings.requestTimeoutNs));
    }

    /** Why the server does not know a lease. A renewal's reply can overtake the check for a restore. */
    String whyGone() {
        boolean mayBeRestored = client.timeline().isInDoubt();
        return "lease expired or revoked" + (mayBeRestored ? ", or the cluster was restored" : "");
    }

    long nanoTime() {
        return client.scheduler().nanoTime();
    }

    /** The task runs on a network thread, so it must not block. */
    void schedule(Runnable task, long delayNs) {
        client.schedule(task, delayNs);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        loseAll(ClientCore.CLOSED);
    }

    public void loseAll(String why) {
        List.copyOf(kept).forEach(lease -> lease.lose(why));
    }
}
