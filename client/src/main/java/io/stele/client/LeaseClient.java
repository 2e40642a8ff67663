package io.stele.client;

import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.lease.KeptLease;
import io.stele.client.internal.lease.LeaseRenewals;
import io.stele.client.internal.request.Call;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Timeline;
import io.stele.client.internal.request.WithdrawingCall;
import io.stele.protocol.MessageSequence;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Grants, renews and revokes leases. Keys attached to a lease are deleted when it expires or is revoked. */
public final class LeaseClient {
    private final SteleClient owner;
    private final ClientCore client;
    private final CallOptions callOptions;
    private final LeaseRenewals renewals;

    /** The prefixes of all enclosing namespaces. */
    private final Bytes namespace;

    LeaseClient(SteleClient owner, LeaseRenewals renewals, Bytes namespace, CallOptions callOptions) {
        this.owner = owner;
        this.renewals = renewals;
        this.namespace = namespace;
        this.callOptions = callOptions;
        client = owner.core;
    }

    /** Returns a client whose calls, but not background renewals, have this timeout. */
    public LeaseClient withTimeout(Duration timeout) {
        return new LeaseClient(owner, renewals, namespace, callOptions.withTimeout(timeout));
    }

    LeaseClient inside(Bytes prefix) {
        return new LeaseClient(owner, renewals, namespace.plus(prefix), callOptions);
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
        return client.start(renewals.keepAliveCall(leaseId), callOptions);
    }

    /** Renews a lease every third of its TTL until the result is closed. The listener is told if the lease is lost. */
    public LeaseKeeping keepAlive(long leaseId, LeaseListener listener) {
        renewals.requireOpen();
        return new LeaseKeeping(
                renewals.keep(leaseId, client.scheduler().nanoTime() + KeptLease.FIRST_REPLY_NS, listener));
    }

    /**
     * Grants a lease and keeps it alive. The TTL, in seconds, counts from this call: if the grant takes longer, the
     * lease is reported lost at once. A wait that is given up leaves no renewals: a {@code get} that times out or is
     * interrupted cancels the call, and so does giving up one of its stages.
     */
    public CompletableFuture<LeaseKeeping> grantAndKeepAlive(long ttl, LeaseListener listener) {
        long sentNs = client.scheduler().nanoTime();
        long restoreCount = client.restoreCount();
        // A cluster that was rolled back hands out its IDs again, and a late revocation would end another's lease.
        byte[] request = client.writer().leaseGrant(client.scheduler().random(1, Long.MAX_VALUE), ttl);
        Call<LeaseKeeping> call = new WithdrawingCall<>(client, request) {
            /** The renewals begin here, and not in a stage, which would wait for the application's callbacks. */
            @Override
            protected LeaseKeeping decode(ReplyReader reader, MessageSequence reply) {
                KeptLease kept = keep(reader.leaseGrant(reply), sentNs, listener);
                if (restoreCount != client.restoreCount() && !client.timeline().isCurrent(reader.server())) {
                    kept.lose(Timeline.RESTORED);
                }
                LeaseKeeping keeping = new LeaseKeeping(kept);
                var unused = whenComplete((result, failure) -> {
                    if (!keeping.equals(result)) { // the call was cancelled meanwhile
                        keeping.close();
                    }
                });
                return keeping;
            }
        };
        return client.start(call, callOptions);
    }

    private KeptLease keep(LeaseGrantResult granted, long sentNs, LeaseListener listener) {
        return renewals.keep(granted.leaseId(), sentNs + TimeUnit.SECONDS.toNanos(granted.ttl()), listener);
    }

    SteleClient owner() {
        return owner;
    }

    ClientCore core() {
        return client;
    }

    /** Returns a lease's remaining TTL and, optionally, its keys. */
    public CompletableFuture<LeaseTimeToLiveResult> timeToLive(long leaseId, boolean keys) {
        byte[] request = client.writer().leaseTimeToLive(leaseId, keys);
        return client.start(
                Call.of(client, request, false, (reader, reply) -> inNamespace(reader.leaseTimeToLive(reply))),
                callOptions);
    }

    /** Runs as the result is decoded, because a stage would have to wait for other callbacks. */
    private LeaseTimeToLiveResult inNamespace(LeaseTimeToLiveResult result) {
        if (namespace.isEmpty()) {
            return result;
        }
        List<Bytes> keys = result.keys().stream()
                .filter(key -> key.startsWith(namespace))
                .map(key -> key.from(namespace.length()))
                .toList();
        return new LeaseTimeToLiveResult(result.header(), result.leaseId(), result.ttl(), result.grantedTtl(), keys);
    }

    /** Lists all leases. */
    public CompletableFuture<LeaseListResult> list() {
        return client.start(Call.of(client, client.writer().leases(), false, ReplyReader::leases), callOptions);
    }
}
