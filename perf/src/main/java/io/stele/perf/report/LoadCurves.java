package io.stele.perf.report;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** Latency against offered load, as a plot and a table, for up to four servers or protocols. */
public final class LoadCurves {
    private static final String TITLE = "Latency against offered load";
    private static final List<String> COLORS = List.of("#2f7bea", "#e0620c", "#16a37a", "#a855f7");
    private static final List<String> COLUMNS =
            List.of("server", "offered/s", "achieved/s", "p50", "p90", "p99", "p99.9", "max");

    /**
     * One offered rate of an open loop.
     *
     * @param latencies counted from when each request was due
     * @param isOverloaded whether the server did not keep up; the latencies then grow with the length of the run
     */
    public record Step(long offered, double achieved, Histogram latencies, boolean isOverloaded) {
        private static final double KEPT_UP_SHARE = 0.95;

        public static Step of(long offered, double achieved, Histogram latencies, long unsentCount) {
            return new Step(offered, achieved, latencies, unsentCount > 0 || achieved < KEPT_UP_SHARE * offered);
        }
    }

    private final Map<String, List<Step>> curves = new LinkedHashMap<>();

    public void add(String name, Step step) {
        curves.computeIfAbsent(name, none -> new ArrayList<>()).add(step);
    }

    public String text() {
        return TextTable.format(COLUMNS, rows());
    }

    /** The page, with a sentence on what was offered. */
    public String html(String load) {
        StringBuilder body = new StringBuilder(Html.heading(1, TITLE));
        body.append(Html.dim(load + ". Latency counts from when a request was due. A curve ends at the last rate that"
                + " the server kept up with."));
        return Html.page(TITLE, body + plot().html() + Html.table(COLUMNS, rows()));
    }

    /** The same curves as an image, for Markdown, which runs no script. Solid lines are p99, and dashed ones p50. */
    public String svg() {
        List<Chart.Line> lines = plot().lines();
        StringBuilder svg = new StringBuilder(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='-70 -35 790 365' font-family='sans-serif' font-size='12' fill='gray'>\n");
        DoubleUnaryOperator x = axis(svg, lines.stream().flatMap(line -> line.xs().stream()), true);
        DoubleUnaryOperator y = axis(svg, lines.stream().flatMap(line -> line.ys().stream()), false);
        for (Chart.Line line : lines) {
            String color = COLORS.get(line.color() % COLORS.size());
            svg.append("<polyline fill='none' stroke-width='2' stroke='" + color
                    + (line.dashed() ? "' stroke-dasharray='5 4" : "") + "' points='");
            for (int i = 0; i < line.xs().size(); i++) {
                svg.append(x.applyAsDouble(line.xs().get(i)) + ","
                        + y.applyAsDouble(line.ys().get(i)) + " ");
            }
            svg.append(String.format(
                    Locale.ROOT,
                    "'/><text x='%d' y='%d' fill='%s'>%s</text>\n",
                    175 * line.color(),
                    line.dashed() ? -8 : -22,
                    color,
                    Html.escape(line.name())));
        }
        return svg + "</svg>\n";
    }

    /** Draws the decades around the values, and returns where a value lies. */
    private static DoubleUnaryOperator axis(StringBuilder svg, Stream<Double> values, boolean isRate) {
        DoubleSummaryStatistics range = values.mapToDouble(Math::log10).summaryStatistics();
        double low = range.getCount() == 0 ? 0 : Math.floor(range.getMin());
        double span = Math.max(1, Math.ceil(range.getMax()) - low);
        DoubleUnaryOperator place = value -> Math.rint(
                isRate ? 680 * (Math.log10(value) - low) / span : 300 - 300 * (Math.log10(value) - low) / span);
        String rule = isRate
                ? "<path d='M%1$s 0v300' stroke='#8884'/><text x='%1$s' y='318' text-anchor='middle'>%2$s/s</text>\n"
                : "<path d='M0 %1$sh680' stroke='#8884'/><text x='-8' y='%1$s' text-anchor='end'>%2$s</text>\n";
        for (int decade = 0; decade <= span; decade++) {
            double value = Math.pow(10, low + decade);
            svg.append(String.format(
                    Locale.ROOT,
                    rule,
                    place.applyAsDouble(value),
                    isRate ? Figures.count(value) : Figures.time(value)));
        }
        return place;
    }

    private Chart plot() {
        Chart chart = new Chart("offered requests per second", Chart.Scale.RATE, Chart.Scale.LATENCY);
        int color = 0;
        for (Map.Entry<String, List<Step>> curve : curves.entrySet()) {
            List<Step> kept =
                    curve.getValue().stream().filter(step -> !step.isOverloaded).toList();
            chart.line(curve.getKey() + " p99", color, false, kept, Step::offered, at(99)::applyAsLong);
            chart.line(curve.getKey() + " p50", color++, true, kept, Step::offered, at(50)::applyAsLong);
        }
        return chart;
    }

    private List<List<String>> rows() {
        List<List<String>> rows = new ArrayList<>();
        curves.forEach((name, steps) -> {
            for (Step step : steps) {
                List<String> row = new ArrayList<>(List.of(
                        name + (step.isOverloaded ? " (overloaded)" : ""),
                        Figures.count(step.offered),
                        Figures.count(step.achieved)));
                for (double percentile : new double[] {50, 90, 99, 99.9, 100}) {
                    row.add(Figures.time(at(percentile).applyAsLong(step)));
                }
                rows.add(row);
            }
        });
        return rows;
    }

    private static ToLongFunction<Step> at(double percentile) {
        return step -> step.latencies.getValueAtPercentile(percentile);
    }
}
