package io.stele.perf.report;

import io.stele.perf.load.Sample;
import io.stele.perf.report.Chart.Scale;
import java.util.List;

/** The three charts of a run, or of several laid over each other: each run has a colour. */
final class Curves {
    /** A run and what its curve is called. */
    record Named(String name, Summary summary) {}

    private Curves() {}

    static String all(int headingLevel, List<Named> runs) {
        Chart percentiles = new Chart("percentile", Scale.NINES, Scale.LATENCY);
        Chart throughput = new Chart("seconds", Scale.LINEAR, Scale.LINEAR);
        Chart latency = new Chart("seconds", Scale.LINEAR, Scale.LATENCY);
        for (int i = 0; i < runs.size(); i++) {
            String name = runs.get(i).name();
            Summary run = runs.get(i).summary();
            List<Latency.Point> curve = run.latency().curve().stream()
                    .filter(point -> point.percentile() < 100)
                    .toList();
            percentiles.line(
                    name, i, false, curve, point -> 2 - Math.log10(100 - point.percentile()), Latency.Point::ns);
            throughput.line(name, i, false, run.timeline(), Sample::atSeconds, Sample::throughput);
            latency.line(name + " p99", i, false, run.timeline(), Sample::atSeconds, Sample::p99Ns);
            latency.line(name + " p50", i, true, run.timeline(), Sample::atSeconds, Sample::p50Ns);
        }
        return Html.heading(headingLevel, "Latency by percentile")
                + percentiles.html()
                + Html.heading(headingLevel, "Operations per second over time")
                + throughput.html()
                + Html.heading(headingLevel, "Latency over time")
                + latency.html();
    }
}
