package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * A fair counting semaphore for threads and processes. All users of a name must give the same number of permits.
 *
 * <p>Each acquisition has a lease of its own, so a permit that is not released is freed after the TTL. A waiter that
 * loses its lease or its connection queues again by itself.
 */
public final class DistributedSemaphore {
    private final ClientView client;
    private final Bytes prefix;
    private final int permits;
    private final long ttl;

    /** One acquired permit. */
    public static final class Permit implements AutoCloseable {
        private final LeaseSession session;
        private final Mutex.Held held;

        private Permit(LeaseSession session, Mutex.Held held) {
            this.session = session;
            this.held = held;
        }

        /** Returns the permit's key, fencing token and transaction condition. */
        public Mutex.Held held() {
            return held;
        }

        /** Whether the permit's lease is believed to be alive. */
        public boolean isValid() {
            return session.isLive();
        }

        /** Completes with the reason if the permit is lost before it is released. */
        public CompletableFuture<String> lost() {
            return session.lost();
        }

        /** Releases the permit if it is still held. In an outage this fails, and is retried in the background. */
        public CompletableFuture<Void> release() {
            return releaseIfHeld().thenAccept(wasHeld -> {});
        }

        /** Returns false if the lease had ended. */
        CompletableFuture<Boolean> releaseIfHeld() {
            return session.revoke()
                    .thenApply(revoked -> true)
                    .exceptionallyCompose(failure -> WaitQueue.isLeaseGone(failure)
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.failedFuture(failure));
        }

        /** Releases the permit without waiting for the result. */
        @Override
        public void close() {
            session.close();
        }
    }

    /** The TTL is in whole seconds. */
    public DistributedSemaphore(ClientView client, String name, int permits, Duration ttl) {
        if (permits < 1) {
            throw new IllegalArgumentException("permits must be at least 1, not " + permits);
        }
        this.client = client;
        this.permits = permits;
        this.ttl = LeaseSession.seconds(ttl);
        prefix = Bytes.of(name + "/");
    }

    /** Completes when a permit is acquired, also after outages. Cancel the future to stop waiting. */
    public CompletableFuture<Permit> acquire() {
        CompletableFuture<Permit> result = new CompletableFuture<>();
        CompletableFuture<Optional<Permit>> attempt = tryAcquire(TimedWait.FOREVER);
        var unusedEnd = result.whenComplete((permit, failure) -> attempt.cancel(false));
        var unused = attempt.thenApply(Optional::orElseThrow).whenComplete((permit, failure) -> {
            if (failure != null) {
                result.completeExceptionally(Failures.cause(failure));
            } else if (!result.complete(permit)) {
                permit.close();
            }
        });
        return result;
    }

    /** Waits up to the timeout for other holders and for the cluster, like {@link Mutex#tryLock(Duration)}. */
    public CompletableFuture<Optional<Permit>> tryAcquire(Duration timeout) {
        return new TimedWait<Permit>(client, this::attempt, Failures::isTransient).start(timeout);
    }

    private CompletableFuture<?> attempt(TimedWait<Permit> wait) {
        WaitQueue queue = new WaitQueue(client, prefix, permits);
        wait.onExpiry(queue::stopWaiting);
        return LeaseSession.open(client, ttl)
                .thenCompose(session -> session.whileLive(queue, turn(session, queue, wait))
                        .thenAccept(permit -> {
                            if (!wait.result.complete(Optional.of(permit))) {
                                throw new CancellationException();
                            }
                        })
                        .exceptionallyCompose(failure -> session.revoke()
                                .handle((revoked, retriedLater) -> failure)
                                .thenCompose(CompletableFuture::failedFuture)));
    }

    private CompletableFuture<Permit> turn(LeaseSession session, WaitQueue queue, TimedWait<Permit> wait) {
        if (wait.result.isDone()) {
            return CompletableFuture.failedFuture(new CancellationException());
        }
        return queue.enter(session, queue.keyOf(session), Bytes.EMPTY)
                .thenCompose(place -> queue.awaitTurn(place)
                        .thenApply(
                                reached -> new Permit(session, new Mutex.Held(place.key(), place.revision(), client))));
    }
}
