package io.stele.perf.answer;

import io.stele.perf.load.PhaseResult;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Summary;
import io.stele.perf.report.Verdict;
import io.stele.perf.report.Verdict.Check;
import io.stele.perf.report.Verdict.Difference;
import io.stele.perf.report.Verdict.Status;
import io.stele.perf.workload.Threshold;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides whether the candidate is worse than the baseline. A figure has regressed if its whole confidence interval
 * is worse than the tolerance. It passes if the measured loss is within the tolerance and the interval rules out a
 * large one. Otherwise the data cannot decide. Of a figure that has no interval, the measured change decides. A figure
 * is better if its whole interval is better than the tolerance.
 */
public final class Regression {
    public static final int SAMPLES_MIN = 3;
    public static final int TOLERANCE_PERCENT_DEFAULT = 10;

    /** A loss is large if it is so many times the tolerance. */
    private static final int LARGE_LOSS = 3;

    /** One operation's percentile is compared if so many samples lie beyond it. */
    private static final int SAMPLES_BEYOND_MIN = 10;

    /** A wait is a stall if it is so long, and so many times the baseline's longest. */
    private static final double STALL_NS = 1e9;

    private static final int STALL_RATIO = 10;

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
            "leases",
            "relist",
            "fleet",
            "timeout");

    private record Side(List<Summary> runs, Map<String, Double> whole, List<Map<String, Double>> parts) {
        Side(List<Summary> runs, Stream<Map<String, Double>> parts) {
            this(runs, Summary.figures(runs), parts.toList());
        }

        /** Times vary by factors. A rate can be 0, which has no logarithm. */
        double[] deviations(String figure) {
            return parts.stream()
                    .mapToDouble(part -> part.getOrDefault(figure, Double.NaN) / whole.get(figure))
                    .map(ratio -> figure.equals(Summary.RATE) ? ratio - 1 : Math.log(ratio))
                    .toArray();
        }

        long lost() {
            return runs.stream()
                    .mapToLong(run -> run.errorCount()
                            + run.unsent()
                            + (run.fleet() == null ? 0 : run.fleet().failures()))
                    .sum();
        }

        Stream<Check> checks(Status status) {
            return runs.stream()
                    .filter(run -> run.verdict() != null)
                    .flatMap(run -> run.verdict().checks().stream())
                    .filter(check -> check.status() == status);
        }
    }

    private final double tolerance;
    private final String baselineName;
    private final String candidateName;

    public Regression(double tolerancePercent, String baselineName, String candidateName) {
        tolerance = tolerancePercent;
        this.baselineName = baselineName;
        this.candidateName = candidateName;
    }

    /** Rounds in which two clusters took turns. The verdict must be the same with and without the invalid ones. */
    public Verdict ofRounds(List<PhaseResult> baseline, List<PhaseResult> candidate, List<Threshold> thresholds) {
        List<PhaseResult> before = new ArrayList<>();
        List<PhaseResult> after = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (PhaseResult round :
                Stream.concat(baseline.stream(), candidate.stream()).toList()) {
            if (round.isStopped()) {
                return invalid(round.invalid().get(0), notes);
            }
        }
        for (int i = 0; i < baseline.size(); i++) {
            List<String> invalid = new ArrayList<>(Summary.invalid(baseline.get(i)));
            invalid.addAll(Summary.invalid(candidate.get(i)));
            if (invalid.isEmpty()) {
                before.add(baseline.get(i));
                after.add(candidate.get(i));
            } else {
                notes.add("round " + (i + 1) + " is invalid: " + invalid.get(0));
            }
        }
        Verdict all = decide(rounds(baseline, thresholds), rounds(candidate, thresholds), true, notes);
        boolean stands = notes.isEmpty()
                || candidate.stream().anyMatch(round -> round.errorCount() > 0)
                || (!before.isEmpty()
                        && all.status()
                                == decide(rounds(before, thresholds), rounds(after, thresholds), true, notes)
                                        .status());
        return stands ? all : invalid("the answer depends on invalid rounds", notes);
    }

    private static Side rounds(List<PhaseResult> rounds, List<Threshold> thresholds) {
        Function<PhaseResult, List<Summary>> summary = result -> List.of(VerdictRule.summary(result, thresholds));
        return new Side(
                summary.apply(rounds.stream().reduce(PhaseResult::then).orElseThrow()),
                rounds.stream().map(summary).map(Summary::figures));
    }

    /** Saved runs. With enough on both sides each is one part. */
    public Verdict ofRuns(List<Sections> before, List<Sections> after) {
        List<Summary> baseline = before.stream().map(Sections::run).toList();
        List<Summary> candidate = after.stream().map(Sections::run).toList();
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
        Function<Sections, Stream<Map<String, Double>>> parts =
                each -> isByRun ? Stream.of(Summary.figures(List.of(each.run()))) : each.parts().stream();
        return decide(
                new Side(baseline, before.stream().flatMap(parts)),
                new Side(candidate, after.stream().flatMap(parts)),
                baseline.equals(candidate), // a report shares all its noise with itself
                isByRun
                        ? List.of()
                        : List.of("the noise is that within the runs; three on each side also show that between runs"));
    }

    private Verdict decide(Side before, Side after, boolean isPaired, List<String> notes) {
        String lost = " failed or were never sent";
        if (before.lost() > 0) {
            return invalid(Figures.count(before.lost()) + " requests to " + baselineName + lost, notes);
        }
        if (after.lost() > 0) {
            String headline = Figures.count(after.lost()) + " requests to " + candidateName + lost;
            return new Verdict(Status.FAIL, headline, List.of(), notes);
        }
        if (Math.min(before.parts.size(), after.parts.size()) < SAMPLES_MIN) {
            return invalid("the noise needs at least " + SAMPLES_MIN + " valid rounds or seconds", notes);
        }
        Map<String, Check> checks = new LinkedHashMap<>();
        List<String> allNotes = new ArrayList<>(notes);
        List<String> doubled = new ArrayList<>();
        Set<String> judged = judged(before.runs.get(0));
        before.whole.forEach((name, was) -> {
            if (!after.whole.containsKey(name)) {
                if (judged.contains(name)) {
                    checks.put(name, Check.undecided(name, candidateName + " has no samples"));
                }
                return;
            }
            double now = after.whole.get(name);
            String label = name + " " + Figures.change(now / was);
            String both = Summary.show(name, was) + " to " + Summary.show(name, now);
            if (judged.contains(name)) {
                double[] a = before.deviations(name);
                double[] b = after.deviations(name);
                Check check =
                        judge(name, both, isPaired ? Change.ofPairs(now / was, a, b) : Change.of(now / was, a, b));
                if (check.undecided()
                        && name.equals("p50")
                        && before.runs.get(0).lanes().keySet().stream()
                                .allMatch(lane -> judged.contains(lane + " p50"))) {
                    allNotes.add("the p50 of a mix can jump between its operations, so their own p50s decide");
                } else {
                    checks.put(label, check);
                }
            } else if (name.endsWith("max") && now >= STALL_NS && now > STALL_RATIO * was) {
                // A closed loop, or a long run, keeps a stall out of the p99.
                checks.put(label, new Check(name + " shows no new stall", both, false));
            } else if (now > 2 * was) {
                doubled.add(label);
            }
        });
        if (!doubled.isEmpty()) {
            allNotes.add(
                    "these figures rose, but count only where they have a threshold: " + String.join(", ", doubled));
        }
        after.checks(Status.FAIL).forEach(missed -> {
            if (before.checks(Status.PASS)
                            .filter(met -> met.condition().equals(missed.condition()))
                            .count()
                    >= before.runs.size()) {
                checks.put("only " + baselineName + " meets " + missed.condition(), missed);
            } else {
                allNotes.add(candidateName + " missed " + missed.condition() + ": " + missed.measured());
            }
        });
        return conclude(checks, allNotes);
    }

    private static Set<String> judged(Summary run) {
        Set<String> names = new HashSet<>(List.of(Summary.RATE, "p50", "p99"));
        run.byOperation()
                .forEach((lane, times) -> IntStream.of(50, 99)
                        .filter(percentile -> times.count() * (100 - percentile) / 100 >= SAMPLES_BEYOND_MIN)
                        .forEach(percentile -> names.add(lane + " p" + percentile)));
        return names;
    }

    private Check judge(String name, String both, Change change) {
        boolean isRate = name.equals(Summary.RATE);
        double loss = 100 * (isRate ? 1 - change.ratio() : change.ratio() - 1);
        double least = 100 * (isRate ? 1 - change.high() : change.low() - 1);
        double most = 100 * (isRate ? 1 - change.low() : change.high() - 1);
        boolean isWorse = (Double.isNaN(least) ? loss : least) > tolerance;
        boolean isBetter = (Double.isNaN(most) ? loss : most) < -tolerance;
        double large = LARGE_LOSS * Math.max(tolerance, TOLERANCE_PERCENT_DEFAULT);
        boolean mayBeLarge = loss <= tolerance && most >= large;
        boolean isUndecided = mayBeLarge || (!isWorse && loss > tolerance);
        String condition = mayBeLarge
                ? name + " cannot be " + Figures.count(large) + " % worse"
                : name + " measures at most " + Figures.count(tolerance) + " % worse";
        Difference difference = new Difference(name, change.ratio(), change.low(), change.high(), isBetter);
        return new Check(
                condition, both + ", " + difference.text(), !isWorse && !isUndecided, isUndecided, null, difference);
    }

    private static Verdict conclude(Map<String, Check> byLabel, List<String> notes) {
        List<Check> checks = List.copyOf(byLabel.values());
        Map<Status, String> labels = byLabel.keySet().stream()
                .collect(Collectors.groupingBy(label -> byLabel.get(label).status(), Collectors.joining(", ")));
        if (labels.containsKey(Status.FAIL)) {
            return new Verdict(Status.FAIL, "regression: " + labels.get(Status.FAIL), checks, notes);
        }
        return labels.containsKey(Status.INVALID)
                ? new Verdict(
                        Status.INVALID,
                        "the data cannot decide on " + labels.get(Status.INVALID)
                                + ": measure for longer, or more often",
                        checks,
                        notes)
                : new Verdict(Status.PASS, "no regression in these figures", checks, notes);
    }

    private static Verdict invalid(String reason, List<String> notes) {
        return new Verdict(Status.INVALID, reason, List.of(), notes);
    }
}
