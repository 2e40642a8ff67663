package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.LeaseKeeping;
import io.stele.client.internal.Background;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A lease that is renewed in the background, on which locks and elections put their keys. If the process dies or is cut
 * off, they are released when the TTL runs out.
 */
public final class LeaseSession implements AutoCloseable {
    /** etcd's default session TTL, in seconds. */
    public static final long TTL_DEFAULT = 60;

    private final ClientView client;
    private final LeaseKeeping keeping;

    private record Attempt(Bytes key, CompletableFuture<?> result, CompletableFuture<Void> over) {
        boolean isAbandoned() {
            return result.isDone()
                    && (result.isCompletedExceptionally() || Optional.empty().equals(result.join()));
        }
    }

    /** Pending acquisitions. A new one waits for an abandoned one on the same key, whose delete would remove it. */
    private final Set<Attempt> attempts = ConcurrentHashMap.newKeySet();

    /** One for each pending wait; run when the session ends. */
    private final Set<Runnable> waits = ConcurrentHashMap.newKeySet();

    private final long restoreCount;

    /** Completes with the reason when the session has ended. */
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    private LeaseSession(ClientView client, LeaseKeeping keeping) {
        this.client = client;
        this.keeping = keeping;
        restoreCount = client.restoreCount();
        var unused = keeping.lost().thenAccept(this::end);
    }

    /** The waiters' keys go with the lease, and no event would wake them. */
    private void end(String why) {
        ended.complete(why);
        waits.forEach(Background.EXECUTOR::execute);
    }

    private void failOnEnd(CompletableFuture<?> result) {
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

    /** Completes like the wait, or fails when the session ends. However it ends, the queue's watches end too. */
    <T> CompletableFuture<T> whileLive(WaitQueue queue, CompletableFuture<T> wait) {
        CompletableFuture<T> result = wait.copy();
        failOnEnd(result);
        var unused = result.whenComplete((value, failure) -> queue.stopWaiting());
        return result;
    }

    static long seconds(Duration ttl) {
        if (ttl.getSeconds() < 1 || ttl.getNano() != 0) {
            throw new IllegalArgumentException("the TTL must be a positive, whole number of seconds, not " + ttl);
        }
        return ttl.getSeconds();
    }

    Duration remaining() {
        return keeping.remaining();
    }

    /** Grants a lease with a TTL in seconds and keeps it alive. Cancelling the future revokes the lease. */
    public static CompletableFuture<LeaseSession> open(ClientView client, long ttl) {
        CompletableFuture<LeaseSession> opened = new CompletableFuture<>();
        CompletableFuture<Void> registered = new CompletableFuture<>();
        CompletableFuture<?> handled = registered
                .thenCompose(now -> {
                    Failures.requireOpen(client);
                    return client.lease().grantAndKeepAlive(ttl, why -> {});
                })
                .whenComplete((kept, failure) -> {
                    if (failure != null) {
                        opened.completeExceptionally(
                                Failures.cause(failure) instanceof IllegalStateException && client.isClosed()
                                        ? Failures.clientClosed()
                                        : failure);
                        return;
                    }
                    LeaseSession session = new LeaseSession(client, kept);
                    if (!opened.complete(session)) {
                        session.close();
                    }
                });
        client.beforeClose(() -> opened.completeExceptionally(Failures.clientClosed()), handled);
        registered.complete(null);
        return opened;
    }

    /** Keeps an existing lease alive. */
    public static LeaseSession on(ClientView client, long leaseId) {
        return new LeaseSession(client, client.lease().keepAlive(leaseId, why -> {}));
    }

    public ClientView client() {
        return client;
    }

    public long leaseId() {
        return keeping.leaseId();
    }

    /**
     * Registers an acquisition.
     *
     * @param result the caller's future; if it fails, is cancelled or becomes empty, the key is deleted
     * @param over completes when the acquisition has succeeded or its key was deleted
     */
    void attempts(Bytes key, CompletableFuture<?> result, CompletableFuture<Void> over) {
        Attempt attempt = new Attempt(key, result, over);
        attempts.add(attempt);
        failOnEnd(result);
        client.beforeClose(() -> result.completeExceptionally(Failures.clientClosed()), over);
        var unused = over.whenComplete((done, failure) -> attempts.remove(attempt));
    }

    /** Completes when no abandoned acquisition can still delete this key. */
    CompletableFuture<Void> hasLeft(Bytes key) {
        CompletableFuture<?>[] leaving = attempts.stream()
                .filter(attempt -> attempt.key.equals(key) && attempt.isAbandoned())
                .map(attempt -> attempt.over)
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(leaving).handle((done, failure) -> null);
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
        Background.unlessDone(ended, keeping.remaining().toNanos(), expire);
        client.beforeClose(expire, ended);
    }

    /**
     * Revokes the lease, which releases the session's locks and candidacies and fails its pending waits. If the
     * cluster is unavailable, the result fails and the request is retried in the background. After a
     * restore nothing is sent, because the ID may belong to another client by now; a restored lease expires.
     */
    public CompletableFuture<Void> revoke() {
        keeping.close();
        end("the session was closed");
        return new Cleanup<>(client, this::sendRevoke, this::revokeAgain, Failures::isUnavailable).first;
    }

    private CompletableFuture<Void> sendRevoke() {
        return restoreCount == client.restoreCount()
                ? client.lease().revoke(leaseId()).thenAccept(revoked -> {})
                : CompletableFuture.completedFuture(null);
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
