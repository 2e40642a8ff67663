package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;
import static io.stele.simulator.recipes.Events.SECOND;

import io.stele.client.internal.RecipeAccess;
import io.stele.client.recipes.DistributedSemaphore;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.machine.FeatureLevel;
import io.stele.simulator.recipes.SimProcess.Contract;
import io.stele.simulator.recipes.Store.Pair;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * One seed picks a {@link Workload}, two or three applications, and their faults. Requests and replies are delayed,
 * dropped and reordered across connections. Processes have slow spells, and are paused, cut off, closed and killed. The
 * operator deletes keys, revokes leases and compacts, a follower is slow, and the cluster fails over, is restored or is
 * recovered.
 *
 * <p>Then the faults end. Every call must return, and with the sessions still open no key, lease or watch may be left
 * over. After the clients have closed, no thread may be.
 */
public final class RecipeSimulation implements LongUnaryOperator {
    private static final long FAULTS_NS = 2 * SECOND;
    private static final Logger CLIENT_LOG = Logger.getLogger("io.stele.client");

    private final Contract contract;

    /** Takes the name of a {@link Contract}, because the caller may have another class loader. */
    public RecipeSimulation(String contract) {
        this.contract = Contract.valueOf(contract);
    }

    /** Runs a seed and returns a hash of the run. A violation is an {@link AssertionError} that names its rule. */
    @Override
    public long applyAsLong(long seed) {
        CLIENT_LOG.setLevel(Level.OFF);
        return new Run(seed, contract).run();
    }

    private static final class Run {
        private final Events events;
        private final Store store;
        private final Workload workload;
        private final List<App> apps = new ArrayList<>();
        private final int faultPeriod;
        private final Contract contract;

        /** The application whose blocking call the simulation's thread is in, which must not be killed. */
        private App blocked;

        private boolean hasFaults = true;

        Run(long seed, Contract contract) {
            this.contract = contract;
            events = new Events(seed);
            // Every third run of the queues has a server that cannot repeat a long reply.
            store = new Store(events, seed % 30 == 9 ? FeatureLevel.REPLY_SUMMARIES - 1 : FeatureLevel.CURRENT);
            Holders holders = new Holders(events, store);
            WriteOrder order = new WriteOrder(events, store);
            workload = switch ((int) (seed % 10)) {
                case 0 -> new Locks(events, store, holders, order, Locks.Use.MUTEX);
                case 1 -> new Locks(events, store, holders, order, Locks.Use.ELECTION);
                case 3 -> new Locks(events, store, holders, order, Locks.Use.READ_WRITE);
                case 4 -> new Locks(events, store, holders, order, Locks.Use.SEMAPHORE);
                case 5 -> new Views(events, store);
                case 6 -> new Reads(events, store);
                case 7 -> new Barriers(events, store);
                case 8 -> new Values(events, store, order);
                case 9 -> new Queues(events, store, holders);
                default ->
                    seed % 20 == 12
                            ? new ShardOwners(events, store, holders)
                            : new Locks(events, store, holders, order, Locks.Use.MIXED);
            };
            faultPeriod = new int[] {0, 15, 40, 100}[events.random.nextInt(4)];
        }

        long run() {
            for (int i = 2 + events.random.nextInt(2); i > 0; i--) {
                start();
            }
            for (int i = events.random.nextInt(5); i > 0; i--) {
                events.after(events.random.nextLong(FAULTS_NS), this::injectFault);
            }
            if (events.oneIn(3)) {
                events.after(events.duration(FAULTS_NS), this::beginSlowSpell);
            }
            if (contract == Contract.STELE && apps.stream().anyMatch(app -> app.process.hasFollowers)) {
                events.after(
                        events.random.nextLong(FAULTS_NS),
                        () -> store.slowDownFollower(events.duration(3 * SECOND), FAULTS_NS));
            }
            while (events.now() < FAULTS_NS) {
                events.runUntil(() -> false, events.random.nextLong(SECOND));
                blocked = pick(apps);
                if (isRunning(blocked)) {
                    workload.blockingStep(blocked);
                }
                blocked = null;
            }
            hasFaults = false;
            finishCalls();
            checkLeftovers();
            events.runUntil(() -> false, 3 * SECOND); // for a request that is being repeated
            workload.checkEnd();
            apps.stream().filter(Run::isRunning).toList().forEach(this::closeAtRest);
            expect("leftovers", 10, () -> threadCount() == 0, () -> threadCount() + " threads outlive their clients");
            return events.hash();
        }

        private void start() {
            App app = new App(events, store, new SimProcess(events, store, "p" + apps.size(), faultPeriod, contract));
            apps.add(app);
            for (int i = 1 + events.random.nextInt(3); i > 0; i--) {
                app.repeat(() -> workload.step(app));
            }
        }

        private static boolean isRunning(App app) {
            return !app.process.isDead && !app.client.isClosed();
        }

        private <T> T pick(List<T> list) {
            return list.get(events.random.nextInt(list.size()));
        }

