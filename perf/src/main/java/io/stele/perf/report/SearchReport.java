package io.stele.perf.report;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.PhaseResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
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
    private static final String AXIS = "offered operations per second";
    private static final List<String> COLUMNS =
            List.of("verdict", "offered/s", "achieved/s", "p50", "p99", "max", "reason");

    /** One run at one rate. Reports of 0.7.0 lack each operation's p99. */
    public record Step(
            long offered,
            double achieved,
            long p50Ns,
            long p99Ns,
            long maxNs,
            Verdict verdict,
            Map<String, Long> p99NsByOperation) {
        public static Step of(long offered, Summary run) {
            Map<String, Long> lanes = new LinkedHashMap<>();
            run.byOperation().forEach((lane, times) -> lanes.put(lane, times.p99()));
            Latency all = run.latency();
            return new Step(offered, run.throughput(), all.p50(), all.p99(), all.max(), run.verdict(), lanes);
        }

        public String text() {
            return String.format(
                            Locale.ROOT,
                            "%-7s  offered %9s/s  achieved %9s/s  p50 %8s  p99 %8s  max %8s  %s",
                            row().toArray())
                    .stripTrailing();
        }

        List<String> row() {
            return List.of(
                    verdict.status().name(),
                    Figures.count(offered),
                    Figures.count(achieved),
                    time(p50Ns),
                    time(p99Ns),
                    time(maxNs),
                    verdict.status() == Verdict.Status.PASS ? "" : verdict.headline());
        }

        /** A step that passed has kept up, although the wait for its last reply lowers the achieved rate. */
        public boolean isCarried() {
            Verdict.Status status = verdict == null ? null : verdict.status();
            return offered > 0
                    && status != Verdict.Status.INVALID
                    && (status == Verdict.Status.PASS || achieved >= PhaseResult.KEPT_UP_SHARE * offered);
        }

        private String time(long ns) {
            return maxNs == 0 ? Figures.NONE : Figures.time(ns);
        }
    }

    /** The page also has the details of one step. */
    public void write(Path directory, Summary shown) throws IOException {
        List<Step> curve = lastByRate(steps);
        Chart chart = new Chart(AXIS, Chart.Scale.LINEAR, Chart.Scale.LATENCY);
        chart.line("p99", 0, false, curve, Step::offered, Step::p99Ns);
        chart.line("p50", 0, true, curve, Step::offered, Step::p50Ns);
        int color = 1;
        for (String lane : shown.byOperation().keySet()) {
            chart.line(
                    lane + " p99",
                    color++,
                    false,
                    curve,
                    Step::offered,
                    step -> step.p99NsByOperation.getOrDefault(lane, 0L));
        }
        steps.forEach(step -> chart.limits(step.verdict));
        chart.dots(
                "did not pass",
                color,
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

    /** The steps of a search, or the one step of a run at a fixed rate. */
    public static List<Step> read(Path directory) {
        Path file = directory.resolve("search.json");
        if (Files.exists(file)) {
            return ReportJson.read(
                            file, SearchReport.class, search -> search.steps != null && !search.steps.contains(null))
                    .steps;
        }
        Summary run = Summary.read(directory);
        return List.of(Step.of(Long.parseLong(run.options().getOrDefault("rate", "0")), run));
    }

    /** An image with the p99 and p50 of each store, at the rates that it kept up with in a valid run. */
    public static String svg(Map<String, List<Step>> stores) {
        Chart chart = new Chart(AXIS, Chart.Scale.RATE, Chart.Scale.LATENCY);
        stores.forEach((name, steps) -> {
            List<Step> curve = lastByRate(steps.stream().filter(Step::isCarried).toList());
            if (curve.isEmpty()) {
                throw new BenchException(name + " has no valid run at a fixed rate that it kept up with");
            }
            int color = chart.lines().size() / 2;
            chart.line(name + " p99", color, false, curve, Step::offered, Step::p99Ns);
            chart.line(name + " p50", color, true, curve, Step::offered, Step::p50Ns);
            curve.forEach(step -> chart.limits(step.verdict));
        });
        return chart.svg();
    }

    private static List<Step> lastByRate(List<Step> steps) {
        Map<Long, Step> last = new TreeMap<>();
        steps.forEach(step -> last.put(step.offered, step));
        return List.copyOf(last.values());
    }
}
