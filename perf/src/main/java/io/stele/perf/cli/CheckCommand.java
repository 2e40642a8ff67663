package io.stele.perf.cli;

import io.stele.perf.dev.crash.LeaderKills;
import io.stele.perf.report.Findings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** A check of running servers, or of a cluster that it starts and whose leader it may kill. */
abstract class CheckCommand extends ConsoleCommand {
    /** The check itself. {@code own} is null unless the command has started the servers. */
    @FunctionalInterface
    interface Check {
        Findings run(List<String> endpoints, LeaderKills own) throws IOException, InterruptedException;
    }

    @Option(
            names = "--target",
            order = 0,
            paramLabel = "stele|etcd",
            description = "Protocol: stele (native) or etcd (gRPC). Default: ${DEFAULT-VALUE}")
    String target = "stele";

    @Option(
            names = "--endpoints",
            order = 1,
            split = ",",
            paramLabel = "HOST:PORT",
            converter = EndpointConverter.class,
            description = "Members, separated by commas. Default: ${DEFAULT-VALUE}")
    List<String> endpoints = List.of("127.0.0.1:2379");

    @Option(
            names = "--members",
            order = 2,
            paramLabel = "N",
            description = "Start a local cluster of this size. Default: none")
    int members;

    @Option(names = "--flag", order = 3, description = "With --members: an extra server flag; repeatable.")
    List<String> serverFlags = List.of();

    @Option(names = "--report", paramLabel = "DIR", description = "Write findings.json, index.html and percentiles.")
    private Path report;

    /** Prints the findings, and returns whether they have no violation. */
    final boolean passes(Check check) throws IOException, InterruptedException {
        require(members == 0 || target.equals("stele"), "--members starts stele, not " + target);
        Findings findings;
        try (LeaderKills own = members > 0 ? new LeaderKills(members, serverFlags) : null) {
            findings = check.run(own == null ? endpoints : own.endpoints(), own);
            if (own != null && own.count() > 0) {
                print("kills          " + own.count() + ", no write for ms: median " + own.gapMs(0.5) + ", max "
                        + own.gapMs(1));
            }
            if (own != null && findings.isClean()) {
                own.onPassed();
            }
        }
        findings.print(out());
        if (report != null) {
            findings.write(report, Path.of(System.getProperty("stele.home", "")).toAbsolutePath());
        }
        return findings.isClean();
    }
}
