package io.stele.perf.report;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Stream;

/** A chart of latency as SVG, for Markdown, which runs no script. Its colours suit light and dark pages. */
final class ChartImage {
    private static final List<String> COLORS =
            List.of("#2f7bea", "#e0620c", "#16a37a", "#a855f7", "#db4f96", "#9a8700", "#0e9bb5", "#808080");

    private ChartImage() {}

    static String of(String label, Chart.Scale scale, List<Chart.Line> lines, List<Chart.Limit> limits) {
        int width = 720
                + 8
                        * lines.stream()
                                .mapToInt(line -> line.name().length())
                                .max()
                                .orElse(0);
        int height = Math.max(365, 20 + 20 * lines.size());
        StringBuilder svg = new StringBuilder("<svg xmlns='http://www.w3.org/2000/svg' viewBox='-70 -15 " + width + " "
                + height + "' font-family='sans-serif' font-size='13' fill='gray'>\n");
        svg.append(text(290, 342, "middle", label));
        boolean isLinear = scale == Chart.Scale.LINEAR;
        Stream<Double> xs = lines.stream().flatMap(line -> line.xs().stream());
        DoubleUnaryOperator x = isLinear ? linearAxis(svg, xs) : axis(svg, xs, true);
        DoubleUnaryOperator y = axis(
                svg,
                Stream.concat(
                        lines.stream().flatMap(line -> line.ys().stream()),
                        limits.stream().map(Chart.Limit::y)),
                false);
        for (Chart.Limit limit : limits) {
            double at = y.applyAsDouble(limit.y());
            svg.append("<path d='M0 " + at + "h580' stroke='#e5484d' stroke-dasharray='2 3'/>"
                    + text(4, at - 4, "start", limit.name()));
        }
        int legend = 6;
        for (Chart.Line line : lines) {
            String color = COLORS.get(line.color() % COLORS.size());
            StringBuilder points = new StringBuilder();
            for (int i = 0; i < line.xs().size(); i++) {
                double left = x.applyAsDouble(line.xs().get(i));
                double top = y.applyAsDouble(line.ys().get(i));
                points.append(left + "," + top + " ");
                if (!isLinear || line.xs().size() == 1) { // the many points of a timeline would hide its dashes
                    svg.append("<circle r='2.5' cx='" + left + "' cy='" + top + "' fill='" + color + "'/>");
                }
            }
            svg.append("<g fill='none' stroke-width='2' stroke='" + color
                    + (line.dashed() ? "' stroke-dasharray='5 4" : "") + "'><polyline points='" + points
                    + "'/><path d='M600 " + legend + "h23'/></g>" + text(630, legend + 4, "start", line.name()));
            legend += 20;
        }
        return svg + "</svg>\n";
    }

    /** Draws a horizontal axis from 0 in at most eight equal steps, and returns where a value lies. */
    private static DoubleUnaryOperator linearAxis(StringBuilder svg, Stream<Double> values) {
        double end = values.reduce(1.0, Math::max);
        int step = 0;
        while (8 * tick(step) < end) {
            step++;
        }
        DoubleUnaryOperator place = value -> Math.rint(580 * value / end);
        for (int i = 0; i * tick(step) <= end; i++) {
            double at = place.applyAsDouble(i * tick(step));
            svg.append("<path stroke='#8884' d='M" + at + " 0v300'/>")
                    .append(text(at, 320, "middle", Figures.count(i * tick(step))));
        }
        return place;
    }

    /** Draws a logarithmic axis in steps of 1, 2, 5 around the values, and returns where a value lies. */
    private static DoubleUnaryOperator axis(StringBuilder svg, Stream<Double> values, boolean isRate) {
        DoubleSummaryStatistics range = values.mapToDouble(value -> value).summaryStatistics();
        int first = 0;
        while (range.getCount() > 0 && tick(first + 1) <= range.getMin()) {
            first++;
        }
        int last = first + 1;
        while (tick(last) < range.getMax()) {
            last++;
        }
        double low = tick(first);
        double span = Math.log(tick(last) / low);
        DoubleUnaryOperator place = value ->
                Math.rint(isRate ? 580 * Math.log(value / low) / span : 300 - 300 * Math.log(value / low) / span);
        for (int i = first; i <= last; i++) {
            double at = place.applyAsDouble(tick(i));
            svg.append("<path stroke='#8884' d='M" + (isRate ? at + " 0v300" : "0 " + at + "h580") + "'/>");
            if (last - first < 10 || i % 3 == 0) {
                svg.append(
                        isRate
                                ? text(at, 320, "middle", Figures.count(tick(i)))
                                : text(-8, at + 4, "end", Figures.time(tick(i)).replaceFirst("\\.0+", "")));
            }
        }
        return place;
    }

    private static double tick(int number) {
        int decade = number / 3;
        return List.of(1, 2, 5).get(number % 3) * Math.pow(10, decade);
    }

    private static String text(double x, double y, String anchor, String words) {
        return "<text x='" + x + "' y='" + y + "' text-anchor='" + anchor + "'>" + Html.escape(words) + "</text>\n";
    }
}
