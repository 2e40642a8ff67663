package io.stele.perf.cli;

import io.stele.perf.check.Check;
import io.stele.perf.guard.Interruption;
import io.stele.perf.guard.Reservation;
import io.stele.perf.load.Clock;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.SystemClock;
import io.stele.perf.load.Target;
import io.stele.perf.option.Usage;
import io.stele.perf.process.LocalCluster;
import io.stele.perf.report.Findings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a {@link Check} on running servers, or on a cluster that it starts. */
@Command
final class CheckCommand extends GuardedCommand {
    @Option(
            names = "--target",
            paramLabel = "stele|etcd",
            description = "Protocol: stele (native) or etcd (gRPC). Default: ${DEFAULT-VALUE}")
    private String protocol;

    @Option(names = "--members", paramLabel = "N", description = "Start a local cluster of this size. Default: none")
    private int members;

    @Option(names = "--flag", description = "With --members: an extra server flag; repeatable.")
    private List<String> serverFlags = List.of();

    @Mixin
    private AccessOptions access;

    private final Check check;

    private CheckCommand(Check check) {
        this.check = check;
        protocol = check.protocols().get(0);
    }

    /** The command has the name, description and options of the check. */
    static CommandLine of(Check check) {
        return new CommandLine(new CheckCommand(check)).addMixin("check", check);
    }

    @Override
    boolean startsServers() {
        return members > 0;
    }

    @Override
    int run() throws IOException, InterruptedException {
        checkOptions(() -> {
            Usage.oneOf("--target", protocol, check.protocols());
            check.checkOptions(members);
        });
        require(members == 0 || access.endpoints == null, "give --endpoints or a number of --members");
        require(members == 0 || protocol.equals(check.protocols().get(0)), "--members starts stele, not " + protocol);
        List<String> flags = new ArrayList<>(check.serverFlags());
        flags.addAll(serverFlags);
        try (LocalCluster own = members > 0 ? new LocalCluster(members, flags) : null) {
            AccessOptions.Connection cluster = own != null
                    ? new AccessOptions.Connection(own.endpoints(), access.toAccess())
                    : check.followsContext() ? access.connection() : access.explicit();
            Clock clock = new SystemClock();
            try (Target target = console().open(protocol, cluster);
                    Reservation reservation = Reservation.of(
                            target, check.footprint(target), clock, console().err()::println)) {
                print(target.describe());
                var subject = new Check.Subject(
                        target,
                        cluster.endpoints(),
                        cluster.access(),
                        reservation.prefix(),
                        reservation,
                        own,
                        this::print);
                // The command's own servers need no clean-up, so a signal waits only for the findings.
                Interruption interruption = startsServers() ? new Interruption() : null;
                try (interruption) {
                    return conclude(check.run(subject, new Supervisor(clock, reservation, startsServers())), own);
                }
            }
        }
    }

    private int conclude(Findings findings, LocalCluster own) {
        if (own != null && own.gaps().count() > 0) {
            findings.figure(
                    "kills",
                    own.gaps().count() + ", no write for ms: median "
                            + own.gaps().percentileMs(0.5) + ", max "
                            + own.gaps().percentileMs(1));
        }
        if (own != null && findings.isClean()) {
            own.onPassed();
        }
        findings.print(out());
        return findings.isClean() ? 0 : 1;
    }
}
