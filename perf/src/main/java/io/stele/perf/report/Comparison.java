package io.stele.perf.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/** Two reports against each other: throughput, latencies and their ratios, as a table for a terminal and as a page. */
public final class Comparison {
    private final Summary a;
    private final Summary b;
    private final List<List<String>> rows = new ArrayList<>();

    public Comparison(Summary a, Summary b) {
        this.a = a;
        this.b = b;
        rows.add(List.of(
                "throughput",
                Figures.count(a.throughput()) + "/s",
                Figures.count(b.throughput()) + "/s",
                Figures.ratio(a.throughput(), b.throughput())));
        latency("p50", a.latency().p50(), b.latency().p50());
        latency("p90", a.latency().p90(), b.latency().p90());
        latency("p99", a.latency().p99(), b.latency().p99());
        latency("p99.9", a.latency().p999(), b.latency().p999());
        latency("max", a.latency().max(), b.latency().max());
        rows.add(List.of(
                "value bytes per second",
                Figures.bytes(bytesPerSecond(a)),
                Figures.bytes(bytesPerSecond(b)),
                Figures.ratio(bytesPerSecond(a), bytesPerSecond(b))));
        rows.add(List.of("errors", Figures.count(a.errorCount()), Figures.count(b.errorCount()), ""));
    }

    private void latency(String name, long aNs, long bNs) {
        rows.add(List.of(name, Figures.time(aNs), Figures.time(bNs), Figures.ratio(aNs, bNs)));
    }

    private static double bytesPerSecond(Summary summary) {
        return summary.seconds() == 0 ? 0 : summary.bytes() / summary.seconds();
    }

    /** The options and machine facts that differ between the runs, and so weaken the comparison. */
    List<List<String>> differences() {
        List<List<String>> differences = new ArrayList<>();
        if (!a.scenario().equals(b.scenario())) {
            differences.add(List.of("scenario", a.scenario(), b.scenario()));
        }
        differences(a.options(), b.options(), differences);
        differences(a.machine(), b.machine(), differences);
        return differences;
    }

    private static void differences(Map<String, String> a, Map<String, String> b, List<List<String>> into) {
        TreeSet<String> names = new TreeSet<>(a.keySet());
        names.addAll(b.keySet());
        for (String name : names) {
            if (!Objects.equals(a.get(name), b.get(name))) {
                into.add(List.of(name, a.getOrDefault(name, "–"), b.getOrDefault(name, "–")));
            }
        }
    }

    private List<String> heading() {
        return List.of("", "A", "B", "A / B");
    }

    public String text() {
        StringBuilder text = new StringBuilder(describe("A", a) + "\n" + describe("B", b) + "\n\n");
        text.append(TextTable.format(heading(), rows));
        List<List<String>> differences = differences();
        if (!differences.isEmpty()) {
            text.append("\nThey differ in\n").append(TextTable.format(List.of("", "A", "B"), differences));
        }
        return text.toString();
    }

    /** Writes the page and {@code verdict.json}. */
    public void write(Path directory, Verdict verdict) throws IOException {
        Files.writeString(Files.createDirectories(directory).resolve("index.html"), html(verdict));
        ReportJson.write(directory.resolve("verdict.json"), verdict);
    }

    String html(Verdict verdict) {
        String title = a.title() + " : " + b.title();
        StringBuilder body = new StringBuilder();
        body.append(verdict.html()).append(Html.heading(2, "The baseline A and the candidate B"));
        body.append(Html.table(null, List.of(facts("A", a), facts("B", b))));
        body.append(Html.table(heading(), rows));
        body.append(Curves.all(2, List.of(new Curves.Named("A", a), new Curves.Named("B", b))));
        body.append(RunPage.server("Inside A", a)).append(RunPage.server("Inside B", b));
        if (!differences().isEmpty()) {
            body.append(Html.heading(2, "Differences"));
            body.append(Html.table(List.of("", "A", "B"), differences()));
        }
        body.append(Html.facts("Machine of A", a.machine()));
        return Html.page(title, body.toString());
    }

    private static String describe(String name, Summary run) {
        return String.join("  ", facts(name, run));
    }

    private static List<String> facts(String name, Summary run) {
        return List.of(name, run.title(), run.load(), run.startedAt());
    }
}
