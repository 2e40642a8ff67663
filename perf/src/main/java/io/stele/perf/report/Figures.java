package io.stele.perf.report;

import java.util.Locale;
import java.util.stream.DoubleStream;

/** Numbers as people read them. */
public final class Figures {
    /** Stands for a figure that was not measured. */
    public static final String NONE = "–";

    private Figures() {}

    /** {@code 105 µs}, {@code 1.23 ms}, {@code 2.50 s}: three significant digits. */
    public static String time(double ns) {
        if (Double.isNaN(ns)) {
            return NONE;
        }
        if (ns < 999.5) {
            return String.format(Locale.ROOT, "%.0f ns", ns);
        }
        if (ns < 999_500) {
            return digits(ns / 1e3) + " µs";
        }
        return ns < 999_500_000 ? digits(ns / 1e6) + " ms" : digits(ns / 1e9) + " s";
    }

    public static String time(long ns) {
        return time((double) ns);
    }

    /** NaN if there are no numbers. */
    public static double median(DoubleStream numbers) {
        double[] sorted = numbers.sorted().toArray();
        return sorted.length == 0 ? Double.NaN : (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** {@code 41,234}. */
    public static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** {@code 41,234}, or {@code 3.27} where it is small. */
    public static String count(double number) {
        return number < 100 && number != Math.rint(number)
                ? digits(number)
                : String.format(Locale.ROOT, "%,.0f", number);
    }

    /** So many in this time, as {@code 41,234/s}. */
    public static String rate(long number, long ns) {
        return count(number * 1e9 / Math.max(1, ns)) + "/s";
    }

    /** {@code 1.50 MB}, decimal. */
    public static String bytes(double bytes) {
        if (bytes < 1e3) {
            return String.format(Locale.ROOT, "%.0f B", bytes);
        }
        if (bytes < 1e6) {
            return digits(bytes / 1e3) + " kB";
        }
        return bytes < 1e9 ? digits(bytes / 1e6) + " MB" : digits(bytes / 1e9) + " GB";
    }

    public static String bytes(long bytes) {
        return bytes((double) bytes);
    }

    /** {@code 8.12 ×}, or {@code –} where there is nothing to divide by. */
    public static String ratio(double numerator, double denominator) {
        return denominator == 0 ? NONE : digits(numerator / denominator) + " ×";
    }

    public static String ratio(long numerator, long denominator) {
        return ratio((double) numerator, (double) denominator);
    }

    /** {@code -25 %} for a ratio of 0.75. */
    public static String change(double ratio) {
        return String.format(Locale.ROOT, "%+,d %%", Math.round(100 * (ratio - 1)));
    }

    private static String digits(double number) {
        String form = number < 9.995 ? "%.2f" : number < 99.95 ? "%.1f" : "%,.0f";
        return String.format(Locale.ROOT, form, number);
    }
}
