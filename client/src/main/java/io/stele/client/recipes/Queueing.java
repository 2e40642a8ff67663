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
import io.stele.transport.codec.CompareResult;
import io.stele.transport.codec.ErrorCode;
import io.stele.transport.codec.SortOrder;
import io.stele.transport.codec.SortTarget;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What locks and elections have in common: each who wants something puts a key of its own under a prefix, on its lease;
 * the order in which the keys were created is the order of turns.
 *
 * <p>It waits for the one key before its own only, so that one release wakes one waiter. And when that is gone it looks
 * whether its <em>own</em> key is still there: while it waited its lease may have ended, and its turn with it.
 */
final class Queueing {
    static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private static final long LEAVE_AGAIN_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClientView client;
    private final Bytes prefix;

    /** How many of the oldest keys have their turn at once. */
    private final int permits;

    /** Those that are under way. */
    private final Map<Long, CompletableFuture<Void>> waits = new ConcurrentHashMap<>();

    private final AtomicLong waitCount = new AtomicLong();

    private volatile boolean isStopped;

    Queueing(ClientView client, Bytes prefix) {
        this(client, prefix, 1);
    }

    Queueing(ClientView client, Bytes prefix, int permits) {
        this.permits = permits;
        this.client = client;
        this.prefix = prefix;
    }

    Bytes prefix() {
        return prefix;
    }

    /** The key of a session: its lease, in the digits that etcd writes. */
    Bytes keyOf(LeaseSession session) {
        return prefix.plus(Long.toHexString(session.leaseId()));
    }

    /** Puts the key if it is not there; the place in the queue is the revision that created it. */
    CompletableFuture<Place> enter(LeaseSession session, Bytes key, Bytes value) {
        return session.hasLeft(key)
                .thenCompose(gone -> client.kv()
                        .txn()
                        .when(Compare.createRevision(key, CompareResult.EQUAL, 0))
                        .then(Op.put(key, value, PutOptions.DEFAULT.withLease(session.leaseId())))
                        .otherwise(Op.get(key))
                        .commit())
                .thenApply(result -> {
                    KeyValue there = result.succeeded()
                            ? null
                            : ((GetResult) result.results().get(0)).first();
                    long revision = there == null ? result.header().revision() : there.createRevision();
                    return new Place(key, revision, there);
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        isLeaseGone(failure) ? new RecipeException(RecipeException.Reason.SESSION_EXPIRED) : failure));
    }

    static boolean isLeaseGone(Throwable failure) {
        return Failures.cause(failure) instanceof SteleException e && e.code() == ErrorCode.NOT_FOUND;
    }

    /** A key under the prefix, and the one that was there already, if any. */
    record Place(Bytes key, long revision, KeyValue before) {}

    /** The key that was created first; null if there is none. */
    CompletableFuture<KeyValue> first() {
        GetOptions options = GetOptions.DEFAULT
                .withPrefix()
                .withSort(SortTarget.CREATE, SortOrder.ASCEND)
                .withLimit(1);
        return client.kv().get(prefix, options).thenApply(GetResult::first);
    }

    /** Completes when fewer keys than there are permits are older than a place, and the place is still there. */
    CompletableFuture<Void> awaitTurn(Place place) {
        return awaitNoneBefore(place).thenCompose(none -> verify(place));
    }

    /** Ends every wait for a turn, and its watch, for good: it fails. */
    void stopWaiting() {
        isStopped = true;
        waits.values().forEach(wait -> wait.cancel(false));
    }

    /**
     * The same turn, of the only one who waits by this object. If it is cancelled or fails, he leaves the queue: else
     * the turn would come all the same, and hold up everybody. A failure is told after that, so that the next attempt
     * finds nothing of this one.
     */
    <T> CompletableFuture<T> orLeave(
            LeaseSession session, Bytes key, CompletableFuture<Place> entered, CompletableFuture<T> turn) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<Void> over = turn.thenAccept(value -> {
                    if (!result.complete(value)) {
                        throw new CancellationException();
                    }
                })
                .exceptionallyCompose(failure -> entered.thenCompose(this::leave)
                        .whenComplete((left, unknown) -> result.completeExceptionally(failure))
                        .exceptionallyCompose(notLeft -> leaveLater(session, entered, notLeft)));
        session.attempts(key, result, over);
        var unusedEnd = result.whenComplete((value, failure) -> stopWaiting());
        return result;
    }

    /** Whoever cannot be reached now may be later, and the lease keeps the place until then. */
    private CompletableFuture<Void> leaveLater(
            LeaseSession session, CompletableFuture<Place> entered, Throwable notLeft) {
        if (entered.isCompletedExceptionally() || !session.isLive()) {
            return CompletableFuture.failedFuture(notLeft);
        }
        return Background.delay(LEAVE_AGAIN_NS)
                .thenCompose(now -> entered.thenCompose(this::leave))
                .exceptionallyCompose(again -> leaveLater(session, entered, again));
    }

    /** A place that was there before stays: a leader who campaigns again goes on leading. */
    CompletableFuture<Void> leave(Place place) {
        return place.before() == null
                ? leave(client, place.key(), place.revision())
                : CompletableFuture.completedFuture(null);
    }

    /** Deletes a key that was created at a revision, and no later one: a session's key is the same each time. */
    static CompletableFuture<Void> leave(ClientView client, Bytes key, long revision) {
        return client.kv()
                .txn()
                .when(Compare.createRevision(key, CompareResult.EQUAL, revision))
                .then(Op.delete(key))
                .commit()
                .thenAccept(result -> {});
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

    /** Completes when a key is deleted, at or after a revision, or if it may have been: whoever waits looks again. */
    static CompletableFuture<Void> awaitDeletion(ClientView client, Bytes key, long revision) {
        return awaitEvent(
                client, key, WatchOptions.DEFAULT.withStartRevision(revision).withoutPuts());
    }

    /**
     * Likewise, when any event comes that the options ask for. The watch ends with the future, also where that is
     * cancelled.
     */
    static CompletableFuture<Void> awaitEvent(ClientView client, Bytes key, WatchOptions options) {
        CompletableFuture<Void> happened = new CompletableFuture<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void onEvents(WatchEvents events) {
                if (!happened.isDone()) {
                    Background.complete(happened, null); // what follows may block; this is the watch thread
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

    /** Runs the action after the timeout, unless the result is complete by then. */
    static void onTimeout(Duration timeout, CompletableFuture<?> result, Runnable action) {
        Background.unlessDone(result, TimeUnit.NANOSECONDS.convert(timeout), action);
    }
}
