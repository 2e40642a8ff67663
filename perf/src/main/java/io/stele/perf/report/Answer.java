package io.stele.perf.report;

import io.stele.perf.report.Verdict.Check;
import io.stele.perf.report.Verdict.Status;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/** The sentence that says whether the candidate is better than the baseline. */
final class Answer {
    private Answer() {}

    /** A verdict without checks has compared no figures. {@code isValid} is whether all rounds were. */
    static String of(String candidate, String baseline, Verdict verdict, boolean isValid) {
        if (verdict.checks().isEmpty()) {
            String relation = verdict.status() == Status.FAIL ? " is worse than " : " cannot be compared with ";
            return candidate + relation + baseline + ": " + verdict.headline() + ".";
        }
        List<Check> figures = verdict.checks().stream()
                .filter(check -> check.difference() != null)
                .toList();
        List<Check> better =
                figures.stream().filter(check -> check.difference().better()).toList();
        List<Check> worse =
                figures.stream().filter(check -> check.status() == Status.FAIL).toList();
        String ofAll = " of " + figures.size() + " figures";
        List<String> reasons = new ArrayList<>();
        if (!better.isEmpty()) {
            reasons.add(factors(better) + " better in " + better.size() + ofAll);
        }
        if (!worse.isEmpty()) {
            reasons.add(factors(worse) + " worse in " + worse.size() + ofAll);
        }
        verdict.checks().stream()
                .filter(check -> check.status() == Status.FAIL && check.difference() == null)
                .forEach(check -> reasons.add("only " + candidate + " misses '" + check.condition() + "'"));
        long unclear = verdict.checks().stream().filter(Check::undecided).count();
        if (unclear > 0) {
            reasons.add("the data cannot decide on " + unclear + (reasons.isEmpty() ? ofAll : "")
                    + " without a longer run");
        }
        String relation = verdict.status() == Status.FAIL
                ? better.isEmpty() ? "worse" : "partly better and partly worse"
                : better.isEmpty() ? "not clearly better or worse" : "better";
        return candidate + (isValid ? " is " : " seems ") + relation + " than " + baseline
                + (reasons.isEmpty() ? "" : ": " + String.join(", and ", reasons)) + ".";
    }

    /** Such as "1.40 × to 3.10 ×". */
    private static String factors(List<Check> checks) {
        DoubleSummaryStatistics factors = checks.stream()
                .mapToDouble(check -> check.difference().ratio())
                .map(ratio -> Math.max(ratio, 1 / ratio))
                .summaryStatistics();
        String least = Figures.ratio(factors.getMin(), 1);
        String most = Figures.ratio(factors.getMax(), 1);
        return least.equals(most) ? most : least + " to " + most;
    }
}
