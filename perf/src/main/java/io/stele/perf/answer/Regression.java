package io.stele.perf.answer;

import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Sample;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Latency;
import io.stele.perf.report.Summary;
import io.stele.perf.report.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.math3.distribution.TDistribution;
import org.apache.commons.math3.stat.StatUtils;

/**
 * Decides whether the candidate is worse than the baseline. A figure has regressed if it is worse by more than the
 * tolerance even at the favourable end of its confidence interval. The interval is Student's, over the logarithms of
 * the samples.
 */
public final class Regression {
    public static final int SAMPLES_MIN = 3;
    public static final int TOLERANCE_PERCENT_DEFAULT = 10;

    /** One-sided. Each figure then raises at most one false alarm in 100 without any tolerance. */
    private static final double CONFIDENCE = 0.99;

    /** The seconds of one run are not independent, so a longer run gets longer samples and not more. */
    private static final int BATCHES_MAX = 10;

    private static final List<String> LOAD_OPTIONS = List.of(
            "operations",
            "rate",
            "clients",
            "in-flight",
            "value-size",
            "value-size-max",
            "key-size",
            "key-space",
            "distribution",
            "serializable",
            "limit",
            "watchers",
            "leases");

    /** One side: its samples, each one's median by lane if that is known, and how many of its requests were lost. */
    private record Side(List<Sample> samples, List<Map<String, Long>> medians, long lost) {
        /** Leaves out a lane that some sample has not measured. */
        Map<String, double[]> logarithms() {
            Map<String, double[]> figures = new TreeMap<>();
            figures.put("rate", logarithms(samples, Sample::throughput));
            figures.put("p50", logarithms(samples, Sample::p50Ns));
            figures.put("p99", logarithms(samples, Sample::p99Ns));
            medians.stream()
                    .limit(1)
                    .flatMap(first -> first.keySet().stream())
                    .filter(lane -> medians.stream().allMatch(each -> each.getOrDefault(lane, 0L) > 0))
                    .forEach(lane -> figures.put(lane + " p50", logarithms(medians, each -> (double) each.get(lane))));
            return figures;
        }

        private static <T> double[] logarithms(List<T> all, ToDoubleFunction<T> figure) {
            return all.stream().mapToDouble(figure).map(Math::log).toArray();
        }
    }

    private final double tolerance;

    public Regression(double tolerancePercent) {
        tolerance = Math.log1p(tolerancePercent / 100);
    }

    /** Rounds in which two clusters took turns. A round that is invalid on either side is left out. */
    public Verdict ofRounds(List<PhaseResult> baseline, List<PhaseResult> candidate) {
        List<PhaseResult> before = new ArrayList<>();
        List<PhaseResult> after = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (int i = 0; i < Math.min(baseline.size(), candidate.size()); i++) {
            List<String> invalid =
                    baseline.get(i).withInvalid(candidate.get(i).invalid()).invalid();
            if (invalid.isEmpty()) {
                before.add(baseline.get(i));
                after.add(candidate.get(i));
            } else {
                notes.add("round " + (i + 1) + " is left out: " + invalid.get(0));
            }
        }
        Optional<String> stop = Stream.concat(baseline.stream(), candidate.stream())
                .filter(PhaseResult::isStopped)
                .map(result -> result.invalid().get(0))
                .findFirst();
        return stop.map(reason -> invalid(reason, notes))
                .orElseGet(() -> decide(rounds(before, baseline), rounds(after, candidate), true, notes));
    }

    private static Side rounds(List<PhaseResult> valid, List<PhaseResult> all) {
        return new Side(
                valid.stream()
                        .map(each -> Sample.of(0, each.throughput(), each.all(), 0))
                        .toList(),
                valid.stream()
                        .map(each -> medians(each.lanes(), each.beside(), times -> times.getValueAtPercentile(50)))
                        .toList(),
                all.stream().mapToLong(PhaseResult::errorCount).sum());
    }

    /** The percentiles of all operations hide a rare one, and include neither watch events nor keep-alives. */
    private static <T> Map<String, Long> medians(
            Map<String, T> lanes, Map<String, T> beside, ToLongFunction<T> median) {
        return Stream.concat(lanes.size() > 1 ? lanes.entrySet().stream() : Stream.empty(), beside.entrySet().stream())
                .collect(Collectors.toMap(Map.Entry::getKey, lane -> median.applyAsLong(lane.getValue())));
    }

    /** Saved runs. With enough on both sides each is a sample, and otherwise their parts are. */
    public Verdict ofRuns(List<Summary> baseline, List<Summary> candidate) {
        Map<String, String> wanted = baseline.get(0).options();
        for (Summary run : Stream.concat(baseline.stream(), candidate.stream()).toList()) {
            List<String> differing = LOAD_OPTIONS.stream()
                    .filter(name -> wanted.containsKey(name)
                            && !wanted.get(name).equals(run.options().getOrDefault(name, wanted.get(name))))
                    .toList();
            if (!differing.isEmpty()
                    || !run.lanes().keySet().equals(baseline.get(0).lanes().keySet())) {
                return invalid(
                        "the runs had different loads",
                        differing.stream()
                                .map(name -> name + ": " + wanted.get(name) + " and "
                                        + run.options().get(name))
                                .toList());
            }
            if (!run.invalid().isEmpty()) {
                return invalid("the run of " + run.startedAt() + " is invalid", run.invalid());
            }
        }
        boolean isByRun = Math.min(baseline.size(), candidate.size()) >= SAMPLES_MIN;
        List<String> notes = new ArrayList<>();
        candidate.stream()
                .filter(run -> run.verdict() != null && run.verdict().status() == Verdict.Status.FAIL)
                .forEach(run -> notes.add("the candidate's run of " + run.startedAt() + " failed: "
                        + run.verdict().headline()));
        if (!isByRun) {
            notes.add("the noise is that within the runs; three on each side also show that between runs,"
                    + " and compare each operation and the watch events");
        }
        return decide(side(baseline, isByRun), side(candidate, isByRun), false, notes);
    }

