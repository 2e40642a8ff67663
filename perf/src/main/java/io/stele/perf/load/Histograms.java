package io.stele.perf.load;

import java.util.Collection;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Histograms of nanoseconds, up to an hour and with three digits. */
public final class Histograms {
    private static final long LATENCY_MAX_NS = TimeUnit.HOURS.toNanos(1);
    private static final int DIGITS = 3;

    private Histograms() {}

    public static Histogram empty() {
        return new Histogram(1, LATENCY_MAX_NS, DIGITS);
    }

    public static Recorder recorder() {
        return new Recorder(1, LATENCY_MAX_NS, DIGITS);
    }

    /** The nearest time that they can hold. */
    public static long clamped(long ns) {
        return Math.max(0, Math.min(ns, LATENCY_MAX_NS));
    }

    /** The latency of a request that failed after so long. A quick refusal must not improve the percentiles. */
    public static long failed(long ns) {
        return clamped(Math.max(Phase.TIMEOUT_NS, ns));
    }

    public static Histogram sum(Collection<Histogram> parts) {
        Histogram sum = empty();
        parts.forEach(sum::add);
        return sum;
    }
}
