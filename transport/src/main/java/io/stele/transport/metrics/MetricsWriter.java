package io.stele.transport.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes the Prometheus text format into a reusable buffer without allocating, so the node thread can use it.
 *
 * <pre>
 * out.family("requests_total", "Requests received.", MetricType.COUNTER);
 * out.label("method", "Put").value(7);
 * </pre>
 *
 * <p>Metrics libraries refuse gauges whose names end in {@code _total}, and etcd has many of those.
 */
public final class MetricsWriter {

    private static final long NS_PER_SECOND = 1_000_000_000L;

    private final StringBuilder out = new StringBuilder(16 * 1024);
    /** Labels of the next sample, each followed by a comma. */
    private final StringBuilder labels = new StringBuilder();

    private String family = "";

    public void clear() {
        out.setLength(0);
        labels.setLength(0);
    }

    /** The page written so far. */
    public String text() {
        return out.toString();
    }

    /** A family of one unlabelled gauge. */
    public void gauge(String name, String help, long value) {
        family(name, help, MetricType.GAUGE).value(value);
    }

    /** A family of one unlabelled counter. */
    public void counter(String name, String help, long value) {
        family(name, help, MetricType.COUNTER).value(value);
    }

    /** Starts a family; the samples that follow belong to it. {@code help} is one line without backslashes. */
    public MetricsWriter family(String name, String help, MetricType type) {
        family = name;
        out.append("# HELP ").append(name).append(' ').append(help);
        out.append("\n# TYPE ").append(name).append(' ').append(type.text).append('\n');
        return this;
    }

    /** Adds a label to the next sample. The value is escaped. */
    public MetricsWriter label(String name, String value) {
        labels.append(name).append("=\"");
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '\\', '"' -> labels.append('\\').append(c);
                case '\n' -> labels.append("\\n");
                default -> labels.append(c);
            }
        }
        labels.append("\",");
        return this;
    }

    /** Adds a label with a member ID, in hexadecimal, to the next sample. */
    public MetricsWriter hexLabel(String name, long id) {
        labels.append(name).append("=\"");
        for (int digit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(id | 1)) / 4; digit >= 0; digit--) {
            labels.append(Character.forDigit((int) (id >>> (4 * digit)) & 0xF, 16));
        }
        labels.append("\",");
        return this;
    }

    /** Writes a sample. */
    public void value(long value) {
        series("").append(value).append('\n');
        labels.setLength(0);
    }

    /** Writes a sample in seconds. */
    public void seconds(long ns) {
        series("");
        appendSeconds(ns);
        labels.setLength(0);
    }

    /** Writes the buckets, sum and count of one histogram. */
    public void histogram(DurationBuckets buckets) {
        List<String> bounds = buckets.bounds();
        int sharedLength = labels.length();
        long count = 0;
        for (int i = 0; i <= bounds.size(); i++) {
            count += buckets.count(i);
            label("le", i < bounds.size() ? bounds.get(i) : "+Inf");
            series("_bucket").append(count).append('\n');
            labels.setLength(sharedLength);
        }
        sumAndCount(buckets.sumNs(), count);
    }

    /** Ends a summary, after its {@code label("quantile", q).seconds(ns)} samples. */
    public void sumAndCount(long sumNs, long count) {
        series("_sum");
        appendSeconds(sumNs);
        series("_count").append(count).append('\n');
        labels.setLength(0);
    }

    /** Joins two pages of this writer. Samples of a family that is on both go under one header, as Prometheus needs. */
    public static String merge(String first, String second) {
        Map<String, String> families = new LinkedHashMap<>();
        for (String block : (first + second).split("(?md)^(?=# HELP )", -1)) {
            if (!block.isEmpty()) {
                String name = block.split(" ", 4)[2];
                families.merge(name, block, (earlier, later) -> earlier + later.split("\n", 3)[2]);
            }
        }
        return String.join("", families.values());
    }

    private StringBuilder series(String suffix) {
        out.append(family).append(suffix);
        if (!labels.isEmpty()) {
            out.append('{').append(labels, 0, labels.length() - 1).append('}');
        }
        return out.append(' ');
    }

    private void appendSeconds(long ns) {
        out.append(ns < 0 ? "-" : "").append(Math.abs(ns / NS_PER_SECOND)).append('.');
        for (long unit = NS_PER_SECOND / 10; unit > 0; unit /= 10) {
            out.append(Math.abs(ns / unit % 10));
        }
        out.append('\n');
    }
}
