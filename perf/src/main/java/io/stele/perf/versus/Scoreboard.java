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
import org.HdrHistogram.Histogram;

/** The figures of a suite: each is printed when it is measured, and the medians form a table with etcd beside Stele. */
final class Scoreboard {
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

    private record Figure(boolean isBaseline, double value, double cpuNsPerRequest) {}

    private final Map<Row, List<Figure>> rows = new LinkedHashMap<>();
    private final PrintWriter out;
    private long failedCount;
    private String baseline = "etcd";

    Scoreboard(PrintWriter out) {
        this.out = out;
    }

    /** Adds a figure that has no requests behind it. */
    void add(Side side, String label, Unit unit, double value) {
        add(side, label, unit, value, Double.NaN);
    }

    void add(Side side, String label, Unit unit, double value, double cpuNsPerRequest) {
        rows.computeIfAbsent(new Row(label, unit), row -> new ArrayList<>())
                .add(new Figure(side.isBaseline(), value, cpuNsPerRequest));
        baseline = side.isBaseline() ? side.name() : baseline;
        String cpu = Double.isNaN(cpuNsPerRequest) ? "" : ", " + Figures.time(cpuNsPerRequest) + " CPU per request";
        print(side, label + ": " + unit.format.apply(value) + cpu);
    }

    void addRate(Side side, String label, ClusterLoad.Measured measured) {
        add(side, label, Unit.RATE, measured.result().throughput(), measured.cpuNsPerRequest());
    }

    void addPercentile(Side side, String label, int percentile, ClusterLoad.Measured measured) {
        Histogram times = measured.result().all();
        double ns = times.getTotalCount() == 0 ? Double.NaN : (double) times.getValueAtPercentile(percentile);
        add(
                side,
                label + (percentile == 100 ? ", max" : ", p" + percentile),
                Unit.TIME,
                ns,
                measured.cpuNsPerRequest());
    }

    void addFailures(Side side, Map<String, Long> countByReason) {
        countByReason.forEach((reason, count) -> {
            failedCount += count;
            print(side, count + " requests failed: " + reason);
        });
    }

    /** Counts as a failure if Stele's median is worse than this multiple of the other server's. */
    void require(Side stele, String label, Unit unit, double multiple) {
        List<Figure> figures = rows.get(new Row(label, unit));
        double own = median(figures, false, Figure::value);
        double bound = multiple * median(figures, true, Figure::value);
        if (unit == Unit.RATE ? own < bound : own > bound) {
            failedCount++;
            print(stele, label + ": " + unit.format.apply(own) + " misses the required " + unit.format.apply(bound));
        }
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    long failedCount() {
        return failedCount;
    }

    String text() {
        List<List<String>> lines = new ArrayList<>();
        rows.forEach((row, figures) -> {
            List<String> line = new ArrayList<>(List.of(row.label));
            line.addAll(cells(figures, Figure::value, row.unit));
            line.addAll(cells(figures, Figure::cpuNsPerRequest, Unit.TIME));
            lines.add(line);
        });
        return TextTable.format(
                List.of(
                        "median",
                        "Stele",
                        baseline,
                        "Stele ÷ " + baseline,
                        "Stele CPU/request",
                        baseline + " CPU/request",
                        "Stele ÷ " + baseline),
                lines);
    }

    void print(Side side, String text) {
        out.println(String.format(Locale.ROOT, "%-6s %s", side.name(), text));
        out.flush();
    }

    private static List<String> cells(List<Figure> figures, ToDoubleFunction<Figure> field, Unit unit) {
        double stele = median(figures, false, field);
        double etcd = median(figures, true, field);
        return List.of(
                Double.isNaN(stele) ? Figures.NONE : unit.format.apply(stele),
                Double.isNaN(etcd) ? Figures.NONE : unit.format.apply(etcd),
                Double.isNaN(stele + etcd) ? Figures.NONE : Figures.ratio(stele, etcd));
    }

    private static double median(List<Figure> figures, boolean isBaseline, ToDoubleFunction<Figure> field) {
        return Figures.median(figures.stream()
                .filter(figure -> figure.isBaseline == isBaseline)
                .mapToDouble(field));
    }
}
