package io.stele.perf.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ClientWarmUpTest {
    private static final LoadKeys KEYS = new LoadKeys("test/", 16, 1000, 100, 1);
    private static final Phase PUTS = new Phase(Mix.of(Operation.PUT), KEYS, 4, 0, 1, 0, false, false, 0, 1);
    private static final long STEP_MS = 20;

    /** The number of steps, given the compilation time after each. */
    private static int steps(IntToLongFunction compiledMs) throws InterruptedException {
        AtomicInteger asked = new AtomicInteger(-1);
        try (FakeStore store = new FakeStore(FakeStore.Replies.FROM_ANOTHER_THREAD);
                LoadRunner runner = new LoadRunner(store, 1)) {
            new ClientWarmUp(runner, PhaseListener.NONE, () -> compiledMs.applyAsLong(asked.incrementAndGet()), STEP_MS)
                    .run(PUTS);
        }
        return asked.get();
    }

    @Test
    void shouldLastUntilCompilationSettles() throws InterruptedException {
        assertEquals(8, steps(step -> Math.min(step, 7) * STEP_MS));
    }

    @Test
    void shouldLastAMinimumTimeWithoutCompilation() throws InterruptedException {
        assertEquals(ClientWarmUp.STEPS_MIN, steps(step -> 0));
    }

    @Test
    void shouldEndWhenCompilationNeverSettles() throws InterruptedException {
        assertEquals(ClientWarmUp.STEPS_MAX, steps(step -> step * STEP_MS));
    }
}
