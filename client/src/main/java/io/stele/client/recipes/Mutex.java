package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.internal.WithdrawingFuture;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A fair, asynchronous lock, compatible with etcd's. Each acquisition excludes all others, also those of its own
 * session and thread, so the lock is not reentrant. {@link DistributedLock} is.
 *
 * <p>A thread that has got the lock from {@code join} or {@code get} would wait for itself if it then blocked for
 * {@link #lock} on the same session. Unless that wait has a timeout, the call fails with {@link
 * RecipeException.Reason#LOCKED}. If another thread is going to unlock, wait for the future's {@code copy()}.
 *
 * <p>A holder that is paused for longer than its TTL loses the lock before it can notice. Make writes to Stele
 * conditional on {@link Held#isStillHeld}. Pass {@link Held#revision} to other systems, and have them reject a token
 * lower than one they have seen.
 */
public final class Mutex {
    private static final String SELF_WAIT =
            "this thread holds the lock, and would wait for itself; DistributedLock is reentrant";

    private final LeaseSession session;
    private final WaitQueue queue;

    /** Creates this session's handle on the named lock. */
    public Mutex(LeaseSession session, String name) {
        this(session, Bytes.of(name));
    }

    /**
     * Refers to the lock that all clients with this name share, without acquiring it. It is held on the session's
     * lease.
     */
    public Mutex(LeaseSession session, Bytes name) {
        this.session = session;
        queue = new WaitQueue(session.client(), name.plus("/"));
    }

    /** One acquisition of a lock. */
    public static final class Held {
        private final Claim claim;

        /** The acquisitions that need the key: more than one only after {@link ReadWriteLock#readLock(Held)}. */
        private final AtomicInteger userCount;

        private final AtomicBoolean isUnlocked = new AtomicBoolean();
        private volatile boolean wasUnlockedInTime;

        private Held(Claim claim, AtomicInteger userCount) {
            this.claim = claim;
            this.userCount = userCount;
        }

        static Held of(Claim claim) {
            return new Held(claim, new AtomicInteger(1));
        }

        /** Returns an acquisition that keeps the key after this one is unlocked, or null if this one has ended. */
        @Nullable
        Held extend() {
            return isValid() && userCount.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0
                    ? new Held(claim, userCount)
                    : null;
        }

        /** The key that exists while the lock is held. */
        public Bytes key() {
            return claim.key();
        }

        /** The fencing token, greater than that of every earlier holder. */
        public long revision() {
            return claim.revision();
        }

        /** The view to which the key belongs. */
        public ClientView client() {
            return claim.client();
        }

        /** Returns a transaction condition that holds only while the key exists. */
        public Compare isStillHeld() {
            return claim.isOwned();
        }

        /**
         * Whether the lock is believed to be held. It turns false before the lease can expire, and shortly after
         * another client has deleted the key or revoked the lease.
         *
         * <p>Such a deletion is noticed within three seconds of being connected to a working member, and the client
         * leaves a silent member after at most eight seconds. A restore is noticed when the client reconnects, or when
         * the lease would have expired.
         */
        public boolean isValid() {
            return !isUnlocked.get() && claim.isValid();
        }

        /** Completes with the reason if the lock is lost before it is unlocked. */
        public CompletableFuture<String> lost() {
            return claim.lost.thenCompose(why ->
                    wasUnlockedInTime ? new CompletableFuture<String>() : CompletableFuture.completedFuture(why));
        }

        /**
         * Releases this acquisition. Has no effect if it has ended, even if the session has locked again. In an outage
         * this fails, and is retried in the background.
         */
        public CompletableFuture<@Nullable Void> unlock() {
            return release().thenAccept(wasHeld -> {});
        }

        /** Returns whether the key still existed, as far as is known. */
        CompletableFuture<Boolean> release() {
            if (!claim.hasEnded()) {
                wasUnlockedInTime = true;
            }
            int left = isUnlocked.getAndSet(true) ? userCount.get() : userCount.decrementAndGet();
            return left == 0 ? claim.release() : CompletableFuture.completedFuture(!claim.hasEnded());
        }

        Claim claim() {
            return claim;
        }

        @Override
        public String toString() {
            return "Held[key=" + key() + ", revision=" + revision() + "]";
        }
    }

    /**
     * Completes when the lock is acquired. Fails with {@link RecipeException.Reason#SESSION_EXPIRED} if the lease ends
     * first. Cancelling the future, or a {@code get} that times out or is interrupted, leaves the queue.
     */
    public CompletableFuture<Held> lock() {
        return startUnlessHolding(
                session, () -> session.claims.hasReceived(queue.prefix()) ? SELF_WAIT : null, this::acquire);
    }

    /**
     * Acquires the lock if it is free, and otherwise returns empty. Fails if a request does. Cancelling the future
     * undoes the attempt.
     */
    public CompletableFuture<Optional<Held>> tryLock() {
        Acquisition<Optional<Held>> call = optional(Acquisition.NO_RETRY);
        call.stopWaiting();
        return call.start();
    }

    /**
     * Waits up to the timeout for other holders and for the cluster, and then leaves the queue and returns empty. If
     * the cluster does not answer, the result comes 250 ms after the timeout but no sooner than a second after the
     * call, so a free lock is acquired even with a zero timeout. The queue is then left in the background.
     */
    public CompletableFuture<Optional<Held>> tryLock(Duration timeout) {
        Objects.requireNonNull(timeout);
        return optional(Failures::isUnavailable).start(timeout);
    }

    /**
     * Starts a call, and notes the thread that receives its result.
     *
     * @param refusal says why a thread that blocks for the result would wait for itself, or returns null
     */
    static CompletableFuture<Held> startUnlessHolding(
            LeaseSession session, Supplier<@Nullable String> refusal, Acquisition.Steps<Held> steps) {
        WithdrawingFuture<Held> result = new WithdrawingFuture<>(
                call -> {
                    String why = refusal.get();
                    if (why != null) {
                        call.completeExceptionally(new RecipeException(RecipeException.Reason.LOCKED, why));
                    }
                },
                held -> session.claims.onReceived(held.claim));
        return Acquisition.into(result, session.client(), steps).during(session).start();
    }

    private Acquisition<Optional<Held>> optional(Predicate<Throwable> mayRetry) {
        WithdrawingFuture<Optional<Held>> result = new WithdrawingFuture<>(
                call -> {}, got -> got.ifPresent(held -> session.claims.onReceived(held.claim)));
        return Acquisition.optionalInto(result, session.client(), mayRetry, this::acquire)
                .during(session);
    }

    private CompletableFuture<Held> acquire(Attempt attempt) {
        return queue.acquire(attempt, session.claims.start(attempt, session.client(), queue.prefix(), Bytes.EMPTY))
                .thenApply(Held::of);
    }
}
