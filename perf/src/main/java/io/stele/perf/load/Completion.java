package io.stele.perf.load;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** Receives an operation's outcome exactly once, on any thread, possibly before the starting call returns. */
public interface Completion {
    /**
     * The operation succeeded.
     *
     * @param keyCount keys in the response, or 1 for a write.
     * @param bytes value bytes sent or received.
     */
    void onSuccess(long keyCount, long bytes);

    /** The operation failed, or its outcome is unknown; the reason is short, and the same for the same cause. */
    void onFailure(String reason);

    /** A guarded write has met another revision. Returns whether the caller still waits for it to be repeated. */
    default boolean onConflict() {
        return true;
    }

    /** Ends with the call. Each of its keys has a value of that length. */
    default <T> void after(CompletableFuture<T> call, ToLongFunction<T> keys, int valueLength) {
        var unused = call.whenComplete((result, failure) -> {
            if (failure == null) {
                long count = keys.applyAsLong(result);
                onSuccess(count, count * valueLength);
            } else {
                onFailure(Reason.of(failure));
            }
        });
    }

    /** A completion that passes on the key count, or the reason. */
    static Completion of(LongConsumer success, Consumer<String> failure) {
        return new Completion() {
            @Override
            public void onSuccess(long keyCount, long bytes) {
                success.accept(keyCount);
            }

            @Override
            public void onFailure(String reason) {
                failure.accept(reason);
            }
        };
    }

    /** Starts a call, and returns its key count. */
    static CompletableFuture<Long> future(Consumer<Completion> call) {
        CompletableFuture<Long> count = new CompletableFuture<>();
        call.accept(of(count::complete, reason -> count.completeExceptionally(new BenchException(reason))));
        return count;
    }
}
