package io.stele.perf.cli;

import io.stele.perf.dev.fencing.FencingPlan;
import io.stele.perf.dev.fencing.FencingResult;
import io.stele.perf.dev.fencing.FencingRun;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.Permit;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code stele-bench fencing}: checks fencing tokens while a lock holder is paused. */
@Command(
        name = "fencing",
        description = {
            "Checks that fencing tokens reject the writes of a lock holder that was paused.",
            "Pauses holders (SIGSTOP) beyond their TTL, lets other clients take the locks, and resumes the holders.",
            "Exits with 1 unless all fenced stale writes fail and all unfenced ones succeed. No TLS or context."
        })
final class FencingCommand extends CheckCommand {
    private static final int SECOND_MS = 1000;

    /** Two locks and five short values. */
    private static final long BYTES_PER_RUN = 7 * Permit.storedBytes(64, 16);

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

    /** Whether every late write without a fence went through. */
    private boolean isShown;

    @Override
    boolean isSupervised() {
        return false;
    }

    @Override
    int run() throws IOException, InterruptedException {
        require(runs > 0 && batch > 0 && ttl > 0 && pause > 0, "counts and times must be positive");
        require(target.equals("stele"), "fencing supports only --target stele");
        FencingPlan plan = new FencingPlan(runs, batch, ttl, pause * ttl * SECOND_MS);
        Consumer<Integer> progress = done -> print("runs " + Figures.count(done) + " of " + Figures.count(runs));
        StoreFootprint footprint = StoreFootprint.under(
                "stele-bench-fencing/", "(lock|guarded|unguarded)/.*", 0, (double) runs * BYTES_PER_RUN);
        Check check = (cluster, opened, reservation, own, supervisor) ->
                report(plan, FencingRun.run(plan, reservation.prefix(), cluster.endpoints(), progress));
        return passes(null, footprint, check) && isShown ? 0 : 1;
    }

    private Findings report(FencingPlan plan, FencingResult result) {
        isShown = result.unguarded() == runs && result.untokened() == runs;
        Map<String, String> options = new LinkedHashMap<>();
        options.put("runs", Figures.count(runs));
        options.put("ttl", ttl + " s");
        options.put("pause", plan.pauseMs() / SECOND_MS + " s");
        options.put("members", String.valueOf(members));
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
        return findings;
    }

    private String ofAll(int count) {
        return Figures.count(count) + " of " + Figures.count(runs);
    }
}
