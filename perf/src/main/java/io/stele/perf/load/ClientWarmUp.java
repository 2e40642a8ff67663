package io.stele.perf.load;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs the load unmeasured until the JIT compiler has finished with this client's code. Compiling costs as much CPU
 * time as several hundred thousand operations, which a server on the same machine would lose.
 */
public final class ClientWarmUp {
    static final int STEPS_MIN = 3;
    static final int STEPS_MAX = 20;
    public static final Duration LENGTH_MAX = Duration.ofSeconds(STEPS_MAX);
    /** The share of a step that all compiler threads may still use, since compilation never ends completely. */
    private static final long COMPILING_PART = 10;

    private final LoadRunner runner;
    private final PhaseListener listener;
    private final LongSupplier compiledMs;
    private final long stepMs;

    public ClientWarmUp(LoadRunner runner, PhaseListener listener) {
        this(runner, listener, ClientWarmUp::compiledMs, TimeUnit.SECONDS.toMillis(1));
    }

    /** {@code compiledMs} gives the total compilation time so far. */
    public ClientWarmUp(LoadRunner runner, PhaseListener listener, LongSupplier compiledMs, long stepMs) {
        this.runner = runner;
        this.listener = listener;
        this.compiledMs = compiledMs;
        this.stepMs = stepMs;
    }

    private static long compiledMs() {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        return compiler != null && compiler.isCompilationTimeMonitoringSupported()
                ? compiler.getTotalCompilationTime()
                : 0;
    }

    /** Keeps within the phase's total, if any. An unreachable target is left for the measurement to report. */
    public void run(Phase phase) throws InterruptedException {
        long left = phase.total();
        long beforeMs = compiledMs.getAsLong();
        for (int step = 1; step <= STEPS_MAX; step++) {
            PhaseResult result = runner.run(phase.ending(left, TimeUnit.MILLISECONDS.toNanos(stepMs)), listener);
            long nowMs = compiledMs.getAsLong();
            boolean isCompiled = nowMs - beforeMs <= stepMs / COMPILING_PART;
            boolean isRefused = result.errorCount() > 0 && result.counts().operations() == 0;
            left = Math.max(0, left - result.all().getTotalCount());
            if (isRefused || (phase.total() > 0 && left == 0) || (step >= STEPS_MIN && isCompiled)) {
                return;
            }
            beforeMs = nowMs;
        }
    }
}
