package io.stele.perf.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;

/** Latency against offered load, as a plot and a table, for up to four servers or protocols. */
public final class LoadCurves {
    private static final String TITLE = "Latency against offered load";
    private static final List<String> COLUMNS =
            List.of("server", "offered/s", "achieved/s", "p50", "p90", "p99", "p99.9", "max");

    /**
     * One offered rate of an open loop.
     *
     * @param latencies counted from when each request was due
     * @param isOverloaded whether the server did not keep up; the latencies then grow with the length of the run
     */
    public record Step(long offered, double achieved, Histogram latencies, boolean isOverloaded) {}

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
        int colour = 0;
        for (String name : curves.keySet()) {
            body.append(Html.key(colour, false, name + " p99")).append(Html.key(colour++, true, name + " p50"));
        }
        return Html.page(TITLE, body + plot().svg(TITLE) + Html.table(COLUMNS, rows()));
    }

    /** The plot alone, as an SVG file. Solid lines are p99, and dashed ones p50. */
    public String svg() {
        return plot().svgFile(TITLE, List.copyOf(curves.keySet()));
    }

    private Chart plot() {
        List<Step> kept = curves.values().stream()
                .flatMap(List::stream)
                .filter(step -> !step.isOverloaded)
                .toList();
        Chart chart = new Chart(
                Chart.logarithmic(
                        "offered requests per second",
                        kept.stream().mapToLong(Step::offered).min().orElse(1),
                        kept.stream().mapToLong(Step::offered).max().orElse(1),
                        rate -> Figures.count(Math.round(rate))),
                Chart.logarithmic(
                        "latency",
                        kept.stream().mapToLong(at(50)).min().orElse(1),
                        kept.stream().mapToLong(at(99)).max().orElse(1),
                        Figures::roundTime));
        int colour = 0;
        for (Map.Entry<String, List<Step>> curve : curves.entrySet()) {
            chart.line(colour, true, points(curve.getKey(), curve.getValue(), 50));
            chart.line(colour++, false, points(curve.getKey(), curve.getValue(), 99));
        }
        return chart;
    }

    private static List<Chart.Point> points(String name, List<Step> steps, int percentile) {
        List<Chart.Point> points = new ArrayList<>();
        for (Step step : steps) {
            if (!step.isOverloaded) {
                long ns = at(percentile).applyAsLong(step);
                String title =
                        name + " at " + Figures.count(step.offered) + "/s: p" + percentile + " " + Figures.time(ns);
                points.add(new Chart.Point(Chart.log(step.offered), Chart.log(ns), title));
            }
        }
        return points;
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
