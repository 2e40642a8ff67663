package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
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
    private final Bytes prefix;
    private final Bytes key;

    /** The queue of each pending attempt. */
    private final Set<WaitQueue> waiting = ConcurrentHashMap.newKeySet();

    private final Set<TimedWait<Held>> timed = ConcurrentHashMap.newKeySet();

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
        prefix = name.plus("/");
        key = newQueue().keyOf(session).plus(keySuffix);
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
            return KeyRemovals.release(client, client, key, revision);
        }
    }

    /**
     * Completes when the lock is acquired. Fails with {@link RecipeException.Reason#SESSION_EXPIRED} if the lease ends
     * first. To give up, cancel the future or use {@link #tryLock(Duration)}: a timed-out {@code get} stays in the
     * queue.
     */
    public CompletableFuture<Held> lock() {
        WaitQueue own = newQueue();
        return pending(own, own.contend(session, key, Bytes.EMPTY, place -> turn(own, place)));
    }

    /**
     * Acquires the lock if it is free, and otherwise returns empty. Fails if a request does. Cancelling the future
     * undoes the attempt.
     */
    public CompletableFuture<Optional<Held>> tryLock() {
        WaitQueue own = newQueue();
        CompletableFuture<Optional<Held>> result = new CompletableFuture<>();
        own.stopWaiting();
        var unused = pending(
                own,
                own.contend(
                        session,
                        key,
                        Bytes.EMPTY,
                        place -> turn(own, place).thenApply(Optional::of),
                        result,
                        failure -> {
                            if (Failures.isCancellation(failure)) {
                                result.complete(Optional.empty());
                            } else {
                                result.completeExceptionally(failure);
                            }
                        }));
        return result;
    }

    /**
     * Waits up to the timeout for other holders and for the cluster, and then leaves the queue and returns empty. If
     * the cluster does not answer, the result comes 250 ms after the timeout but no sooner than a second after the
     * call, so a free lock is acquired even with a zero timeout. The queue is then left in the background.
     */
    public CompletableFuture<Optional<Held>> tryLock(Duration timeout) {
        Objects.requireNonNull(timeout);
        TimedWait<Held> wait = new TimedWait<>(session.client(), this::attempt, Failures::isUnavailable);
        timed.add(wait);
        var unused = wait.result.whenComplete((held, failure) -> timed.remove(wait));
        return wait.start(timeout);
    }

    private CompletableFuture<?> attempt(TimedWait<Held> wait) {
        WaitQueue own = newQueue();
        wait.onExpiry(own::stopWaiting);
        return pending(
                own,
                own.contend(
                        session,
                        key,
                        Bytes.EMPTY,
                        place -> turn(own, place).thenApply(Optional::of),
                        wait.result,
                        failure -> {
                            if (!Failures.isCancellation(failure) && !Failures.isUnavailable(failure)) {
                                wait.result.completeExceptionally(failure);
                            }
                        }));
    }

    private WaitQueue newQueue() {
        return new WaitQueue(session.client(), prefix);
    }

    private CompletableFuture<Held> turn(WaitQueue own, WaitQueue.Place place) {
        return own.awaitTurn(place).thenApply(reached -> new Held(key, place.revision(), session.client()));
    }

    private <T> CompletableFuture<T> pending(WaitQueue own, CompletableFuture<T> attempt) {
        waiting.add(own);
        var unused = attempt.whenComplete((value, failure) -> waiting.remove(own));
        return attempt;
    }

    /** Releases the lock or leaves its queue. A pending {@link #lock} fails. */
    public CompletableFuture<Void> abandon() {
        timed.forEach(TimedWait::expire);
        // A put that is still in flight would follow the delete.
        CompletableFuture<?>[] puts =
                waiting.stream().map(WaitQueue::putSettled).toArray(CompletableFuture<?>[]::new);
        waiting.forEach(WaitQueue::stopWaiting);
        return KeyRemovals.deleteAfter(CompletableFuture.allOf(puts), session, key);
    }
}
