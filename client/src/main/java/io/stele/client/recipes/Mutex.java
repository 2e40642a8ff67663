package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.KeyValue;
import io.stele.transport.codec.CompareResult;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A fair, asynchronous lock between sessions, compatible with etcd's. <b>It does not exclude threads that share a
 * session</b>: use {@link DistributedLock} for that.
 *
 * <p>A holder that is paused for longer than its TTL loses the lock without noticing. Make writes to Stele conditional
 * on {@link Held#isStillHeld}. Pass {@link Held#revision} to other systems, and have them reject a token lower than one
 * they have seen.
 */
public final class Mutex {
    private final LeaseSession session;
    private final WaitQueue queue;
    private final Bytes key;

    /** One for each pending {@link #lock}. */
    private final Set<WaitQueue> waiting = ConcurrentHashMap.newKeySet();

    private volatile CompletableFuture<WaitQueue.Place> entering = CompletableFuture.completedFuture(null);

    /** Creates this session's handle on the named lock. */
    public Mutex(LeaseSession session, String name) {
        this(session, Bytes.of(name));
    }

    public Mutex(LeaseSession session, Bytes name) {
        this(session, name, "");
    }

    /** Mutexes of one session exclude each other if their key suffixes differ. */
    Mutex(LeaseSession session, Bytes name, String keySuffix) {
        this.session = session;
        queue = new WaitQueue(session.client(), name.plus("/"));
        key = queue.keyOf(session).plus(keySuffix);
    }

    /**
     * One acquisition of a lock.
     *
     * @param key exists while the lock is held
     * @param revision the fencing token, greater than that of every earlier holder
     */
    public record Held(Bytes key, long revision, ClientView client) {
        /** Returns a transaction condition that holds only while this acquisition lasts. */
        public Compare isStillHeld() {
            return Compare.createRevision(key, CompareResult.EQUAL, revision);
        }

        /** Releases this acquisition. Has no effect if it has ended, even if the session has locked again. */
        public CompletableFuture<Void> unlock() {
            return WaitQueue.leave(client, key, revision);
        }
    }

    /**
     * Completes when the lock is acquired. Fails with {@link RecipeException.Reason#SESSION_EXPIRED} if the lease ends
     * first. To give up, cancel the future or use {@link #tryLock(Duration)}: a timed-out {@code get} stays in the
     * queue.
     */
    public CompletableFuture<Held> lock() {
        WaitQueue own = new WaitQueue(session.client(), queue.prefix());
        waiting.add(own);
        CompletableFuture<WaitQueue.Place> entered = enter();
        CompletableFuture<Held> locked = own.orLeave(
                session,
                key,
                entered,
                entered.thenCompose(place -> own.awaitTurn(place).thenApply(turn -> held(place))));
        var unused = locked.whenComplete((held, failure) -> waiting.remove(own));
        return locked;
    }

    /** Acquires the lock if it is free, and otherwise returns empty. Cancelling the future undoes the attempt. */
    public CompletableFuture<Optional<Held>> tryLock() {
        WaitQueue own = new WaitQueue(session.client(), queue.prefix());
        CompletableFuture<WaitQueue.Place> entered = enter();
        CompletableFuture<Optional<Held>> tried = entered.thenCompose(place -> queue.first()
                .thenCompose(first -> isOf(first, place)
                        ? CompletableFuture.completedFuture(Optional.of(held(place)))
                        : own.leave(place).thenApply(left -> Optional.empty())));
        return own.orLeave(session, key, entered, tried);
    }

    /**
     * Waits up to the timeout for other holders. Returns empty, having left the queue, if the lock was not acquired. A
     * free lock is acquired even with a zero timeout; requests to the cluster keep their own timeout.
     */
    public CompletableFuture<Optional<Held>> tryLock(Duration timeout) {
        Objects.requireNonNull(timeout);
        WaitQueue own = new WaitQueue(session.client(), queue.prefix());
        waiting.add(own);
        CompletableFuture<WaitQueue.Place> entered = enter();
        CompletableFuture<Optional<Held>> result =
                own.orLeave(session, key, entered, entered.thenCompose(place -> turnOrEmpty(own, place)));
        WaitQueue.onTimeout(timeout, result, own::stopWaiting);
        var unused = result.whenComplete((held, failure) -> waiting.remove(own));
        return result;
    }

    private CompletableFuture<Optional<Held>> turnOrEmpty(WaitQueue own, WaitQueue.Place place) {
        return own.awaitTurn(place)
                .thenApply(turn -> Optional.of(held(place)))
                .exceptionallyCompose(failure -> Failures.isCancellation(failure)
                        ? own.leave(place).thenApply(left -> Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<WaitQueue.Place> enter() {
        CompletableFuture<WaitQueue.Place> entered = queue.enter(session, key, Bytes.EMPTY);
        entering = entered;
        return entered;
    }

    private static boolean isOf(KeyValue first, WaitQueue.Place place) {
        return first != null && first.createRevision() == place.revision();
    }

    /** Releases the lock or leaves its queue. A pending {@link #lock} fails. */
    public CompletableFuture<Void> abandon() {
        waiting.forEach(WaitQueue::stopWaiting);
        // Wait for the outcome of the put first: it may still be in flight, and would then follow the delete.
        return entering.handle((place, failure) -> place)
                .thenCompose(known -> session.client().kv().delete(key))
                .thenAccept(deleted -> {});
    }

    private Held held(WaitQueue.Place place) {
        return new Held(place.key(), place.revision(), session.client());
    }
}
