package io.stele.perf.cli;

import io.stele.perf.crash.LeaderKills;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The servers of a run: running ones, or a cluster that the run starts and whose leader it may kill. */
final class ServersOptions {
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

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    boolean areOwn() {
        return members > 0;
    }

    /** Refuses to kill what was not started here. */
    void requireMembersFor(String option) {
        if (members < 2) {
            throw new ParameterException(command.commandLine(), option + " needs --members");
        }
    }

    LeaderKills start() throws IOException, InterruptedException {
        if (!target.equals("stele")) {
            throw new ParameterException(command.commandLine(), "--members starts stele, not " + target);
        }
        return new LeaderKills(members, serverFlags);
    }

    static void printKills(Console console, LeaderKills cluster) {
        console.out()
                .println("kills          " + cluster.count() + ", no write for ms: median " + cluster.gapMs(0.5)
                        + ", max " + cluster.gapMs(1));
    }
}
