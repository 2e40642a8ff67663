package io.stele.systemtests.jetcd;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcd.jetcd.ByteSequence;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Waits for responses, with a timeout that only a hang reaches. */
final class Calls {
    private static final int PATIENCE_S = 60;

    private Calls() {}

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    static <T> T await(Supplier<CompletableFuture<T>> call) {
        return assertDoesNotThrow(() -> call.get().get(PATIENCE_S, TimeUnit.SECONDS));
    }

    /** Returns the failure of a call that must fail. */
    static Throwable failure(CompletableFuture<?> call) {
        return assertThrows(ExecutionException.class, () -> call.get(PATIENCE_S, TimeUnit.SECONDS))
                .getCause();
    }

    static <T> T take(BlockingQueue<T> queue) {
        T next = assertDoesNotThrow(() -> queue.poll(PATIENCE_S, TimeUnit.SECONDS));
        assertNotNull(next, "nothing came");
        return next;
    }
}
