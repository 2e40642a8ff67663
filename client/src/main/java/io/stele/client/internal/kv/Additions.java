package io.stele.client.internal.kv;

import io.stele.client.Bytes;
import io.stele.client.Codec;
import io.stele.client.KeyValue;
import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.internal.codec.TypedValues;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.ClientCore;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Additions to a {@code Counter} that one {@link Update} applies together. Each gets its own result, as if they had run
 * one after another. An addition joins the update at the end of the key's queue until that has read the key.
 *
 * <p>The read has the first addition's deadline, and the write has the latest. Any earlier deadline ends only its own
 * addition.
 */
final class Additions implements Function<@Nullable KeyValue, Update.Change<List<Runnable>>> {
    private record Addition(long delta, long deadlineNs, CompletableFuture<Long> result) {}

    private final ClientCore client;
    private final KvCalls kv;
    private final CallOptions options;
    private final Bytes key;

    private final Update<List<Runnable>> update;
    private final long firstDeadlineNs;
    private final CompletableFuture<Void> unwanted = new CompletableFuture<>();

    // Guarded by this:
    private final Set<Addition> additions = new LinkedHashSet<>();
    private long lastDeadlineNs;

    private boolean isClosed;

    private Additions(ClientCore client, KvCalls kv, CallOptions options, Bytes key, long deadlineNs) {
        this.client = client;
        this.kv = kv;
        this.options = options;
        this.key = key;
        firstDeadlineNs = deadlineNs;
        lastDeadlineNs = deadlineNs;
        update = new Update<>(
                client, kv, new CallOptions(deadlineNs - client.scheduler().nanoTime(), options.tracer()), key, this);
    }

    static CompletableFuture<Long> add(ClientCore client, KvCalls kv, CallOptions options, Bytes key, long delta) {
        Addition addition =
                new Addition(delta, client.scheduler().nanoTime() + options.timeoutNs(), client.newCompoundFuture());
        submit(client, kv, options, key, addition);
        return addition.result;
    }

    private static void submit(ClientCore client, KvCalls kv, CallOptions options, Bytes key, Addition addition) {
        Update<?> last = kv.updates.last(kv.storedKey(key));
        if (last != null && last.function() instanceof Additions open && open.join(addition)) {

            return;
        }
        Additions next = new Additions(client, kv, options, key, addition.deadlineNs);
        if (next.join(addition)) {
            next.start();
        }
    }

    private boolean join(Addition addition) {
        synchronized (this) {
            if (isClosed) {
                return false;
            }
            additions.add(addition);
            lastDeadlineNs += Math.max(0, addition.deadlineNs - lastDeadlineNs);
        }
        var unused = addition.result.whenComplete((value, failure) -> onDone(addition));
        client.scheduler()
                .unlessDone(
                        addition.result,
                        addition.deadlineNs - client.scheduler().nanoTime(),
                        () -> expire(addition));
        return true;
    }

    private void expire(Addition addition) {
        Outcome outcome;
        synchronized (this) {
            if (addition.deadlineNs == lastDeadlineNs) { // the update ends now too, and knows the reason
                isClosed = true;
                return;
            }
            if (!additions.remove(addition)) {
                return;
            }
            outcome = update.mayBeWritten() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
        }
        SteleException failure = SteleException.of(
                SteleException.Status.DEADLINE_EXCEEDED, outcome, "the addition to key \"" + key + "\" timed out");
        client.callbacks().execute(() -> addition.result.completeExceptionally(failure));
    }

    private void onDone(Addition addition) {
        synchronized (this) {
            additions.remove(addition);
            if (!additions.isEmpty()) {
                return;
            }
            isClosed = true;
        }
        unwanted.complete(null);
    }

    private synchronized List<Addition> close() {
        isClosed = true;
        update.deadline(lastDeadlineNs);
        return additions.stream().filter(addition -> !addition.result.isDone()).toList();
    }

    /** Takes the remaining additions from their timers. */
    private synchronized List<Addition> end() {
        List<Addition> remaining = close();
        additions.clear();
        return remaining;
    }

    /** Each result is a callback of its own, because its stages may wait for another. */
    private void start() {
        CompletableFuture<List<Runnable>> stored = update.start();
        var unusedEnd = unwanted.thenRun(() -> stored.cancel(false));
        var unused = stored.whenComplete((results, failure) -> {
            List<Addition> remaining = end();
            if (failure == null) {
                results.forEach(client.callbacks()::execute);
            } else {
                onFailure(remaining, failure);
            }
        });
    }

    /** The first addition's timeout does not end those that still have time. */
    private void onFailure(List<Addition> remaining, Throwable failure) {
        long nowNs = client.scheduler().nanoTime();
        boolean hasTimedOut = nowNs - firstDeadlineNs >= 0
                && failure instanceof SteleException e
                && e.outcome() == Outcome.NOT_APPLIED;
        for (Addition addition : remaining) {
            if (hasTimedOut && addition.deadlineNs - nowNs > 0) {
                submit(client, kv, options, key, addition);
            } else {
                client.callbacks().execute(() -> addition.result.completeExceptionally(failure));
            }
        }
    }

    @Override
    public Update.Change<List<Runnable>> apply(@Nullable KeyValue current) {

        long number = current == null ? 0 : TypedValues.decode(Codec.LONG, current);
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
        return new Update.Change<>(TypedValues.encode(Codec.LONG, key, number), results);
    }
}
