package io.stele.perf.watch;

import io.stele.client.Bytes;
import io.stele.perf.check.Check;
import io.stele.perf.guard.StoreFootprint;
import io.stele.perf.load.Histograms;
import io.stele.perf.load.Pacing;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Schedule;
import io.stele.perf.load.Target;
import io.stele.perf.load.Watcher;
import io.stele.perf.option.LengthConverter;
import io.stele.perf.option.Usage;
import io.stele.perf.platform.ServerMemory;
import io.stele.perf.process.LocalCluster;
import io.stele.perf.report.Figures;
import io.stele.perf.report.Findings;
import io.stele.perf.target.Link;
import io.stele.perf.watch.PutTimes.State;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs puts and watchers, and checks that each watcher gets every event exactly once and in order. The reference is a
 * watch from the first revision after the run, which must contain every acknowledged put.
 */
@Command(
        name = "watch",
        description = {
            "Measures watch lag and checks that every watcher receives each event once and in order.",
            "Lag is the time from sending a put to receiving its event.",
            "Exits with 1 if a put failed, or an event was lost, repeated or out of order."
        })
public final class WatchCheck extends Check {
    private static final int KEY_LENGTH = 21;
    private static final long SETTLE_MAX_NS = TimeUnit.SECONDS.toNanos(120);
    private static final int IN_FLIGHT_MAX = 1024;
    private static final int BULK_IN_FLIGHT = 256;
    private static final int VIOLATIONS_SHOWN = 10;

    /** How often the servers' memory is read during a stall. */
    private static final int STALL_LOOKS = 20;

    /** Puts within this time after a kill are counted separately. */
    private static final int KILL_AFTERMATH_SECONDS = 2;

    @Option(
            names = "--watchers",
            paramLabel = "N",
            description = "Watchers of the whole prefix. Default: ${DEFAULT-VALUE}")
    private int watchers = 1000;

    @Option(
            names = "--key-watchers",
            paramLabel = "N",
            description = "Watchers of a single key. Default: ${DEFAULT-VALUE}")
    private int keyWatchers;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Connections that the watchers share. Default: ${DEFAULT-VALUE}")
    private int connections = 20;

    @Option(names = "--rate", paramLabel = "N", description = "Puts per second. Default: ${DEFAULT-VALUE}")
    private long rate = 1000;

