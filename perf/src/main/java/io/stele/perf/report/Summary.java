package io.stele.perf.report;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.FleetResult;
import io.stele.perf.load.Overload;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.apache.commons.math3.stat.StatUtils;

/**
 * One run: {@code summary.json}. Everything that a page or a comparison shows comes from here.
 *
 * @param version    of this layout.
 * @param scenario the operation that was repeated.
 * @param server     the server's name and version.
 * @param load       the load in words.
 * @param startedAt  when the measurement began.
 * @param options    every option that shapes the load.
 * @param machine    what it ran on.
 * @param operations operations that succeeded.
 * @param seconds    for how long load was offered, or until the last reply if that came later.
 * @param throughput operations per second.
 * @param keys       keys that replies carried or that writes touched.
 * @param bytes      value bytes that travelled.
 * @param empty      replies without a key where one was expected.
 * @param unsent     operations of an open loop that were due but could not be sent.
 * @param errors     failures by reason.
 * @param latency    of all operations, also the failed and unsent; in an open loop counted from when each was due.
 * @param lanes      the same by kind of operation.
 * @param service    from send to reply: an open loop's only, else null.
 * @param timeline   the run by seconds.
 * @param verdict    null in the reports of releases up to 0.6.0, which also lack the rest.
 * @param invalid    the reasons why the figures do not describe the server.
 * @param members    of the cluster.
 * @param beside     latencies of watch events and keep-alives.
 * @param stages     the members' own times.
 * @param conflicts  guarded writes that met another revision, and were sent again.
 * @param fleet      null unless the workload has one.
 * @param overload   null unless the cluster did not keep up with an open loop.
 * @param stopped    whether the run ended before its time; false in the reports of releases up to 0.8.0.
 */
public record Summary(
        int version,
        String scenario,
        String server,
        String load,
        String startedAt,
        Map<String, String> options,
        Map<String, String> machine,
        long operations,
        double seconds,
        double throughput,
        long keys,
        long bytes,
        long empty,
        long unsent,
        Map<String, Long> errors,
        Latency latency,
        Map<String, Latency> lanes,
        Latency service,

        List<Sample> timeline,
        Verdict verdict,
        List<String> invalid,
        List<String> members,
        Map<String, Latency> beside,
        List<Stage> stages,
        long conflicts,
        FleetResult fleet,
        Overload overload,
        boolean stopped) {
    public static final String RATE = "rate";
    static final int VERSION = 1;

    public Summary {
        invalid = invalid(invalid == null ? List.of() : invalid, operations, empty);
        members = members == null ? List.of() : members;
        beside = beside == null ? Map.of() : beside;
        stages = stages == null ? List.of() : stages;
    }

    /** What a run was, before its result is known. */
    public record Subject(
            String scenario, String server, List<String> members, String load, Map<String, String> options) {}

    /** Combines a result with the description of its run. */
    public static Summary of(
            Subject subject, Map<String, String> machine, PhaseResult result, Verdict verdict, List<Stage> stages) {
        return new Summary(
                VERSION,
                subject.scenario(),
                subject.server(),
                subject.load(),
                Instant.ofEpochMilli(result.startedAtMs())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString(),
                subject.options(),
                machine,
                result.counts().operations(),
                result.seconds(),
                result.throughput(),
                result.counts().keys(),
                result.counts().bytes(),
                result.counts().empty(),
                result.counts().unsent(),
                new TreeMap<>(result.errors()),
                Latency.of(result.all()),
                latencies(result.lanes()),
                result.offered() == 0 ? null : Latency.of(result.service()),
                result.timeline(),
                verdict,
                result.invalid(),
                subject.members(),
                latencies(result.beside()),
                stages,
                result.counts().conflicts(),
                result.fleet(),
                result.overload(),
                result.isStopped());
    }

    private static Map<String, Latency> latencies(Map<String, Histogram> histograms) {
        Map<String, Latency> lanes = new LinkedHashMap<>();
        histograms.forEach((lane, histogram) -> lanes.put(lane, Latency.of(histogram)));
        return lanes;
    }

    /** The reasons why the figures do not describe the server. */
    public static List<String> invalid(PhaseResult result) {
        return invalid(
                result.invalid(), result.counts().operations(), result.counts().empty());
    }

    private static List<String> invalid(List<String> known, long operations, long empty) {
        return known.isEmpty() && empty > operations / 2
                ? List.of(Figures.count(empty) + " of " + Figures.count(operations)
                        + " operations did nothing: a key was missing, a guard failed or a lock was taken")
                : known;
    }

    /** The latencies other than {@link #latency}: of each of several operations, and of what ran beside them. */
    public Map<String, Latency> byOperation() {
        Map<String, Latency> all = new LinkedHashMap<>(lanes.size() > 1 ? lanes : Map.of());
        all.putAll(beside);
        return all;
    }

    /** Such as "rate", "p50" and "put p99". Several runs give their geometric mean, and the highest maximum. */
    public static Map<String, Double> figures(List<Summary> runs) {
        Map<String, DoubleStream.Builder> values = new LinkedHashMap<>();
        BiConsumer<String, Double> add = (name, value) ->
                values.computeIfAbsent(name, none -> DoubleStream.builder()).add(value);
        for (Summary run : runs) {
            add.accept(RATE, run.throughput);
            run.latency.figures("").forEach(add);
            run.byOperation().forEach((lane, times) -> times.figures(lane + " ").forEach(add));
        }
        Map<String, Double> figures = new LinkedHashMap<>();
        values.forEach((name, each) -> {
            double[] all = each.build().toArray();
            figures.put(
                    name, all.length == 1 || name.endsWith("max") ? StatUtils.max(all) : StatUtils.geometricMean(all));
        });
        return figures;
    }

    /** One of the {@link #figures}, with its unit. */
    public static String show(String figure, double value) {
        return figure.equals(RATE) ? Figures.count(value) + "/s" : Figures.time(value);
    }

    public long errorCount() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }

    /** How a column or a curve of this run is called. */
    public String title() {
        return scenario + " " + server;
    }

    public void write(Path directory) throws IOException {
        ReportJson.write(directory.resolve("summary.json"), this);
    }

    /** Reads {@code summary.json}, given it or its directory. */
    public static Summary read(Path path) {
        Path file = Files.isDirectory(path) ? path.resolve("summary.json") : path;
        if (!Files.isRegularFile(file)) {
            throw new BenchException("no report in " + path + ": " + file + " does not exist");
        }
        return ReportJson.read(
                file,
                Summary.class,
                run -> run.version == VERSION
                        && Stream.of(run.latency, run.lanes, run.timeline, run.options, run.errors)
                                .allMatch(Objects::nonNull));
    }
}
