package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.SteleException;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.client.internal.Background;
import io.stele.client.internal.OrderedWrites;
import io.stele.transport.codec.CompareResult;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.codec.SortOrder;
import io.stele.transport.codec.SortTarget;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The queue behind locks and elections. Each contender puts a key under a prefix, attached to its lease, and the keys'
 * create revisions give the order.
 *
 * <p>A waiter watches only its predecessor, so one release wakes one waiter. It then checks that its <em>own</em> key
 * still exists, because its lease may have expired during the wait.
 */
final class WaitQueue {
    private final ClientView client;
    private final Bytes prefix;

    /** How many of the oldest keys are holders at once. */
    private final int permits;

    /** The pending waits, for {@link #stopWaiting}. */
    private final Map<Long, CompletableFuture<Void>> waits = new ConcurrentHashMap<>();

    private final AtomicLong waitCount = new AtomicLong();

    private volatile boolean isStopped;

    /** Keeps the put of {@link #contend} from being applied after its withdrawal. */
    private final OrderedWrites writes = new OrderedWrites();

    private volatile CompletableFuture<Place> entered = CompletableFuture.completedFuture(null);

    WaitQueue(ClientView client, Bytes prefix) {
        this(client, prefix, 1);
    }

    WaitQueue(ClientView client, Bytes prefix, int permits) {
        this.permits = permits;
        this.client = client;
        this.prefix = prefix;
    }

    Bytes prefix() {
        return prefix;
    }

    /** A session's key: the prefix and its lease ID in hexadecimal, as in etcd. */
    Bytes keyOf(LeaseSession session) {
        return prefix.plus(Long.toHexString(session.leaseId()));
    }

    /** Puts the key if it is absent. Its create revision is its position in the queue. */
    CompletableFuture<Place> enter(LeaseSession session, Bytes key, Bytes value) {
        return client.kv()
                .txn()
                .when(Compare.createRevision(key, CompareResult.EQUAL, 0))
                .then(Op.put(key, value, PutOptions.DEFAULT.withLease(session.leaseId())))
                .otherwise(Op.get(key))
                .commit()
                .thenApply(result -> {
                    KeyValue existing = result.succeeded()
                            ? null
                            : ((GetResult) result.results().get(0)).first();
                    long revision = existing == null ? result.header().revision() : existing.createRevision();
                    return new Place(key, revision, existing);
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        isLeaseGone(failure) ? new RecipeException(RecipeException.Reason.SESSION_EXPIRED) : failure));
    }

    static boolean isLeaseGone(Throwable failure) {
        return Failures.cause(failure) instanceof SteleException e && e.code() == ErrorCode.NOT_FOUND;
    }

    /** A key in the queue. {@code before} is its pair if it already existed, else null. */
    record Place(Bytes key, long revision, KeyValue before) {}

    /** The oldest key, or null if the queue is empty. */
    CompletableFuture<KeyValue> first() {
        GetOptions options = GetOptions.DEFAULT
                .withPrefix()
                .withSort(SortTarget.CREATE, SortOrder.ASCEND)
                .withLimit(1);
        return client.kv().get(prefix, options).thenApply(GetResult::first);
    }

    /** Completes when fewer than {@code permits} keys are older than this one, and fails if the key has gone. */
    CompletableFuture<Void> awaitTurn(Place place) {
        return awaitNoneBefore(place).thenCompose(none -> verify(place));
    }

    /** Fails all present and future waits, and closes their watches. */
    void stopWaiting() {
        isStopped = true;
        waits.values().forEach(wait -> wait.cancel(false));
    }

    /** Like the other form, for a call without a timeout. */
    <T> CompletableFuture<T> contend(
            LeaseSession session, Bytes key, Bytes value, Function<Place, CompletableFuture<T>> turn) {
        CompletableFuture<T> result = new CompletableFuture<>();
        var unused = contend(session, key, value, turn, result, result::completeExceptionally);
        return result;
    }

    /**
     * Enters this object's only waiter, and completes the result with the value of its turn. If that fails or the
     * caller has given up, the key is deleted, or it would reach the front and block all others.
     *
     * @param onFailure called once the key is deleted, or at once if the cluster is unavailable
     * @return completes when the result was delivered, or fails when the waiter has withdrawn
     */
    <T> CompletableFuture<Void> contend(
            LeaseSession session,
            Bytes key,
            Bytes value,
            Function<Place, CompletableFuture<T>> turn,
            CompletableFuture<T> result,
            Consumer<Throwable> onFailure) {
        CompletableFuture<Void> registered = new CompletableFuture<>();
        // The read tells whether a key that exists after a put of unknown outcome is this attempt's.
        entered = CompletableFuture.allOf(registered, session.hasLeft(key), KeyRemovals.finished(session, key))
                .thenCompose(gone -> client.kv().get(key))
                .thenCompose(found -> {
                    KeyValue existing = found.first();
                    if (result.isDone()) {
                        throw new CancellationException();
                    }
                    Failures.requireOpen(client);
                    return existing == null
                            ? writes.next(() -> enter(session, key, value))
                            : CompletableFuture.completedFuture(new Place(key, existing.createRevision(), existing));
                });
        CompletableFuture<Void> over = entered.thenCompose(turn)
                .thenAccept(reached -> {
                    if (!result.complete(reached)) {
                        throw new CancellationException();
                    }
                })
                .exceptionallyCompose(failure -> {
                    Cleanup<Void> leaving = new Cleanup<>(client, () -> withdraw(key), notLeft -> session.isLive());
                    if (Failures.isUnavailable(failure)) {
                        onFailure.accept(failure);
                    }
                    return leaving.first
                            .handle((left, notLeft) -> failure)
                            .thenAccept(onFailure)
                            .thenCompose(reported -> leaving.over)
                            .thenCompose(left -> CompletableFuture.failedFuture(failure));
                });
        session.attempts(key, result, over);
        var unusedOver = over.whenComplete((done, failure) -> writes.end());
        var unusedEnd = result.whenComplete((reached, failure) -> stopWaiting());
        registered.complete(null);
        return over;
    }