        private void injectFault() {
            App app = pick(apps);
            int kind = events.random.nextInt(12);
            events.log(() -> "fault " + kind + " for " + app.process);
            if (!hasFaults || !store.isUp() || !isRunning(app)) {
                return;
            }
            List<Pair> leased = store.keys.values().stream()
                    .filter(pair -> pair.lease() != 0 && workload.toleratesOperator())
                    .toList();
            switch (kind) {
                case 0 -> app.process.pause(events.random.nextLong(4 * SECOND));
                case 1 -> app.process.cutOff(events.random.nextLong(4 * SECOND));
                case 2 -> app.process.execute(app::closeSession);
                case 3 -> replace(app);
                case 4 -> store.failOver(events.duration(3 * SECOND));
                case 5 -> store.compact();
                case 6 -> restoreLater();
                default -> {
                    if (!leased.isEmpty() && kind < 10) {
                        store.delete(pick(leased));
                    } else if (!leased.isEmpty()) {
                        store.revoke(pick(leased).lease());
                    }
                }
            }
        }

        private void beginSlowSpell() {
            long oneWayNs = events.random.nextLong(20 * MS, 200 * MS);
            long durationNs = events.random.nextLong(5 * SECOND);
            events.log(() -> "a slow spell of " + durationNs / MS + " ms begins");
            (events.oneIn(2) ? apps : List.of(pick(apps))).forEach(app -> app.process.slowDown(oneWayNs, durationNs));
        }

        private void replace(App app) {
            app.isStopping = true;
            if (app != blocked && events.oneIn(2)) {
                app.process.kill();
            } else {
                app.process.execute(app.process::closeClient);
            }
            start();
        }

        private void restoreLater() {
            if (workload.toleratesOperator()) {
                store.backUp();
                events.after(events.duration(2 * SECOND), () -> {
                    if (hasFaults && store.isUp()) {
                        long outageNs = events.duration(2 * SECOND);
                        if (contract == Contract.STELE && outageNs % 2 == 0) {
                            store.recover(outageNs);
                        } else {
                            store.restore(outageNs);
                        }
                    }
                });
            }
        }

        private void finishCalls() {
            for (App app : apps) {
                app.isStopping = true;
                app.process.faultPeriod = 0;
            }
            BooleanSupplier isIdle = () -> apps.stream().allMatch(app -> app.process.isDead || app.threadCount == 0);
            for (int i = 0; i < 60 && !isIdle.getAsBoolean(); i++) {
                workload.drain();
                events.runUntil(() -> false, SECOND);
            }
            expect("liveness", 0, isIdle, () -> "a call never returns; the keys are " + store.keys.values());
        }

        /** A lease whose grant was never answered, or whose process has ended, needs its TTL to expire. */
        private void checkLeftovers() {
            long calmNs = apps.stream()
                    .mapToLong(app -> app.process.disturbedNs)
                    .max()
                    .orElseThrow();
            events.runUntil(() -> false, Math.max(0, calmNs - events.now()) + 50 * MS);
            expect(
                    "leftovers",
                    20,
                    () -> store.isUp() && strayKeys().isEmpty() && strayLeases().isEmpty() && store.watchCount() == 0,
                    () -> strayKeys() + ", leases " + strayLeases() + " and " + store.watchCount() + " watches stay");
        }

        private List<Pair> strayKeys() {
            return store.keys.values().stream()
                    .filter(pair -> !workload.mayStay(pair.key()))
                    .toList();
        }

        private Set<Long> strayLeases() {
            Set<Long> leases = new TreeSet<>(store.leases());
            apps.stream()
                    .filter(Run::isRunning)
                    .map(App::liveSession)
                    .filter(Objects::nonNull)
                    .forEach(session -> leases.remove(session.leaseId()));
            return leases;
        }

        /** Closes a client on a healthy network. It must withdraw a waiter, and acquire nothing once it is closing. */
        private void closeAtRest(App app) {
            LeaseSession session = app.liveSession();
            if (session != null && events.oneIn(2)) {
                CompletableFuture<?> waiter = new Mutex(session, "closing").lock();
                events.runUntil(() -> false, events.random.nextLong(8 * app.process.latencyNs));
                app.process.closeClient();
                events.runUntil(() -> false, 100 * MS);
                events.check(
                        waiter.isDone()
                                && (!waiter.isCompletedExceptionally()
                                        || store.under("closing/").stream()
                                                .noneMatch(pair ->
                                                        pair.key().contains(Long.toHexString(session.leaseId())))),
                        "closing",
                        () -> "a waiter outlives its client");
                return;
            }
            long granted = store.leasesGranted();
            CompletableFuture<Void> closing = new CompletableFuture<>();
            RecipeAccess access = RecipeAccess.INSTANCE.get();
            access.beforeClose(
                    app.client,
                    () -> closing.complete(null),
                    closing.thenCompose(now -> new DistributedSemaphore(app.client, "late", 1, app.ttl).acquire()));
            app.process.closeClient();
            events.runUntil(() -> false, 100 * MS);
            events.check(store.leasesGranted() == granted, "closing", () -> "a closing client took a lease");
        }

        private int threadCount() {
            return apps.stream()
                    .filter(app -> !app.process.isDead)
                    .mapToInt(app -> app.process.threadCount())
                    .sum();
        }

        private void expect(String rule, int seconds, BooleanSupplier holds, Supplier<String> details) {
            for (int i = 0; i < 4 * seconds && !holds.getAsBoolean(); i++) {
                events.runUntil(() -> false, SECOND / 4);
            }
            events.check(holds.getAsBoolean(), rule, details);
            events.runUntil(() -> true);
        }
    }
}
