package io.stele.perf.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The outcome of a search: {@code search.json}, and its page.
 *
 * @param rate the highest that passed, or 0
 * @param steps in the order in which they ran
 */
public record SearchReport(long rate, Verdict verdict, List<Step> steps) {
    private static final List<String> COLUMNS = List.of("verdict", "offered/s", "achieved/s", "p50", "p99", "max");

    /** One run at one rate. */
    public record Step(long offered, double achieved, long p50Ns, long p99Ns, long maxNs, Verdict verdict) {
        public String text() {
            return String.format(
                    Locale.ROOT, "%-7s  offered %9s/s  achieved %9s/s  p50 %8s  p99 %8s  max %8s", row().toArray());
        }

        List<String> row() {
            return List.of(
                    verdict.status().name(),
                    Figures.count(offered),
                    Figures.count(achieved),
                    Figures.time(p50Ns),
                    Figures.time(p99Ns),
                    Figures.time(maxNs));
        }
    }

    /** The page also has the details of one step. */
    public void write(Path directory, Summary shown) throws IOException {
        Map<Long, Step> lastByRate = new TreeMap<>();
        steps.forEach(step -> lastByRate.put(step.offered, step));
        List<Step> curve = List.copyOf(lastByRate.values());
        Chart chart = new Chart("offered operations per second", Chart.Scale.LINEAR, Chart.Scale.LATENCY);
        chart.line("p99", 0, false, curve, Step::offered, Step::p99Ns);
        chart.line("p50", 0, true, curve, Step::offered, Step::p50Ns);
        chart.dots(
                "did not pass",
                1,
                curve.stream()
                        .filter(step -> step.verdict.status() != Verdict.Status.PASS)
                        .toList(),
                Step::offered,
                Step::p99Ns);
        String body = verdict.html()
                + Html.heading(2, "Latency against offered load")
                + chart.html()
                + Html.table(
                        COLUMNS,
                        steps.stream()
                                .sorted(Comparator.comparingLong(Step::offered))
                                .map(Step::row)
                                .toList())
                + RunPage.details(shown);
        Files.writeString(directory.resolve("index.html"), Html.page(shown.title(), body));
        ReportJson.write(directory.resolve("search.json"), this);
        shown.write(directory);
    }
}
