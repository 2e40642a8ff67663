package io.stele.perf.workload;

import io.stele.perf.load.PhaseResult;
import io.stele.perf.option.DurationConverter;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Verdict;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collection;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/**
 * A bound that a run must keep, such as {@code put p99 < 20ms}, {@code rate > 1000} or {@code errors < 0.1%}.
 *
 * @param lane the operation of a latency, or null for all
 * @param percentile NaN for the mean
 * @param bound in nanoseconds, operations per second or percent
 */
public record Threshold(String text, Kind kind, String lane, double percentile, double bound, boolean isInclusive) {
    private static final String NUMBER = "(\\d+(?:\\.\\d+)?)";
    private static final Pattern LATENCY =
            Pattern.compile("(?:all |([a-z_-]+) )?(?:p(\\d\\d(?:\\.\\d+)?)|max|(avg|mean)) ?<=? ?(\\d.*\\p{L})");
    private static final Pattern RATE = Pattern.compile("(?:rate|throughput) ?>=? ?(\\d.*)");
    private static final Pattern ERRORS = Pattern.compile("errors?(?: rate)? ?<=? ?" + NUMBER + " ?%");
    private static final Pattern K6_ERRORS = Pattern.compile("errors? rate ?(<=?) ?(0\\.\\d+)");

    /** What it bounds. */
    public enum Kind {
        LATENCY,
        RATE,
        ERRORS
    }

    /** Throws an {@link IllegalArgumentException} with the text to show. {@code lanes} are those that the run has. */
    public static Threshold parse(String written, Collection<String> lanes) {
        String text = fromK6(written.strip().replaceAll("\\h+", " ").toLowerCase(Locale.ROOT));
        boolean isInclusive = text.contains("=");
        Matcher form = RATE.matcher(text);
        if (form.matches()) {
            return new Threshold(text, Kind.RATE, null, 0, (double) Spellings.count(form.group(1)), isInclusive);
        }
        if (form.usePattern(ERRORS).matches()) {
            return new Threshold(text, Kind.ERRORS, null, 0, Double.parseDouble(form.group(1)), isInclusive);
        }
        long boundNs = form.usePattern(LATENCY).matches() ? DurationConverter.parseNs(form.group(4)) : -1;
        if (boundNs <= 0) {
            throw new IllegalArgumentException(
                    "'" + written + "' is not a threshold such as 'p99 < 20ms', 'put max < 1s', 'rate > 1000'"
                            + " or 'errors < 0.1%'");
        }
        String lane = form.group(1) == null ? null : Spellings.name(form.group(1), lanes);
        if (lane != null && !lanes.contains(lane)) {
            throw new IllegalArgumentException(
                    "the workload measures no '" + form.group(1) + "', only " + String.join(", ", lanes));
        }
        double percentile = form.group(2) == null ? 100 : Double.parseDouble(form.group(2));
        return new Threshold(
                text,
                Kind.LATENCY,
                lane,
                form.group(3) == null ? percentile : Double.NaN,
                (double) boundNs,
                isInclusive);
    }

    /** In k6's own forms, a bare time counts milliseconds, and a rate of errors is a fraction. */
    private static String fromK6(String text) {
        Matcher errors = K6_ERRORS.matcher(text);
        if (errors.matches()) {
            return "errors " + errors.group(1) + " " + new BigDecimal(errors.group(2)).movePointRight(2) + "%";
        }
        return text.replaceFirst("(\\)|avg|med) ?<=? ?" + NUMBER + "$", "$0ms")
                .replaceFirst("p\\(" + NUMBER + "\\)", "p$1")
                .replaceFirst("\\bp99(9+)", "p99.$1")
                .replaceFirst("\\bp100\\b", "max")
                .replaceFirst("\\bmed(ian)?\\b", "p50");
    }

    /** A latency of which nothing was measured is undecided. */
    public Verdict.Check check(PhaseResult result) {
        double value = measure(result);
        if (Double.isNaN(value)) {
            return Verdict.Check.undecided(text, "no samples");
        }
        boolean holds = (kind == Kind.RATE ? value > bound : value < bound) || (isInclusive && value == bound);
        boolean looksEqual = value != bound && show(value).equals(show(bound));
        String shown = (!looksEqual ? "" : value < bound ? "just under " : "just over ") + show(value);
        Verdict.Bound line =
                kind == Kind.ERRORS ? null : new Verdict.Bound(kind == Kind.RATE, bound, lane == null ? "" : lane);
        return new Verdict.Check(text, shown, holds, false, line, null);
    }

    private String show(double value) {
        return switch (kind) {
            case LATENCY -> Figures.time(value);
            case RATE -> Figures.count(Math.round(value * 100) / 100.0) + "/s";
            case ERRORS ->
                new BigDecimal(value, new MathContext(3)).stripTrailingZeros().toPlainString() + " %";
        };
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
                double time =
                        Double.isNaN(percentile) ? times.getMean() : (double) times.getValueAtPercentile(percentile);
                yield times.getTotalCount() == 0 ? Double.NaN : time;
            }
        };
    }
}
