package io.stele.client.internal.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.internal.settings.ClientSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A blocked caller is no stage of the future, and still behaves as with any other future. */
@Timeout(60)
final class ReplyFutureTest {
    private final ReplyFuture<String> future =
            new ReplyFuture<>(() -> false, new Callbacks(new ClientSettings()), false);

    static Stream<Consumer<ReplyFuture<String>>> completions() {
        return Stream.of(
                target -> target.complete("done"),
                target -> target.completeExceptionally(new IllegalStateException()),
                target -> target.cancel(true),
                target -> target.obtrudeValue("done"),
                target -> target.obtrudeException(new IllegalStateException()),
                target -> assertSame(target, target.completeAsync(() -> "done")),
                target -> assertSame(target, target.orTimeout(1, TimeUnit.MILLISECONDS)),
                target -> {
                    target.settle("done", null, 0);
                    assertTrue(target.wakeWaiter());
                });
    }

    @ParameterizedTest
    @MethodSource("completions")
    void shouldWakeAllCallersHoweverItIsCompleted(Consumer<ReplyFuture<String>> completion)
            throws InterruptedException {
        List<Thread> callers = List.of(blockedCaller(), blockedCaller());

        completion.accept(future);

        for (Thread caller : callers) {
            caller.join();
        }
        assertTrue(future.isDone());
    }

    @Test
    void shouldEndAWaitAtItsTimeoutOrInterrupt() {
        assertThrows(TimeoutException.class, () -> future.get(1, TimeUnit.MILLISECONDS));
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, future::get);

        assertFalse(future.wakeWaiter(), "the queue has to complete it");
    }

    @Test
    void shouldLetAForkJoinPoolRunOtherTasksMeanwhile() {
        ForkJoinPool pool = new ForkJoinPool(1);
        try {
            CompletableFuture<String> joined = CompletableFuture.supplyAsync(
                    () -> {
                        pool.execute(() -> future.complete("done"));
                        return future.join();
                    },
                    pool);

            assertEquals("done", joined.join());
        } finally {
            pool.shutdown();
        }
    }

    private Thread blockedCaller() {
        Thread caller = new Thread(new FutureTask<>(future::join));
        caller.start();
        while (LockSupport.getBlocker(caller) == null) {
            LockSupport.parkNanos(100_000);
        }
        return caller;
    }
}
