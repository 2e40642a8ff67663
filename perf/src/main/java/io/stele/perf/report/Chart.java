package io.stele.perf.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** A line chart on a page. uPlot draws it; the page carries the library, so it needs no network. */
final class Chart {
    /** The scales of chart.js. On NINES, the percentiles 0, 90, 99 ... lie at 0, 1, 2 ... */
    enum Scale {
        LINEAR,
        NINES,
        RATE,
        LATENCY
    }

    /** One curve, with ascending xs. */
    record Line(String name, int color, boolean dashed, List<Double> xs, List<Double> ys, boolean dots) {}

    /** A threshold, as a dotted line across the chart. */
    record Limit(String name, double y) {}

    private static final String UPLOT = "org.webjars.npm/uplot";

    private final String label;
    private final Scale x;
    private final Scale y;
    private final List<Line> lines = new ArrayList<>();
    private final Map<Double, Set<String>> limits = new TreeMap<>();

    /** {@code label} is that of the x axis. */
    Chart(String label, Scale x, Scale y) {
        this.label = label;
        this.x = x;
        this.y = y;
    }

    /** Adds a curve, unless it has no points. A latency of 0 means that nothing was measured. */
    <T> void line(
            String name, int color, boolean dashed, List<T> points, ToDoubleFunction<T> toX, ToDoubleFunction<T> toY) {
        add(name, color, dashed, false, points, toX, toY);
    }

    /** Adds points that no line joins. */
    <T> void dots(String name, int color, List<T> points, ToDoubleFunction<T> toX, ToDoubleFunction<T> toY) {
        add(
                name,
                color,
                false,
                true,
                points.stream().sorted(Comparator.comparingDouble(toX)).toList(),
                toX,
                toY);
    }

    private <T> void add(
            String name,
            int color,
            boolean dashed,
            boolean dots,
            List<T> points,
            ToDoubleFunction<T> toX,
            ToDoubleFunction<T> toY) {
        List<T> kept = points.stream()
                .filter(point -> y != Scale.LATENCY || toY.applyAsDouble(point) > 0)
                .toList();
        if (!kept.isEmpty()) {
            lines.add(new Line(
                    name,
                    color,
                    dashed,
                    kept.stream().map(toX::applyAsDouble).toList(),
                    kept.stream().map(toY::applyAsDouble).toList(),
                    dots));
        }
    }

    /** Adds the verdict's thresholds that have this chart's unit. Old reports have no verdict. */
    void limits(Verdict verdict) {
        limits(verdict, bound -> true);
    }

    void limits(Verdict verdict, Predicate<Verdict.Bound> applies) {
        Stream.ofNullable(verdict)
                .flatMap(each -> each.checks().stream())
                .filter(check -> check.bound() != null && check.bound().isRate() == (y != Scale.LATENCY))
                .filter(check -> applies.test(check.bound()))
                .forEach(check -> limits.computeIfAbsent(check.bound().value(), none -> new TreeSet<>())
                        .add(check.condition()));
    }

    private List<Limit> limits() {
        return limits.entrySet().stream()
                .map(each -> new Limit(String.join(", ", each.getValue()), each.getKey()))
                .toList();
    }

    /** Only for latency against a rate or against time. */
    String svg() {
        return ChartImage.of(label, x, lines, limits());
    }

    List<Line> lines() {
        return lines;
    }

    String html() {
        String json = ReportJson.line(Map.of("label", label, "x", x, "y", y, "lines", lines, "limits", limits()));
        return lines.isEmpty() ? "" : "<div></div><script>plot(" + json.replace("<", "\\u003c") + ")</script>\n";
    }

    /** The style and scripts that a page needs before its first chart. */
    static String library() {
        String version =
                read("/META-INF/maven/" + UPLOT + "/pom.properties").replaceAll("(?s).*version=(\\S+).*", "$1");
        String dist = "/META-INF/resources/webjars/uplot/" + version + "/dist/";
        return "<style>" + read(dist + "uPlot.min.css") + "</style>\n<script>" + read(dist + "uPlot.iife.min.js")
                + "</script>\n<script>" + read("chart.js") + "</script>\n";
    }

    private static String read(String resource) {
        try (InputStream in = Objects.requireNonNull(Chart.class.getResourceAsStream(resource), resource)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
