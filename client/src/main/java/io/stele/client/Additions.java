package io.stele.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Additions to a {@link Counter} that one {@link Update} applies together. Each gets its own result, as if they had run
 * one after another. An addition joins the update at the end of the key's queue until that has read the key.
 */
final class Additions implements Function<KeyValue, Update.Change<List<Runnable>>> {
    private record Addition(long delta, long deadlineNs, CompletableFuture<Long> result) {}

    private final SteleClient client;
    private final KvClient kv;
    private final CallOptions options;
    private final Bytes key;

    /** The first addition's, which is the earliest. */
    private final long deadlineNs;

    private final List<Addition> additions = new ArrayList<>();
    private final CompletableFuture<Void> unwanted = new CompletableFuture<>();
    private int pendingCount;
    private boolean isClosed;

    private Additions(SteleClient client, KvClient kv, CallOptions options, Bytes key, long deadlineNs) {
        this.client = client;
        this.kv = kv;
        this.options = options;
        this.key = key;
        this.deadlineNs = deadlineNs;
    }

    static CompletableFuture<Long> add(SteleClient client, KvClient kv, CallOptions options, Bytes key, long delta) {
        Addition addition =
                new Addition(delta, client.scheduler().nanoTime() + options.timeoutNs(), client.newCompoundFuture());
        submit(client, kv, options, key, addition);
        return addition.result;
    }

    private static void submit(SteleClient client, KvClient kv, CallOptions options, Bytes key, Addition addition) {
        Update<?> last = client.updates.last(kv.storedKey(key));
        if (last != null
                && last.function() instanceof Additions open
                && open.options.timeoutNs() == options.timeoutNs()
                && open.join(addition)) {
            return;
        }
        Additions next = new Additions(client, kv, options, key, addition.deadlineNs);
        if (next.join(addition)) {
            next.start();
        }
    }

    private boolean join(Addition addition) {
        synchronized (this) {
            if (isClosed || addition.deadlineNs - deadlineNs < 0) {
                return false;
            }
            additions.add(addition);
            pendingCount++;
        }
        var unused = addition.result.whenComplete((value, failure) -> onDone());
        return true;
    }

    private void onDone() {
        synchronized (this) {
            if (--pendingCount > 0) {
                return;
            }
            isClosed = true;
        }
        unwanted.complete(null);
    }

    private synchronized List<Addition> close() {
        isClosed = true;
        return additions.stream().filter(addition -> !addition.result.isDone()).toList();
    }

    /** Each result is a callback of its own, because its stages may wait for another. */
    private void start() {
        CallOptions remaining = new CallOptions(deadlineNs - client.scheduler().nanoTime(), options.tracer());
        CompletableFuture<List<Runnable>> update = new Update<>(client, kv, remaining, key, this).start();
        var unusedEnd = unwanted.thenRun(() -> update.cancel(false));
        var unused = update.whenComplete((results, failure) -> {
            if (failure == null) {
                results.forEach(client.callbacks()::execute);
            } else {
                onFailure(failure);
            }
        });
    }

    /** The first addition's timeout does not end those that still have time. */
    private void onFailure(Throwable failure) {
        long nowNs = client.scheduler().nanoTime();
        boolean hasTimedOut =
                nowNs - deadlineNs >= 0 && failure instanceof SteleException e && e.outcome() == Outcome.NOT_APPLIED;
        for (Addition addition : close()) {
            if (hasTimedOut && addition.deadlineNs - nowNs > 0) {
                submit(client, kv, options, key, addition);
            } else {
                client.callbacks().execute(() -> addition.result.completeExceptionally(failure));
            }
        }
    }

    @Override
    public Update.Change<List<Runnable>> apply(KeyValue current) {
        TypedKv<Long> numbers = kv.typed(Codec.LONG);
        long number = current == null ? 0 : numbers.decode(current);
        List<Runnable> results = new ArrayList<>();
        for (Addition addition : close()) {
            try {
                long sum = Math.addExact(number, addition.delta);
                number = sum;
                results.add(() -> addition.result.complete(sum));
            } catch (ArithmeticException e) {
                results.add(() -> addition.result.completeExceptionally(e));
            }
        }
        return new Update.Change<>(numbers.encode(key, number), results);
    }
}
