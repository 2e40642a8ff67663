package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.option.Usage;
import io.stele.perf.report.IntervalLog;
import io.stele.perf.report.RunPage;
import io.stele.perf.report.Summary;
import io.stele.perf.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** One measurement of a prepared experiment, with its options and its report. */
final class SingleRun {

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

    void check() {

        Usage.require(start == null || start.isAfter(Instant.now()), "--start-at is in the past: " + start);
    }

    /** {@code report} may be null. */
    Summary measure(Experiment experiment, Path report, Map<String, String> moreOptions)
            throws IOException, InterruptedException {
        Workload workload = experiment.workload();
        Summary.Subject subject = experiment.subject(workload.pace().rate());
        Function<PhaseResult, Summary> reporter = experiment.beginReport();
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
        Summary summary = reporter.apply(result);
        summary.options().putAll(moreOptions);
        if (report != null) {
            RunPage.write(report, summary);
        }
        return summary;
    }

    /** A time with its zone, as in RFC 3339, or Unix seconds. */
    static final class InstantConverter implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            try {
                return text.matches("\\d{1,11}")
                        ? Instant.ofEpochSecond(Long.parseLong(text))
                        : OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
            } catch (DateTimeParseException e) {
                throw new TypeConversionException(
                        "'" + text + "' is neither a time such as 2030-01-31T12:00:00Z nor Unix seconds");
            }
        }
    }
}
