package io.stele.node.diagnostics;

import io.stele.node.queue.Stage;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Per-stage latency percentiles of the last second. It records only while a status page is open. */
final class StageWindow {
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long IDLE_AFTER_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long LATENCY_NS_MAX = TimeUnit.SECONDS.toNanos(60);
    private static final Percentiles EMPTY = new Percentiles(0, 0, 0);

    /** One stage in one window. */
    record Percentiles(long p50Ns, long p99Ns, long count) {}

    private final Map<Stage, Histogram> recording = new EnumMap<>(Stage.class);
    private final Map<Stage, Percentiles> last = new EnumMap<>(Stage.class);
    private long readNs;
    private long beganNs;

    void record(Stage stage, long ns) {
        record(recording.get(stage), ns);
    }

    static void record(Histogram histogramOrNull, long ns) {
        if (histogramOrNull != null) {
            histogramOrNull.recordValue(Math.min(ns, LATENCY_NS_MAX));
        }
    }

    /** Adds another thread's histogram, if it has one. Returns its next one, or null if the stage is not recorded. */
    Histogram take(Stage stage, Histogram other) {
        Histogram own = recording.get(stage);
        if (own == null) {
            return null;
        }
        if (other == null) {
            return new Histogram(own);
        }
        if (other.getTotalCount() > 0) {
            own.add(other);
            other.reset();
        }
        return other;
    }

    /** The last complete window; the first call starts the recording. */
    Percentiles read(Stage stage, long nowNs) {
        if (recording.isEmpty()) {
            beganNs = nowNs;
        }
        readNs = nowNs;
        recording.computeIfAbsent(stage, unused -> new Histogram(1_000, LATENCY_NS_MAX, 2));
        return last.getOrDefault(stage, EMPTY);
    }

    void onTick(long nowNs) {
        if (recording.isEmpty() || nowNs - beganNs < WINDOW_NS) {
            return;
        }
        beganNs = nowNs;
        recording.forEach((stage, histogram) -> {
            last.put(
                    stage,
                    new Percentiles(
                            histogram.getValueAtPercentile(50),
                            histogram.getValueAtPercentile(99),
                            histogram.getTotalCount()));
            histogram.reset();
        });
        if (nowNs - readNs >= IDLE_AFTER_NS) {
            recording.clear();
            last.clear();
        }
    }
}
