package io.stele.perf.cli;

import io.stele.perf.answer.Experiment;
import io.stele.perf.load.Access;
import io.stele.perf.load.Pacing;
import io.stele.perf.process.LocalCluster;
import io.stele.perf.report.Summary;
import io.stele.perf.report.Verdict;
import io.stele.perf.workload.Setting;
import io.stele.perf.workload.Workload;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stele-bench run}: one run of a workload file. */
@Command(
        name = "run",
        description = {
            "Does the cluster carry my load? Runs a workload, and checks its thresholds.",
            "Exits with 1 if a request failed or a threshold was missed, and with 3 if the run is invalid."
        })
final class RunCommand extends WorkloadCommand {
    @Parameters(paramLabel = "WORKLOAD", description = WORKLOAD)
    private String source;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of the run. Default: the workload's")
    private String duration;

    @Option(names = "--dry-run", description = "Check the workload and print its settings, without connecting.")
    private boolean isDry;

    @Option(
            names = "--members",
            paramLabel = "N",
            description = "Start a local Stele cluster of this size, without TLS.")
    private int members;

    @Option(
            names = "--kill-leader",
            description = "With --members: kill and restart the leader in the middle of the run.")
    private boolean killsLeader;

    @Mixin
    private SingleRun single;

    @Override
    boolean startsServers() {
        return members > 0;
    }

    @Override
    int run() throws IOException, InterruptedException {
        Workload workload = workload(source, file -> {
            single.check();
            file.override("duration", duration);
            file.overrideThresholds(single.thresholds.stream()
                    .map(text -> new Setting("--threshold", text))
                    .toList());
        });
        require(
                members >= 0 && (members == 0 || access.endpoints == null),
                "give --endpoints or a number of --members");
        require(!killsLeader || members > 2, "--kill-leader needs --members 3 or more");
        if (isDry) {
            workload.options().forEach((name, value) -> print(name + ": " + (value.isEmpty() ? "none" : value)));
            return 0;
        }
        try (LocalCluster own = members > 0 ? new LocalCluster(members, List.of()) : null;
                Experiment experiment = experiment(
                        own == null
                                ? access.connection()
                                : new AccessOptions.Connection(own.endpoints(), Access.PLAINTEXT),
                        workload,
                        1)) {
            experiment.prepare();
            Summary summary = killsLeader
                    ? measureWithKill(experiment, own)
                    : single.measure(experiment, engine.report, Map.of());
            print(ResultText.of(summary, engine.report));
            if (own != null && summary.verdict().status() != Verdict.Status.FAIL) {
                own.onPassed();
            }
            return summary.verdict().exitCode();
        }
    }

    private Summary measureWithKill(Experiment experiment, LocalCluster own) throws IOException, InterruptedException {
        long waitMs = single.start == null ? 0 : Math.max(0, single.start.toEpochMilli() - System.currentTimeMillis());
        FutureTask<Void> kill = new FutureTask<>(() -> {
            own.killLeader();
            return null;
        });
        CompletableFuture.delayedExecutor(
                        waitMs + experiment.workload().pace().duration().toMillis() / 2, TimeUnit.MILLISECONDS)
                .execute(kill);
        Summary summary = single.measure(experiment, engine.report, Map.of("kills", "1"));
        if (summary.timeline().isEmpty() || summary.stopped()) {
            kill.cancel(true);
        } else {
            Pacing.await(kill);
            print("the leader was killed, and the next write succeeded after "
                    + own.gaps().percentileMs(1) + " ms");
        }
        return summary;
    }
}
