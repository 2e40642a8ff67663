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
 * A lock that one session at a time holds, in the order in which they asked.
 *
 * <p>A lock on a lease does not exclude by itself: a holder that sleeps for longer than its lease does not know, when
 * it wakes, that another one holds the lock now. What excludes is the {@link Held#revision}: it only grows from holder
 * to holder, so whatever the lock protects refuses what comes with a smaller one than it has seen; writes to the store
 * itself use {@link Held#isStillHeld} as a condition of their transaction.
 *
 * <p>It is the session that holds it: threads that are to exclude each other need a session each.
 */
public final class Mutex {
    private final LeaseSession session;
    private final Queueing queue;
    private final Bytes key;

    /** One for each {@link #lock} that is not over. */
    private final Set<Queueing> waiting = ConcurrentHashMap.newKeySet();

    private volatile CompletableFuture<Queueing.Place> entering = CompletableFuture.completedFuture(null);

    /** A session's part in the lock of this name. */
    public Mutex(LeaseSession session, String name) {
        this(session, Bytes.of(name));
    }

    public Mutex(LeaseSession session, Bytes name) {
        this(session, name, "");
    }

    /** Mutexes of one session exclude each other if their key suffixes differ. */
    Mutex(LeaseSession session, Bytes name, String keySuffix) {
        this.session = session;
        queue = new Queueing(session.client(), name.plus("/"));
        key = queue.keyOf(session).plus(keySuffix);
    }

    /**
     * The lock, held.
     *
     * @param key exists as long as it is held
     * @param revision fencing token: greater than that of every holder before
     */
    public record Held(Bytes key, long revision, ClientView client) {
        /** Holds in a transaction as long as the lock is held. */
        public Compare isStillHeld() {
            return Compare.createRevision(key, CompareResult.EQUAL, revision);
        }

        /** Gives it up; no harm if it is not held any more, even if the session has locked it again. */
        public CompletableFuture<Void> unlock() {
            return Queueing.leave(client, key, revision);
        }
    }

    /**
     * Waits for its turn. Fails with {@link RecipeException.Reason#SESSION_EXPIRED} if the session's lease has ended
     * before. Who cancels the future leaves the queue, unless the session had the lock or a place already.
     */
    public CompletableFuture<Held> lock() {
        Queueing own = new Queueing(session.client(), queue.prefix());
        waiting.add(own);
        CompletableFuture<Queueing.Place> entered = enter();
        CompletableFuture<Held> locked = own.orLeave(
                session,
                key,
                entered,
                entered.thenCompose(place -> own.awaitTurn(place).thenApply(turn -> held(place))));
        var unused = locked.whenComplete((held, failure) -> waiting.remove(own));
        return locked;
    }

    /**
     * Takes it if nobody has it; else empty, and it does not wait in the queue either. Who cancels the future has not
     * taken it.
     */
    public CompletableFuture<Optional<Held>> tryLock() {
        Queueing own = new Queueing(session.client(), queue.prefix());
        CompletableFuture<Queueing.Place> entered = enter();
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
        Queueing own = new Queueing(session.client(), queue.prefix());
        waiting.add(own);
        CompletableFuture<Queueing.Place> entered = enter();
        CompletableFuture<Optional<Held>> result =
                own.orLeave(session, key, entered, entered.thenCompose(place -> turnOrEmpty(own, place)));
        Queueing.onTimeout(timeout, result, own::stopWaiting);
        var unused = result.whenComplete((held, failure) -> waiting.remove(own));
        return result;
    }

    private CompletableFuture<Optional<Held>> turnOrEmpty(Queueing own, Queueing.Place place) {
        return own.awaitTurn(place)
                .thenApply(turn -> Optional.of(held(place)))
                .exceptionallyCompose(failure -> Queueing.isCancellation(failure)
                        ? own.leave(place).thenApply(left -> Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Queueing.Place> enter() {
        CompletableFuture<Queueing.Place> entered = queue.enter(session, key, Bytes.EMPTY);
        entering = entered;
        return entered;
    }

    private static boolean isOf(KeyValue first, Queueing.Place place) {
        return first != null && first.createRevision() == place.revision();
    }

    /** Leaves the queue, or gives the lock up; a {@link #lock} that waits fails. */
    public CompletableFuture<Void> abandon() {
        waiting.forEach(Queueing::stopWaiting);
        // Not before it is known what became of the entry: it may be on its way still, and would come after this.
        return entering.handle((place, failure) -> place)
                .thenCompose(known -> session.client().kv().delete(key))
                .thenAccept(deleted -> {});
    }

    private Held held(Queueing.Place place) {
        return new Held(place.key(), place.revision(), session.client());
    }
}