    private static Side side(List<Summary> runs, boolean isByRun) {
        List<Sample> samples = new ArrayList<>();
        for (Summary run : runs) {
            samples.addAll(
                    isByRun
                            ? List.of(new Sample(
                                    0,
                                    run.throughput(),
                                    run.latency().p50(),
                                    run.latency().p99(),
                                    0,
                                    0))
                            : batches(run.timeline()));
        }
        List<Map<String, Long>> medians = isByRun
                ? runs.stream()
                        .map(run -> medians(run.lanes(), run.beside(), Latency::p50))
                        .toList()
                : List.of();
        return new Side(
                samples, medians, runs.stream().mapToLong(Summary::errorCount).sum());
    }

    private static List<Sample> batches(List<Sample> seconds) {
        int count = Math.min(BATCHES_MAX, seconds.size());
        return IntStream.range(0, count)
                .mapToObj(i -> seconds.subList(i * seconds.size() / count, (i + 1) * seconds.size() / count))
                .map(batch -> new Sample(
                        0,
                        mean(batch, Sample::throughput),
                        (long) mean(batch, Sample::p50Ns),
                        (long) mean(batch, Sample::p99Ns),
                        0,
                        0))
                .toList();
    }

    private static double mean(List<Sample> samples, ToDoubleFunction<Sample> figure) {
        return samples.stream().mapToDouble(figure).average().orElseThrow();
    }

    private Verdict decide(Side before, Side after, boolean isPaired, List<String> notes) {
        if (before.lost > 0) {
            return invalid(Figures.count(before.lost) + " requests to the baseline failed", notes);
        }
        if (after.lost > 0 || (isSilent(after) && !isSilent(before))) {
            String what = after.lost > 0
                    ? Figures.count(after.lost) + " requests to the candidate failed"
                    : "the candidate stopped answering for a while";
            return new Verdict(Verdict.Status.FAIL, "regression: " + what, List.of(), notes);
        }
        if (isSilent(before)) {
            return invalid("the baseline answered nothing during a part of its run", notes);
        }
        if (Math.min(before.samples.size(), after.samples.size()) < SAMPLES_MIN) {
            return invalid("the noise needs at least " + SAMPLES_MIN + " valid rounds or seconds", notes);
        }
        Map<String, double[]> figures = before.logarithms();
        Map<String, double[]> later = after.logarithms();
        figures.keySet().retainAll(later.keySet());
        List<Verdict.Check> checks = new ArrayList<>();
        List<String> worse = new ArrayList<>();
        List<String> allNotes = new ArrayList<>(notes);
        figures.forEach((name, a) -> {
            double[] b = later.get(name);
            double change = StatUtils.mean(b) - StatUtils.mean(a);
            double margin = margin(a, b, isPaired);
            double loss = name.equals("rate") ? -change : change;
            boolean holds = loss - margin <= tolerance;
            checks.add(new Verdict.Check(
                    name + " has not regressed",
                    percent(change) + ", with the noise between " + percent(change - margin) + " and "
                            + percent(change + margin),
                    holds));
            if (!holds) {
                worse.add(name + " " + percent(change));
            } else if (loss > tolerance) {
                allNotes.add(name + " looks worse, but the noise can explain that: measure for longer");
            }
        });
        return worse.isEmpty()
                ? new Verdict(
                        Verdict.Status.PASS,
                        "no regression beyond the noise and the tolerance of " + Math.round(100 * Math.expm1(tolerance))
                                + " %",
                        checks,
                        allNotes)
                : new Verdict(Verdict.Status.FAIL, "regression: " + String.join(", ", worse), checks, allNotes);
    }

    private static boolean isSilent(Side side) {
        return side.samples.stream().anyMatch(sample -> sample.throughput() == 0 || sample.p50Ns() == 0);
    }

    /** Unpaired samples get the degrees of freedom of the smaller side, which is safe for any two variances. */
    private static double margin(double[] a, double[] b, boolean isPaired) {
        double variance = isPaired
                ? StatUtils.variance(IntStream.range(0, a.length)
                                .mapToDouble(i -> b[i] - a[i])
                                .toArray())
                        / a.length
                : StatUtils.variance(a) / a.length + StatUtils.variance(b) / b.length;
        return new TDistribution(Math.min(a.length, b.length) - 1).inverseCumulativeProbability(CONFIDENCE)
                * Math.sqrt(Math.max(0, variance));
    }

    private static String percent(double logRatio) {
        return String.format(Locale.ROOT, "%+d %%", Math.round(100 * Math.expm1(logRatio)));
    }

    private static Verdict invalid(String reason, List<String> notes) {
        return new Verdict(Verdict.Status.INVALID, reason, List.of(), notes);
    }
}
