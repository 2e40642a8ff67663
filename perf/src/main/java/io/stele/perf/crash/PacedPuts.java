package io.stele.perf.crash;

import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import io.stele.perf.load.Pacing;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Puts at a fixed rate, with latency counted from when each was due, and bulk loading. */
final class PacedPuts {
    private static final int KEYS = 1_000;
    private static final int VALUE_LENGTH = 256;
    private static final int LOAD_IN_FLIGHT = 64;
    private static final int PACED_IN_FLIGHT = 100_000;
    private static final long LATENCY_MAX_NS = TimeUnit.HOURS.toNanos(1);

    private final SteleClient client;
    private final long intervalNs;

    PacedPuts(SteleClient client, int putsPerSecond) {
        this.client = client;
        intervalNs = TimeUnit.SECONDS.toNanos(1) / putsPerSecond;
    }

    /** Puts until the future completes, then waits for the outstanding responses. */
    Histogram until(Future<?> over) throws InterruptedException {
        ConcurrentHistogram times = new ConcurrentHistogram(1_000, LATENCY_MAX_NS, 3);
        Bytes value = Bytes.of("v".repeat(VALUE_LENGTH));
        long beginNs = System.nanoTime();
        Pacing.pipeline(PACED_IN_FLIGHT, number -> {
            long dueNs = beginNs + number * intervalNs;
            Pacing.waitUntil(dueNs);
            return over.isDone()
                    ? null
                    : client.kv()
                            .put(Bytes.of("paced/" + number % KEYS), value)
                            .thenRun(() -> times.recordValue(System.nanoTime() - dueNs));
        });
        return times.copy();
    }

    /** Loads a range of key numbers as fast as the cluster accepts them. */
    void load(String prefix, long from, long to, Bytes value) throws InterruptedException {
        Pacing.pipeline(
                LOAD_IN_FLIGHT, i -> from + i < to ? client.kv().put(Bytes.of(prefix + (from + i)), value) : null);
    }
}
