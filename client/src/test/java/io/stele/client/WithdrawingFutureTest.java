package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.internal.WithdrawingFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class WithdrawingFutureTest {
    private final CompletableFuture<String> call = new WithdrawingFuture<>();

    @Test
    void shouldRefuseTheResultAfterAGetHasTimedOut() {
        assertThrows(TimeoutException.class, () -> call.get(1, TimeUnit.MILLISECONDS));

        assertTrue(call.isCancelled());
        assertFalse(call.complete("lock"));
    }

    @Test
    void shouldRefuseTheResultAfterAGetWasInterrupted() {
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, call.thenApply(String::length)::get);

        assertFalse(call.complete("lock"));
    }

    @Test
    void shouldKeepTheTimeoutOfAStageAndRefuseTheResult() {
        CompletableFuture<Integer> stage = call.thenApply(String::length).orTimeout(1, TimeUnit.MILLISECONDS);

        assertInstanceOf(
                TimeoutException.class,
                assertThrows(CompletionException.class, stage::join).getCause());
        assertFalse(call.complete("lock"));
    }

    @Test
    void shouldRefuseAResultThatArrivesWhileTheFallbackOfAStageIsHandled() {
        CompletableFuture<String> stage = call.thenApply(String::strip);
        CompletableFuture<Boolean> isAccepted = stage.thenApply(fallback -> call.complete("lock"));

        stage.complete("fallback");

        assertFalse(isAccepted.join());
    }

    @Test
    void shouldLetTheStagesOfACompletedCallFinish() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> unlocked = call.thenCompose(held -> work).thenApply(done -> "unlocked");
        assertTrue(call.complete("lock"));

        assertThrows(TimeoutException.class, () -> unlocked.get(0, TimeUnit.SECONDS));
        work.complete("done");

        assertEquals("unlocked", unlocked.join());
    }

    @Test
    void shouldGoOnWhenACopyIsGivenUp() {
        CompletableFuture<String> copy = call.copy();
        assertThrows(TimeoutException.class, () -> copy.get(0, TimeUnit.SECONDS));
        call.copy().cancel(false);

        assertTrue(call.complete("lock"));
        assertEquals("lock", copy.join());
    }
}
