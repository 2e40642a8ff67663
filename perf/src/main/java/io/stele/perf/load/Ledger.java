package io.stele.perf.load;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** The outcome of every operation of a phase, by seconds. Any thread records, and one at a time closes intervals. */
final class Ledger {
    /** A last interval shorter than this is not sampled, because the chart would show it as a spike. */
    private static final long SAMPLE_MIN_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** As {@link PhaseListener}. */
    interface Listener {
        void onSecond(Sample sample, long completed, List<Histogram> lanes);
    }

    private final Mix mix;
    private final long rate;
    private final Listener listener;
    private final int laneCount;
    private final List<Recorder> recorders = new ArrayList<>();
    private final List<Histogram> interval = new ArrayList<>();
    private final List<Histogram> total = new ArrayList<>();
    private final List<Sample> timeline = new ArrayList<>();
    private final ErrorTally errors = new ErrorTally();
    private long startedAtMs;
    private long intervalBeginNs;
    private long errorsSeen;
    private volatile long lastSuccessNs;

    Ledger(Mix mix, long rate, Listener listener) {
        this.mix = mix;
        this.rate = rate;
        this.listener = listener;
        laneCount = mix.operations().size();
        for (int i = 0; i <= laneCount; i++) { // the last is from send to reply
            recorders.add(Histograms.recorder());
            interval.add(recorders.get(i).getIntervalHistogram());
            total.add(Histograms.empty());
        }
    }

    /** All later times count from this one. */
    void begin(long epochMs) {
        startedAtMs = epochMs;
    }

    void onSuccess(int lane, long sinceDueNs, long sinceSentNs) {
        recorders.get(lane).recordValue(Histograms.clamped(sinceDueNs));
        recorders.get(laneCount).recordValue(Histograms.clamped(sinceSentNs));
    }

    /** Operations that failed or were never sent. */
    void onLost(int lane, long sinceDueNs, long count) {
        recorders.get(lane).recordValueWithCount(Histograms.failed(sinceDueNs), count);
    }

    ErrorTally errors() {
        return errors;
    }

    /** The end of the last interval in which an operation succeeded. */
    long lastSuccessNs() {
        return lastSuccessNs;
    }

    void closeInterval(long nowNs) {
        for (int i = 0; i <= laneCount; i++) {
            Histogram lane = recorders.get(i).getIntervalHistogram(interval.get(i));
            lane.setStartTimeStamp(startedAtMs + TimeUnit.NANOSECONDS.toMillis(intervalBeginNs));
            lane.setEndTimeStamp(startedAtMs + TimeUnit.NANOSECONDS.toMillis(nowNs));
            interval.set(i, lane);
            total.get(i).add(lane);
        }
        Histogram all = Histograms.sum(interval.subList(0, laneCount));
        long successes = interval.get(laneCount).getTotalCount();
        if (successes > 0) {
            lastSuccessNs = nowNs;
        }
        long errorsNow = errors.count();
        Sample sample = Sample.of(
                nowNs / 1e9, successes * 1e9 / Math.max(1, nowNs - intervalBeginNs), all, errorsNow - errorsSeen);
        if (nowNs - intervalBeginNs >= SAMPLE_MIN_NS || timeline.isEmpty() || sample.errors() > 0) {
            timeline.add(sample);
        }
        errorsSeen = errorsNow;
        intervalBeginNs = nowNs;
        listener.onSecond(
                sample, total.get(laneCount).getTotalCount(), rate > 0 ? interval : interval.subList(0, laneCount));
    }

    PhaseResult result(long lengthNs, PhaseResult.Counts counts) {
        Map<String, Histogram> lanes = new LinkedHashMap<>();
        mix.lanes().forEach(lane -> lanes.put(lane, total.get(lanes.size())));
        return new PhaseResult(
                startedAtMs,
                lengthNs / 1e9,
                rate,
                lanes,
                total.get(laneCount),
                Map.of(),
                List.copyOf(timeline),
                errors.reasons(),
                counts,
                List.of(),
                null,
                null,
                null);
    }
}
