package io.stele.client.internal.request;

import io.stele.client.RequestTracer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What the calls of one view, such as {@code KvClient.withTimeout}, do differently from the client's settings.
 *
 * @param timeoutNs 0 for the client's request timeout
 * @param tracer null for the client's tracer
 */
public record CallOptions(long timeoutNs, @Nullable RequestTracer tracer) {
    public static final CallOptions DEFAULT = new CallOptions(0, null);

    /** A hundred years. Differences of deadlines must not overflow. */
    private static final Duration TIMEOUT_MAX = Duration.ofDays(36_500);

    public CallOptions withTimeout(Duration timeout) {
        return new CallOptions(checkedNanos(timeout), tracer);
    }

    public static long checkedNanos(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout must be positive, got " + timeout);
        }
        return (timeout.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : timeout).toNanos();
    }
}
