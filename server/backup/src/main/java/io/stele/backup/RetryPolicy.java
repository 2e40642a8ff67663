package io.stele.backup;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/** Repeats a call to the destination until it succeeds, or has failed for a given time. Used by one thread. */
public final class RetryPolicy {
    private static final long PAUSE_MS_MIN = 250;
    private static final long PAUSE_MS_MAX = 15_000;

    /** A refusal is repeated only briefly, because stores also send single ones while a credential is renewed. */
    private static final int REFUSALS_MAX = 4;

    /** A call to the destination. */
    @FunctionalInterface
    public interface Call<T> {
        T run() throws IOException;
    }

    /** Waits between two attempts. It may throw to cancel the work. */
    @FunctionalInterface
    public interface Pause {
        void after(IOException failure, long pauseMs);
    }

    private final long timeoutNs;
    private final NanoClock clock;
    private final Pause pause;
    private boolean isExhausted;

    public RetryPolicy(long timeoutMs, NanoClock clock, Pause pause) {
        timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        this.clock = clock;
        this.pause = pause;
    }

    /** One attempt, for a caller that has its own schedule. */
    public static RetryPolicy none() {
        return new RetryPolicy(0, () -> 0, (failure, pauseMs) -> {});
    }

    /**
     * Throws the last failure. {@link NoSuchFileException} is an answer, and is thrown at once. After a timeout,
     * further calls get one attempt each until one succeeds, so that an outage is waited for only once.
     */
    public <T> T call(Call<T> call) throws IOException {
        long beginNs = clock.nanoTime();
        int refusalCount = 0;
        for (long pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs)) {
            try {
                T result = call.run();
                isExhausted = false;
                return result;
            } catch (NoSuchFileException e) {
                throw e;
            } catch (IOException e) {
                long leftNs = timeoutNs - (clock.nanoTime() - beginNs);
                isExhausted |= leftNs <= 0;
                if (isExhausted || (IoFailures.isRefusal(e) && ++refusalCount == REFUSALS_MAX)) {
                    throw e;
                }
                pause.after(e, Math.min(pauseMs, TimeUnit.NANOSECONDS.toMillis(leftNs) + 1));
            }
        }
    }
}
