package io.stele.perf.answer;

import io.stele.perf.load.Histograms;
import io.stele.perf.load.Sample;
import io.stele.perf.report.IntervalLog;
import io.stele.perf.report.Latency;
import io.stele.perf.report.Summary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/** A run, and the figures of each of its consecutive parts, under the names of {@link Summary#figures}. */
public record Sections(Summary run, List<Map<String, Double>> parts) {
    /** The seconds of one run are not independent, so a longer run gets longer parts and not more. */
    private static final int PARTS_MAX = 10;

    /** Without histograms, a part's percentile is the mean of its seconds', and single operations have none. */
    static Sections of(Summary run) {
        List<Sample> seconds = run.timeline();
        int count = Math.min(PARTS_MAX, seconds.size());
        List<Map<String, Double>> parts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            List<Sample> part = seconds.subList(i * seconds.size() / count, (i + 1) * seconds.size() / count);
            List<Sample> answered =
                    part.stream().filter(each -> each.p50Ns() > 0).toList();
            parts.add(new HashMap<>(Map.of(
                    Summary.RATE,
                    mean(part, Sample::throughput),
                    "p50",
                    mean(answered, Sample::p50Ns),
                    "p99",
                    mean(answered, Sample::p99Ns))));
        }
        return new Sections(run, parts);
    }

    /** Reads a report, with its histograms if it is a directory that has them. */
    public static Sections read(Path report) throws IOException {
        Sections sections = of(Summary.read(report));
        if (Files.exists(report.resolve(IntervalLog.FILE)) && !sections.parts.isEmpty()) {
            sections.readHistograms(report);
        }
        return sections;
    }

    private void readHistograms(Path report) throws IOException {
        Map<String, Integer> seconds = new HashMap<>();
        Map<Integer, Map<String, Histogram>> sums = new HashMap<>();
        IntervalLog.read(report, interval -> {
            if (interval.getTag() == null
                    || run.lanes().containsKey(interval.getTag())
                    || run.beside().containsKey(interval.getTag())) {
                String prefix = interval.getTag() == null ? "" : interval.getTag() + " ";
                int part = (seconds.merge(prefix, 1, Integer::sum) - 1)
                        * parts.size()
                        / run.timeline().size();
                sums.computeIfAbsent(Math.min(part, parts.size() - 1), none -> new HashMap<>())
                        .computeIfAbsent(prefix, none -> Histograms.empty())
                        .add(interval);
            }
        });
        sums.forEach((part, lanes) -> lanes.forEach(
                (prefix, times) -> parts.get(part).putAll(Latency.of(times).figures(prefix))));
    }

    private static double mean(List<Sample> samples, ToDoubleFunction<Sample> figure) {
        return samples.stream().mapToDouble(figure).average().orElse(Double.NaN);
    }
}
