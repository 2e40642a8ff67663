package io.stele.perf.cli;

import io.stele.perf.dev.crash.LeaderKills;
import io.stele.perf.guard.Interruption;
import io.stele.perf.guard.Reservation;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.Target;
import io.stele.perf.report.Findings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** A check of running servers, or of a cluster that it starts and whose leader it may kill. */
abstract class CheckCommand extends GuardedCommand {
    /** The check itself. {@code own} is null unless the command has started the servers. */
    @FunctionalInterface
    interface Check {
        Findings run(
                AccessOptions.Connection cluster,
                Target opened,
                Reservation reservation,
                LeaderKills own,
                Supervisor supervisor)
                throws IOException, InterruptedException;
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
            description = "Members, separated by commas. " + AccessOptions.ENDPOINTS_DEFAULT)
    List<String> endpoints;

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

    @Override
    final boolean startsServers() {
        return members > 0;
    }

    /** Prints the findings, and returns whether they are clean. */
    final boolean passes(AccessOptions access, StoreFootprint footprint, Check check)
            throws IOException, InterruptedException {
        require(members == 0 || target.equals("stele"), "--members starts stele, not " + target);
        try (LeaderKills own = members > 0 ? new LeaderKills(members, serverFlags) : null) {
            AccessOptions.Connection cluster = own == null
                    ? access.connection()
                    : new AccessOptions.Connection(own.endpoints(), access.toAccess());
            try (Target opened = console().open(target, cluster);
                    Reservation reservation = reserve(opened, footprint)) {
                String server = opened.describe();
                print(server);
                Supervisor supervisor = supervisor(reservation);
                // The command's own servers need no clean-up, so a signal waits only for the findings.
                Interruption interruption = startsServers() ? new Interruption() : null;
                try (interruption) {
                    Findings findings = check.run(cluster, opened, reservation, own, supervisor);
                    findings.add(supervisor);
                    findings.option("server", server);
                    return conclude(findings, own);
                }
            }
        }
    }

    private boolean conclude(Findings findings, LeaderKills own) throws IOException {
        if (own != null && own.count() > 0) {
            print("kills          " + own.count() + ", no write for ms: median " + own.gapMs(0.5) + ", max "
                    + own.gapMs(1));
        }
        if (own != null && findings.isClean()) {
            own.onPassed();
        }
        findings.print(out());
        if (report != null) {
            findings.write(report, Path.of(System.getProperty("stele.home", "")).toAbsolutePath());
        }
        return findings.isClean();
    }
}
