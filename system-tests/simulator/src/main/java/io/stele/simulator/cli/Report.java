package io.stele.simulator.cli;

import io.stele.simulator.Coverage;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Goal;
import io.stele.simulator.Goals;
import io.stele.simulator.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What the simulator prints at the end. */
final class Report {
    private static final String LEDGER = "system-tests/simulator/ledger.csv";
    private static final String LEDGER_HEADER = "time,commit,what,options,runs,violations,crashes,faults,port_calls,"
            + "entries_checked,answers_checked,simulated_hours,wall_s,situations_never_met,events_checked";

    private final String what;
    private final String options;
    private final Goals goals;
    /** Read at the start, because the checkout may change during a long run. */
    private final String commit = commit();

    /**
     * @param what the kind of run and its first seed; the last seed is appended
     * @param options further options of the run
     */
    Report(String what, String options, Goals goals) {
        this.what = what;
        this.options = options;
        this.goals = goals;
    }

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

    String ledgerLine(Coverage c, long done, int violations, double seconds) {
        return String.format(
                Locale.ROOT,
                "%s,%s,%s,%s,%d,%d,%d,%d,%d,%d,%d,%.3f,%.1f,%d,%d",
                Instant.now().truncatedTo(ChronoUnit.SECONDS),
                commit,
                what + done,
                options,
                c.count(Total.RUNS),
                violations,
                c.count(Total.CRASHES),
                c.count(Total.FAULTS),
                c.count(Total.PORT_CALLS),
                c.count(Total.ENTRIES),
                c.count(Total.ANSWERS),
                c.count(Total.SIMULATED_NS) / 3.6e12,
                seconds,
                goals.unreached(c).stream()
                        .filter(goal -> goal.rate() != Goal.Rate.RARE)
                        .count(),
                c.count(Total.EVENTS));
    }

    void appendToLedger(Coverage coverage, long done, int violations, double seconds) {
        Path file = home().resolve(LEDGER);
        String line = ledgerLine(coverage, done, violations, seconds) + "\n";
        try {
            Files.createDirectories(file.getParent());
            String text = Files.exists(file) ? line : LEDGER_HEADER + "\n" + line;
            Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    private static Path home() {
        return Path.of(System.getProperty("stele.home", "."));
    }

    /** The checked-out commit. Changes to the ledger, which every long run makes, do not mark it dirty. */
    private static String commit() {
        try {
            StringBuilder commit = new StringBuilder();
            if (git(commit, "describe", "--always") != 0) {
                return "unknown";
            }
            boolean isClean =
                    git(new StringBuilder(), "diff", "--quiet", "HEAD", "--", ".", ":(exclude)" + LEDGER) == 0;
            return isClean ? commit.toString() : commit + "-dirty";
        } catch (IOException e) {
            return "unknown";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "unknown";
        }
    }

    private static int git(StringBuilder said, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("git", "-C", home().toString()));
        command.addAll(List.of(arguments));
        Process git = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (InputStream output = git.getInputStream()) {
            said.append(new String(output.readAllBytes(), StandardCharsets.UTF_8).trim());
        }
        return git.waitFor();
    }
}
