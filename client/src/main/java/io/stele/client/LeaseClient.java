package io.stele.client;

import io.stele.client.Request.Trait;
import io.stele.protocol.MessageSequence;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/** Grants, renews and revokes leases. Keys attached to a lease are deleted when it expires or is revoked. */
public sealed class LeaseClient permits NamespacedLease {
    private final SteleClient client;
    private final CallOptions callOptions;
    private final LeaseRenewals renewals;

    LeaseClient(SteleClient client) {
        this.client = client;
        callOptions = CallOptions.DEFAULT;
        renewals = new LeaseRenewals(this);
    }

    /** Creates a view that shares the other's connections. */
    LeaseClient(LeaseClient other) {
        this(other, other.callOptions);
    }

    private LeaseClient(LeaseClient other, CallOptions callOptions) {
        this.callOptions = callOptions;
        client = other.client;
        renewals = other.renewals;
    }

    /** Returns a client whose calls, but not background renewals, have this timeout. */
    public LeaseClient withTimeout(Duration timeout) {
        return new LeaseClient(this, callOptions.withTimeout(timeout));
    }

    /** Grants a lease with a TTL in seconds. The server chooses the ID. */
    public CompletableFuture<LeaseGrantResult> grant(long ttl) {
        return grant(0, ttl);
    }

    /** Grants a lease with this ID and a TTL in seconds. */
    public CompletableFuture<LeaseGrantResult> grant(long leaseId, long ttl) {
        byte[] request = client.writer().leaseGrant(leaseId, ttl);
        return client.start(Call.of(client, request, true, ReplyReader::leaseGrant), callOptions);
    }

    /** Revokes a lease and deletes its keys. */
    public CompletableFuture<LeaseRevokeResult> revoke(long leaseId) {
        return client.start(
                Call.of(client, client.writer().leaseRevoke(leaseId), true, ReplyReader::leaseRevoke), callOptions);
    }

    /** Renews a lease once. */
    public CompletableFuture<LeaseKeepAliveResult> keepAliveOnce(long leaseId) {
        return client.start(keepAliveCall(leaseId), callOptions);
    }

    private Call<LeaseKeepAliveResult> keepAliveCall(long leaseId) {
        byte[] request = client.writer().leaseKeepAlive(leaseId);
        Call<LeaseKeepAliveResult> call = Call.of(client, request, false, ReplyReader::leaseKeepAlive);
        call.request().mark(Trait.PRIORITY);
        return call;
    }

    /** Renews a lease without blocking the timer thread. A reply that takes longer than the TTL would prove nothing. */
    CompletableFuture<LeaseKeepAliveResult> renew(long leaseId, long ttlNs) {
        Call<LeaseKeepAliveResult> call = keepAliveCall(leaseId);
        call.request().mark(Trait.RENEWAL);
        return client.startInternal(call, Math.min(ttlNs, client.context.requestTimeoutNs));
    }

    /** Whether a lease that is kept alive would be lost within this time without a renewal. */
    boolean anyEndsWithin(long durationNs) {
        return renewals.anyEndsWithin(durationNs);
    }

    Callbacks callbacks() {
        return client.callbacks();
    }

    /** Renews a lease every third of its TTL until the result is closed. The listener is told if the lease is lost. */
    public LeaseKeeping keepAlive(long leaseId, LeaseListener listener) {
        renewals.requireOpen();
        return renewals.keep(leaseId, client.scheduler().nanoTime() + LeaseKeeping.FIRST_REPLY_NS, listener);
    }

    /**
     * Grants a lease and keeps it alive. The TTL, in seconds, counts from this call: if the grant takes longer, the
     * lease is reported lost at once. A {@code get} that times out cancels the call.
     */
    public CompletableFuture<LeaseKeeping> grantAndKeepAlive(long ttl, LeaseListener listener) {
        long sentNs = client.scheduler().nanoTime();
        long restoreCount = client.restoreCount();
        // A cluster that was rolled back hands out its IDs again, and a late revocation would end another's lease.
        byte[] request = client.writer().leaseGrant(client.scheduler().random(1, Long.MAX_VALUE), ttl);
        Call<LeaseKeeping> call = new Call<>(client, request, true) {
            /** The renewals begin here, and not in a stage, which would wait for the application's callbacks. */
            @Override
            LeaseKeeping decode(ReplyReader reader, MessageSequence reply) {
                LeaseKeeping keeping = keep(reader.leaseGrant(reply), sentNs, listener);
                if (restoreCount != client.restoreCount() && !client.timeline().isCurrent(reader.server())) {
                    keeping.lose(Timeline.RESTORED);
                }
                var unused = whenComplete((result, failure) -> {
                    if (!keeping.equals(result)) { // the call was cancelled meanwhile
                        keeping.close();
                    }
                });
                return keeping;
            }

            /** A caller that has stopped waiting would never stop the renewals. */
            @Override
            public LeaseKeeping get(long timeout, TimeUnit unit)
                    throws InterruptedException, ExecutionException, TimeoutException {
                try {
                    return super.get(timeout, unit);
                } catch (TimeoutException e) {
                    if (cancel(false)) {
                        throw e;
                    }
                    return super.get();
                }
            }
        };
        return client.start(call, callOptions);
    }

    private LeaseKeeping keep(LeaseGrantResult granted, long sentNs, LeaseListener listener) {
        return renewals.keep(granted.leaseId(), sentNs + TimeUnit.SECONDS.toNanos(granted.ttl()), listener);
    }

    SteleClient owner() {
        return client;
    }

    void onRestore() {
        renewals.loseAll(Timeline.RESTORED);
    }

    /** Stops all keep-alives when the client closes. */
    void close() {
        renewals.close();
    }

    /** Returns a lease's remaining TTL and, optionally, its keys. */
    public CompletableFuture<LeaseTimeToLiveResult> timeToLive(long leaseId, boolean keys) {
        return timeToLive(leaseId, keys, UnaryOperator.identity());
    }

    /** A namespace translates the result as it is decoded: a stage would have to wait for other callbacks. */
    CompletableFuture<LeaseTimeToLiveResult> timeToLive(
            long leaseId, boolean keys, UnaryOperator<LeaseTimeToLiveResult> translation) {
        byte[] request = client.writer().leaseTimeToLive(leaseId, keys);
        return client.start(
                Call.of(client, request, false, (reader, reply) -> translation.apply(reader.leaseTimeToLive(reply))),
                callOptions);
    }

    /** Lists all leases. */
    public CompletableFuture<LeaseListResult> list() {
        return client.start(Call.of(client, client.writer().leases(), false, ReplyReader::leases), callOptions);
    }
}
