package io.stele.perf.report;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.Sample;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The latency of each interval of a run: another tool's {@code timeline.json}, or that part of a {@link Summary}. */
public record Timeline(List<Sample> timeline) {
    public static Timeline read(Path directory) {
        Path file = directory.resolve("timeline.json");
        if (Files.exists(file)) {
            return ReportJson.read(file, Timeline.class, Timeline::isComplete);
        }
        Summary run = Summary.read(directory);
        if (!run.invalid().isEmpty()) {
            throw new BenchException(directory + " is an invalid run: " + String.join("; ", run.invalid()));
        }
        return new Timeline(run.timeline());
    }

    /** An image with the p99 and p50 of each store against time. */
    public static String svg(Map<String, Timeline> stores) {
        Chart chart = new Chart("seconds", Chart.Scale.LINEAR, Chart.Scale.LATENCY);
        stores.forEach((name, run) -> {
            if (run.timeline.stream().noneMatch(sample -> sample.p50Ns() > 0 && sample.p99Ns() > 0)) {
                throw new BenchException(name + " has no interval with a p50 and a p99");
            }
            int color = chart.lines().size() / 2;
            chart.line(name + " p99", color, false, run.timeline, Sample::atSeconds, Sample::p99Ns);
            chart.line(name + " p50", color, true, run.timeline, Sample::atSeconds, Sample::p50Ns);
        });
        return chart.svg();
    }

    private boolean isComplete() {
        return timeline != null
                && timeline.stream()
                        .allMatch(each -> each != null && each.atSeconds() > 0 && Double.isFinite(each.atSeconds()));
    }
}
