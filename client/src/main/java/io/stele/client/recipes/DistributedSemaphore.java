package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.internal.Background;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A fair counting semaphore for threads and processes. All users of a name must give the same number of permits.
 *
 * <p>Each acquisition has a lease of its own, so a permit that is not released is freed after the TTL. A waiter that
 * loses its lease or its connection queues again by itself.
 */
public final class DistributedSemaphore {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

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

        /** Releases the permit, if it is still held. If this fails, the permit is freed after the TTL. */
        public CompletableFuture<Void> release() {
            return session.revoke()
                    .exceptionallyCompose(failure -> WaitQueue.isLeaseGone(failure)
                            ? CompletableFuture.completedFuture(null)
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
        CompletableFuture<Optional<Permit>> attempt = tryAcquire(WaitQueue.FOREVER);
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

    /**
     * Waits up to the timeout for other holders, and then returns empty. A free permit is acquired even with a zero
     * timeout. Requests keep their own timeout, and one that fails after this timeout fails the future.
     */
    public CompletableFuture<Optional<Permit>> tryAcquire(Duration timeout) {
        Acquisition acquisition = new Acquisition(timeout);
        acquisition.attempt();
        return acquisition.result;
    }

    private final class Acquisition {
        final CompletableFuture<Optional<Permit>> result = new CompletableFuture<>();
        private volatile boolean isLate;
        private volatile WaitQueue queue;
        private volatile LeaseSession unrevoked;

        Acquisition(Duration timeout) {
            WaitQueue.onTimeout(timeout, result, this::stopWaiting);
            var unused = result.whenComplete((permit, failure) -> stopWaiting());
        }

        private void stopWaiting() {
            isLate = true;
            WaitQueue current = queue;
            if (current != null) {
                current.stopWaiting();
            }
        }

        void attempt() {
            if (result.isDone()) {
                return;
            }
            var unused = LeaseSession.open(client, ttl).thenCompose(this::await).whenComplete((permit, failure) -> {
                if (failure == null) {
                    if (!result.complete(permit)) {
                        permit.ifPresent(Permit::close);
                    }
                } else if (client.isClosed()) {
                    result.completeExceptionally(Failures.clientClosed());
                } else if (Failures.isTransient(failure) && !isLate) {
                    Background.after(RETRY_NS, this::attempt);
                } else {
                    result.completeExceptionally(Failures.cause(failure));
                }
            });
        }

        private CompletableFuture<Optional<Permit>> await(LeaseSession session) {
            if (unrevoked != null) { // its key would be ahead of the new one
                unrevoked.close();
                unrevoked = null;
            }
            WaitQueue own = new WaitQueue(client, prefix, permits);
            queue = own;
            if (isLate) {
                own.stopWaiting();
            }
            CompletableFuture<Optional<Permit>> turn = own.enter(session, own.keyOf(session), Bytes.EMPTY)
                    .thenCompose(place -> own.awaitTurn(place)
                            .thenApply(reached -> Optional.of(
                                    new Permit(session, new Mutex.Held(place.key(), place.revision(), client)))));
            return session.whileLive(own, turn)
                    .exceptionallyCompose(failure -> session.revoke()
                            .handle((revoked, notRevoked) -> unrevoked = notRevoked == null ? null : session)
                            .thenCompose(left -> Failures.isCancellation(failure)
                                    ? CompletableFuture.completedFuture(Optional.<Permit>empty())
                                    : CompletableFuture.failedFuture(failure)));
        }
    }
}
