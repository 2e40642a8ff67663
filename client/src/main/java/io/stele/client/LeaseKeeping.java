package io.stele.client;

import io.stele.client.internal.lease.KeptLease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Renews a lease in the background until closed.
 *
 * <p>The lease counts as lost when the server reports it gone, when the cluster was restored, or when a full
 * TTL has passed since the last acknowledged renewal was <em>sent</em>. A process that was paused for longer finds it
 * lost on resuming.
 */
public final class LeaseKeeping implements AutoCloseable {
    private final KeptLease lease;

    LeaseKeeping(KeptLease lease) {
        this.lease = lease;
    }

    /** The ID to give to {@link PutOptions#withLease}, so that a key ends with this lease. */
    public long leaseId() {
        return lease.leaseId();
    }

    /** Whether the lease is still being renewed and has not been lost. */
    public boolean isLive() {
        return lease.isLive();
    }

    /** Returns how long the lease is certain to last without another renewal, unless it is revoked or restored. */
    public Duration remaining() {
        return lease.remaining();
    }

    /** Completes with the reason when the lease is lost. Never completes after {@link #close}. */
    public CompletableFuture<String> lost() {
        return lease.lost();
    }

    /** Stops renewing the lease without revoking it. */
    @Override
    public void close() {
        lease.close();
    }
}
