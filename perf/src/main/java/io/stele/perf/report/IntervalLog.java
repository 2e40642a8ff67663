package io.stele.perf.report;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.Reason;
import io.stele.perf.load.Sample;
import java.io.FileNotFoundException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;
import org.HdrHistogram.HistogramLogWriter;

/**
 * {@code latency.hlog}: every second's histogram in HdrHistogram's interval log format. The untagged lines, which
 * its tools read by default, hold all operations. Several lanes also get tagged lines. Values are nanoseconds.
 */
public final class IntervalLog implements PhaseListener, AutoCloseable {
    public static final String FILE = "latency.hlog";

    private final HistogramLogWriter writer;

    public IntervalLog(Path directory, String comment, long startedAtMs) throws FileNotFoundException {
        writer = new HistogramLogWriter(directory.resolve(FILE).toFile());
        writer.outputComment(comment.replaceAll("\\R", " ") + "; values in nanoseconds");
        writer.outputLogFormatVersion();
        writer.outputStartTime(startedAtMs);
        writer.setBaseTime(startedAtMs);
        writer.outputBaseTime(startedAtMs);
        writer.outputLegend();
    }

    @Override
    public void onSecond(Phase phase, Sample sample, long completed, List<Histogram> lanes) {
        List<String> names = phase.mix().lanes();
        write("", Histograms.sum(lanes.subList(0, names.size())));
        for (int i = 0; lanes.size() > 1 && i < lanes.size(); i++) {
            write(i < names.size() ? names.get(i) : Phase.SERVICE_LANE, lanes.get(i));
        }
    }

    @Override
    public void onBeside(String lane, Histogram interval) {
        write(lane, interval);
    }

    /** The tag is empty for all operations. */
    public void write(String tag, Histogram interval) {
        interval.setTag(tag.isEmpty() ? null : tag);
        writer.outputIntervalHistogram(interval);
    }

    public static void read(Path directory, Consumer<Histogram> intervals) throws FileNotFoundException {
        Path file = directory.resolve(FILE);
        try (HistogramLogReader reader = new HistogramLogReader(file.toFile())) {
            for (var each = reader.nextIntervalHistogram(); each != null; each = reader.nextIntervalHistogram()) {
                intervals.accept((Histogram) each);
            }
        } catch (RuntimeException e) {
            throw new BenchException(file + " is damaged: " + Reason.of(e), e);
        }
    }

    @Override
    public void close() {
        writer.close();
    }
}
