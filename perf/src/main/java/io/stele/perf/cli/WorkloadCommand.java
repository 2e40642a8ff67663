package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.guard.Reservation;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.option.Usage;
import io.stele.perf.workload.Workload;
import io.stele.perf.workload.WorkloadFile;
import java.io.IOException;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** A command that answers a question about a workload file. */
abstract class WorkloadCommand extends GuardedCommand {
    static final String WORKLOAD = "A workload file, or an example: configuration, locks, fleet, kubernetes,"
            + " kubernetes-nodes, ycsb-a, ycsb-b or ycsb-c.";

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Operations per second, or 0 for a closed loop. Default: the workload's")
    private String rate;

    @Option(names = "--nodes", paramLabel = "N", description = "Kubernetes nodes. Default: the workload's")
    private String nodes;

    @Option(names = "--fleet", paramLabel = "N", description = "Clients of a fleet. Default: the workload's")
    private String fleet;

    @Option(names = "--reconnect", description = "Make all clients of a fleet reconnect in the middle of the run.")
    private boolean reconnects;

    @Option(
            names = Reservation.WHOLE_STORE_FLAG,
            description = "Let the workload compact, which discards the history of every key in the store.")
    private boolean mayCompact;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "The limit of outstanding operations. Default: the workload's")
    private String clients;

    @Option(names = "--warm-up", paramLabel = "TIME", description = "Unmeasured initial load. Default: the workload's")
    String warmUp;

    @Option(
            names = "--key-prefix",
            paramLabel = "TEXT",
            description = "The run takes a new prefix below this one. Default: ${DEFAULT-VALUE}")
    private String parent = "bench/";

    @Mixin
    EngineOptions engine;

    @Mixin
    AccessOptions access;

    /** Reads the workload, with these flags and the command's own changes. */
    final Workload workload(String source, Consumer<WorkloadFile> changes) throws IOException {
        try {
            Usage.prefix("--key-prefix", parent);
            WorkloadFile file = WorkloadFile.read(source);
            file.override("rate", rate);
            file.override("nodes", nodes);
            file.overrideFleet("clients", "--fleet", fleet);
            file.overrideFleet("reconnect", "--reconnect", reconnects ? "true" : null);
            file.override("relist.compact", mayCompact ? null : "false");
            changes.accept(file);
            file.override("clients", clients);
            file.override("warm-up", warmUp);
            Workload workload = file.workload();
            engine.check(workload);
            return workload;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    final Experiment experiment(AccessOptions.Connection cluster, Workload workload, int runs) throws IOException {
        return experiment(cluster, engine.target, workload, runs);
    }

    final Experiment experiment(AccessOptions.Connection cluster, String target, Workload workload, int runs)
            throws IOException {
        return engine.experiment(
                console(),
                cluster,
                target,
                workload,
                engine.placement(StoreFootprint.newPrefix(parent), true, true, runs));
    }
}
