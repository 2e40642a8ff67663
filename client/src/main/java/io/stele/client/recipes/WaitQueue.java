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
 * The queue behind locks and elections. Each contender puts a key under a prefix, attached to its lease, and the keys'
 * create revisions give the order.
 *
 * <p>A waiter watches only its predecessor, so one release wakes one waiter. It then checks that its <em>own</em> key
 * still exists, because its lease may have expired during the wait.
 */
final class WaitQueue {
    static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private static final long LEAVE_AGAIN_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClientView client;
    private final Bytes prefix;

    /** How many of the oldest keys are holders at once. */
    private final int permits;

    /** The pending waits, for {@link #stopWaiting}. */
    private final Map<Long, CompletableFuture<Void>> waits = new ConcurrentHashMap<>();

    private final AtomicLong waitCount = new AtomicLong();

    private volatile boolean isStopped;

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
        return session.hasLeft(key)
                .thenCompose(gone -> client.kv()
                        .txn()
                        .when(Compare.createRevision(key, CompareResult.EQUAL, 0))
                        .then(Op.put(key, value, PutOptions.DEFAULT.withLease(session.leaseId())))
                        .otherwise(Op.get(key))
                        .commit())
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

    /**
     * Wraps the wait of this object's only waiter. If the result is cancelled or fails, the waiter's key is deleted, or
     * it would reach the front and block all others. A failure is reported only after that, so that the next attempt
     * does not find the key.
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

    /** Retries the deletion for as long as the lease, and with it the key, lives. */
    private CompletableFuture<Void> leaveLater(
            LeaseSession session, CompletableFuture<Place> entered, Throwable notLeft) {
        if (entered.isCompletedExceptionally() || !session.isLive()) {
            return CompletableFuture.failedFuture(notLeft);
        }
        return Background.delay(LEAVE_AGAIN_NS)
                .thenCompose(now -> entered.thenCompose(this::leave))
                .exceptionallyCompose(again -> leaveLater(session, entered, again));
    }

    /** Deletes the key unless it existed before this attempt, so a leader that campaigns again stays the leader. */
    CompletableFuture<Void> leave(Place place) {
        return place.before() == null
                ? leave(client, place.key(), place.revision())
                : CompletableFuture.completedFuture(null);
    }

    /** Deletes the key only if it has this create revision, because a session uses the same key for each attempt. */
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

    /** Runs the action after the timeout, unless the result is complete by then. */
    static void onTimeout(Duration timeout, CompletableFuture<?> result, Runnable action) {
        Background.unlessDone(result, TimeUnit.NANOSECONDS.convert(timeout), action);
    }
}
