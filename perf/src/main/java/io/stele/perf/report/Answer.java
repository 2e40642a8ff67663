package io.stele.perf.report;

import io.stele.perf.report.Verdict.Check;
import io.stele.perf.report.Verdict.Difference;
import io.stele.perf.report.Verdict.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** The sentence that says whether the candidate is better than the baseline. */
final class Answer {
    private static final int NAMED_MAX = 3;

    private Answer() {}

    /**
     * Has no full stop. A verdict without checks has compared no figures. {@code isValid} is whether all rounds were.
     */
    static String of(String candidate, String baseline, Verdict verdict, boolean isValid) {
        if (verdict.checks().isEmpty()) {
            String relation = verdict.status() == Status.FAIL ? " is worse than " : " cannot be compared with ";
            return candidate + relation + baseline + ": " + verdict.headline();
        }
        List<String> better = changes(verdict, check -> check.difference().better(), " better");
        List<String> worse = changes(verdict, check -> check.status() == Status.FAIL, " worse");
        List<String> unclear = verdict.checks().stream()
                .filter(Check::undecided)
                .map(check -> check.difference() == null
                        ? check.condition()
                        : check.difference().figure())
                .toList();
        List<String> reasons = new ArrayList<>();
        if (!better.isEmpty()) {
            reasons.add(some(better));
        }
        if (!worse.isEmpty()) {
            reasons.add(some(worse));
        }
        verdict.checks().stream()
                .filter(check -> check.status() == Status.FAIL && check.difference() == null)
                .forEach(check -> reasons.add("only " + candidate + " misses '" + check.condition() + "'"));
        if (!unclear.isEmpty()) {
            reasons.add("without a longer run the data cannot decide on " + some(unclear));
        }
        String relation = verdict.status() == Status.FAIL
                ? better.isEmpty() ? "worse" : "partly better and partly worse"
                : better.isEmpty() || !unclear.isEmpty() ? "not clearly better or worse" : "better";
        return candidate + (isValid ? " is " : " seems ") + relation + " than " + baseline
                + (reasons.isEmpty() ? "" : ": " + String.join("; ", reasons));
    }

    /** Such as "put p50 1.61 × better", with the largest change first. */
    private static List<String> changes(Verdict verdict, Predicate<Check> applies, String direction) {
        return verdict.checks().stream()
                .filter(check -> check.difference() != null && applies.test(check))
                .map(Check::difference)
                .sorted(Comparator.comparingDouble(Answer::factor).reversed())
                .map(each -> each.figure() + " " + Figures.ratio(factor(each), 1) + direction)
                .toList();
    }

    private static double factor(Difference difference) {
        return Math.max(difference.ratio(), 1 / difference.ratio());
    }

    private static String some(List<String> figures) {
        return figures.size() <= NAMED_MAX
                ? String.join(", ", figures)
                : String.join(", ", figures.subList(0, NAMED_MAX)) + " and " + (figures.size() - NAMED_MAX) + " more";
    }
}
