package io.stele.perf.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Decides whether a phase has measured the generator instead of the server. */
public final class GeneratorWatch {
    /** A shorter delay is normal scheduling on a busy host, and does not count as a pause. */
    private static final long PAUSE_MIN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A disturbance of this share of a run moves its p99. */
    private static final double DISTURBED_SHARE_MAX = 0.01;

    private static final double BUSY_SHARE_MAX = 0.9;

    /** A median of up to this many times the fastest reply shows no queue in the server. */
    private static final int UNQUEUED_RATIO_MAX = 3;

    private final Clock clock;
    private final Map<Long, Long> cpuBeforeNs;
    private long pausedNs;
    private long lateCount;
    private double busiestShare;

    public GeneratorWatch(Clock clock) {
        this.clock = clock;
        cpuBeforeNs = clock.threadCpuNs();
    }

    /** Records by how much the pacer has overslept. */
    void onAwake(long lateNs) {
        pausedNs += lateNs >= PAUSE_MIN_NS ? lateNs : 0;
    }

    /** Records how late an operation was sent, although it did not wait for a slot. */
    void onSent(long lateNs) {
        lateCount += lateNs >= PAUSE_MIN_NS ? 1 : 0;
    }

    /**
     * No more load is offered. A very short phase counts as {@link #PAUSE_MIN_NS} long, so that no thread looks busy by
     * chance.
     */
    public void onOffered(long elapsedNs) {
        long busiestNs = clock.threadCpuNs().entrySet().stream()
                .mapToLong(thread -> thread.getValue() - cpuBeforeNs.getOrDefault(thread.getKey(), 0L))
                .max()
                .orElse(0);
        busiestShare = (double) busiestNs / Math.max(PAUSE_MIN_NS, elapsedNs);
    }

    /** Whether one of the threads was always busy while load was offered. */
    public boolean wasBusy() {
        return busiestShare > BUSY_SHARE_MAX;
    }

    /** The rate is 0 for a closed loop. {@code service} has each operation's time from send to reply. */
    List<String> reasons(long rate, int slots, double seconds, boolean isBehind, Histogram service) {
        List<String> reasons = new ArrayList<>();
        boolean isPaused = pausedNs / 1e9 > DISTURBED_SHARE_MAX * seconds;
        if (isPaused) {
            reasons.add("the generator was paused for " + TimeUnit.NANOSECONDS.toMillis(pausedNs)
                    + " ms: run it on a host that has a core to spare");
        }
        // The client spins while it waits for a lone request, so its thread is then busy at any rate.
        boolean wantsMore = rate > 0 ? isBehind : slots > 1;
        boolean isLate = !isPaused && (double) lateCount > DISTURBED_SHARE_MAX * (double) service.getTotalCount();
        if (isLate || (wantsMore && wasBusy())) {
            reasons.add("the generator's CPU was the limit: run several generators, and merge their reports");
        } else if (lacksSlots(rate, slots, service)) {
            reasons.add("the generator's limit of " + slots
                    + " outstanding requests held the rate down: raise --clients or --in-flight");
        }
        return reasons;
    }

    /** By Little's law. An overloaded server also fills all slots, but only after its replies have become slow. */
    private static boolean lacksSlots(long rate, int slots, Histogram service) {
        long medianNs = service.getValueAtPercentile(50);
        boolean isUnqueued = slots == 1 || medianNs <= UNQUEUED_RATIO_MAX * service.getMinValue();
        return (isUnqueued ? medianNs : service.getMinValue()) / 1e9 * rate > slots;
    }
}
