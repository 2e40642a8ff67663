package io.stele.client.internal.kv;

import io.stele.client.Bytes;
import io.stele.client.GetAllResult;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.OpResult;
import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.SteleException.Reason;
import io.stele.client.TxnResult;
import io.stele.client.internal.Unblocked;
import io.stele.client.internal.request.CallOptions;
import io.stele.client.internal.request.ClientCore;
import io.stele.client.internal.request.Request;
import io.stele.client.internal.value.GetFields;
import io.stele.client.internal.value.KeyRange;
import io.stele.client.internal.value.Values;
import io.stele.protocol.codec.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * One read of many keys at one revision, as read-only transactions. The first fixes the revision, and the others follow
 * together. Servers do not announce their limits, so a read that exceeds one starts over with half as many keys in
 * each.
 */
public final class GetAll {
    /** The default of {@code --max-txn-ops}. */
    public static final int KEYS_MAX = 128;

    private final ClientCore client;
    private final KvCalls kv;
    private final CallOptions callOptions;
    private final List<Bytes> keys;
    private final GetOptions options;
    private final CompletableFuture<GetAllResult> result;
    private final long deadlineNs;

    /** The thread of a blocking call, or null. */
    private final @Nullable Thread waiter;

    GetAll(
            ClientCore client,
            KvCalls kv,
            CallOptions callOptions,
            List<Bytes> keys,
            GetOptions options,
            boolean isBlocking) {
        GetFields fields = Values.fields(options);
        if (fields.range != KeyRange.ONE || fields.selector != null || fields.countOnly) {
            throw new IllegalArgumentException("getAll reads single keys, and takes no range, selector or count");
        }
        this.client = client;
        this.kv = kv;
        waiter = isBlocking ? Thread.currentThread() : null;
        this.callOptions = callOptions;
        this.keys = keys;
        this.options = options;
        result = client.newCompoundFuture();
        deadlineNs = client.scheduler().nanoTime() + callOptions.timeoutNs();
    }

    CompletableFuture<GetAllResult> start() {
        return attempt(Math.min(keys.size(), kv.txnOpsMax.get()));
    }

    private CompletableFuture<GetAllResult> attempt(int count) {
        var unused = awaitIfBlocking(read(0, count, options))
                .thenCompose(first -> Unblocked.call(() -> readRest(first, count)))
                .handle((all, failure) -> failure == null ? result.complete(all) : onFailure(failure, count));
        return result;
    }

    private CompletableFuture<GetAllResult> readRest(TxnResult first, int count) {
        long revision = Values.fields(options).revision > 0
                ? Values.fields(options).revision
                : first.header().revision();
        List<CompletableFuture<TxnResult>> parts = new ArrayList<>();
        for (int from = count; from < keys.size(); from += count) {
            parts.add(read(from, count, options.withRevision(revision)));
        }
        return CompletableFuture.allOf(parts.stream().map(this::awaitIfBlocking).toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    Map<Bytes, KeyValue> pairs = new LinkedHashMap<>();
                    collect(first, pairs);
                    parts.forEach(part -> collect(part.join(), pairs));
                    return new GetAllResult(first.header(), revision, Collections.unmodifiableMap(pairs));
                });
    }

    /** The next stage then runs on the waiting thread, and not behind the callbacks of other callers. */
    private CompletableFuture<TxnResult> awaitIfBlocking(CompletableFuture<TxnResult> part) {
        try {
            return Thread.currentThread().equals(waiter) ? CompletableFuture.completedFuture(part.get()) : part;
        } catch (ExecutionException e) {
            return CompletableFuture.failedFuture(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return part;
        }
    }

    private static void collect(TxnResult part, Map<Bytes, KeyValue> into) {
        for (OpResult get : part.results()) {
            ((GetResult) get).pairs().forEach(pair -> into.put(pair.key(), pair));
        }
    }

    private CompletableFuture<TxnResult> read(int from, int count, GetOptions at) {
        long remainingNs = deadlineNs - client.scheduler().nanoTime();
        if (remainingNs <= 0 || result.isDone()) {
            return CompletableFuture.failedFuture(
                    new SteleException(ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED, Request.TIMED_OUT));
        }
        if (Thread.currentThread().equals(waiter)) {
            client.dispatcher.callers.onBlockingCall();
        }
        List<Op> gets = new ArrayList<>(count);
        keys.subList(from, Math.min(keys.size(), from + count)).forEach(key -> gets.add(Op.get(key, at)));
        return kv.with(new CallOptions(remainingNs, callOptions.tracer()))
                .commit(new Op.Txn(List.of(), gets, List.of()));
    }

    /** Returns whether the read has ended. */
    private boolean onFailure(Throwable failure, int count) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        Reason reason = cause instanceof SteleException e ? e.reason() : Reason.OTHER;
        boolean isTooMany = reason == Reason.TOO_MANY_OPERATIONS;
        if (count > 1 && (isTooMany || reason == Reason.REQUEST_TOO_LARGE)) {
            if (isTooMany) {
                kv.txnOpsMax.accumulateAndGet(count / 2, Math::min);
            }
            return Unblocked.call(() -> attempt(count / 2)).isDone();
        }
        if (Values.fields(options).revision <= 0 && reason == Reason.COMPACTED) {
            return Unblocked.call(() -> attempt(count)).isDone();
        }
        return result.completeExceptionally(cause);
    }
}
