package io.stele.perf.load;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** The latencies of something that is not an operation, such as watch events. Any thread records. */
public final class BesideLane {
    private final String name;
    private final Recorder recorder = Histograms.recorder();
    private Histogram total = Histograms.empty();

    public BesideLane(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    public void record(long ns) {
        recorder.recordValue(Histograms.clamped(ns));
    }

    /** Records what failed or never came, after so long. */
    public void recordLost(long ns, long count) {
        recorder.recordValueWithCount(Histograms.failed(ns), count);
    }

    /** Returns the latencies since the last call, and adds them to the total. */
    public synchronized Histogram closeInterval() {
        Histogram interval = recorder.getIntervalHistogram();
        total.add(interval);
        return interval;
    }

    /** Returns the sum of the closed intervals, and begins a new one. */
    public synchronized Histogram takeTotal() {
        Histogram taken = total;
        total = Histograms.empty();
        return taken;
    }

    public void reset() {
        closeInterval();
        takeTotal();
    }
}
