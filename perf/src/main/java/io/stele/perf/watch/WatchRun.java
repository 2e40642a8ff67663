package io.stele.perf.watch;

import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Supervisor;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.HdrHistogram.Histogram;

/**
 * Runs puts and watchers, and checks that each watcher gets every event exactly once and in order. The reference is a
 * watch from the first revision after the run, which must contain every acknowledged put.
 */
public final class WatchRun {
    private static final long SETTLE_MAX_NS = TimeUnit.SECONDS.toNanos(120);
    private static final int VIOLATIONS_SHOWN = 10;

    /** Puts within this time after a kill are counted separately. */
    private static final int KILL_AFTERMATH_SECONDS = 2;

    private final WatchPlan plan;
    /** Links are spread over the endpoints by their number. */
    private final IntFunction<WatchLink> links;

    private final WatchedServers servers;
    private final PutLoad load;
    private final PutTimes times;
    private final List<WatchLink> opened = new ArrayList<>();
    private final List<Observer.Lags> lags = new ArrayList<>();
    private final List<Observer> observers = new ArrayList<>();
    private final Supervisor supervisor;
    private final Stalls stalls = new Stalls();
    private final Kills kills = new Kills();
    private final CaughtUp caughtUp = new CaughtUp();
    private Histogram coldPuts;
    private Histogram coldLag;
    private long settledNs;

    /** Null until the watchers have been checked against the reference. */
    private List<String> verified;

    private WatchRun(
            WatchPlan plan, IntFunction<WatchLink> links, WatchedServers servers, Putter puts, Supervisor supervisor) {
        this.plan = plan;
        this.links = links;
        this.servers = servers;
        this.supervisor = supervisor;
        load = new PutLoad(puts, plan.prefix(), plan.keys(), plan.valueLength(), supervisor);
        times = new PutTimes(load);
    }

    /** Runs against a prefix that no other client writes to. The target is {@code stele} or {@code etcd}. */
    public static WatchResult run(
            WatchPlan plan, String target, Access access, WatchedServers servers, Putter puts, Supervisor supervisor)
            throws InterruptedException {
        List<String> endpoints = servers.endpoints();
        IntFunction<WatchLink> links = switch (target) {
            case "stele" -> number -> new SteleWatchLink(plan.prefix(), endpoints, access, number);
            case "etcd" -> number -> new EtcdWatchLink(plan.prefix(), endpoints, access, number);
            default -> throw new BenchException("unknown target '" + target + "'");
        };
        WatchRun run = new WatchRun(plan, links, servers, puts, supervisor);
        try {
            return run.run();
        } finally {
            run.opened.forEach(WatchLink::close);
        }
    }

    private void putAndVerify() throws InterruptedException {
        long firstRevision = observeRevision();
        if (plan.behind() > 0) {
            load.bulk(plan.behind());
        }
        long goal = plan.behind() > 0 ? observeRevision() : 0;
        long beginNs = System.nanoTime();
        open(firstRevision);
        if (plan.behind() == 0) {
            load.paced(plan.rate(), TimeUnit.SECONDS.toNanos(plan.warmUpSeconds()));
        }
        endWarmUp();
        caughtUp.begin(goal, beginNs);
        stalls.start();
        kills.start();
        supervisor.measure(
                "puts",
                plan.rate(),
                PutLoad.IN_FLIGHT_MAX,
                () -> load.paced(plan.rate(), TimeUnit.SECONDS.toNanos(plan.seconds())));
        stalls.interrupt();
        stalls.join();
        kills.end();
        opened.forEach(link -> link.stall(false));
        long lastPutNs = System.nanoTime();
        Truth truth = truth(firstRevision);
        long late = settle(truth);
        settledNs = System.nanoTime() - lastPutNs;
        caughtUp.interrupt();
        caughtUp.join();
        verified = check(truth);
        if (late > 0) {
            long seconds = TimeUnit.NANOSECONDS.toSeconds(SETTLE_MAX_NS);
            verified.add(0, late + " watchers were missing their last event after " + seconds + " s");
        }
    }

    private void endWarmUp() {
        coldPuts = times.begin(PutTimes.State.CALM);
        coldLag = lag(0);
        lags.forEach(Observer.Lags::reset);
    }

