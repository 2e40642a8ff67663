package io.stele.perf.answer;

import io.stele.perf.load.FleetResult;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Summary;
import io.stele.perf.report.Verdict;
import io.stele.perf.workload.Threshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Decides from a run's result and its thresholds whether the cluster sustains the load. */
public final class VerdictRule {
    private static final String CLOSED_LOOP =
            "a closed loop sends nothing while it waits, so its percentiles hide how many requests a stall would"
                    + " have delayed; set a rate to count them";

    private VerdictRule() {}

    /** Failed requests fail a run even if it is invalid. Otherwise an invalid run neither passes nor fails. */
    public static Verdict of(PhaseResult result, List<Threshold> thresholds) {
        Verdict verdict = withConflicts(ofOperations(result, thresholds), result.counts());
        return result.fleet() == null ? verdict : withFleet(verdict, result.fleet());
    }

    /** Repeats that outnumber the operations are most of the load, so they come first among the causes. */
    private static Verdict withConflicts(Verdict verdict, PhaseResult.Counts counts) {
        if (counts.conflicts() <= counts.operations()) {
            return verdict;
        }
        String conflicts = "the run's own updates had " + Figures.count(counts.conflicts()) + " conflicts";
        List<String> notes = new ArrayList<>(verdict.notes());
        notes.add(0, conflicts + ", and their repeats were most of its load: use more keys, or fewer clients");
        String cause = verdict.status() == Verdict.Status.PASS ? "" : conflicts + ", and then ";
        return new Verdict(verdict.status(), cause + verdict.headline(), verdict.checks(), notes);
    }

    /** No threshold excuses a lost lease. At a limit of the generator's host, no failure is the server's. */
    private static Verdict withFleet(Verdict verdict, FleetResult fleet) {
        List<Verdict.Check> checks = new ArrayList<>(List.of(
                new Verdict.Check(
                        "all clients join",
                        Figures.count(fleet.joined()) + " of " + Figures.count(fleet.clients()),
                        fleet.joined() == fleet.clients()),
                new Verdict.Check(
                        "no lease is lost", Figures.count(fleet.lostLeases()) + " lost", fleet.lostLeases() == 0),
                new Verdict.Check(
                        "all clients are connected at the end",
                        Figures.count(fleet.away()) + " are not",
                        fleet.away() == 0)));
        String missed = checks.stream()
                .filter(check -> !check.holds())
                .map(check -> "'" + check.condition() + "' (" + check.measured() + ")")
                .collect(Collectors.joining(", "));
        if (fleet.joined() == fleet.clients()) {
            checks.addAll(verdict.checks());
        }
        if (fleet.limit() != null) {
            return new Verdict(Verdict.Status.INVALID, fleet.limit(), List.of(), List.of());
        }
        return missed.isEmpty()
                ? new Verdict(verdict.status(), verdict.headline(), checks, verdict.notes())
                : new Verdict(Verdict.Status.FAIL, "the fleet missed " + missed, checks, verdict.notes());
    }

    private static Verdict ofOperations(PhaseResult result, List<Threshold> thresholds) {
        List<Verdict.Check> checks = new ArrayList<>();
        thresholds.stream()
                .filter(each -> each.kind() == Threshold.Kind.ERRORS)
                .forEach(each -> checks.add(each.check(result)));
        if (checks.isEmpty()) {
            checks.add(new Verdict.Check(
                    "no request fails",
                    Figures.count(result.errorCount()) + " failed or got no reply",
                    result.errorCount() == 0));
        }
        boolean hasFailed = result.errorCount() > 0 && !checks.stream().allMatch(Verdict.Check::holds);
        String achieved = Figures.count(result.throughput()) + "/s";
        String unsent = result.counts().unsent() == 0
                ? ""
                : ", and " + Figures.count(result.counts().unsent()) + " were never sent";
        if (result.offered() > 0 && result.all().getTotalCount() > 0) {
            checks.add(new Verdict.Check(
                    "keeps up with " + Figures.count(result.offered()) + "/s", achieved + unsent, !result.isBehind()));
        }
        thresholds.stream()
                .filter(each -> each.kind() != Threshold.Kind.ERRORS)
                .forEach(each -> checks.add(each.check(result)));
        List<String> notes = new ArrayList<>(Summary.invalid(result));
        if (result.offered() == 0) {
            notes.add(CLOSED_LOOP);
        }
        if (result.errorCount() + result.counts().unsent() > 0) {
            notes.add("the percentiles count each failed, unanswered or unsent request as at least "
                    + Figures.time(Phase.TIMEOUT_NS));
        }
        if (hasFailed) {
            return new Verdict(
                    Verdict.Status.FAIL,
                    Figures.count(result.errorCount()) + " requests failed or got no reply",
                    checks,
                    notes);
        }
        if (!Summary.invalid(result).isEmpty()) {
            return new Verdict(Verdict.Status.INVALID, notes.remove(0), checks, notes);
        }
        if (result.isBehind()) {
            return new Verdict(
                    Verdict.Status.FAIL,
                    "the server fell behind the rate, and carried " + achieved + unsent,
                    checks,
                    notes);
        }
        String missed = checks.stream()
                .filter(check -> check.status() == Verdict.Status.FAIL)
                .map(Verdict.Check::condition)
                .collect(Collectors.joining(", "));
        if (missed.isEmpty()
                && (result.counts().operations() == 0 || checks.stream().anyMatch(Verdict.Check::undecided))) {
            return new Verdict(Verdict.Status.INVALID, "an operation has no samples: run for longer", checks, notes);
        }
        return missed.isEmpty()
                ? new Verdict(
                        Verdict.Status.PASS,
                        "the cluster carried " + achieved + " with a p99 of "
                                + Figures.time(result.all().getValueAtPercentile(99)),
                        checks,
                        notes)
                : new Verdict(Verdict.Status.FAIL, "the cluster missed " + missed, checks, notes);
    }

    /** The figures and the verdict, without a description of the run. */
    static Summary summary(PhaseResult result, List<Threshold> thresholds) {
        var subject = new Summary.Subject("", "", List.of(), "", Map.of());
        return Summary.of(subject, Map.of(), result, of(result, thresholds), List.of());
    }
}
