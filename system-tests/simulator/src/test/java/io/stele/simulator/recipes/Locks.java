package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.SECOND;
import static io.stele.simulator.recipes.Holders.NAME;

import io.stele.client.SteleException;
import io.stele.client.recipes.DistributedLock;
import io.stele.client.recipes.DistributedSemaphore;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.ReadWriteLock;
import io.stele.client.recipes.RecipeException;
import io.stele.simulator.recipes.Holders.Holder;
import io.stele.simulator.recipes.Holders.Kind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The recipes that queue under one name: locks, elections, latches and semaphores. */
record Locks(Events events, Store store, Holders holders, WriteOrder order, Use use) implements Workload {
    enum Use {
        MUTEX,
        ELECTION,
        /** Every exclusive recipe on the same name, beside a client that locks as etcd's does. */
        MIXED,
        READ_WRITE,
        SEMAPHORE
    }

    @Override
    public CompletableFuture<?> step(App app) {
        return switch (use) {
            case MUTEX -> app.onSession(session -> mutex(app, session));
            case ELECTION -> app.onSession(session -> campaign(app, session));
            case READ_WRITE -> app.onSession(session -> readOrWrite(app, session));
            case SEMAPHORE -> permit(app, 2, Kind.ONE_OF_TWO);
            case MIXED ->
                switch (events.random.nextInt(6)) {
                    case 0 -> app.onSession(session -> mutex(app, session));
                    case 1 -> app.onSession(session -> campaign(app, session));
                    case 2 -> permit(app, 1, Kind.EXCLUSIVE);
                    case 3 -> new EtcdLock(app, holders).lockAndUnlock();
                    case 4 ->
                        LeaseSession.open(app.client, app.ttl.toSeconds())
                                .thenCompose(session -> mutex(app, session.singleUse())
                                        .whenComplete((done, failure) -> session.close()));
                    default -> latch(app);
                };
        };
    }

    private CompletableFuture<Void> hold(App app, Kind kind, Mutex.Held held) {
        return holders.use(Holder.of(app.process, kind, held)).thenCompose(used -> {
            if (events.oneIn(4)) { // a second unlock must not reach another acquisition
                app.process.after(events.duration(SECOND), () -> ignore(app, held.unlock()));
            }
            if (use == Use.MUTEX && app.process.faultPeriod > 0 && events.oneIn(12)) { // the release meets an outage
                app.process.cutOff(events.random.nextLong(3 * SECOND));
            }
            return release(app, held.unlock());
        });
    }

    /** Half of the callers go on without waiting for their release. */
    private CompletableFuture<Void> release(App app, CompletableFuture<Void> released) {
        ignore(app, released);
        return events.oneIn(2) ? released : CompletableFuture.completedFuture(null);
    }

    private static void ignore(App app, CompletableFuture<?> call) {
        var unused = call.whenComplete((done, failure) -> app.checkFailure(failure));
    }

    private CompletableFuture<Void> mutex(App app, LeaseSession session) {
        Mutex mutex = new Mutex(session, NAME);
        return switch (events.random.nextInt(4)) {
            case 0 -> App.ifPresent(app.impatient(mutex.tryLock()), held -> hold(app, Kind.EXCLUSIVE, held));
            case 1 -> App.ifPresent(app.persistent(app.timed(mutex::tryLock)), held -> hold(app, Kind.EXCLUSIVE, held));
            default -> app.impatient(mutex.lock()).thenCompose(held -> hold(app, Kind.EXCLUSIVE, held));
        };
    }

    private CompletableFuture<Void> campaign(App app, LeaseSession session) {
        String subject = "campaign-" + events.now();
        return order.write(subject, value -> app.impatient(new Election(app.client, NAME).campaign(session, value)))
                .thenCompose(term -> {
                    Holder holder = new Holder(
                            app.process,
                            Kind.EXCLUSIVE,
                            term.key().utf8(),
                            term.revision(),
                            term.isStillLeading(),
                            term::isValid,
                            term.lost());
                    CompletableFuture<Void> used = holders.use(holder);
                    return proclaim(subject, term, 8)
                            .exceptionallyCompose(failure -> order.write(subject, term::proclaim))
                            // The term lasts until a delayed proclamation has arrived.
                            .handle((done, failure) ->
                                    Math.max(0, app.process.disturbedNs - events.now()) + events.duration(SECOND))
                            .thenCompose(events::sleep)
                            .thenCompose(slept -> used)
                            .thenCompose(done -> release(app, term.resign()));
                });
    }

    /** Several in a row, so that a fault often meets one of them. */
    private CompletableFuture<Void> proclaim(String subject, Election.Leadership term, int count) {
        CompletableFuture<Void> first = order.write(subject, term::proclaim);
        return count == 1 ? first : first.thenCompose(done -> proclaim(subject, term, count - 1));
    }

