package io.stele.perf.process;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The longest time without an acknowledged write during each fault. Pauses of this process are subtracted, because it
 * cannot see an acknowledgement during one.
 */
public final class WriteGaps {
    /** Shorter gaps are not recorded. */
    private static final long KEPT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ProcessPauses pauses;
    private final LongSupplier clock;
    /** The start and end of each gap during the current fault. */
    private final List<long[]> spans = new ArrayList<>();

    private final List<Long> gapsNs = new ArrayList<>();
    private long beganNs;
    private long lastNs;
    private long longestNs;
    private long longestFromNs;

    WriteGaps(ProcessPauses pauses, LongSupplier clock) {
        this.pauses = pauses;
        this.clock = clock;
        lastNs = clock.getAsLong();
    }

    public synchronized void onAcknowledged() {
        long nowNs = clock.getAsLong();
        if (nowNs - lastNs >= KEPT_NS) {
            spans.add(new long[] {lastNs, nowNs});
        }
        lastNs = nowNs;
    }

    public synchronized void begin() {
        spans.clear();
        beganNs = clock.getAsLong();
        lastNs = beganNs;
    }

    /** Call when writes are acknowledged again. */
    public synchronized void end() {
        longestNs = 0;
        longestFromNs = beganNs;
        for (long[] span : spans) {
            long gapNs = span[1] - span[0] - pauses.within(span[0], span[1]);
            if (gapNs > longestNs) {
                longestNs = gapNs;
                longestFromNs = span[0];
            }
        }
        gapsNs.add(longestNs);
    }

    /** Describes the longest gap of the current or last fault. */
    public synchronized String describeLast() {
        return "no write for " + TimeUnit.NANOSECONDS.toMillis(longestNs) + " ms, "
                + TimeUnit.NANOSECONDS.toMillis(longestFromNs - beganNs) + " ms after it began";
    }

    public synchronized int count() {
        return gapsNs.size();
    }

    /** The given percentile, from 0 to 1, of the faults' longest gaps. */
    public synchronized long percentileMs(double share) {
        if (gapsNs.isEmpty()) {
            return 0;
        }
        List<Long> sorted = new ArrayList<>(gapsNs);
        Collections.sort(sorted);
        int index = (int) Math.ceil(share * sorted.size()) - 1;
        return TimeUnit.NANOSECONDS.toMillis(sorted.get(Math.max(0, index)));
    }
}
