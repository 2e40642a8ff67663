package io.stele.perf.lease;

import io.stele.client.Bytes;
import io.stele.perf.check.Check;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.Completion;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Schedule;
import io.stele.perf.load.Supervisor;
import io.stele.perf.load.Target;
import io.stele.perf.load.Watcher;
import io.stele.perf.option.Usage;
import io.stele.perf.process.LocalCluster;
import io.stele.perf.process.ProcessPauses;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import io.stele.perf.target.Link;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Grants leases with a key each, renews all once at full speed, keeps them alive through any leader kills, and then
 * lets them expire. {@link LeaseLedger} checks the expiry times.
 */
@Command(
        name = "lease",
        description = {
            "Measures lease grants and renewals, and checks when the leases expire.",
            "With --members and --kills, it starts a cluster and kills its leader. A new leader restarts all TTLs.",
            "Exits with 1 if a lease was lost, or expired early or more than an election timeout plus one second late."
        })
public final class LeaseCheck extends Check {
    private static final int KEY_LENGTH = 21;
    private static final int ROUNDS_PER_TTL = 3;
    private static final long END_MAX_SECONDS = 60;
    private static final long TERM_INTERVAL_MS = 20;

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

    private final List<Link> links = new ArrayList<>();
    private final AtomicLong failed = new AtomicLong();
    private final Histogram grants = Pacing.latencies();
    private final Histogram burst = Pacing.latencies();
    private final Histogram periodic = Pacing.latencies();
    private ProcessPauses pauses;
    private LeaseLedger ledger;
    private volatile boolean isOver;
    private volatile long grantedTtl;
    private volatile long grantNs;
    private long burstNs;

    @Override
    public void checkOptions(int members) {
        Usage.require(leases > 0 && ttl > 0 && connections > 0 && inFlight > 0, "counts and times must be positive");
        Usage.between("--kills", kills, 0, Integer.MAX_VALUE);
        Usage.require(kills == 0 || members >= LocalCluster.FAILOVER_MEMBERS_MIN, "--kills needs 3 or more --members");
    }

    @Override
    public StoreFootprint footprint(Target target) {
        double bytes = (double) leases * Permit.storedBytes(KEY_LENGTH, 0);
        return StoreFootprint.under("lease/", "\\d{10}", leases, bytes).withKeys(leases, KEY_LENGTH);
    }

    /** By how much a lease may outlive its TTL: an election timeout and a second. */
    private Duration grace() {
        int usualMs = subject.target().protocol().equals("etcd") ? 1000 : 250;
        return Duration.ofMillis(electionTimeoutMs > 0 ? electionTimeoutMs : usualMs)
                .plusSeconds(1);
    }

    @Override
    protected void offer() throws IOException, InterruptedException {
        pauses = closeLater(ProcessPauses.watched());
        ledger = new LeaseLedger(leases, pauses);
        for (int i = 0; i < connections; i++) {
            links.add(closeLater(openLink(i)));
        }
        String prefix = subject.prefix();
        Watcher deletions = new Watcher(
                Bytes.of(prefix),
                Watcher.end(prefix),
                0,
                Watcher.Kind.DELETIONS,
                event -> ledger.onEnded(Integer.parseInt(event.key().substring(prefix.length())), System.nanoTime()),
                ledger::onWatchLost);
        Link.awaitCreated(List.of(link(0).client().watch(deletions)));
        closeLater(() -> isOver = true);
        askForTerm();
        try {
            Schedule eachOnce = Schedule.closed(inFlight, leases);
            supervisor.measure("granted", eachOnce, grants());
            burstNs = (long)
                    (supervisor.measure("renewed", eachOnce, renewals(burst)).seconds() * 1e9);
            keepAlive();
        } finally {
            ledger.onAbandoned();
        }
        long endsNs = grace().plusSeconds(grantedTtl + END_MAX_SECONDS).toNanos();
        supervisor.observe("ended", () -> Pacing.await(endsNs, () -> ledger.endedCount() == leases));
        ledger.onTerm(Pacing.await(term()), System.nanoTime()); // the final check must know every leader change
        ledger.checkLate(grace().toNanos());
    }

    /** Polls until the link is closed. */
    private void askForTerm() {
        var unused = term().whenComplete((term, thrown) -> {
            if (thrown == null) {
                ledger.onTerm(term, System.nanoTime());
            }
            if (!isOver) {
                CompletableFuture.delayedExecutor(TERM_INTERVAL_MS, TimeUnit.MILLISECONDS)
                        .execute(this::askForTerm);
            }
        });
    }

    private Link link(int lease) {
        return links.get(lease % links.size());
    }

    private CompletableFuture<Long> term() {
        return link(0).target().store().term(subject.prefix());
    }

    private byte[] key(int lease) {
        return String.format(Locale.ROOT, "%s%010d", subject.prefix(), lease).getBytes(StandardCharsets.US_ASCII);
    }

