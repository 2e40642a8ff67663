package io.stele.perf.lease;

import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Reason;
import io.stele.perf.load.Supervisor;
import io.stele.perf.process.ProcessPauses;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;

/**
 * Grants leases with a key each, renews all once at full speed, keeps them alive through any leader kills, and then
 * lets them expire. {@link LeaseLedger} checks the expiry times.
 */
public final class LeaseRun {
    private static final long LATENCY_MAX_NS = TimeUnit.HOURS.toNanos(1);
    private static final int ROUNDS_PER_TTL = 3;
    private static final long END_MAX_SECONDS = 60;
    private static final long TERM_INTERVAL_MS = 20;
    private static final long TERM_MAX_SECONDS = 60;

    private final LeasePlan plan;
    private final IntFunction<LeaseLink> factory;
    private final Trouble trouble;
    private final ProcessPauses pauses = ProcessPauses.watched();
    private final LeaseLedger ledger;
    private final List<LeaseLink> links = new ArrayList<>();
    private final Semaphore permits;
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong ttl = new AtomicLong();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final Supervisor supervisor;
    private final ExecutorService faults = Executors.newSingleThreadExecutor();
    private final Histogram grants = Pacing.latencies();
    private final Histogram burst = Pacing.latencies();
    private final Histogram periodic = Pacing.latencies();
    private volatile boolean isOver;
    private long grantNs;
    private long burstNs;

    /** A fault, injected once for each kill of the plan while the leases are kept alive. */
    @FunctionalInterface
    public interface Trouble {
        void make() throws InterruptedException;
    }

    private LeaseRun(LeasePlan plan, IntFunction<LeaseLink> factory, Trouble trouble, Supervisor supervisor) {
        this.plan = plan;
        this.factory = factory;
        this.trouble = trouble;
        this.supervisor = supervisor;
        ledger = new LeaseLedger(plan.leases(), pauses);
        permits = new Semaphore(plan.inFlight());
    }

    /** Runs against a store that has none of these leases. The target is {@code stele} or {@code etcd}. */
    public static LeaseResult run(
            LeasePlan plan,
            String target,
            Access access,
            List<String> endpoints,
            Trouble trouble,
            Supervisor supervisor) {
        IntFunction<LeaseLink> factory = switch (target) {
            case "stele" -> number -> new SteleLeaseLink(plan, endpoints, access, number);
            case "etcd" -> number -> new EtcdLeaseLink(plan, endpoints, access, number);
            default -> throw new BenchException("unknown target '" + target + "'");
        };
        LeaseRun run = new LeaseRun(plan, factory, trouble, supervisor);
        try {
            return run.run();
        } finally {
            run.isOver = true;
            run.faults.shutdownNow();
            run.pauses.close();
            run.links.forEach(LeaseLink::close);
        }
    }

    private void keepAndVerify() throws InterruptedException {
        for (int i = 0; i < plan.connections(); i++) {
            links.add(factory.apply(i));
        }
        links.get(0).watchDeletions(lease -> ledger.onEnded(lease, System.nanoTime()));
        askForTerm();
        try {
            supervisor.measure("granted", 0, plan.inFlight(), this::timeGrants);
            supervisor.measure("renewed", 0, plan.inFlight(), this::renewAll);
            long rate = Math.max(1, (long) plan.leases() * ROUNDS_PER_TTL / ttl.get());
            supervisor.measure("kept alive", rate, plan.inFlight(), this::keepAlive);
        } finally {
            ledger.onAbandoned();
        }
        supervisor.measure("ended", 0, 1, this::awaitEnds);
        askForTermAgain();
        ledger.checkLate(TimeUnit.MILLISECONDS.toNanos(plan.graceMs()));
    }

    private LeaseResult run() {
        supervisor.run(this::keepAndVerify);
        Histogram renewals = plan.seconds() == 0 && plan.kills() == 0 ? burst : periodic;
        return new LeaseResult(
                ttl.get(),
                grantNs,
                grants.copy(),
                burstNs,
                renewals.copy(),
                failed.get(),
                ledger.unrenewedCount(),
                ledger.endedCount(),
                ledger.leaderChangeCount(),
                pauses.count(),
                pauses.totalNs(),
                ledger.beyond(),
                ledger.violations());
    }

    private void timeGrants() throws InterruptedException {
        long beginNs = System.nanoTime();
        try {
            grantAll();
        } finally {
            grantNs = System.nanoTime() - beginNs;
        }
    }

    private void renewAll() throws InterruptedException {
        long beginNs = System.nanoTime();
        for (int lease = 0; lease < plan.leases(); lease++) {
            renew(lease, System.nanoTime(), burst);
        }
        drain();
        burstNs = System.nanoTime() - beginNs;
    }

    /** Polls until the link is closed. */
    private void askForTerm() {
        var unused = links.get(0).term().whenComplete((term, thrown) -> {
            if (thrown == null) {
                ledger.onTerm(term, System.nanoTime());
            }
            if (!isOver) {
                CompletableFuture.delayedExecutor(TERM_INTERVAL_MS, TimeUnit.MILLISECONDS)
                        .execute(this::askForTerm);
            }
        });
    }

