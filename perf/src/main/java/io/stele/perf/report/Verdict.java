package io.stele.perf.report;

import java.util.List;
import java.util.Locale;

/**
 * The answer to a command's question.
 *
 * @param headline the answer in one sentence
 * @param notes why it is invalid, and what the figures do not show
 */
public record Verdict(Status status, String headline, List<Check> checks, List<String> notes) {
    /** An invalid measurement says nothing about the server. */
    public enum Status {
        PASS,
        FAIL,
        INVALID;

        public int exitCode() {
            return switch (this) {
                case PASS -> 0;
                case FAIL -> 1;
                case INVALID -> 3;
            };
        }
    }

    /**
     * One condition, and the figure that decided it.
     *
     * @param bound null unless charts can show it
     * @param difference null unless it compares a figure of two servers
     */
    public record Check(
            String condition, String measured, boolean holds, boolean undecided, Bound bound, Difference difference) {
        public Check(String condition, String measured, boolean holds) {
            this(condition, measured, holds, false, null, null);
        }

        /** The figures show neither that it holds nor that it does not. */
        public static Check undecided(String condition, String measured) {
            return new Check(condition, measured, false, true, null, null);
        }

        public Status status() {
            return holds ? Status.PASS : undecided ? Status.INVALID : Status.FAIL;
        }

        private String mark() {
            return holds ? "met" : undecided ? "UNCLEAR" : "MISSED";
        }

        private String htmlMark() {
            return "<b class=\"" + status() + "\">" + mark() + "</b>";
        }

        String cell() {
            return measured + ": " + mark();
        }

        String htmlCell() {
            return Html.escape(measured) + ": " + htmlMark();
        }
    }

    /**
     * The candidate's figure divided by the baseline's, with its confidence interval.
     *
     * @param low NaN, like {@code high}, if the noise is unknown
     * @param better whether the whole interval is better than the tolerance
     */
    public record Difference(String figure, double ratio, double low, double high, boolean better) {
        public String text() {
            return Figures.change(ratio)
                    + (Double.isNaN(low)
                            ? " (noise unknown)"
                            : " (" + Figures.change(low) + " to " + Figures.change(high) + ")");
        }
    }

    /**
     * Operations per second, or nanoseconds.
     *
     * @param lane the operation; empty for all, and null in the reports of releases up to 0.9.0
     */
    public record Bound(boolean isRate, double value, String lane) {}

    public int exitCode() {
        return status.exitCode();
    }

    public String text() {
        StringBuilder text = new StringBuilder(status + "  " + headline + "\n");
        checks.forEach(check -> text.append(
                String.format(Locale.ROOT, "  %-8s", check.mark()) + check.condition + ": " + check.measured + "\n"));
        notes.forEach(note -> text.append("  note    " + note + "\n"));
        return text.toString();
    }

    String html() {
        StringBuilder html = new StringBuilder("<section class=\"verdict " + status + "\"><h1><b>" + status + "</b> "
                + Html.escape(headline) + "</h1>\n<ul>");
        checks.forEach(check -> html.append("<li>" + check.htmlMark() + "<span>" + Html.escape(check.condition)
                + "</span><span>" + Html.escape(check.measured) + "</span></li>\n"));
        html.append("</ul>");
        notes.forEach(note -> html.append(Html.dim(note)));
        return html + "</section>\n";
    }
}
