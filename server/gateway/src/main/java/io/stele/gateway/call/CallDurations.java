package io.stele.gateway.call;

import io.stele.transport.metrics.DurationBuckets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** A histogram of one method's call durations, with Prometheus' default buckets. Thread-safe. */
public final class CallDurations implements DurationBuckets {
    private static final List<String> LABELS =
            List.of("0.005", "0.01", "0.025", "0.05", "0.1", "0.25", "0.5", "1", "2.5", "5", "10");
    private static final double[] BOUNDS =
            LABELS.stream().mapToDouble(Double::parseDouble).toArray();

    private static final double NS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS.length + 1);
    private final LongAdder sumNs = new LongAdder();

    void record(long ns) {
        double seconds = ns / NS_PER_SECOND;
        int step = 0;
        while (step < BOUNDS.length && seconds > BOUNDS[step]) {
            step++;
        }
        counts.getAndIncrement(step);
        sumNs.add(ns);
    }

    @Override
    public List<String> bounds() {
        return LABELS;
    }

    @Override
    public long count(int step) {
        return counts.get(step);
    }

    @Override
    public long sumNs() {
        return sumNs.sum();
    }
}
