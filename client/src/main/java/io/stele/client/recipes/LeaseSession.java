package io.stele.client.recipes;

import io.stele.client.ClientView;
import io.stele.client.LeaseKeeping;
import io.stele.client.internal.WithdrawingFuture;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A lease that is renewed in the background, on which locks and elections put their keys. If the process dies or is cut
 * off, they are released when the TTL runs out.
 */
public final class LeaseSession implements AutoCloseable {
    /** etcd's default session TTL, in seconds. */
    public static final long TTL_DEFAULT = 60;

    /** The TTL that is assumed for a lease that this client did not grant, in seconds. */
    static final long TTL_UNKNOWN = 10;

    final SessionClaims claims = new SessionClaims(this);

    private final ClientView client;
    private final LeaseKeeping keeping;
    private final long ttl;

    /** One for each pending wait; run when the session ends. */
    private final Set<Runnable> waits = Collections.synchronizedSet(new LinkedHashSet<>());

    private final long restoreCount;
    private final boolean isAdopted;
    private final AtomicBoolean isSingleUse = new AtomicBoolean();

    /** Completes with the reason when the session has ended. */
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    private LeaseSession(ClientView client, LeaseKeeping keeping, long ttl, boolean isAdopted) {
        this.isAdopted = isAdopted;
        this.ttl = ttl;
        this.client = client;
        this.keeping = keeping;
        restoreCount = client.restoreCount();
        var unused = keeping.lost().thenAccept(this::end);
    }

    private void end(String why) {
        ended.complete(why);
        claims.end(why);
        List.copyOf(waits).forEach(Internals.scheduler(client)::execute);
    }

    void failOnEnd(CompletableFuture<?> result) {
        Runnable fail = () -> result.completeExceptionally(
                client.isClosed()
                        ? Failures.clientClosed()
                        : new RecipeException(RecipeException.Reason.SESSION_EXPIRED, ended.join()));
        waits.add(fail);
        var unused = result.whenComplete((value, failure) -> waits.remove(fail));
        if (ended.isDone()) {
            fail.run();
        }
    }

    static long seconds(Duration ttl) {
        if (ttl.getSeconds() < 1 || ttl.getNano() != 0) {
            throw new IllegalArgumentException("the TTL must be a positive, whole number of seconds, not " + ttl);
        }
        return ttl.getSeconds();
    }

    long ttl() {
        return ttl;
    }

    /** Whether the cluster was restored since the session began, so that its ID and revisions may be another's. */
    boolean isOfOldCluster() {
        return restoreCount != client.restoreCount();
    }

    void stopRenewing() {
        keeping.close();
    }

    Duration remaining() {
        return keeping.remaining();
    }

    /** Grants a lease with a TTL in seconds and keeps it alive. Giving up the wait revokes the lease. */
    public static CompletableFuture<LeaseSession> open(ClientView client, long ttl) {
        CompletableFuture<LeaseSession> opened = new WithdrawingFuture<>();
        CompletableFuture<Void> registered = new CompletableFuture<>();
        CompletableFuture<?> handled = registered
                .thenCompose(now -> {
                    Failures.requireOpen(client);
                    // Each copy has a new ID. With the same one, a late copy would bring a revoked lease back.
                    return GuardedWrite.send(client, copy -> copy.lease().grantAndKeepAlive(ttl, why -> {}));
                })
                .whenComplete((kept, failure) -> {
                    if (failure != null) {
                        opened.completeExceptionally(
                                Failures.cause(failure) instanceof IllegalStateException && client.isClosed()
                                        ? Failures.clientClosed()
                                        : failure);
                        return;
                    }
                    LeaseSession session = new LeaseSession(client, kept, ttl, false);
                    if (!opened.complete(session)) {
                        session.close();
                    }
                });
        Internals.beforeClose(client, () -> opened.completeExceptionally(Failures.clientClosed()), handled);
        registered.complete(null);
        return opened;
    }

    /**
     * Keeps an existing lease alive. The locks and candidacies that are already on it stay their holders', and this
     * session's calls wait for them like any other. To free those of a dead process, revoke its lease instead.
     */
    public static LeaseSession on(ClientView client, long leaseId) {
        return new LeaseSession(client, client.lease().keepAlive(leaseId, why -> {}), TTL_UNKNOWN, true);
    }

    /**
     * Declares that this session serves one lock or candidacy and ends with it, also if the call fails or is given up.
     * The lease can then guard that call by itself, which saves three writes. Returns this session.
     */
    public LeaseSession singleUse() {
        isSingleUse.set(true);
        return this;
    }

    /** True for the first claim after {@link #singleUse}. */
    boolean takeSingleUse() {
        return isSingleUse.getAndSet(false);
    }

    /** Whether another session may have granted the lease, and put keys on it. */
    boolean isAdopted() {
        return isAdopted;
    }

    /** The client or namespace in which this session's recipes keep their keys. */
    public ClientView client() {
        return client;
    }

    /** The ID of the session's lease. A key that is put with it is deleted when the session ends. */
    public long leaseId() {
        return keeping.leaseId();
    }

    /** Whether the lease is believed to be alive. It may expire right afterwards: guard writes with a fencing token. */
    public boolean isLive() {
        return keeping.isLive();
    }

    /** Completes with the reason when the lease is lost. */
    public CompletableFuture<String> lost() {
        return keeping.lost();
    }

    /** Stops renewing the lease and lets it expire. */
    public void orphan() {
        keeping.close();
        Runnable expire = () -> end("the session was orphaned");
        Internals.scheduler(client).unlessDone(ended, keeping.remaining().toNanos(), expire);
        Internals.beforeClose(client, expire, ended);
    }

    /**
     * Revokes the lease, which releases the session's locks and candidacies and fails its pending waits. If the
     * cluster is unavailable, the result fails and the request is retried in the background. After a
     * restore nothing is sent, because the ID may belong to another client by now; a restored lease expires.
     */
    public CompletableFuture<@Nullable Void> revoke() {
        return revocation().first;
    }

    Cleanup<Void> revocation() {
        keeping.close();
        end("the session was closed");
        return new Cleanup<>(client, this::sendRevoke, this::revokeAgain, Failures::isUnavailable);
    }

    private CompletableFuture<Void> sendRevoke() {
        return isOfOldCluster() ? CompletableFuture.completedFuture(null) : GuardedWrite.send(client, this::sendRevoke);
    }

    private CompletableFuture<Void> sendRevoke(GuardedWrite.Copy copy) {
        return copy.lease()
                .revoke(leaseId())
                .thenAccept(revoked -> {})
                .exceptionallyCompose(failure -> copy.isRepeated() && Failures.isLeaseGone(failure)
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Reads first, so that the client has reconnected and would know of a restore. */
    private CompletableFuture<Void> revokeAgain() {
        return client.lease().timeToLive(leaseId(), false).thenCompose(found -> sendRevoke());
    }

    /** Revokes the lease without waiting for the result. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // a failure is retried
    public void close() {
        revoke();
    }
}
