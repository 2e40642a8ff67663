package io.stele.perf.versus;

import io.stele.perf.report.Figures;
import io.stele.perf.report.TextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.function.ToDoubleFunction;

/** The figures of a suite: each is printed when it is measured, and the medians form a table with etcd beside Stele. */
public final class Scoreboard {
    private static final String NONE = "–";

    /** How a row's figures are written. */
    enum Unit {
        TIME(Figures::time),
        RATE(value -> Figures.count(value) + "/s"),
        BYTES(Figures::bytes),
        NUMBER(Figures::count),
        SHARE(value -> String.format(Locale.ROOT, "%.2f %%", 100 * value));

        @SuppressWarnings("ImmutableEnumChecker") // stateless functions
        private final DoubleFunction<String> format;

        Unit(DoubleFunction<String> format) {
            this.format = format;
        }
    }

    private record Row(String label, Unit unit) {}

    private record Figure(ClusterAdmin server, double value, double cpuNsPerRequest) {}

    private final Map<Row, List<Figure>> rows = new LinkedHashMap<>();
    private final PrintWriter out;
    private long failedCount;

    public Scoreboard(PrintWriter out) {
        this.out = out;
    }

    /** Adds a figure that has no requests behind it. */
    void add(Side side, String label, Unit unit, double value) {
        add(side, label, unit, value, Double.NaN);
    }

    void add(Side side, String label, Unit unit, double value, double cpuNsPerRequest) {
        rows.computeIfAbsent(new Row(label, unit), row -> new ArrayList<>())
                .add(new Figure(side.admin(), value, cpuNsPerRequest));
        String cpu = Double.isNaN(cpuNsPerRequest) ? "" : ", " + Figures.time(cpuNsPerRequest) + " CPU per request";
        print(side, label + ": " + unit.format.apply(value) + cpu);
    }

    public void addFailures(Side side, Map<String, Long> countByReason) {
        countByReason.forEach((reason, count) -> {
            failedCount += count;
            print(side, count + " requests failed: " + reason);
        });
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    public long failedCount() {
        return failedCount;
    }

    public String text() {
        List<List<String>> lines = new ArrayList<>();
        rows.forEach((row, figures) -> {
            List<String> line = new ArrayList<>(List.of(row.label));
            line.addAll(cells(figures, Figure::value, row.unit));
            line.addAll(cells(figures, Figure::cpuNsPerRequest, Unit.TIME));
            lines.add(line);
        });
        return TextTable.format(
                List.of("median", "Stele", "etcd", "ratio", "Stele CPU/request", "etcd CPU/request", "ratio"), lines);
    }

    private void print(Side side, String text) {
        out.println(String.format(Locale.ROOT, "%-6s %s", side.name(), text));
        out.flush();
    }

    private static List<String> cells(List<Figure> figures, ToDoubleFunction<Figure> field, Unit unit) {
        double stele = median(figures, ClusterAdmin.STELE, field);
        double etcd = median(figures, ClusterAdmin.ETCD, field);
        return List.of(
                Double.isNaN(stele) ? NONE : unit.format.apply(stele),
                Double.isNaN(etcd) ? NONE : unit.format.apply(etcd),
                Double.isNaN(stele + etcd) ? NONE : Figures.ratio(stele, etcd));
    }

    private static double median(List<Figure> figures, ClusterAdmin server, ToDoubleFunction<Figure> field) {
        return Figures.median(
                figures.stream().filter(figure -> figure.server == server).mapToDouble(field));
    }
}