    /** Reads the current term, so that the final check knows every leader change. */
    private void askForTermAgain() throws InterruptedException {
        try {
            ledger.onTerm(links.get(0).term().get(TERM_MAX_SECONDS, TimeUnit.SECONDS), System.nanoTime());
        } catch (ExecutionException | TimeoutException e) {
            throw new BenchException("cannot find the leader: " + Reason.of(e), e);
        }
    }

    private LeaseLink link(int lease) {
        return links.get(lease % links.size());
    }

    private void grantAll() throws InterruptedException {
        long bytes = Permit.storedBytes(plan.key(0).length, 0);
        for (int i = 0; i < plan.leases() && failure.get() == null; i++) {
            int lease = i;
            Pacing.acquire(permits, 1);
            Runnable onEnded = supervisor.admit(bytes);
            long sentNs = System.nanoTime();
            var unused = link(lease)
                    .grant(lease, plan.ttl())
                    .thenCompose(granted -> {
                        long nowNs = System.nanoTime();
                        ttl.set(granted);
                        ledger.ttlNs(TimeUnit.SECONDS.toNanos(granted));
                        ledger.onRenewed(lease, sentNs, nowNs);
                        grants.recordValue(Math.min(nowNs - sentNs, LATENCY_MAX_NS));
                        return link(lease).attach(lease);
                    })
                    .whenComplete((attached, thrown) -> {
                        if (thrown != null) {
                            failure.compareAndSet(null, thrown);
                        }
                        onEnded.run();
                        permits.release();
                    });
        }
        drain();
        if (failure.get() != null) {
            throw new BenchException("a lease could not be granted: " + Reason.of(failure.get()), failure.get());
        }
    }

    private void drain() throws InterruptedException {
        Pacing.acquire(permits, plan.inFlight());
        permits.release(plan.inFlight());
    }

    private void renew(int lease, long dueNs, Histogram latency) throws InterruptedException {
        Pacing.acquire(permits, 1);
        if (ledger.isEnded(lease)) {
            permits.release();
            return;
        }
        Runnable onEnded = supervisor.admit(0);
        long sentNs = System.nanoTime();
        var unused = link(lease).keepAlive(lease).whenComplete((left, thrown) -> {
            long nowNs = System.nanoTime();
            if (thrown != null) {
                failed.incrementAndGet();
                latency.recordValue(Histograms.failed(nowNs - dueNs));
                ledger.onUnknown(lease, nowNs);
            } else if (left <= 0) {
                ledger.onEnded(lease, nowNs);
            } else {
                ledger.onRenewed(lease, sentNs, nowNs);
                latency.recordValue(Histograms.clamped(nowNs - dueNs)); // the last renewal may be early
            }
            onEnded.run();
            permits.release();
        });
    }

    /**
     * Renews each lease three times per TTL, evenly spread, until the faults or the time are over. One more round
     * follows the last fault, so that leases expire one by one and not all at the deadline that the new leader set.
     */
    private void keepAlive() throws InterruptedException {
        CompletableFuture<Void> end = CompletableFuture.runAsync(this::makeTrouble, faults);
        long roundNs = TimeUnit.SECONDS.toNanos(ttl.get()) / ROUNDS_PER_TTL;
        long beginNs = System.nanoTime();
        for (long i = 0; !end.isDone(); i++) {
            long round = i / plan.leases();
            int lease = (int) (i % plan.leases());
            long dueNs = beginNs + round * roundNs + roundNs / plan.leases() * lease;
            for (long nowNs = System.nanoTime(); nowNs < dueNs && !end.isDone(); nowNs = System.nanoTime()) {
                LockSupport.parkNanos(Math.min(dueNs - nowNs, TimeUnit.MILLISECONDS.toNanos(100)));
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
            renew(lease, dueNs, periodic);
        }
        drain();
        try {
            end.get();
        } catch (ExecutionException e) {
            throw new BenchException("cannot inject the fault: " + Reason.of(e), e);
        }
    }

    private void makeTrouble() {
        try {
            for (int kill = 0; kill < plan.kills(); kill++) {
                TimeUnit.SECONDS.sleep(plan.killEverySeconds());
                trouble.make();
            }
            long roundSeconds = ttl.get() / ROUNDS_PER_TTL + 1;
            TimeUnit.SECONDS.sleep(plan.kills() == 0 ? plan.seconds() : roundSeconds);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitEnds() throws InterruptedException {
        long waitedNs = TimeUnit.SECONDS.toNanos(ttl.get() + END_MAX_SECONDS);
        long deadlineNs = System.nanoTime() + waitedNs + TimeUnit.MILLISECONDS.toNanos(plan.graceMs());
        while (ledger.endedCount() < plan.leases() && System.nanoTime() < deadlineNs) {
            Thread.sleep(5);
        }
    }
}