    @Option(names = "--duration", paramLabel = "TIME", description = "Length of the run. Default: 10s")
    private Duration duration = Duration.ofSeconds(10);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description = "Load before the run, reported apart as the cold start; none with --behind. Default: 5s")
    private Duration warmUp = Duration.ofSeconds(5);

    @Option(names = "--keys", paramLabel = "N", description = "Number of distinct keys. Default: ${DEFAULT-VALUE}")
    private long keys = 1000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            converter = LengthConverter.class,
            description = "Size of each value, at least 24. Default: 256")
    private int valueSize = 256;

    @Option(
            names = "--behind",
            paramLabel = "N",
            description = "Start the watchers this many revisions in the past. Default: none")
    private long behind;

    @Option(
            names = "--stall-connections",
            paramLabel = "N",
            description = "Connections that stop reading. Default: none")
    private int stallConnections;

    @Option(names = "--stall", paramLabel = "TIME", description = "Length of each stall. Default: 20s")
    private Duration stall = Duration.ofSeconds(20);

    @Option(names = "--stall-every", paramLabel = "TIME", description = "Interval between stalls. Default: 60s")
    private Duration stallEvery = Duration.ofSeconds(60);

    @Option(
            names = "--kill-every",
            paramLabel = "TIME",
            description = "With --members: how often the leader is killed. Default: never")
    private Duration killEvery = Duration.ZERO;

    private final PutTimes times = new PutTimes();

    /** From a put to its event, for each connection. */
    private final List<Recorder> lags = new ArrayList<>();

    private final List<Observer> observers = new ArrayList<>();
    private final CountDownLatch putsEnded = new CountDownLatch(1);
    private final AtomicLong stallCount = new AtomicLong();
    private final AtomicLong stalledGrowthBytes = new AtomicLong();
    private volatile CompletableFuture<Void> stalled = CompletableFuture.completedFuture(null);
    private volatile long caughtUpNs;
    private volatile Histogram catchUpPuts;
    private NumberedPuts puts;
    private Histogram coldPuts;
    private Histogram coldLag;
    private long settledNs;

    /** Null until the watchers have been checked against the reference. */
    private List<String> verified;

    @Override
    public void checkOptions(int members) {
        Usage.require(
                connections > 0 && rate > 0 && keys > 0 && watchers + keyWatchers > 0 && valueSize >= 24,
                "counts and rates must be positive, and --value-size at least 24");
        Usage.require(
                stallConnections == 0 || stall.compareTo(stallEvery) < 0, "--stall must be shorter than --stall-every");
        Usage.require(
                stallConnections == 0 || stallEvery.minus(stall).compareTo(duration) < 0,
                "no connection would stall: --duration must be longer than --stall-every less --stall");
        Usage.require(
                killEvery.isZero() || members >= LocalCluster.FAILOVER_MEMBERS_MIN,
                "--kill-every needs 3 or more --members");
        Usage.require(
                killEvery.isZero() || killEvery.compareTo(duration) < 0,
                "no leader would be killed: --duration must be longer than --kill-every");
    }

    /** The reference watch reads the history of the whole run. */
    @Override
    public List<String> serverFlags() {
        return List.of("--auto-compaction-retention=0");
    }

    @Override
    public StoreFootprint footprint(Target target) {
        double count =
                (double) behind + (double) rate * (double) duration.plus(warmUp).toSeconds();
        return StoreFootprint.under("watch/", "\\d{10,}", 0, count * Permit.storedBytes(KEY_LENGTH, valueSize))
                .withKeys(keys, KEY_LENGTH);
    }

    @Override
    protected void offer() throws InterruptedException {
        Duration timeout = killEvery.isZero() ? Duration.ZERO : Link.TIMEOUT;
        puts = new NumberedPuts(closeLater(subject.target().connect(timeout)), subject.prefix(), keys, valueSize);
        long firstRevision = observeRevision();
        putUntimed(behind);
        long goal = behind > 0 ? observeRevision() : 0;
        long beginNs = System.nanoTime();
        open(firstRevision);
        if (behind == 0) {
            supervisor.offer(paced(warmUp), puts.load(times::record));
        }
        endWarmUp();
        Future<?> caughtUp = beside(() -> awaitCatchUp(goal, beginNs));
        List<Future<?>> faults = List.of(beside(this::stallPeriodically), beside(this::killPeriodically));
        supervisor.measure("puts", paced(duration), puts.load(times::record));
        putsEnded.countDown();
        for (Future<?> fault : faults) {
            Pacing.await(fault); // a kill is completed, so that all members are up
        }
        long lastPutNs = System.nanoTime();
        Truth truth = truth(firstRevision);
        long late = settle(truth);
        settledNs = System.nanoTime() - lastPutNs;
        caughtUp.cancel(true);
        verified = check(truth);
        if (late > 0) {
            long seconds = TimeUnit.NANOSECONDS.toSeconds(SETTLE_MAX_NS);
            verified.add(0, late + " watchers were missing their last event after " + seconds + " s");
        }
    }

    private Schedule paced(Duration length) {
        return Schedule.paced(IN_FLIGHT_MAX, (double) rate, rate * length.toMillis() / 1000);
    }

    private void putUntimed(long count) throws InterruptedException {
        supervisor.offer(Schedule.closed(BULK_IN_FLIGHT, count), puts.load(ns -> {}));
    }

    private void endWarmUp() {
        coldPuts = times.begin(State.CALM);
        coldLag = takeLag(0);
    }

    private Histogram takeLag(int firstConnection) {
        Histogram lag = Histograms.empty();
        lags.stream().skip(firstConnection).forEach(each -> lag.add(each.getIntervalHistogram()));
        return lag;
    }

    private void open(long firstRevision) throws InterruptedException {
        List<Link> links = new ArrayList<>();
        List<Future<?>> created = new ArrayList<>();
        for (int i = 0; i < connections; i++) {
            links.add(closeLater(openLink(i)));
            lags.add(Histograms.recorder());
        }
        for (int i = 0; i < watchers + keyWatchers; i++) {
            int connection = i % connections;
            long key = i < watchers ? -1 : (i - watchers) % keys;
            Observer observer = new Observer(key);
            observers.add(observer);
            created.add(watch(links.get(connection), observer, firstRevision, event -> {
                if (connection < stallConnections) {
                    stalled.join();
                }
                long lagNs = System.nanoTime() - event.int64(NumberedPuts.SENT_OFFSET);
                lags.get(connection).recordValue(Histograms.clamped(lagNs));
            }));
        }
        Link.awaitCreated(created);
    }

    private Future<?> watch(Link link, Observer observer, long revision, Consumer<Watcher.Event> then) {
        Bytes from = observer.key() < 0 ? Bytes.of(subject.prefix()) : Bytes.of(puts.key(observer.key()));
        Bytes to = observer.key() < 0 ? Watcher.end(subject.prefix()) : Bytes.EMPTY;
        Consumer<Watcher.Event> events =
                event -> observer.onEvent(event.revision(), event.int64(NumberedPuts.KEY_OFFSET));
        return link.client()
                .watch(new Watcher(from, to, revision, Watcher.Kind.CHANGES, events.andThen(then), observer::onEnd));
    }

    /** Puts once more and returns the revision. */
    private long observeRevision() throws InterruptedException {
        try (Link link = openLink(0)) {
            Observer observer = new Observer(-1);
            Link.awaitCreated(List.of(watch(link, observer, 0, event -> {})));
            putUntimed(1);
            Pacing.await(SETTLE_MAX_NS, () -> observer.lastRevision() > 0);
            return observer.lastRevision();
        }
    }

    private boolean putsLast(Duration time) throws InterruptedException {
        return !putsEnded.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Stops the first connections from reading, all at once. */
    private void stallPeriodically() throws InterruptedException {
        while (stallConnections > 0 && putsLast(stallEvery.minus(stall))) {
            // A member that was killed has another process by now.
            List<ServerMemory> memories =
                    subject.endpoints().stream().map(ServerMemory::at).toList();
            long beforeBytes = heldBytes(memories);
            times.stalled(true);
            stalled = new CompletableFuture<>();
            stallCount.incrementAndGet();
            try {
                for (int look = 0; look < STALL_LOOKS && putsLast(stall.dividedBy(STALL_LOOKS)); look++) {
                    stalledGrowthBytes.accumulateAndGet(heldBytes(memories) - beforeBytes, Math::max);
                }
            } finally {
                times.stalled(false);
                stalled.complete(null);
                memories.forEach(ServerMemory::close);
            }
        }
    }

    /** The most that a server holds now, or 0 if they are on other machines. */
    private static long heldBytes(List<ServerMemory> memories) {
        memories.forEach(ServerMemory::reset);
        return memories.stream().mapToLong(ServerMemory::heldMax).max().orElse(0);
    }

    private void killPeriodically() throws IOException, InterruptedException {
        while (!killEvery.isZero() && putsLast(killEvery)) {
            times.killed(true);
            subject.own().killLeader();
            TimeUnit.SECONDS.sleep(KILL_AFTERMATH_SECONDS);
            times.killed(false);
        }
    }

    private Truth truth(long firstRevision) throws InterruptedException {
        Truth truth = new Truth(puts.acknowledged());
        try (Link link = openLink(0)) {
            Link.awaitCreated(List.of(watch(link, truth.of(-1), firstRevision, truth::onEvent)));
            Pacing.await(SETTLE_MAX_NS, () -> truth.missingCount() == 0);
        }
        return truth;
    }

    /** Waits until each watcher has its last event, and returns how many timed out. */
    private long settle(Truth truth) throws InterruptedException {
        Predicate<Observer> isBehind =
                observer -> observer.lastRevision() < truth.of(observer.key()).lastRevision();
        Pacing.await(SETTLE_MAX_NS, () -> observers.stream().noneMatch(isBehind));
        TimeUnit.SECONDS.sleep(1); // no further event may arrive
        return observers.stream().filter(isBehind).count();
    }

    private List<String> check(Truth truth) {
        List<String> violations = new ArrayList<>();
        if (truth.missingCount() > 0) {
            violations.add(truth.missingCount() + " of " + puts.acknowledged().cardinality()
                    + " acknowledged puts had not reached the reference"
                    + " watcher of the whole log after " + TimeUnit.NANOSECONDS.toSeconds(SETTLE_MAX_NS)
                    + " s: lost, or the server has not caught up");
            return violations; // there is no reference to check the watchers against
        }
        return checkEach(observer -> observer.check(truth.of(observer.key())));
    }

    private List<String> checkEach(Function<Observer, String> check) {
        List<String> violations = new ArrayList<>();
        for (int i = 0; i < observers.size() && violations.size() < VIOLATIONS_SHOWN; i++) {
            Observer observer = observers.get(i);
            String wrong = check.apply(observer);
            if (wrong != null) {
                violations.add("watcher " + i + (observer.key() < 0 ? "" : " of key " + observer.key()) + ": " + wrong);
            }
        }
        return violations;
    }

    private void awaitCatchUp(long goal, long beginNs) throws InterruptedException {
        if (goal > 0) {
            Pacing.await(
                    Long.MAX_VALUE, () -> observers.stream().allMatch(o -> o.key() >= 0 || o.lastRevision() >= goal));
            caughtUpNs = System.nanoTime() - beginNs;
            lags.forEach(Recorder::reset);
            catchUpPuts = times.begin(State.CALM);
        }
    }

    @Override
    protected void report(Findings findings) {
        if (coldPuts == null) {
            endWarmUp();
        }
        findings.figure(
                "watchers",
                Figures.count(watchers) + " of all keys, " + Figures.count(keyWatchers) + " of one, on " + connections
                        + " connections; " + Figures.count(rate) + " puts/s");
        findings.figure("acknowledged", Figures.count(puts.acknowledged().cardinality()) + " puts");
        findings.latency("puts, cold", coldPuts);
        findings.latency("lag, cold", coldLag);
        findings.latency("puts", times.of(State.CALM, State.AFTERMATH, State.STALLED));
        findings.latency("after kills", times.of(State.KILLED));
        if (stallConnections > 0) {
            reportStalls(findings);
        }
        if (catchUpPuts != null) {
            findings.figure(
                    "caught up",
                    Figures.count(behind) + " puts by " + Figures.count(watchers) + " watchers in "
                            + Figures.time(caughtUpNs) + " (" + Figures.rate(behind * watchers, caughtUpNs)
                            + " of events)");
            findings.latency("puts meanwhile", catchUpPuts);
        } else if (behind > 0) {
            findings.figure("caught up", "not before the end");
        }
        findings.figure(
                "events",
                Figures.count(observers.stream().mapToLong(Observer::count).sum())
                        + "; lag of those that never stalled " + Findings.times(takeLag(stallConnections)));
        if (!supervisor.isStopped()) {
            findings.figure("settled", Figures.time(settledNs) + " after the last put");
            requireFaults(findings);
        }
        findings.verified("every watcher's events are the log's, once and in order");
        (verified == null ? checkEach(Observer::violation) : verified).forEach(findings::violation);
        if (puts.failedCount() > 0) {
            findings.violation(Figures.count(puts.failedCount()) + " puts failed");
        }
    }

    private void requireFaults(Findings findings) {
        if (stallConnections > 0 && stallCount.get() == 0) {
            findings.violation("the puts ended before a connection had stalled");
        }
        if (!killEvery.isZero() && subject.own().gaps().count() == 0) {
            findings.violation("the puts ended before a leader was killed");
        }
    }

    /** The effect of stalled connections on other clients, beside its target. */
    private void reportStalls(Findings findings) {
        Histogram calm = times.of(State.CALM);
        Histogram meanwhile = times.of(State.STALLED);
        findings.latency("puts, calm", calm);
        findings.latency("puts, stalled", meanwhile);
        if (calm.getTotalCount() > 0 && meanwhile.getTotalCount() > 0) {
            findings.figure(
                    "p99, ratio",
                    Figures.ratio(meanwhile.getValueAtPercentile(99), calm.getValueAtPercentile(99))
                            + " (wanted: at most 1.10)");
        }
        long growth = stalledGrowthBytes.get();
        findings.figure(
                "memory",
                (growth > 0 ? "+" + Figures.bytes(growth) : "no growth seen")
                        + " while connections did not read (wanted: at most 64 MiB)");
    }

    /** The reference history, and the acknowledged puts that it lacks. */
    private static final class Truth {
        private final Map<Long, Observer> byKey = new HashMap<>();
        private final BitSet missing;

        Truth(BitSet acknowledged) {
            missing = acknowledged;
        }

        synchronized void onEvent(Watcher.Event event) {
            long key = event.int64(NumberedPuts.KEY_OFFSET);
            of(key).onEvent(event.revision(), key);
            missing.clear((int) event.int64(NumberedPuts.PUT_OFFSET));
        }

        synchronized int missingCount() {
            return missing.cardinality();
        }

        /** Of one key, or of all keys for -1. */
        synchronized Observer of(long key) {
            return byKey.computeIfAbsent(key, Observer::new);
        }
    }
}
