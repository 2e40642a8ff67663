package io.stele.perf.cli;

import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.lease.LeasePlan;
import io.stele.perf.lease.LeaseResult;
import io.stele.perf.lease.LeaseRun;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Supervisor;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stele-bench lease}: how fast leases are granted and renewed, and whether each ends when it should. */
@Command(
        name = "lease",
        description = {
            "Measures lease grants and renewals, and checks when the leases expire.",
            "With --members and --kills, it starts a cluster and kills its leader. A new leader restarts all TTLs.",
            "Exits with 1 if a lease expired early, or more than an election timeout plus one second late."
        })
final class LeaseCommand extends CheckCommand {
    private static final int SECOND_MS = 1000;
    private static final int KEY_LENGTH = 21;

    @Option(
            names = "--leases",
            paramLabel = "N",
            description = "Number of leases, each with one key. Default: ${DEFAULT-VALUE}")
    private int leases = 100_000;

    @Option(names = "--ttl", paramLabel = "SECONDS", description = "TTL of each lease. Default: ${DEFAULT-VALUE}")
    private long ttl = 60;

    @Option(names = "--connections", paramLabel = "N", description = "Number of connections. Default: ${DEFAULT-VALUE}")
    private int connections = 1;

    @Option(names = "--in-flight", paramLabel = "N", description = "Concurrent requests. Default: ${DEFAULT-VALUE}")
    private int inFlight = 512;

    @Option(names = "--duration", paramLabel = "TIME", description = "How long to keep the leases alive. Default: 30s")
    private Duration duration = Duration.ofSeconds(30);

    @Option(
            names = "--kills",
            paramLabel = "N",
            description = "With --members: number of leader kills. Default: ${DEFAULT-VALUE}")
    private int kills;

    @Option(names = "--kill-every", paramLabel = "TIME", description = "Interval between leader kills. Default: 10s")
    private Duration killEvery = Duration.ofSeconds(10);

    @Option(
            names = "--election-timeout",
            paramLabel = "MS",
            description = "The servers' election timeout. Default: 250 for stele, 1000 for etcd")
    private int electionTimeoutMs;

    @Mixin
    private AccessOptions access;

    @Override
    int run() throws IOException, InterruptedException {
        require(leases > 0 && ttl > 0 && connections > 0 && inFlight > 0, "counts and times must be positive");
        require(kills == 0 || members > 1, "--kills needs --members");
        int electionMs = electionTimeoutMs > 0 ? electionTimeoutMs : target.equals("etcd") ? 1000 : 250;
        StoreFootprint footprint = StoreFootprint.under(
                        "lease/", "\\d{10}", leases, (double) leases * Permit.storedBytes(KEY_LENGTH, 0))
                .withKeys(leases, KEY_LENGTH);
        Check check = (cluster, opened, reservation, own, supervisor) -> {
            LeasePlan plan = new LeasePlan(
                    reservation.prefix(),
                    reservation.lease(0),
                    leases,
                    ttl,
                    connections,
                    inFlight,
                    (int) duration.toSeconds(),
                    kills,
                    (int) killEvery.toSeconds(),
                    electionMs + SECOND_MS);
            LeaseRun.Trouble kill = () -> {
                own.killLeader();
                print("leader killed " + own.count() + " of " + kills);
            };
            LeaseResult result = LeaseRun.run(plan, target, cluster.access(), cluster.endpoints(), kill, supervisor);
            return report(plan, result, supervisor);
        };
        return passes(access, footprint, check) ? 0 : 1;
    }

    private Findings report(LeasePlan plan, LeaseResult result, Supervisor supervisor) {
        Map<String, String> options = new LinkedHashMap<>();
        options.put("target", target);
        options.put("leases", Figures.count(leases));
        options.put("ttl", result.ttl() + " s");
        options.put("members", String.valueOf(members));
        options.put("kills", String.valueOf(kills));
        Findings findings = new Findings("leases " + target, options);
        long granted = result.grants().getTotalCount();
        findings.figure(
                "granted",
                Figures.count(granted) + " of " + result.ttl() + " s, each with a key, in "
                        + Figures.time(result.grantNs()) + " (" + rate(granted, result.grantNs()) + "); grant "
                        + Findings.times(result.grants()));
        if (result.burstNs() > 0) {
            findings.figure(
                    "renewed",
                    "all once in " + Figures.time(result.burstNs()) + " (" + rate(leases, result.burstNs()) + ")");
        }
        findings.figure(
                "kept alive",
                Figures.count(result.renewals().getTotalCount()) + " renewals, failed "
                        + Figures.count(result.failedRenewals()) + "; " + Findings.times(result.renewals()));
        findings.figure("lost", Figures.count(result.unrenewed()) + " that were to be kept alive");
        findings.figure("leaders", "changed " + result.leaderChanges() + " times");
        if (result.pauses() > 0) {
            findings.figure(
                    "process pauses",
                    result.pauses() + " times, " + Figures.time(result.pausedNs())
                            + " in total; the servers' lease clocks probably paused too");
        }
        findings.figure(
                "ended",
                Figures.count(result.expired()) + "; seen after their time " + Findings.times(result.beyond()));
        if (!supervisor.isStopped() && result.violations().isEmpty()) {
            findings.figure(
                    "verified",
                    "none ended before its time, none outlived it by more than " + plan.graceMs()
                            + " ms (wanted: an election timeout and 1 s)");
        }
        findings.latency("grants", result.grants());
        findings.latency("renewals", result.renewals());
        findings.latency("ends seen after their time", result.beyond());
        findings.violations(result.violations());
        if (kills == 0 && result.failedRenewals() > 0) {
            findings.violations(List.of(Figures.count(result.failedRenewals()) + " renewals failed"));
        }
        // A generator that was paused or too slow loses leases by itself.
        if (kills == 0 && result.unrenewed() > 0 && supervisor.invalid().isEmpty()) {
            findings.violations(List.of(Figures.count(result.unrenewed()) + " leases were not renewed in time"));
        }
        return findings;
    }

    private static String rate(long count, long ns) {
        return Figures.count(count / (Math.max(1, ns) / 1e9)) + "/s";
    }
}
