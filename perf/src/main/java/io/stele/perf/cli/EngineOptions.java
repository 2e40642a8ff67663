package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.answer.Site;
import io.stele.perf.load.SystemClock;
import io.stele.perf.option.Usage;
import io.stele.perf.target.Targets;
import io.stele.perf.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of every command that runs a workload. */
final class EngineOptions {
    @Option(
            names = "--target",
            paramLabel = "CLIENT",
            description = "stele (the Java client), stele-buffer (its buffer API) or etcd (gRPC)."
                    + " Default: auto, which is stele on Stele and otherwise etcd")
    String target = Targets.AUTO;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Connections that the clients share. Default: the Java client's own; up to 8 for gRPC")
    int connections;

    @Option(names = "--io-threads", paramLabel = "N", description = "Network threads of the client. Default: 1")
    int ioThreads = 1;

    @Option(names = "--seed", paramLabel = "N", description = "Random seed for keys and values. Default: 1")
    long seed = 1;

    @Option(
            names = "--no-estimate",
            description = "Start even if the history would not fit the quota, as on a store that compacts."
                    + " The run still stops at 80%% of the quota.")
    boolean skipsEstimate;

    @Option(names = "--report", paramLabel = "DIR", description = "Write index.html and the figures there.")
    Path report;

    @Option(
            names = "--progress",
            paramLabel = "auto|always|never",
            description = "Show a progress line. Default: auto, on a terminal")
    String progress = "auto";

    /** Throws an {@link IllegalArgumentException} with the line to show. */
    void check(Workload workload) {
        Usage.oneOf("--target", target, Targets.NAMES);
        Usage.oneOf("--progress", progress, List.of("auto", "always", "never"));
        Usage.between("--io-threads", ioThreads, 1, 64);
        if (connections != 0) {
            Usage.between("--connections", connections, 1, workload.pace().clients());
        }
    }

    /** An unwritable report fails here, before any load. */
    Experiment experiment(
            Console console,
            AccessOptions.Connection cluster,
            String client,
            Workload workload,
            Experiment.Placement placement)
            throws IOException {
        if (report != null) {
            Files.createDirectories(report);
        }
        Site site = new Site(console.targets(), client, cluster.endpoints(), cluster.access(), connections, ioThreads);
        return new Experiment(site, workload, placement, new SystemClock(), console.progress(progress));
    }

    Experiment.Placement placement(String prefix, boolean mayMove, boolean loads, int runs) {
        return new Experiment.Placement(prefix, mayMove, loads, skipsEstimate ? 0 : runs, seed);
    }
}
