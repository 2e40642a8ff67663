package io.stele.perf.report;

import io.stele.perf.report.Verdict.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The report of a baseline and a candidate, for a terminal and as a page: the answer, each side's thresholds, a chart
 * for each operation, and then the details. Tables have the figures that the verdict rests on, and curves show each
 * side's middle run.
 */
public final class Comparison {
    private static final int BAR_LENGTH = 24;

    private final Contender baseline;
    private final Contender candidate;
    private final Map<String, Double> before;
    private final Map<String, Double> after;

    /** Each side's runs are in the order of their latency. */
    public Comparison(List<Summary> baselineRuns, List<Summary> candidateRuns) {
        baseline = Contender.of(baselineRuns, "baseline", candidateRuns.get(0));
        candidate = Contender.of(candidateRuns, "candidate", baselineRuns.get(0));
        before = Summary.figures(baselineRuns);
        after = Summary.figures(candidateRuns);
    }

    public String baselineName() {
        return baseline.name();
    }

    public String candidateName() {
        return candidate.name();
    }

    /** One figure of a chart. */
    private record Row(String figure, double before, double after, String change) {
        String label() {
            return figure.substring(figure.lastIndexOf(' ') + 1);
        }
    }

    /** What the regression verdict says about a figure, or why it says nothing. */
    private static String change(Verdict verdict, String figure) {
        for (Check check : verdict.checks()) {
            if (check.difference() != null && check.difference().figure().equals(figure)) {
                String word = switch (check.status()) {
                    case PASS -> check.difference().better() ? "better" : "not worse";
                    case FAIL -> "WORSE";
                    case INVALID -> "UNCLEAR";
                };
                return check.difference().text() + ", " + word;
            }
        }
        if (verdict.checks().isEmpty()) {
            return "not judged";
        }
        return figure.equals("p50") ? "judged for each operation" : "too few samples to judge";
    }

    /** One operation, or all together. {@code lane} is null for the latter. */
    private record Operation(String name, String lane, List<Row> rows) {}

    private List<Operation> operations(Verdict verdict) {
        Function<String, Row> row = figure -> new Row(
                figure,
                before.getOrDefault(figure, Double.NaN),
                after.getOrDefault(figure, Double.NaN),
                change(verdict, figure));
        Summary run = baseline.middle();
        List<Operation> operations = new ArrayList<>();
        for (String lane : run.byOperation().keySet()) {
            operations.add(new Operation(lane, lane, List.of(row.apply(lane + " p50"), row.apply(lane + " p99"))));
        }
        List<Row> rows = Stream.of(Summary.RATE, "p50", "p99").map(row).toList();
        if (run.lanes().size() == 1) {
            operations.add(0, new Operation(run.lanes().keySet().iterator().next(), null, rows));
        } else {
            operations.add(new Operation("all operations", null, rows));
        }
        return operations;
    }

    private Stream<Contender> sides() {
        return Stream.of(baseline, candidate);
    }

    private List<String> heading(String first, String... last) {
        return Stream.concat(Stream.of(first, baseline.name(), candidate.name()), Stream.of(last))
                .toList();
    }

    private String answer(Verdict verdict) {
        String protocol = Contender.protocol(baseline.middle());
        boolean isCommon = !protocol.isEmpty() && protocol.equals(Contender.protocol(candidate.middle()));
        String answer = Answer.of(
                candidate.name(),
                baseline.name() + (isCommon ? ", both" + protocol : ""),
                verdict,
                sides().allMatch(side -> side.invalid().isEmpty()));
        long missed = conditions()
                .filter(each -> sides().allMatch(side -> side.misses(each)))
                .count();
        return answer
                + (missed == 0
                        ? ""
                        : "; both miss " + missed + " of " + conditions().count() + " thresholds") + ".";
    }

    private Stream<String> conditions() {
        return sides().flatMap(Contender::checks).map(Check::condition).distinct();
    }

    /** Why the figures do not describe the servers. */
    private List<String> warnings(Verdict verdict) {
        List<String> invalid = sides().flatMap(side -> side.invalid().stream()).toList();
        return invalid.isEmpty() && verdict.checks().isEmpty() ? verdict.notes() : invalid;
    }

    private String load() {
        return "Workload " + candidate.middle().scenario() + ": "
                + candidate.middle().load();
    }

    /** Each condition of the runs, as the given function writes it, and a cell for each side. */
    private List<List<String>> thresholds(Function<String, String> name, Function<Check, String> cell) {
        return conditions()
                .map(each ->
                        row(name.apply(each), side -> side.check(each).map(cell).orElse(Figures.NONE)))
                .toList();
    }

