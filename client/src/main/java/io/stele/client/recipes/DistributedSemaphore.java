package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A fair counting semaphore for threads and processes. All users of a name must give the same number of permits.
 *
 * <p>Each acquisition has a lease of its own, so a permit that is not released is freed after the TTL. A waiter that
 * loses its lease or its connection queues again by itself.
 */
public final class DistributedSemaphore {
    private final ClientView client;
    private final WaitQueue queue;
    private final long ttl;

    /** One acquired permit. */
    public static final class Permit implements AutoCloseable {
        private final Mutex.Held held;

        private Permit(Mutex.Held held) {
            this.held = held;
        }

        /** Returns the permit's key, fencing token and transaction condition. */
        public Mutex.Held held() {
            return held;
        }

        /** Whether the permit is believed to be held. See {@link Mutex.Held#isValid}. */
        public boolean isValid() {
            return held.isValid();
        }

        /** Completes with the reason if the permit is lost before it is released. */
        public CompletableFuture<String> lost() {
            return held.lost();
        }

        /** Releases the permit if it is still held. In an outage this fails, and is retried in the background. */
        public CompletableFuture<@Nullable Void> release() {
            return held.unlock();
        }

        /** Releases the permit without waiting for the result. */
        @Override
        public void close() {
            var unused = held.unlock();
        }
    }

    /** The TTL is in whole seconds. */
    public DistributedSemaphore(ClientView client, String name, int permits, Duration ttl) {
        if (permits < 1) {
            throw new IllegalArgumentException("permits must be at least 1, not " + permits);
        }
        this.client = client;
        this.ttl = LeaseSession.seconds(ttl);
        queue = new WaitQueue(client, Bytes.of(name + "/"), permits, null);
    }

    /** Completes when a permit is acquired, also after outages. Cancel the future to stop waiting. */
    public CompletableFuture<Permit> acquire() {
        return Acquisition.of(client, Failures::isUnavailable, this::permit).start();
    }

    /** Waits up to the timeout for other holders and for the cluster, like {@link Mutex#tryLock(Duration)}. */
    public CompletableFuture<Optional<Permit>> tryAcquire(Duration timeout) {
        return Acquisition.optional(client, Failures::isUnavailable, this::permit)
                .start(timeout);
    }

    CompletableFuture<Optional<Mutex.Held>> tryHold(Duration timeout) {
        return Acquisition.optional(client, Failures::isUnavailable, this::hold).start(timeout);
    }

    private CompletableFuture<Permit> permit(Attempt attempt) {
        return hold(attempt).thenApply(Permit::new);
    }

    private CompletableFuture<Mutex.Held> hold(Attempt attempt) {
        Claim claim = Claim.start(ClaimRequest.inQueue(client, ttl, queue.prefix(), "", Bytes.EMPTY));
        return queue.acquire(attempt, claim).thenApply(Mutex.Held::of);
    }
}
