package io.stele.perf.cli;

import io.stele.perf.report.Latency;
import io.stele.perf.report.RunPage;
import io.stele.perf.report.Summary;
import io.stele.perf.report.TextTable;
import io.stele.perf.report.Verdict;
import java.nio.file.Path;

/** A run's result as a terminal shows it. */
final class ResultText {
    private ResultText() {}

    static String of(Summary summary, Path report) {
        StringBuilder text = new StringBuilder();
        text.append(summary.title() + ": " + summary.load() + "\n");
        text.append("  throughput  %s  (%s operations in %s s, %s of values, %s errors)\n"
                .formatted(RunPage.totals(summary).toArray()));
        RunPage.outcomes(summary).forEach((name, value) -> text.append("  %-11s %s\n".formatted(name, value)));
        text.append(TextTable.format(Latency.COLUMNS, RunPage.latencies(summary)));

        RunPage.troubles(summary).forEach(row -> text.append("  " + String.join(" ", row) + "\n"));
        summary.members().forEach(member -> text.append("  member      " + member + "\n"));
        return text + ending(summary.verdict(), report);
    }

    /** The last lines of a command. {@code report} may be null. */
    static String ending(Verdict verdict, Path report) {
        return (report == null ? "" : "  report      " + report.resolve("index.html") + "\n")
                + verdict.text().stripTrailing();
    }
}
