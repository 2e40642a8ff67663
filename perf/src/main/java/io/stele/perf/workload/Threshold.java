package io.stele.perf.workload;

import io.stele.perf.load.PhaseResult;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Verdict;
import io.stele.transport.GoDuration;
import java.util.Collection;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/**
 * A bound that a run must keep, such as {@code put p99 < 20ms}, {@code rate > 1000} or {@code errors < 0.1%}.
 *
 * @param lane the operation of a latency, or null for all
 * @param bound in nanoseconds, operations per second or percent
 */
public record Threshold(String text, Kind kind, String lane, double percentile, double bound, boolean isInclusive) {
    private static final Pattern LATENCY =
            Pattern.compile("(?:([a-z-]+) )?(?:p(\\d\\d(?:\\.\\d+)?)|max) ?<=? ?(\\d+(?:\\.\\d+)? ?[a-zµμ]+)");
    private static final Pattern RATE = Pattern.compile("rate ?>=? ?(\\d+)(?: ?/s)?");
    private static final Pattern ERRORS = Pattern.compile("errors ?<=? ?(\\d+(?:\\.\\d+)?) ?%");

    /** What it bounds. */
    public enum Kind {
        LATENCY,
        RATE,
        ERRORS
    }

    /** Throws an {@link IllegalArgumentException} with the text to show. {@code lanes} are those that the run has. */
    public static Threshold parse(String written, Collection<String> lanes) {
        String text = written.strip().replaceAll("\\h+", " ").toLowerCase(Locale.ROOT);
        boolean isInclusive = text.contains("=");
        Matcher form = RATE.matcher(text);
        if (form.matches()) {
            return new Threshold(text, Kind.RATE, null, 0, Double.parseDouble(form.group(1)), isInclusive);
        }
        if (form.usePattern(ERRORS).matches()) {
            return new Threshold(text, Kind.ERRORS, null, 0, Double.parseDouble(form.group(1)), isInclusive);
        }
        long boundNs = form.usePattern(LATENCY).matches()
                ? GoDuration.parseNs(form.group(3).replace(" ", ""))
                : -1;
        if (boundNs <= 0) {
            throw new IllegalArgumentException(
                    "'" + written + "' is not a threshold such as 'p99 < 20ms', 'put max < 1s', 'rate > 1000'"
                            + " or 'errors < 0.1%'");
        }
        if (form.group(1) != null && !lanes.contains(form.group(1))) {
            throw new IllegalArgumentException(
                    "the workload measures no '" + form.group(1) + "', only " + String.join(", ", lanes));
        }
        return new Threshold(
                text,
                Kind.LATENCY,
                form.group(1),
                form.group(2) == null ? 100 : Double.parseDouble(form.group(2)),
                (double) boundNs,
                isInclusive);
    }

    /** A latency of which nothing was measured does not hold. */
    public Verdict.Check check(PhaseResult result) {
        double value = measure(result);
        boolean holds = (kind == Kind.RATE ? value > bound : value < bound) || (isInclusive && value == bound);
        String shown = switch (kind) {
            case LATENCY -> Figures.time(value);
            case RATE -> Figures.count(value) + "/s";
            case ERRORS -> Figures.count(value) + " %";
        };
        return new Verdict.Check(text, Double.isNaN(value) ? "not measured" : shown, holds);
    }

    private double measure(PhaseResult result) {
        double lost = (double) (result.errorCount() + result.counts().unsent());
        return switch (kind) {
            case RATE -> result.throughput();
            case ERRORS -> 100 * lost / (lost + (double) result.counts().operations());
            case LATENCY -> {
                Histogram times = lane == null
                        ? result.all()
                        : result.lanes().getOrDefault(lane, result.beside().get(lane));
                yield times.getTotalCount() == 0 ? Double.NaN : (double) times.getValueAtPercentile(percentile);
            }
        };
    }
}
