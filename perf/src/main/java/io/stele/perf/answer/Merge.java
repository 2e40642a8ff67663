package io.stele.perf.answer;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Sample;
import io.stele.perf.report.IntervalLog;
import io.stele.perf.report.Summary;
import io.stele.perf.workload.Threshold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.PackedHistogram;

/** Adds up the reports of generators that ran at the same time. Percentiles come from the sum of their histograms. */
public final class Merge {
    /** Each generator must have run for this share of the time from the first start to the last end. */
    private static final double OVERLAP_MIN = 0.9;

    private final List<Summary> parts = new ArrayList<>();
    private final List<PhaseResult> results = new ArrayList<>();
    private final List<Path> directories;

    public Merge(List<Path> reports) throws IOException {
        directories = reports.stream()
                .map(path -> Files.isRegularFile(path) ? path.toAbsolutePath().getParent() : path)
                .toList();
        for (Path directory : directories) {
            Summary part = Summary.read(directory);
            if (parts.contains(part)) {
                throw new BenchException(directory + " holds the same run as another of the reports");
            }
            parts.add(part);
            results.add(result(directory, part));
        }
    }

    private static PhaseResult result(Path directory, Summary part) throws IOException {
        Map<String, Histogram> sums = new HashMap<>();
        IntervalLog.read(
                directory,
                interval -> sums.computeIfAbsent(tag(interval), tag -> Histograms.empty())
                        .add(interval));
        Histogram all = sums.get("");
        if (part.verdict() == null
                || all == null
                || all.getTotalCount() != part.latency().count()) {
            throw new BenchException("the latency.hlog in " + directory + " is incomplete, or from an earlier release");
        }
        Map<String, Histogram> lanes = new LinkedHashMap<>();
        part.lanes().keySet().forEach(lane -> lanes.put(lane, sums.getOrDefault(lane, all)));
        Map<String, Histogram> beside = new LinkedHashMap<>();
        part.beside().keySet().forEach(lane -> beside.put(lane, sums.getOrDefault(lane, Histograms.empty())));
        return new PhaseResult(
                all.getStartTimeStamp(),
                part.seconds(),
                Long.parseLong(part.options().get("rate")),
                lanes,
                sums.getOrDefault(Phase.SERVICE_LANE, all),
                beside,
                part.timeline(),
                part.errors(),
                new PhaseResult.Counts(
                        part.operations(), part.keys(), part.bytes(), part.empty(), part.unsent(), part.conflicts()),
                part.invalid().stream().map(reason -> directory + ": " + reason).toList(),
                part.fleet(),
                part.overload(),
                null);
    }

    private static String tag(Histogram interval) {
        return Objects.requireNonNullElse(interval.getTag(), "");
    }

    private long startMs() {
        return results.stream().mapToLong(PhaseResult::startedAtMs).min().orElseThrow();
    }

    /** The thresholds of all parts apply to the sum. With a directory, this also writes the sum's log there. */
    public Summary summary(Path report) throws IOException {
        double seconds = results.stream()
                .mapToDouble(each -> (each.startedAtMs() - startMs()) / 1e3 + each.seconds())
                .max()
                .orElseThrow();
        boolean isOpen = results.stream().allMatch(each -> each.offered() > 0);
        long offered = isOpen ? results.stream().mapToLong(PhaseResult::offered).sum() : 0;
        List<Sample> timeline = timeline(report);
        PhaseResult sum = results.stream()
                .reduce((a, b) -> a.plus(b, seconds, offered, timeline))
                .orElseThrow();
        Summary first = parts.get(0);
        if (results.stream().anyMatch(each -> each.seconds() < OVERLAP_MIN * seconds)) {
            sum = sum.withInvalid(
                    List.of("the generators did not run at the same time: give all the same --start-at and duration"));
        }
        if (parts.stream().anyMatch(part -> !part.members().equals(first.members()))) {
            sum = sum.withInvalid(List.of("the generators measured different clusters"));
        }
        List<String> lanes = Stream.concat(sum.lanes().keySet().stream(), sum.beside().keySet().stream())
                .toList();
        List<String> thresholds = parts.stream()
                .flatMap(part -> Stream.of(part.options().get("thresholds").split("; ")))
                .filter(text -> !text.isEmpty())
                .distinct()
                .toList();
        Map<String, String> options = new LinkedHashMap<>(first.options());
        options.replaceAll((name, value) -> distinct(part -> part.options().getOrDefault(name, "")));
        options.put("rate", String.valueOf(offered));
        options.put("thresholds", String.join("; ", thresholds));
        var subject = new Summary.Subject(
                distinct(Summary::scenario),
                first.server(),
                first.members(),
                parts.size() + " generators, each with " + distinct(Summary::load),
                options);
        return Summary.of(
                subject,
                first.machine(),
                sum,
                VerdictRule.of(
                        sum,
                        thresholds.stream()
                                .map(text -> Threshold.parse(text, lanes))
                                .toList()),
                first.stages());
    }

    private String distinct(Function<Summary, String> text) {
        return parts.stream().map(text).distinct().collect(Collectors.joining(" or "));
    }

    private List<Sample> timeline(Path report) throws IOException {
        Map<Long, Map<String, Histogram>> bySecond = new TreeMap<>();
        Map<Long, Double> rates = new TreeMap<>();
        Map<Long, Long> errors = new HashMap<>();
        long startMs = startMs();
        for (int i = 0; i < results.size(); i++) {
            // Packed, because the seconds of a long run would not fit in memory otherwise.
            IntervalLog.read(
                    directories.get(i),
                    interval -> bySecond.computeIfAbsent(
                                    Math.round((interval.getStartTimeStamp() - startMs) / 1e3), none -> new TreeMap<>())
                            .computeIfAbsent(
                                    tag(interval),
                                    none -> new PackedHistogram(interval.getNumberOfSignificantValueDigits()))
                            .add(interval));
            double offset = (results.get(i).startedAtMs() - startMs) / 1e3;
            long second = Math.round(offset);
            for (Sample sample : results.get(i).timeline()) {
                rates.merge(second, sample.throughput(), Double::sum);
                errors.merge(second, sample.errors(), Long::sum);
                second = Math.round(offset + sample.atSeconds());
            }
        }
        if (report != null) {
            try (IntervalLog log = new IntervalLog(report, parts.size() + " generators", startMs)) {
                bySecond.values().forEach(second -> second.forEach(log::write));
            }
        }
        return rates.keySet().stream()
                .filter(second -> bySecond.getOrDefault(second, Map.of()).containsKey(""))
                .map(second -> Sample.of(
                        second + 1.0, rates.get(second), bySecond.get(second).get(""), errors.get(second)))
                .toList();
    }
}