    /** Takes one lock, and in one case of three the other as well before it gives up the first. */
    private CompletableFuture<Void> readOrWrite(App app, LeaseSession session) {
        ReadWriteLock lock = new ReadWriteLock(session, NAME);
        boolean isWrite = events.oneIn(2);
        return app.impatient(isWrite ? lock.writeLock() : lock.readLock()).thenCompose(first -> {
            if (!events.oneIn(3)) {
                return hold(app, kind(isWrite), first);
            }
            return holders.use(Holder.of(app.process, kind(isWrite), first))
                    .thenCompose(used -> app.impatient(isWrite ? lock.readLock(first) : lock.writeLock(first)))
                    .whenComplete((second, failure) -> ignore(app, first.unlock()))
                    .thenCompose(second -> {
                        holders.pair(first, second);
                        return hold(app, kind(!isWrite), second);
                    });
        });
    }

    private static Kind kind(boolean isWrite) {
        return isWrite ? Kind.WRITER : Kind.READER;
    }

    private CompletableFuture<Void> permit(App app, int permits, Kind kind) {
        DistributedSemaphore semaphore = new DistributedSemaphore(app.client, NAME, permits, app.ttl);
        return events.oneIn(2)
                ? app.impatient(app.persistent(semaphore.acquire()))
                        .thenCompose(permit -> hold(app, kind, permit.held()))
                : App.ifPresent(
                        app.persistent(app.timed(semaphore::tryAcquire)), permit -> hold(app, kind, permit.held()));
    }

    private CompletableFuture<Void> latch(App app) {
        String id = "latch-" + events.now();
        Terms terms = new Terms(app, id);
        LeaderLatch latch = LeaderLatch.start(app.client, NAME, id, app.ttl, terms);
        return app.process
                .delay(events.duration(4 * SECOND))
                .thenRun(() -> app.process.execute(() -> {
                    latch.close();
                    events.check(!latch.isLeader(), "latch", () -> "it leads after close()");
                }));
    }

    /** Checks that the calls alternate, and uses each term as a holder. */
    private final class Terms implements LeaderLatch.Listener {
        private final App app;
        private final String id;
        private CompletableFuture<Void> revoked = CompletableFuture.completedFuture(null);

        Terms(App app, String id) {
            this.app = app;
            this.id = id;
        }

        @Override
        public void onGranted(LeaderLatch.Term term) {
            events.check(revoked.isDone(), "latch", () -> id + " was granted twice in a row");
            revoked = new CompletableFuture<>();
            String key = term.isStillLeading().key().utf8();
            Holder holder = new Holder(
                    app.process, Kind.EXCLUSIVE, key, term.token(), term.isStillLeading(), term::isValid, revoked);
            ignore(app, holders.use(holder));
            if (events.oneIn(4)) {
                throw app.listenerFailure(term);
            }
        }

        @Override
        public void onRevoked(LeaderLatch.Term term, String why) {
            events.check(revoked.complete(null) && !term.isValid(), "latch", () -> id + " was revoked out of turn");
            if (events.oneIn(4)) {
                throw app.listenerFailure(term);
            }
        }
    }

    @Override
    public void blockingStep(App app) {
        LeaseSession session = app.liveSession();
        if (use != Use.MUTEX && use != Use.MIXED) {
            return;
        }
        DistributedLock lock = session != null && events.oneIn(2)
                ? new DistributedLock(session, NAME)
                : new DistributedLock(app.client, NAME, app.ttl);
        try {
            if (acquire(app, lock)) {
                Holder holder = Holder.of(app.process, Kind.EXCLUSIVE, lock.held());
                app.process.awaitUninterruptibly(holders.use(holder));
                if (store.isUp() && events.oneIn(4) && store.has(holder.key(), holder.revision())) {
                    store.delete(store.keys.get(holder.key())); // too late for the holder's watch
                }
                boolean wasGone = !store.has(holder.key(), holder.revision());
                boolean wasHeld = lock.release();
                events.check(!(wasHeld && wasGone), "release", () -> "release() of " + holder.id() + " returned true");
            }
        } catch (SteleException | RecipeException e) {
            app.checkFailure(e);
        } catch (InterruptedException e) {
            events.log(() -> "the blocking lock threw " + e);
        }
    }

    private boolean acquire(App app, DistributedLock lock) throws InterruptedException {
        if (events.oneIn(2)) {
            return lock.tryLock(Duration.ofNanos(events.duration(2 * SECOND)));
        }
        Events.Event interrupt =
                events.at(events.now() + events.duration(2 * SECOND), () -> app.process.isInterrupted = true);
        try {
            lock.lockInterruptibly();
            return true;
        } finally {
            interrupt.task = null;
            app.process.isInterrupted = false;
        }
    }
}
