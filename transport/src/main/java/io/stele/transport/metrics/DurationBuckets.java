package io.stele.transport.metrics;

import java.util.List;

/** A histogram of durations with fixed buckets. */
public interface DurationBuckets {
    /** Upper bounds in seconds, ascending, as they are written. The last bucket, +Inf, is not listed. */
    List<String> bounds();

    /** Observations in this bucket alone; bucket {@code bounds().size()} is +Inf. */
    long count(int bucket);

    long sumNs();
}
