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
import java.util.function.Function;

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
        Taker<Bytes> taker = new Taker<>(item -> item);
        var unused = serve(taker).whenComplete((onServed, failure) -> {
            if (failure != null) {
                taker.item.completeExceptionally(failure);
            }
        });
        return taker.item;
    }

    /**
     * Removes and returns the next item, or returns empty if the queue stays empty for the timeout. Nothing is taken
     * after an empty result. Requests to the cluster keep their own timeout.
     */
    public CompletableFuture<Optional<Bytes>> poll(Duration timeout) {
        Taker<Optional<Bytes>> taker = new Taker<>(Optional::of);
        WaitQueue.onTimeout(timeout, taker.item, taker::stopWaiting);
        var unused = serve(taker).whenComplete((onServed, failure) -> {
            if (Failures.isCancellation(failure)) {
                taker.item.complete(Optional.empty());
            } else if (failure != null) {
                taker.item.completeExceptionally(failure);
            }
        });
        return taker.item;
    }

    /** One pending {@link #take} or {@link #poll}. */
    private static final class Taker<T> {
        final CompletableFuture<T> item = new CompletableFuture<>();
        private final Function<Bytes, T> wrap;
        private volatile boolean isStopped;
        private volatile CompletableFuture<Void> put = CompletableFuture.completedFuture(null);

        Taker(Function<Bytes, T> wrap) {
            this.wrap = wrap;
            var unused = item.whenComplete((taken, failure) -> stopWaiting());
        }

        void stopWaiting() {
            isStopped = true;
            put.cancel(false);
        }

        boolean accept(Bytes value) {
            return item.complete(wrap.apply(value));
        }

        CompletableFuture<Void> awaits(CompletableFuture<Void> nextPut) {
            put = nextPut;
            if (isStopped) {
                nextPut.cancel(false);
            }
            return nextPut;
        }
    }

    private CompletableFuture<Void> serve(Taker<?> taker) {
        if (taker.item.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        return client.kv()
                .get(prefix, MOST_URGENT)
                .thenCompose(found -> found.first() == null
                        ? taker.awaits(nextPut(found.header().revision() + 1)).thenCompose(put -> serve(taker))
                        : serveOldest(taker, found.first().key()));
    }

    private CompletableFuture<Void> nextPut(long revision) {
        WatchOptions options = WatchOptions.DEFAULT.withPrefix().withStartRevision(revision);
        return WaitQueue.awaitEvent(client, prefix, options.withoutDeletions());
    }

    /** Takes the oldest item that has the same priority as this key. */
    private CompletableFuture<Void> serveOldest(Taker<?> taker, Bytes key) {
        Bytes priority = Bytes.of(key.utf8().substring(0, key.utf8().lastIndexOf('/') + 1));
        return client.kv().get(priority, OLDEST).thenCompose(found -> {
            KeyValue item = found.first();
            if (item == null || taker.item.isDone()) {
                return serve(taker);
            }
            return client.kv()
                    .txn()
                    .when(Compare.modRevision(item.key(), CompareResult.EQUAL, item.modRevision()))
                    .then(Op.delete(item.key()))
                    .commit()
                    .thenCompose(result -> result.succeeded() ? handOver(taker, item) : serve(taker));
        });
    }

    /** If the taker gave up while the item was being removed, the item is put back, last within its priority. */
    private CompletableFuture<Void> handOver(Taker<?> taker, KeyValue item) {
        return taker.accept(item.value())
                ? CompletableFuture.completedFuture(null)
                : client.kv().put(item.key(), item.value()).thenAccept(back -> {});
    }
}
