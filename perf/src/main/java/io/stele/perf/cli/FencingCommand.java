package io.stele.perf.cli;

import io.stele.perf.crash.LeaderKills;
import io.stele.perf.fencing.FencingPlan;
import io.stele.perf.fencing.FencingResult;
import io.stele.perf.fencing.FencingRun;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code stele-bench fencing}: checks fencing tokens while a lock holder is paused. */
@Command(
        name = "fencing",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Checks that fencing tokens reject the writes of a lock holder that was paused.",
            "Pauses holders (SIGSTOP) beyond their TTL, lets other clients take the locks, and resumes the holders.",
            "Exits with 1 unless all fenced stale writes fail and all unfenced ones succeed. Plaintext only."
        })
final class FencingCommand implements Callable<Integer> {
    private static final int SECOND_MS = 1000;

    @Mixin
    private ServersOptions servers;

    @Option(names = "--runs", paramLabel = "N", description = "Number of locks to test. Default: ${DEFAULT-VALUE}")
    private int runs = 1000;

    @Option(names = "--batch", paramLabel = "N", description = "Locks per paused process. Default: ${DEFAULT-VALUE}")
    private int batch = 100;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description = "TTL of the holders' leases. Default: ${DEFAULT-VALUE}")
    private long ttl = 2;

    @Option(
            names = "--pause",
            paramLabel = "TTLS",
            description = "Length of the pause, in TTLs. Default: ${DEFAULT-VALUE}")
    private int pause = 3;

    @Option(names = "--report", paramLabel = "DIR", description = "Write findings.json, index.html and percentiles.")
    private Path report;

    @Spec
    private CommandSpec spec;

    private final Console console;

    FencingCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (runs < 1 || batch < 1 || ttl < 1 || pause < 1) {
            throw new ParameterException(spec.commandLine(), "counts and times must be positive");
        }
        if (!servers.target.equals("stele")) {
            throw new ParameterException(spec.commandLine(), "fencing supports only --target stele");
        }
        FencingPlan plan = new FencingPlan(runs, batch, ttl, pause * ttl * SECOND_MS);
        FencingResult result = servers.areOwn() ? runOnOwn(plan) : run(plan, servers.endpoints);
        boolean isShown = result.unguarded() == runs && result.untokened() == runs;
        print(plan, result, isShown);
        return isShown && result.violations().isEmpty() ? 0 : 1;
    }

    private FencingResult runOnOwn(FencingPlan plan) throws IOException, InterruptedException {
        try (LeaderKills cluster = servers.start()) {
            FencingResult result = run(plan, cluster.endpoints());
            if (result.violations().isEmpty()) {
                cluster.onPassed();
            }
            return result;
        }
    }

    private FencingResult run(FencingPlan plan, List<String> endpoints) throws IOException, InterruptedException {
        return FencingRun.run(plan, endpoints, done -> {
            console.out().println("runs " + Figures.count(done) + " of " + Figures.count(runs));
            console.out().flush();
        });
    }

    private void print(FencingPlan plan, FencingResult result, boolean isShown) throws IOException {
        Map<String, String> options = new LinkedHashMap<>();
        options.put("runs", Figures.count(runs));
        options.put("ttl", ttl + " s");
        options.put("pause", plan.pauseMs() / SECOND_MS + " s");
        options.put("members", String.valueOf(servers.members));
        Findings findings = new Findings("fencing", options);
        findings.figure(
                "runs",
                Figures.count(runs) + " locks on leases of " + ttl + " s, " + result.pauses() + " pauses of "
                        + plan.pauseMs() / SECOND_MS + " s; " + Figures.count(result.believed())
                        + " holders still considered their lease alive after the pause");
        findings.figure("handed over", "after the pause began " + Findings.times(result.handovers()));
        findings.figure("fenced, store", ofAll(result.guarded()) + " late writes refused");
        findings.figure("fenced", ofAll(result.tokened()) + " late writes refused by a resource that looks at tokens");
        findings.figure("bare, store", ofAll(result.unguarded()) + " late writes were accepted");
        findings.figure(
                "bare", ofAll(result.untokened()) + " late writes were accepted by a resource that ignores tokens");
        findings.latency("handovers", result.handovers());
        findings.violations(result.violations());
        findings.figure(
                "verdict",
                !result.violations().isEmpty()
                        ? "FAIL: a late write got through a fence"
                        : isShown ? "PASS" : "FAIL: without a fence not every late write went through");
        findings.print(console.out());
        if (report != null) {
            findings.write(report, Path.of(System.getProperty("stele.home", "")).toAbsolutePath());
        }
    }

    private String ofAll(int count) {
        return Figures.count(count) + " of " + Figures.count(runs);
    }
}