    private WatchResult run() throws InterruptedException {
        try {
            supervisor.run(this::putAndVerify);
        } finally {
            List.of(stalls, kills, caughtUp).forEach(Thread::interrupt);
        }
        stalls.join();
        if (coldPuts == null) {
            endWarmUp();
        }
        long events = observers.stream().mapToLong(Observer::count).sum();
        return new WatchResult(
                load.acknowledged().cardinality(),
                load.failedCount(),
                events,
                coldPuts,
                coldLag,
                putLatency(),
                times.of(PutTimes.State.CALM),
                times.of(PutTimes.State.STALLED),
                times.of(PutTimes.State.KILLED),
                caughtUp.meanwhile,
                lag(plan.stalledConnections()),
                caughtUp.elapsedNs,
                settledNs,
                stalls.growthBytes,
                kills.count.get(),
                verified == null ? checkEach(Observer::violation) : verified);
    }

    private Histogram lag(int firstConnection) {
        Histogram lag = new Histogram(1_000, 3_600_000_000_000L, 3);
        lags.stream().skip(firstConnection).forEach(each -> each.addTo(lag));
        return lag;
    }

    private Histogram putLatency() {
        Histogram all = times.of(PutTimes.State.CALM);
        all.add(times.of(PutTimes.State.AFTERMATH));
        all.add(times.of(PutTimes.State.STALLED));
        return all;
    }

    private void open(long firstRevision) {
        for (int i = 0; i < plan.connections(); i++) {
            opened.add(links.apply(i));
            lags.add(new Observer.Lags());
        }
        for (int i = 0; i < plan.watchers() + plan.keyWatchers(); i++) {
            int connection = i % plan.connections();
            long key = i < plan.watchers() ? -1 : (i - plan.watchers()) % plan.keys();
            Observer observer = new Observer(key, firstRevision, lags.get(connection));
            observers.add(observer);
            opened.get(connection).watch(observer);
        }
        opened.forEach(WatchLink::awaitCreated);
    }

    /** Puts once more and returns the revision. */
    private long observeRevision() throws InterruptedException {
        WatchLink link = links.apply(0);
        try {
            Observer observer = new Observer(-1, 0, new Observer.Lags());
            link.watch(observer);
            link.awaitCreated();
            load.bulk(1);
            await(() -> observer.lastRevision() > 0);
            return observer.lastRevision();
        } finally {
            link.close();
        }
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadlineNs = System.nanoTime() + SETTLE_MAX_NS;
        while (!condition.getAsBoolean() && System.nanoTime() < deadlineNs) {
            Thread.sleep(1);
        }
    }

    /** Periodically stops the first connections from reading, all at once. */
    private final class Stalls extends Thread {
        private volatile long growthBytes;

        Stalls() {
            super("stalls");
            setDaemon(true);
        }

