package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.protocol.codec.CompareResult;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A fair, asynchronous lock between sessions, compatible with etcd's. <b>It does not exclude threads that share a
 * session</b>: use {@link DistributedLock} for that. The session keeps the lock until each of its acquisitions has been
 * unlocked.
 *
 * <p>A holder that is paused for longer than its TTL loses the lock before it can notice. Make writes to Stele
 * conditional on {@link Held#isStillHeld}. Pass {@link Held#revision} to other systems, and have them reject a token
 * lower than one they have seen.
 */
public final class Mutex {
    private final LeaseSession session;
    private final WaitQueue queue;
    private final Bytes key;
    private final Set<Acquisition<?>> pending = Collections.synchronizedSet(new LinkedHashSet<>());

    /** Creates this session's handle on the named lock. */
    public Mutex(LeaseSession session, String name) {
        this(session, Bytes.of(name));
    }

    /**
     * Refers to the lock that all clients with this name share, without acquiring it. It is held on the session's
     * lease.
     */
    public Mutex(LeaseSession session, Bytes name) {
        this(session, name, "");
    }

    /** Mutexes of one session exclude each other if their key suffixes differ. */
    Mutex(LeaseSession session, Bytes name, String keySuffix) {
        this.session = session;
        queue = new WaitQueue(session.client(), name.plus("/"));
        key = WaitQueue.keyOf(queue.prefix(), session.leaseId()).plus(keySuffix);
    }

    /** One acquisition of a lock. */
    public static final class Held {
        private final Bytes key;
        private final long revision;
        private final Share share;

        private Held(Share share) {
            key = share.claim.key();
            revision = share.claim.revision();
            this.share = share;
        }

        static Held of(Share share) {
            return new Held(share);
        }

        /** The key that exists while the lock is held. */
        public Bytes key() {
            return key;
        }

        /** The fencing token, greater than that of every earlier holder. */
        public long revision() {
            return revision;
        }

        /** The view to which the key belongs. */
        public ClientView client() {
            return share.claim.client();
        }

        /** Returns a transaction condition that holds only while the key exists. */
        public Compare isStillHeld() {
            return Compare.createRevision(key, CompareResult.EQUAL, revision);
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
            return share.isValid();
        }

        /** Completes with the reason if the lock is lost before it is unlocked. */
        public CompletableFuture<String> lost() {
            return share.lost.copy();
        }

        /**
         * Releases this acquisition. Has no effect if it has ended, even if the session has locked again. In an outage
         * this fails, and is retried in the background.
         */
        public CompletableFuture<Void> unlock() {
            return share.release().thenAccept(wasHeld -> {});
        }

        Share share() {
            return share;
        }

        /** Acquisitions of one key with one token are equal. */
        @Override
        public boolean equals(Object other) {
            return other instanceof Held held
                    && key.equals(held.key)
                    && revision == held.revision
                    && client().equals(held.client());
        }

        @Override
        public int hashCode() {
            return Objects.hash(key, revision);
        }

        @Override
        public String toString() {
            return "Held[key=" + key + ", revision=" + revision + "]";
        }
    }

    /**
     * Completes when the lock is acquired. Fails with {@link RecipeException.Reason#SESSION_EXPIRED} if the lease ends
     * first. To give up, cancel the future or use {@link #tryLock(Duration)}: a timed-out {@code get} stays in the
     * queue.
     */
    public CompletableFuture<Held> lock() {
        return track(Acquisition.of(session.client(), Acquisition.NO_RETRY, this::acquire))
                .start();
    }

    /**
     * Acquires the lock if it is free, and otherwise returns empty. Fails if a request does. Cancelling the future
     * undoes the attempt.
     */
    public CompletableFuture<Optional<Held>> tryLock() {
        Acquisition<Optional<Held>> call =
                track(Acquisition.optional(session.client(), Acquisition.NO_RETRY, this::acquire));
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
        return track(Acquisition.optional(session.client(), Failures::isUnavailable, this::acquire))
                .start(timeout);
    }

    private CompletableFuture<Held> acquire(Attempt attempt) {
        return queue.acquire(attempt, session.claims.share(session.client(), key, Bytes.EMPTY))
                .thenApply(Held::of);
    }

    private <R> Acquisition<R> track(Acquisition<R> call) {
        pending.add(call);
        var unused = call.result.whenComplete((value, failure) -> pending.remove(call));
        return call.during(session);
    }

    /** Ends all of the session's acquisitions of this lock, held or pending. A pending {@link #lock} fails. */
    public CompletableFuture<Void> abandon() {
        List<Acquisition<?>> calls = List.copyOf(pending);
        CompletableFuture<Void> removed = session.claims.remove(key);
        calls.forEach(Acquisition::giveUp);
        return removed;
    }
}