    private Supervisor.Load grants() {
        long bytes = Permit.storedBytes(key(0).length, 0);
        AtomicLong beginNs = new AtomicLong(Long.MAX_VALUE);
        return new Supervisor.Load(bytes, "a lease could not be granted", (number, sentNs) -> {
            beginNs.accumulateAndGet(sentNs, Math::min);
            return grant((int) number, sentNs).thenRun(() -> grantNs = System.nanoTime() - beginNs.get());
        });
    }

    private CompletableFuture<Long> grant(int lease, long sentNs) {
        long id = subject.permit().lease(lease);
        return link(lease).target().store().grant(id, ttl).thenCompose(granted -> {
            long nowNs = System.nanoTime();
            grantedTtl = granted;
            ledger.ttlNs(TimeUnit.SECONDS.toNanos(granted));
            ledger.onRenewed(lease, sentNs, nowNs);
            grants.recordValue(Histograms.clamped(nowNs - sentNs));
            return Completion.future(done -> link(lease).client().create(key(lease), id, done));
        });
    }

    /** A renewal that fails is counted, and the load goes on. */
    private Supervisor.Load renewals(Histogram latency) {
        return new Supervisor.Load(
                0, "a renewal failed", (number, dueNs) -> renew((int) (number % leases), dueNs, latency));
    }

    private CompletableFuture<?> renew(int lease, long dueNs, Histogram latency) {
        if (ledger.isEnded(lease)) {
            return CompletableFuture.completedFuture(null);
        }
        long sentNs = System.nanoTime();
        var renewal = Completion.future(
                done -> link(lease).client().keepAlive(subject.permit().lease(lease), done));
        return renewal.handle((found, thrown) -> {
            long nowNs = System.nanoTime();
            if (thrown != null) {
                failed.incrementAndGet();
                latency.recordValue(Histograms.failed(nowNs - dueNs));
                ledger.onUnknown(lease, nowNs);
            } else if (found == 0) {
                ledger.onEnded(lease, nowNs);
            } else {
                ledger.onRenewed(lease, sentNs, nowNs);
                latency.recordValue(Histograms.clamped(nowNs - dueNs));
            }
            return null;
        });
    }

    /**
     * Renews each lease three times per TTL, evenly spread, until the faults or the time are over. One more round
     * follows the last fault, so that leases expire one by one and not all at the deadline that the new leader set.
     */
    private void keepAlive() throws InterruptedException {
        Future<?> end = beside(() -> {
            for (int kill = 1; kill <= kills; kill++) {
                Thread.sleep(killEvery.toMillis());
                subject.own().killLeader();
                subject.progress().accept("leader killed " + kill + " of " + kills);
            }
            TimeUnit.SECONDS.sleep(kills == 0 ? duration.toSeconds() : grantedTtl / ROUNDS_PER_TTL + 1);
        });
        double rate = (double) leases * ROUNDS_PER_TTL / (double) grantedTtl;
        supervisor.measure("kept alive", Schedule.until(inFlight, rate, end::isDone), renewals(periodic));
        Pacing.join(end, "cannot inject the fault");
    }

    @Override
    protected void report(Findings findings) {
        long granted = grants.getTotalCount();
        findings.figure(
                "granted",
                Figures.count(granted) + " of " + grantedTtl + " s, each with a key, in " + Figures.time(grantNs) + " ("
                        + Figures.rate(granted, grantNs) + "); grant " + Findings.times(grants));
        if (burstNs > 0) {
            findings.figure(
                    "renewed",
                    "all once in " + Figures.time(burstNs) + " (" + Figures.rate(leases, burstNs) + "); "
                            + Findings.times(burst));
        }
        findings.latency("kept alive", periodic);
        findings.figure("failed", Figures.count(failed.get()) + " renewals");
        findings.figure("lost", Figures.count(ledger.unrenewedCount()) + " that were to be kept alive");
        findings.figure("leaders", "changed " + ledger.leaderChangeCount() + " times");
        if (pauses.count() > 0) {
            findings.figure(
                    "process pauses",
                    pauses.count() + " times, " + Figures.time(pauses.totalNs())
                            + " in total; the servers' lease clocks probably paused too");
        }
        findings.figure(
                "ended",
                Figures.count(ledger.endedCount()) + "; seen after their time " + Findings.times(ledger.beyond()));
        findings.verified("none ended before its time, none outlived it by more than " + grace().toMillis()
                + " ms (wanted: an election timeout and 1 s)");
        ledger.violations().forEach(findings::violation);
        if (kills == 0 && failed.get() > 0) {
            findings.violation(Figures.count(failed.get()) + " renewals failed");
        }
        if (ledger.unrenewedCount() > 0) {
            findings.violation(Figures.count(ledger.unrenewedCount()) + " leases were not renewed in time"
                    + (supervisor.invalid().isEmpty() ? "" : ", perhaps because the load generator fell behind"));
        }
    }
}
