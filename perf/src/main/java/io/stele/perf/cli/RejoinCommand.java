package io.stele.perf.cli;

import io.stele.perf.dev.crash.RejoinPlan;
import io.stele.perf.dev.crash.RejoinResult;
import io.stele.perf.dev.crash.RejoinRun;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.process.ScratchDirectory;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code stele-bench rejoin}: put latency while a member catches up by snapshot. */
@Command(
        name = "rejoin",
        description = {
            "Measures put latency while a restarted follower catches up from a snapshot.",
            "Exits with 1 if no snapshot was needed, the members differ afterwards, or --p99-ratio is exceeded."
        })
final class RejoinCommand extends ConsoleCommand {
    private static final double P99 = 99;

    @Option(names = "--members", paramLabel = "N", description = "Cluster size, at least 3. Default: ${DEFAULT-VALUE}")
    private int members = 3;

    @Option(
            names = "--bytes",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Amount of data to load. Default: 1000MB")
    private int bytes = 1_000_000_000;

    @Option(
            names = "--missed",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Data written while the follower is down; must exceed the retained WAL. Default: 400MiB")
    private int missed = 400 << 20;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value. Default: 2kB")
    private int valueSize = 2_000;

    @Option(names = "--puts", paramLabel = "N", description = "Measured puts per second. Default: ${DEFAULT-VALUE}")
    private int puts = 1_000;

    @Option(names = "--phase", paramLabel = "TIME", description = "Length of each baseline measurement. Default: 10s")
    private Duration phase = Duration.ofSeconds(10);

    @Option(
            names = "--p99-ratio",
            paramLabel = "R",
            description = "Highest allowed ratio of p99 during catch-up to the baseline, such as 1.2")
    private Double p99Ratio;

    @Option(names = "--flag", description = "An extra server flag, such as --checkpoint-bytes=4194304")
    private List<String> serverFlags = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(
                members >= 3 && bytes >= missed && missed >= valueSize && valueSize > 0 && puts > 0,
                "requires --members >= 3, --puts >= 1 and --bytes >= --missed >= --value-size >= 1");
        try (ScratchDirectory directory = new ScratchDirectory("stele-rejoin")) {
            RejoinPlan plan = new RejoinPlan(members, bytes, missed, valueSize, puts, phase);
            RejoinResult result = new RejoinRun(
                            plan, directory.path(), line -> console().err().println(line))
                    .run(serverFlags);
            print(result);
            if (result.isEqual()) {
                directory.onPassed(); // the figures show any other failure, and the data is large
            }
            return failure(result) == null ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
        }
    }

    private void print(RejoinResult result) {
        Findings findings = new Findings("rejoin", Map.of());
        findings.figure("all members", Findings.times(result.putsWhole()));
        findings.figure("one away", Findings.times(result.putsWithout()) + against(result.putsWithout(), result));
        findings.figure("it starts", Findings.times(result.putsStarting()) + against(result.putsStarting(), result));
        findings.figure(
                "it receives", Findings.times(result.putsReceiving()) + against(result.putsReceiving(), result));
        findings.figure("it comes back", Findings.times(result.putsBeside()) + against(result.putsBeside(), result));
        RejoinResult.Rejoined rejoined = result.rejoined();
        findings.figure(
                "rejoined",
                "after " + Figures.time(rejoined.ns())
                        + (result.isBySnapshot() ? ", by a snapshot" : ", by the log") + ", with a page file of "
                        + Figures.bytes(result.stateBytes()) + ": " + Figures.bytes(result.bytesPerSecond()) + "/s");
        findings.figure(
                "memory",
                "leader " + Figures.bytes(rejoined.leaderBytes()) + ", member " + Figures.bytes(rejoined.memberBytes())
                        + " (peak held memory)");
        findings.figure("members", result.isEqual() ? "all the same" : "DIFFER");
        String failure = failure(result);
        findings.figure("verdict", failure == null ? "PASS" : "FAIL: " + failure);
        findings.print(out());
    }

    /** Returns the violation, or null. */
    private String failure(RejoinResult result) {
        if (!result.isBySnapshot()) {
            return "the follower needed no snapshot; increase --missed";
        }
        if (!result.isEqual()) {
            return "members differ";
        }
        return p99Ratio != null && result.p99Ratio() > p99Ratio ? "p99 is more than " + p99Ratio + " × as long" : null;
    }

    private static String against(Histogram times, RejoinResult result) {
        return "  (p99 "
                + Figures.ratio(
                        times.getValueAtPercentile(P99), result.putsWhole().getValueAtPercentile(P99)) + ")";
    }
}
