package io.stele.perf.report;

import io.stele.perf.load.ScrapedMetrics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the members' own metrics say about one stage during a run. That includes the requests of other clients.
 *
 * @param p99Ns the upper bound of the bucket that holds the 99th percentile; 0 if it lies beyond the last
 */
public record Stage(String name, long count, double meanNs, double p99Ns) {
    static final List<String> COLUMNS = List.of("stage", "count", "mean", "p99 at most");

    private static final Map<String, String> NAMES = Map.of(
            "stele_request_stage_duration",
            "request: ",
            "etcd_disk_wal_fsync_duration",
            "WAL fsync",
            "etcd_disk_backend_commit_duration",
            "backend commit",
            "etcd_network_peer_round_trip_time",
            "peer round trip");
    private static final Pattern SERIES = Pattern.compile("(\\w+)_seconds_(sum|count|bucket)(.*)");

    /** The sums over the members that have answered both times, and have not restarted in between. */
    public static List<Stage> between(Map<String, ScrapedMetrics> before, Map<String, ScrapedMetrics> after) {
        Map<String, Sums> stages = new LinkedHashMap<>();
        after.forEach((endpoint, page) -> {
            ScrapedMetrics earlier = before.get(endpoint);
            String started = "process_start_time_seconds";
            if (earlier != null && Math.abs(earlier.value(started) - page.value(started)) < 1) {
                page.values().forEach((name, value) -> add(stages, name, value - earlier.value(name)));
            }
        });
        return stages.entrySet().stream()
                .filter(each -> each.getValue().count > 0)
                .map(each -> each.getValue().stage(each.getKey()))
                .toList();
    }

    private static void add(Map<String, Sums> stages, String name, double growth) {
        Matcher series = SERIES.matcher(name);
        if (series.matches() && NAMES.containsKey(series.group(1))) {
            Sums sums = stages.computeIfAbsent(NAMES.get(series.group(1)) + label(name, "stage"), none -> new Sums());
            switch (series.group(2)) {
                case "sum" -> sums.seconds += growth;
                case "count" -> sums.count += (long) growth;
                default ->
                    sums.buckets.merge(
                            Double.valueOf(label(name, "le").replace("Inf", "Infinity")), growth, Double::sum);
            }
        }
    }

    private static String label(String series, String name) {
        Matcher label = Pattern.compile("[{,]" + name + "=\"([^\"]*)").matcher(series);
        return label.find() ? label.group(1) : "";
    }

    List<String> row() {
        return List.of(name, Figures.count(count), Figures.time(meanNs), p99Ns == 0 ? "–" : Figures.time(p99Ns));
    }

    private static final class Sums {
        final Map<Double, Double> buckets = new TreeMap<>();
        double seconds;
        long count;

        Stage stage(String name) {
            double p99 = buckets.keySet().stream()
                    .filter(bound -> !bound.isInfinite() && buckets.get(bound) >= 0.99 * count)
                    .findFirst()
                    .orElse(0.0);
            return new Stage(name, count, seconds * 1e9 / count, p99 * 1e9);
        }
    }
}
