package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.answer.VerdictRule;
import io.stele.perf.load.DiskBaseline;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.option.InstantConverter;
import io.stele.perf.option.Usage;
import io.stele.perf.report.IntervalLog;
import io.stele.perf.report.Machine;
import io.stele.perf.report.RunPage;
import io.stele.perf.report.Stage;
import io.stele.perf.report.Summary;
import io.stele.perf.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Option;

/** One measurement of a prepared experiment, with its options and its report. */
final class SingleRun {
    private static final long DISK_BASELINE_NS = TimeUnit.SECONDS.toNanos(2);

    @Option(
            names = "--threshold",
            paramLabel = "BOUND",
            description = "Such as 'p99 < 20ms'; repeatable. Replaces a file's thresholds.")
    List<String> thresholds = List.of();

    @Option(
            names = "--start-at",
            paramLabel = "TIME",
            converter = InstantConverter.class,
            description = "Load and warm up, and then wait until 2030-01-31T12:00:00Z, or until so many Unix seconds.")
    Instant start;

    @Option(
            names = "--disk-dir",
            paramLabel = "DIR",
            description = "Also measure a bare write and fdatasync of one value there, right after the run.")
    Path diskDir;

    void check() {
        Usage.require(diskDir == null || Files.isDirectory(diskDir), "--disk-dir is not a directory: " + diskDir);
        Usage.require(start == null || start.isAfter(Instant.now()), "--start-at is in the past: " + start);
    }

    /** {@code report} may be null. */
    Summary measure(Experiment experiment, Path report, Map<String, String> moreOptions)
            throws IOException, InterruptedException {
        Workload workload = experiment.workload();
        Summary.Subject subject = experiment.subject(workload.pace().rate());
        subject.options().putAll(moreOptions);
        Supplier<List<Stage>> watched = experiment.watchStages();
        PhaseResult result;
        String comment = subject.scenario() + " " + subject.server() + ": " + subject.load();
        try (IntervalLog log = report == null
                ? null
                : new IntervalLog(
                        Files.createDirectories(report),
                        comment,
                        (start == null ? Instant.now() : start).toEpochMilli())) {
            result = experiment.measure(workload.pace().rate(), start, log == null ? PhaseListener.NONE : log);
        }
        List<Stage> stages = watched.get();
        Histogram disk = diskDir == null || result.isStopped()
                ? null
                : DiskBaseline.measure(diskDir, workload.data().valueSize(), DISK_BASELINE_NS);
        Summary summary = Summary.of(
                subject,
                Machine.describe(diskDir == null ? Path.of("") : diskDir),
                result,
                VerdictRule.of(result, workload.thresholds()),
                stages,
                disk);
        if (report != null) {
            RunPage.write(report, summary);
        }
        return summary;
    }
}
