package io.stele.transport.metrics;

import java.util.Locale;

/** The type of a metric family. */
public enum MetricType {
    COUNTER,
    GAUGE,
    HISTOGRAM,
    SUMMARY;

    final String text = name().toLowerCase(Locale.ROOT);
}
