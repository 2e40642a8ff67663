package io.stele.perf.load;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** A member's metrics, by their names with the labels as the Prometheus text format writes them. */
public record ScrapedMetrics(Map<String, Double> values) {
    private static final Pattern SAMPLE =
            Pattern.compile("(?m)^(\\w+(?:\\{.*})?) (\\d+(?:\\.\\d+)?(?:[eE][+-]?\\d+)?)$");

    public static ScrapedMetrics parse(String text) {
        Map<String, Double> values = new LinkedHashMap<>();
        SAMPLE.matcher(text).results().forEach(line -> values.put(line.group(1), Double.valueOf(line.group(2))));
        return new ScrapedMetrics(values);
    }

    /** 0 if it is absent. */
    public double value(String name) {
        return values.getOrDefault(name, 0.0);
    }
}
