package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.WatchOptions;
import io.stele.transport.codec.CompareResult;
import io.stele.transport.codec.SortOrder;
import io.stele.transport.codec.SortTarget;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/**
 * A queue for many producers and consumers, ordered by priority and then by age. Taking an item deletes it, so each
 * item is delivered at most once.
 */
public final class WorkQueue {
    private static final int PRIORITY_MAX = 99_999;
    private static final GetOptions MOST_URGENT = GetOptions.DEFAULT
            .withPrefix()
            .withSort(SortTarget.KEY, SortOrder.ASCEND)
            .withLimit(1)
            .withKeysOnly();
    private static final GetOptions OLDEST = GetOptions.DEFAULT
            .withPrefix()
            .withSort(SortTarget.CREATE, SortOrder.ASCEND)
            .withLimit(1);
    private static final System.Logger LOG = System.getLogger(WorkQueue.class.getName());

    private final ClientView client;
    private final Bytes prefix;

    public WorkQueue(ClientView client, String name) {
        this.client = client;
        prefix = Bytes.of(name + "/");
    }

    public CompletableFuture<Void> put(Bytes item) {
        return put(item, 0);
    }

    /** Adds an item with a priority from 0 (first) to 99,999. */
    public CompletableFuture<Void> put(Bytes item, int priority) {
        if (priority < 0 || priority > PRIORITY_MAX) {
            throw new IllegalArgumentException("priority " + priority + " is not between 0 and " + PRIORITY_MAX);
        }
        String id = Long.toHexString(ThreadLocalRandom.current().nextLong());
        Bytes key = prefix.plus(String.format(Locale.ROOT, "%05d/%s", priority, id));
        return client.kv()
                .txn()
                .when(Compare.createRevision(key, CompareResult.EQUAL, 0))
                .then(Op.put(key, item))
                .commit()
                .thenCompose(
                        result -> result.succeeded() ? CompletableFuture.completedFuture(null) : put(item, priority));
    }

    /**
     * Removes and returns the next item, waiting for one if necessary. To give up, cancel the future or use {@link
     * #poll}: after a timed-out {@code get}, the pending call still consumes an item.
     */
    public CompletableFuture<Bytes> take() {
        CompletableFuture<Bytes> result = new CompletableFuture<>();
        WaitQueue waits = new WaitQueue(client, prefix);
        var unusedEnd = result.whenComplete((item, failure) -> waits.stopWaiting());
        CompletableFuture<Taker> registered = new CompletableFuture<>();
        client.beforeClose(
                waits::stopWaiting, registered.thenCompose(this::serve).exceptionally(failure -> {
                    result.completeExceptionally(Failures.isCancellation(failure) ? Failures.clientClosed() : failure);
                    return null;
                }));
        registered.complete(new Taker(waits, result, result::complete));
        return result;
    }

    /**
     * Removes and returns the next item, or returns empty in time, like {@link Mutex#tryLock(Duration)}. An item whose
     * removal is confirmed only after that is put back. Fails with {@link io.stele.client.UnknownOutcomeException} if
     * the reply to a removal is lost; after an empty result, that is logged with the item's key.
     */
    public CompletableFuture<Optional<Bytes>> poll(Duration timeout) {
        return new TimedWait<Bytes>(client, this::attempt, WorkQueue::mayRetry).start(timeout);
    }

    private static boolean mayRetry(Throwable failure) {
        return Failures.isUnavailable(failure) && !Failures.isOutcomeUnknown(failure);
    }

    private CompletableFuture<?> attempt(TimedWait<Bytes> wait) {
        WaitQueue waits = new WaitQueue(client, prefix);
        wait.onExpiry(waits::stopWaiting);
        return serve(new Taker(waits, wait.result, item -> wait.result.complete(Optional.of(item))));
    }

    /** One pending {@link #take} or {@link #poll}. {@code accept} returns false if the caller has given up. */
    private record Taker(WaitQueue waits, CompletableFuture<?> result, Predicate<Bytes> accept) {}

    private CompletableFuture<Void> serve(Taker taker) {
        if (taker.result.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        return client.kv()
                .get(prefix, MOST_URGENT)
                .thenCompose(found -> found.first() == null
                        ? taker.waits
                                .untilStopped(nextPut(found.header().revision() + 1))
                                .thenCompose(put -> serve(taker))
                        : serveOldest(taker, found.first().key()));
    }

    private CompletableFuture<Void> nextPut(long revision) {
        WatchOptions options = WatchOptions.DEFAULT.withPrefix().withStartRevision(revision);
        return WaitQueue.awaitEvent(client, prefix, options.withoutDeletions());
    }

    /** Takes the oldest item that has the same priority as this key. */
    private CompletableFuture<Void> serveOldest(Taker taker, Bytes key) {
        Bytes priority = Bytes.of(key.utf8().substring(0, key.utf8().lastIndexOf('/') + 1));
        return client.kv().get(priority, OLDEST).thenCompose(found -> {
            KeyValue item = found.first();
            if (item == null || taker.result.isDone()) {
                return serve(taker);
            }
            Failures.requireOpen(client);
            return client.kv()
                    .txn()
                    .when(Compare.modRevision(item.key(), CompareResult.EQUAL, item.modRevision()))
                    .then(Op.delete(item.key()))
                    .commit()
                    .whenComplete((result, failure) -> {
                        if (Failures.isOutcomeUnknown(failure) && taker.result.isDone()) {
                            warnOfLoss(item, failure);
                        }
                    })
                    .thenCompose(result -> result.succeeded() ? handOver(taker, item) : serve(taker));
        });
    }

    /** If the taker gave up while the item was being removed, the item is put back, last within its priority. */
    private CompletableFuture<Void> handOver(Taker taker, KeyValue item) {
        if (taker.accept.test(item.value())) {
            return CompletableFuture.completedFuture(null);
        }
        Predicate<Throwable> retryOrWarn = failure -> {
            boolean again = mayRetry(failure) && !client.isClosed(); // a second put could deliver the item twice
            if (!again) {
                warnOfLoss(item, failure);
            }
            return again;
        };
        return new Cleanup<>(client, () -> client.kv().put(item.key(), item.value()), retryOrWarn).over;
    }

    private static void warnOfLoss(KeyValue item, Throwable failure) {
        LOG.log(
                System.Logger.Level.WARNING,
                "the queue item {0} of revision {1} may have been removed for a consumer that had given up: {2}",
                item.key(),
                Long.toString(item.modRevision()),
                Failures.cause(failure).getMessage());
    }
}
