package io.stele.perf.report;

import io.stele.perf.load.Sample;
import io.stele.perf.report.Chart.Scale;
import java.util.List;
import java.util.Set;

/** The charts of a run, or of several laid over each other: each run has a colour. */
final class Curves {
    /** A run and what its curve is called. */
    record Named(String name, Summary summary) {}

    private Curves() {}

    static String all(List<Named> runs) {
        Chart percentiles = new Chart("percentile", Scale.NINES, Scale.LATENCY);
        Chart throughput = new Chart("seconds", Scale.LINEAR, Scale.LINEAR);
        Chart latency = new Chart("seconds", Scale.LINEAR, Scale.LATENCY);
        Chart load = new Chart("operations completed in one second", Scale.LINEAR, Scale.LATENCY);
        int color = runs.size();
        for (int i = 0; i < runs.size(); i++) {
            String name = runs.get(i).name();
            Summary run = runs.get(i).summary();
            distribution(percentiles, name, i, run.latency());
            for (var lane : run.byOperation().entrySet()) {
                distribution(
                        percentiles, (runs.size() > 1 ? name + " " : "") + lane.getKey(), color++, lane.getValue());
            }
            List.of(percentiles, throughput, latency, load).forEach(chart -> chart.limits(run.verdict()));
            throughput.line(name, i, false, run.timeline(), Sample::atSeconds, Sample::throughput);
            latency.line(name + " p99", i, false, run.timeline(), Sample::atSeconds, Sample::p99Ns);
            latency.line(name + " p50", i, true, run.timeline(), Sample::atSeconds, Sample::p50Ns);
            load.dots(name + " p99", i, run.timeline(), Sample::throughput, Sample::p99Ns);
            if (run.errorCount() > 0) {
                throughput.line(name + " errors", i, true, run.timeline(), Sample::atSeconds, Sample::errors);
            }
        }
        return "<div class=\"charts\">" + cell("Latency over time", latency)
                + cell("Latency by percentile", percentiles)
                + cell("Operations per second over time", throughput)
                + cell("Latency against load, second by second", load) + "</div>\n";
    }

    /** The latency of one operation by percentile, with its thresholds. The lane is null for all operations. */
    static String operation(String lane, List<Named> runs) {
        Chart chart = new Chart("percentile", Scale.NINES, Scale.LATENCY);
        for (int i = 0; i < runs.size(); i++) {
            Summary run = runs.get(i).summary();
            Latency times = lane == null ? run.latency() : run.byOperation().get(lane);
            if (times != null) {
                distribution(chart, runs.get(i).name(), i, times);
            }
            Set<String> names = lane != null
                    ? Set.of(lane)
                    : run.lanes().size() == 1
                            ? Set.of("", run.lanes().keySet().iterator().next())
                            : Set.of("");
            chart.limits(run.verdict(), bound -> bound.lane() != null && names.contains(bound.lane()));
        }
        return chart.html();
    }

    private static void distribution(Chart chart, String name, int color, Latency times) {
        List<Latency.Point> curve =
                times.curve().stream().filter(point -> point.percentile() < 100).toList();
        chart.line(
                name,
                color,
                color >= Html.COLORS,
                curve,
                point -> 2 - Math.log10(100 - point.percentile()),
                Latency.Point::ns);
    }

    private static String cell(String title, Chart chart) {
        return chart.lines().isEmpty() ? "" : "<div>" + Html.heading(2, title) + chart.html() + "</div>";
    }
}