    /** Without the details and the verdict. */
    public String text(Verdict verdict) {
        StringBuilder text = new StringBuilder(answer(verdict) + "\n");
        warnings(verdict).forEach(warning -> text.append(warning + "\n"));
        text.append("\n" + load() + "\n");
        text.append(TextTable.format(heading("thresholds"), thresholds(name -> name, Check::cell)));
        for (Operation operation : operations(verdict)) {
            text.append("\n" + operation.name + "\n");
            for (Row row : operation.rows) {
                text.append(bar(row.label(), baseline, row, row.before).stripTrailing() + "\n");
                text.append((bar("", candidate, row, row.after) + row.change()).stripTrailing() + "\n");
            }
        }
        return text.toString();
    }

    private String bar(String label, Contender side, Row row, double value) {
        int nameLength = Math.max(baseline.name().length(), candidate.name().length());
        int length = (int) Math.ceil(BAR_LENGTH * (value / Math.max(row.before, row.after)));
        return ("  %-4s  %-" + nameLength + "s  %9s  %-" + BAR_LENGTH + "s  ")
                .formatted(label, side.name(), Summary.show(row.figure, value), "█".repeat(length));
    }

    /** What the page folds away. */
    public String details() {
        return TextTable.format(heading("all figures"), figures()) + "\n"
                + TextTable.format(heading("differences"), differences());
    }

    private List<List<String>> figures() {
        List<List<String>> rows = new ArrayList<>();
        before.forEach((name, was) -> rows.add(
                List.of(name, Summary.show(name, was), Summary.show(name, after.getOrDefault(name, Double.NaN)))));
        rows.add(row(
                "value bytes per second",
                side -> Figures.bytes(Figures.median(
                        side.runs().stream().mapToDouble(run -> run.bytes() / Math.max(1e-9, run.seconds()))))));
        rows.add(row(
                "errors",
                side -> Figures.count(
                        side.runs().stream().mapToLong(Summary::errorCount).sum())));
        rows.add(row("runs", side -> "" + side.runs().size()));
        return rows;
    }

    private List<String> row(String name, Function<Contender, String> cell) {
        return List.of(name, cell.apply(baseline), cell.apply(candidate));
    }

    /** The options and machine facts that differ between the runs, and so weaken the comparison. */
    private List<List<String>> differences() {
        return sides().flatMap(side -> facts(side).keySet().stream())
                .distinct()
                .map(name -> row(name, side -> facts(side).getOrDefault(name, Figures.NONE)))
                .filter(row -> !row.get(1).equals(row.get(2)))
                .toList();
    }

    private static Map<String, String> facts(Contender side) {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("started", side.middle().startedAt());
        facts.put("scenario", side.middle().scenario());
        facts.putAll(side.middle().options());
        facts.putAll(side.middle().machine());
        return facts;
    }

    /** Writes the page and {@code verdict.json}. */
    public void write(Path directory, Verdict verdict) throws IOException {
        Files.writeString(Files.createDirectories(directory).resolve("index.html"), html(verdict));
        ReportJson.write(directory.resolve("verdict.json"), verdict);
    }

    String html(Verdict verdict) {
        List<Curves.Named> runs = sides().map(side -> new Curves.Named(side.name(), side.middle()))
                .toList();
        List<String> warnings = warnings(verdict);
        Verdict.Status tone = warnings.isEmpty() ? verdict.status() : Verdict.Status.INVALID;
        StringBuilder body =
                new StringBuilder("<section class=\"verdict " + tone + "\">" + Html.heading(1, answer(verdict)));
        warnings.forEach(warning -> body.append("<p><b>" + Html.escape(warning) + "</b></p>\n"));
        body.append(Html.dim(load()) + "</section>\n");
        body.append(Html.markup(heading("thresholds"), thresholds(Html::escape, Check::htmlCell)));
        body.append("<div class=\"charts\">");
        for (Operation operation : operations(verdict)) {
            List<List<String>> rows = operation.rows.stream()
                    .map(row -> List.of(
                            row.label(),
                            Summary.show(row.figure, row.before),
                            Summary.show(row.figure, row.after),
                            row.change()))
                    .toList();
            body.append("<div>" + Html.heading(2, operation.name) + Curves.operation(operation.lane, runs)
                    + Html.table(heading("", "change"), rows) + "</div>");
        }
        body.append("</div>\n");
        body.append(Html.folded("Regression check: " + verdict.status(), verdict.html()));
        body.append(Html.folded("All figures", Html.table(heading(""), figures()) + Curves.all(runs)));
        sides().forEach(side ->
                body.append(Html.folded("Inside " + side.name(), RunPage.server("Server", side.middle()))));
        body.append(Html.folded(
                "Differences between the runs, and the machine",
                Html.table(heading(""), differences())
                        + Html.facts(
                                "The generator's machine", baseline.middle().machine())));
        return Html.page(candidate.name() + " beside " + baseline.name(), body.toString());
    }
}
