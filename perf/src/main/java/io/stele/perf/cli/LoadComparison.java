package io.stele.perf.cli;

import io.stele.perf.load.Scenario;
import io.stele.perf.report.Figures;
import io.stele.perf.report.SuiteReport;
import io.stele.perf.report.Summary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The measurements of {@code suite} and {@code versus}: complete load runs, each with a report of its own. */
final class LoadComparison {
    private final Console console;
    private final SuiteReport suite;

    LoadComparison(Console console, List<String> contenders) {
        this.console = console;
        suite = new SuiteReport(contenders);
    }

    /** Runs one load and prints a line about it. */
    Summary measure(int round, String load, String contender, Scenario scenario, LoadOptions options)
            throws IOException, InterruptedException {
        Summary summary = new RunProcedure(console, scenario, options).run();
        suite.add(load, contender, summary);
        console.out()
                .println("round " + round + "  " + load + "  " + contender + "  "
                        + Figures.count(summary.throughput()) + "/s  p50 "
                        + Figures.time(summary.latency().p50())
                        + "  p99 " + Figures.time(summary.latency().p99())
                        + (summary.disk() == null
                                ? ""
                                : "  fdatasync p50 "
                                        + Figures.time(summary.disk().p50()))
                        + (summary.errorCount() == 0 ? "" : "  errors " + Figures.count(summary.errorCount()))
                        + "  (reports " + summary.server() + ")");
        console.out().flush();
        return summary;
    }

    /** Prints the medians, and writes {@code index.html} unless {@code report} is null. */
    void finish(Path report) throws IOException {
        console.out().print("\n" + suite.text());
        if (report != null) {
            Path page = Files.createDirectories(report).resolve("index.html");
            Files.writeString(page, suite.html());
            console.out().println("report  " + page);
        }
        console.out().flush();
    }
}
