package io.stele.client.internal.kv;

import io.stele.client.Bytes;
import io.stele.client.Compare;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.Outcome;
import io.stele.client.PutOptions;
import io.stele.client.SteleException;
import io.stele.client.UnknownOutcomeException;
import io.stele.client.internal.ConflictBackoff;
import io.stele.client.internal.Unblocked;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.ClientCore;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One atomic read-modify-write: it reads the key, and writes in a transaction that compares its modification revision.
 *
 * <p>It starts over only after a reply has said that the comparison failed. A transaction whose connection breaks is
 * sent again if the key existed, since at most one copy can find that revision. If that copy's comparison fails, the
 * outcome stays unknown: no read can tell the first copy's write from another client's write of the same value.
 */
public final class Update<R> {
    private static final long SHORT_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(32);

    /** The new value, or null to delete the key, and what the call returns once that is stored. */
    public record Change<R>(@Nullable Bytes value, R result) {}

    private final ClientCore client;
    private final KvCalls kv;
    private final CallOptions options;
    private final Bytes key;
    private final Bytes storedKey;
    private final Function<@Nullable KeyValue, Change<R>> function;
    private final CompletableFuture<R> result;
    private volatile long deadlineNs;
    private final ConflictBackoff backoff;

    /** Whether the update has left its queue, to run or because it has timed out there. */
    private final AtomicBoolean hasStarted = new AtomicBoolean();

    private volatile @Nullable CompletableFuture<?> request;
    private volatile boolean mayBeWritten;
    private int conflictCount;
    private long attemptStartNs;

    /** The failure of a transaction that may have been applied, or null. */
    private volatile @Nullable UnknownOutcomeException lost;

    /** The function receives null if the key does not exist. */
    Update(
            ClientCore client,
            KvCalls kv,
            CallOptions options,
            Bytes key,
            Function<@Nullable KeyValue, Change<R>> function) {
        this.client = client;
        this.kv = kv;
        this.options = options;
        this.key = key;
        this.function = function;
        storedKey = kv.storedKey(key);
        result = client.newCompoundFuture();
        deadlineNs = client.scheduler().nanoTime() + options.timeoutNs();
        backoff = new ConflictBackoff(options.timeoutNs() / 2, SHORT_PAUSE_NS, client.scheduler()::random);
    }

    Function<@Nullable KeyValue, ?> function() {
        return function;
    }

    /** For the function to call: the following requests have this deadline. */
    void deadline(long atNs) {
        deadlineNs = atNs;
    }

    /** Whether the function's latest change may be stored. False before the first, and after a conflict. */
    boolean mayBeWritten() {
        return mayBeWritten;
    }

    CompletableFuture<R> start() {
        var unused = result.whenComplete((value, failure) -> {
            cancelRequest();
            leaveQueue();
        });
        if (kv.updates.add(storedKey, this)) {
            run();
        } else {
            client.scheduler().unlessDone(result, options.timeoutNs(), () -> {
                if (hasStarted.compareAndSet(false, true)) {
                    client.callbacks().execute(this::timeOut);
                }
            });
        }
        return result;
    }

    private void run() {
        if (hasStarted.compareAndSet(false, true)) {
            read();
        }
    }

    private void read() {
        attemptStartNs = client.scheduler().nanoTime();
        send(timed -> timed.get(key), read -> write(read.first()), this::fail);
    }

    private void write(@Nullable KeyValue current) {
        mayBeWritten = true;
        Change<R> change = function.apply(current);
        if (Objects.equals(change.value, current == null ? null : current.value())) {
            succeed(change.result);
            return;
        }
        Compare isUnchanged =
                Compare.modRevision(key, CompareResult.EQUAL, current == null ? 0 : current.modRevision());
        PutOptions sameLease = PutOptions.DEFAULT.withLease(current == null ? 0 : current.lease());
        Op write = change.value == null ? Op.delete(key) : Op.put(key, change.value, sameLease);
        commit(new Op.Txn(List.of(isUnchanged), List.of(write), List.of()), current != null, change.result);
    }

    private void commit(Op.Txn txn, boolean isGuarded, R value) {
        long restoreCount = client.restoreCount();
        Runnable again = () -> send(
                timed -> timed.get(key),
                reconnected -> {
                    if (restoreCount == client.restoreCount()) {
                        commit(txn, true, value);
                    } else {
                        fail(Objects.requireNonNull(lost));
                    }
                },
                this::fail);
        send(
                timed -> timed.commit(txn),
                reply -> {
                    if (reply.succeeded()) {
                        succeed(value);
                    } else if (lost == null) {
                        mayBeWritten = false;
                        backOff(this::read);
                    } else {
                        fail(lost);
                    }
                },
                failure -> {
                    if (isGuarded
                            && failure instanceof UnknownOutcomeException e
                            && e.code() == ErrorCode.UNAVAILABLE) {
                        lost = e;
                        backOff(again);
                    } else {
                        fail(failure);
                    }
                });
    }

    private void backOff(Runnable next) {
        long nowNs = client.scheduler().nanoTime();
        conflictCount++;
        long delayNs = Math.min(backoff.nextPauseNs(nowNs - attemptStartNs), Math.max(0, deadlineNs - nowNs) / 2);
        client.scheduler().after(delayNs, () -> client.callbacks().execute(next));
    }

    /** Makes a request with the time that is left. */
    private <T> void send(
            Function<KvCalls, CompletableFuture<T>> call, Consumer<T> onReply, Consumer<Throwable> onFailure) {
        long remainingNs = deadlineNs - client.scheduler().nanoTime();
        if (remainingNs <= 0) {
            timeOut();
        }
        if (result.isDone()) {
            return;
        }
        CompletableFuture<T> sent =
                Unblocked.call(() -> call.apply(kv.with(new CallOptions(remainingNs, options.tracer()))));
        request = sent;
        if (result.isDone()) { // cancelled meanwhile
            cancelRequest();
        }
        var unused = sent.thenAccept(onReply).whenComplete((done, failure) -> {
            if (failure != null) {
                onFailure.accept(failure.getCause() == null ? failure : failure.getCause());
            }
        });
    }

    private void timeOut() {
        fail(new SteleException(
                ErrorCode.DEADLINE_EXCEEDED,
                Outcome.NOT_APPLIED,
                "the update of key \"" + key + "\" timed out, after " + conflictCount
                        + " conflicts with other writes"));
    }

    private void succeed(R value) {
        leaveQueue(); // first, because a stage of the result may wait for the next update
        result.complete(value);
    }

    private void fail(Throwable failure) {
        Throwable cause = lost == null ? failure : lost;
        leaveQueue();
        result.completeExceptionally(cause);
    }

    private void leaveQueue() {
        Update<?> next = kv.updates.remove(storedKey, this);
        if (next != null) {
            client.callbacks().execute(next::run);
        }
    }

    private void cancelRequest() {
        CompletableFuture<?> pending = request;
        if (pending != null) {
            pending.cancel(false);
        }
    }
}
