package io.stele.perf.report;

import io.stele.perf.load.Supervisor;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** The report of a check: named figures, and what went wrong. */
public final class Findings {
    private static final int NAME_LENGTH_MIN = 14;

    private record Line(String name, String text) {}

    private final List<Line> figures = new ArrayList<>();
    private final List<Line> violations = new ArrayList<>();
    private final List<Line> invalid = new ArrayList<>();
    private final List<Line> verified = new ArrayList<>();
    private boolean isStopped;

    public void figure(String name, String text) {
        figures.add(new Line(name, text));
    }

    /** Adds the number of samples and their distribution, if there are any. */
    public void latency(String name, Histogram times) {
        if (times.getTotalCount() > 0) {
            figure(name, Figures.count(times.getTotalCount()) + "; " + times(times));
        }
    }

    /** What the run has shown. It is printed only if the run is {@linkplain #isClean() clean}. */
    public void verified(String text) {
        verified.add(new Line("verified", text));
    }

    public void violation(String text) {
        violations.add(new Line("VIOLATION", text));
    }

    /** A violation in which a server returned wrong data. */
    public void difference(String text) {
        violations.add(new Line("DIFFERENCE", text));
    }

    /** Adds what the run's supervisor has found. */
    public void add(Supervisor supervisor) {
        supervisor.violations().forEach(this::violation);
        supervisor.invalid().forEach(reason -> invalid.add(new Line(Verdict.Status.INVALID.name(), reason)));
        isStopped |= supervisor.isStopped();
    }

    /** Whether all checks were made, and hold. They do not depend on valid figures. */
    public boolean isClean() {
        return violations.isEmpty() && !isStopped;
    }

    /** A one-line summary of a distribution. */
    public static String times(Histogram histogram) {
        if (histogram.getTotalCount() == 0) {
            return "no samples";
        }
        return "p50 " + Figures.time(histogram.getValueAtPercentile(50)) + "  p99 "
                + Figures.time(histogram.getValueAtPercentile(99)) + "  p99.9 "
                + Figures.time(histogram.getValueAtPercentile(99.9)) + "  max "
                + Figures.time(histogram.getMaxValue());
    }

    public void print(PrintWriter out) {
        int width = figures.stream().mapToInt(line -> line.name.length()).reduce(NAME_LENGTH_MIN, Math::max);
        Stream.of(figures, isClean() ? verified : violations, invalid)
                .flatMap(List::stream)
                .forEach(line -> out.printf(Locale.ROOT, "%-" + width + "s %s%n", line.name, line.text));
        out.flush();
    }
}
