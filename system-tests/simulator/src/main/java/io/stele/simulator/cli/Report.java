package io.stele.simulator.cli;

import io.stele.simulator.Coverage;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Goal;
import io.stele.simulator.Goals;
import io.stele.simulator.Verdict;
import java.util.List;
import java.util.Locale;

/** What the simulator prints at the end. */
final class Report {
    private Report() {}

    static void printReached(Goals goals, Coverage coverage) {
        printReached("faults", goals.faults(), coverage);
        printReached("situations", goals.situations(), coverage);
    }

    private static void printReached(String kind, List<Goal> goals, Coverage coverage) {
        List<Goal> reached =
                goals.stream().filter(goal -> coverage.count(goal) > 0).toList();
        if (!reached.isEmpty()) {
            System.out.printf(Locale.ROOT, "%14s %9s  %s reached%n", "times", "runs", kind);
        }
        for (Goal goal : reached) {
            System.out.printf(
                    Locale.ROOT, "%,14d %,9d  %s%n", coverage.count(goal), coverage.runCount(goal), goal.text());
        }
    }

    /** Prints nothing if there are no goals. */
    static void printGoals(String heading, List<Goal> goals) {
        if (!goals.isEmpty()) {
            System.out.println(heading);
            goals.forEach(goal -> System.out.println("  " + goal.text()));
        }
    }

    static void violation(Verdict verdict, String replay) {
        System.out.println("VIOLATED by " + verdict.name() + " (trace "
                + String.format(Locale.ROOT, "%016x", verdict.traceHash()) + ")");
        System.out.println("  " + verdict.violation().getMessage());
        Throwable cause = verdict.violation().getCause();
        if (cause != null) {
            cause.printStackTrace(System.out);
        }
        System.out.println("  replay: " + replay);
    }

    /** The line that {@code system-tests/release-check} reads. */
    static void printTotal(Series series, long first, long last, Coverage total, int violationCount, double seconds) {
        System.out.printf(
                Locale.ROOT,
                "%ss %d..%d: %d runs, %d violations; %,d crashes and %,d faults in %.2f simulated hours;"
                        + " checked %,d entries, %,d replies and %,d events in %.0f s%n",
                series.what(),
                first,
                last,
                total.count(Total.RUNS),
                violationCount,
                total.count(Total.CRASHES),
                total.count(Total.FAULTS),
                total.count(Total.SIMULATED_NS) / 3.6e12,
                total.count(Total.ENTRIES),
                total.count(Total.ANSWERS),
                total.count(Total.EVENTS),
                seconds);
    }
}