    /** Completes when the put of {@link #contend} is no longer in flight. */
    CompletableFuture<?> putSettled() {
        return entered.handle((place, failure) -> place);
    }

    /** Keeps a key that existed before this attempt, so a leader that campaigns again stays the leader. */
    private CompletableFuture<Void> withdraw(Bytes key) {
        return entered.exceptionallyCompose(failure -> Failures.isOutcomeUnknown(failure)
                        ? writes.next(() -> find(key))
                        : CompletableFuture.completedFuture(null))
                .thenCompose(place -> place != null && place.before() == null
                        ? KeyRemovals.deleteIfCreated(client, key, place.revision())
                        : CompletableFuture.completedFuture(null));
    }

    /** The key's place, or null. The delete changes nothing, but makes this a write, which fences the put. */
    private CompletableFuture<Place> find(Bytes key) {
        return client.kv()
                .txn()
                .when(Compare.createRevision(key, CompareResult.EQUAL, 0))
                .then(Op.delete(key))
                .otherwise(Op.get(key))
                .commit()
                .thenApply(result -> result.succeeded()
                        ? null
                        : new Place(
                                key,
                                ((GetResult) result.results().get(0)).first().createRevision(),
                                null));
    }

    CompletableFuture<Void> verify(Place place) {
        return client.kv().get(place.key()).thenAccept(found -> {
            KeyValue own = found.first();
            if (own == null || own.createRevision() != place.revision()) {
                throw new RecipeException(RecipeException.Reason.SESSION_EXPIRED);
            }
        });
    }

    private CompletableFuture<Void> awaitNoneBefore(Place place) {
        GetOptions before = GetOptions.DEFAULT
                .withPrefix()
                .withSort(SortTarget.CREATE, SortOrder.DESCEND)
                .withCreateRevisions(0, place.revision() - 1)
                .withLimit(permits);
        return client.kv().get(prefix, before).thenCompose(found -> {
            if (found.pairs().size() < permits) {
                return CompletableFuture.completedFuture(null);
            }
            WatchOptions deletions = WatchOptions.DEFAULT
                    .withStartRevision(found.header().revision() + 1)
                    .withoutPuts();
            CompletableFuture<Void> gone = permits == 1
                    ? awaitEvent(client, found.first().key(), deletions)
                    : awaitEvent(client, prefix, deletions.withPrefix()); // any holder may release first
            return untilStopped(gone).thenCompose(woken -> awaitNoneBefore(place));
        });
    }

    /** Cancels the wait on {@link #stopWaiting}. */
    CompletableFuture<Void> untilStopped(CompletableFuture<Void> wait) {
        long id = waitCount.incrementAndGet();
        waits.put(id, wait);
        if (isStopped) {
            wait.cancel(false);
        }
        return wait.whenComplete((gone, failure) -> waits.remove(id));
    }

    /** Completes when the key is or may have been deleted, from this revision on. The caller must check again. */
    static CompletableFuture<Void> awaitDeletion(ClientView client, Bytes key, long revision) {
        return awaitEvent(
                client, key, WatchOptions.DEFAULT.withStartRevision(revision).withoutPuts());
    }

    /**
     * Completes on the first event that the options select, or on a compaction. Completing or cancelling the future
     * closes the watch.
     */
    static CompletableFuture<Void> awaitEvent(ClientView client, Bytes key, WatchOptions options) {
        CompletableFuture<Void> happened = new CompletableFuture<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void onEvents(WatchEvents events) {
                if (!happened.isDone()) {
                    Background.complete(happened, null); // stages may block, and this is the watch thread
                }
            }

            @Override
            public void onEnd(WatchEnd end) {
                if (end.cause() == WatchEnd.Cause.COMPACTED) {
                    Background.complete(happened, null);
                } else if (!happened.isDone()) {
                    Background.fail(happened, end.toException());
                }
            }
        };
        try {
            Watch watch = client.watch(key, options.withNonBlockingListener(), listener);
            var unused = happened.whenComplete((done, failure) -> watch.close());
        } catch (IllegalStateException e) {
            happened.completeExceptionally(client.isClosed() ? Failures.clientClosed() : e);
        }
        return happened;
    }
}