        @Override
        public void run() {
            try {
                if (plan.stalledConnections() > 0) {
                    long calmMs = TimeUnit.SECONDS.toMillis(plan.stallEverySeconds() - plan.stallSeconds());
                    while (true) {
                        TimeUnit.MILLISECONDS.sleep(calmMs);
                        stall();
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void stall() throws InterruptedException {
            long beforeBytes = servers.memoryBytes();
            stalled(true);
            try {
                for (int second = 0; second < plan.stallSeconds(); second++) {
                    TimeUnit.SECONDS.sleep(1);
                    growthBytes = Math.max(growthBytes, servers.memoryBytes() - beforeBytes);
                }
            } finally {
                stalled(false);
            }
        }

        private void stalled(boolean stalled) {
            times.stalled(stalled);
            for (int i = 0; i < plan.stalledConnections(); i++) {
                opened.get(i).stall(stalled);
            }
        }
    }

    /** Periodically kills the leader. */
    private final class Kills extends Thread {
        private final AtomicInteger count = new AtomicInteger();
        private volatile RuntimeException failure;
        private final CountDownLatch ending = new CountDownLatch(1);

        Kills() {
            super("kills");
            setDaemon(true);
        }

        @Override
        public void run() {
            try {
                while (plan.killEverySeconds() > 0 && !ending.await(plan.killEverySeconds(), TimeUnit.SECONDS)) {
                    kill();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                failure = e;
            }
        }

        private void kill() throws InterruptedException {
            times.killed(true);
            try {
                servers.killLeader();
                count.incrementAndGet();
                TimeUnit.SECONDS.sleep(KILL_AFTERMATH_SECONDS);
            } finally {
                times.killed(false);
            }
        }

        /** Completes a kill in progress, so that all members are up at the end. */
        void end() throws InterruptedException {
            ending.countDown();
            join();
            if (failure != null) {
                throw failure;
            }
        }
    }

    private Truth truth(long firstRevision) throws InterruptedException {
        Truth truth = new Truth(firstRevision);
        WatchLink link = links.apply(0);
        try {
            link.watch(truth);
            await(() -> truth.hasAll(load));
        } finally {
            link.close();
        }
        truth.finish(load);
        return truth;
    }

    /** Waits until each watcher has its last event, and returns how many timed out. */
    private long settle(Truth truth) throws InterruptedException {
        Predicate<Observer> isBehind = observer -> observer.lastRevision() < truth.of(observer.key()).last;
        await(() -> observers.stream().noneMatch(isBehind));
        TimeUnit.SECONDS.sleep(1); // no further event may arrive
        return observers.stream().filter(isBehind).count();
    }

    private List<String> check(Truth truth) {
        List<String> violations = new ArrayList<>();
        if (truth.missing > 0) {
            violations.add(
                    truth.missing + " of " + truth.acknowledged + " acknowledged puts had not reached the reference"
                            + " watcher of the whole log after " + TimeUnit.NANOSECONDS.toSeconds(SETTLE_MAX_NS)
                            + " s: lost, or the server has not caught up");
            return violations; // there is no reference to check the watchers against
        }
        return checkEach(observer -> observer.check(truth.of(observer.key()).count, truth.of(observer.key()).sum));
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

    /** Notes when all watchers have reached a revision. */
    private final class CaughtUp extends Thread {
        private long goal;
        private long beginNs;
        private volatile long elapsedNs;
        private volatile Histogram meanwhile;

        CaughtUp() {
            super("caught-up");
            setDaemon(true);
        }

        void begin(long revision, long sinceNs) {
            goal = revision;
            beginNs = sinceNs;
            start();
        }

        @Override
        public void run() {
            while (goal > 0 && elapsedNs == 0 && !isInterrupted()) {
                if (observers.stream().allMatch(o -> o.key() >= 0 || o.lastRevision() >= goal)) {
                    elapsedNs = System.nanoTime() - beginNs;
                    lags.forEach(Observer.Lags::reset);
                    meanwhile = times.begin(PutTimes.State.CALM);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
        }
    }

    /** The reference history. */
    private static final class Truth implements EventSink {
        private static final Ledger NOTHING = new Ledger();

        private final long startRevision;
        private final Map<Long, Ledger> byKey = new HashMap<>();
        private final BitSet puts = new BitSet();
        private long missing;
        private long acknowledged;

        Truth(long startRevision) {
            this.startRevision = startRevision;
        }

        @Override
        public long key() {
            return -1;
        }

        @Override
        public long startRevision() {
            return startRevision;
        }

        @Override
        public void onEnd(String why) {}

        @Override
        public synchronized void onEvent(long revision, long key, long put, long sentNs, long nowNs) {
            puts.set((int) put);
            for (long watched : new long[] {-1, key}) {
                Ledger of = byKey.computeIfAbsent(watched, k -> new Ledger());
                of.count++;
                of.sum += Observer.mix(revision);
                of.last = revision;
            }
        }

        synchronized boolean hasAll(PutLoad load) {
            BitSet wanted = load.acknowledged();
            wanted.andNot(puts);
            return wanted.isEmpty();
        }

        synchronized void finish(PutLoad load) {
            BitSet wanted = load.acknowledged();
            acknowledged = wanted.cardinality();
            wanted.andNot(puts);
            missing = wanted.cardinality();
        }

        /** Of one key, or of all keys for -1. */
        synchronized Ledger of(long key) {
            return byKey.getOrDefault(key, NOTHING);
        }
    }

    /** The reference events of one key, or of all. */
    private static final class Ledger {
        private long count;
        private long sum;
        private long last;
    }
}
