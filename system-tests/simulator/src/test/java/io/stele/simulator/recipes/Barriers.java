package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.SECOND;

import io.stele.client.recipes.Barrier;
import io.stele.client.recipes.DoubleBarrier;
import io.stele.simulator.recipes.Store.Pair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Each application raises a barrier of its own and waits at it, and all meet at a double barrier for two. */
final class Barriers implements Workload, Store.Observer {
    private final Events events;
    private final Store store;
    private final Map<String, Gate> gates = new HashMap<>();
    private final List<App> inside = new ArrayList<>();
    private final List<CompletableFuture<?>> waits = new ArrayList<>();

    /** When the double barrier last had two participants or more. */
    private long fullNs = -1;

    /** A barrier that one thread at a time raises and lowers. */
    private static final class Gate {
        Barrier barrier;
        boolean isBusy;

        /** What the last call that succeeded has made it; null once the next call has begun. */
        Boolean isRaised;

        long loweredNs;
    }

    Barriers(Events events, Store store) {
        this.events = events;
        this.store = store;
        store.observers.add(this);
    }

    @Override
    public CompletableFuture<?> step(App app) {
        String key = "gate/" + app.process;
        Gate gate = gates.computeIfAbsent(key, name -> new Gate());
        gate.barrier = gate.barrier == null ? new Barrier(app.client, key) : gate.barrier;
        if (!gate.isBusy && events.oneIn(2)) {
            return toggle(app, gate, key, events.oneIn(2), 1 + events.random.nextInt(8));
        }
        return inside.contains(app) ? await(gate, key) : meet(app);
    }

    /** Each call follows the last at once, so that a late write of that has something to undo. */
    private CompletableFuture<Void> toggle(App app, Gate gate, String key, boolean raises, int count) {
        CompletableFuture<Void> changed = change(app, gate, key, raises);
        return count == 1
                ? changed
                : changed.handle((done, failure) -> failure).thenCompose(failure -> {
                    app.checkFailure(failure);
                    return toggle(app, gate, key, !raises, count - 1);
                });
    }

    private CompletableFuture<Void> change(App app, Gate gate, String key, boolean raises) {
        gate.isBusy = true;
        gate.isRaised = null;
        return (raises ? app.impatient(gate.barrier.hold()) : gate.barrier.release()).whenComplete((done, failure) -> {
            gate.isBusy = false;
            gate.isRaised = failure == null ? raises : null;
            check(key);
        });
    }

    private void check(String key) {
        Gate gate = gates.get(key);
        events.check(
                gate == null || gate.isRaised == null || gate.isRaised == store.keys.containsKey(key),
                "late write",
                () -> key + " is not as its last call left it");
    }

    private CompletableFuture<?> await(Gate gate, String key) {
        long startNs = events.now();
        boolean wasRaised = store.keys.containsKey(key);
        return limited(gate.barrier.await())
                .thenRun(() -> events.check(
                        !wasRaised || gate.loweredNs > startNs, "barrier", () -> "a waiter passed " + key));
    }

    private CompletableFuture<?> meet(App app) {
        inside.add(app);
        long startNs = events.now();
        return app.onSession(session -> {
                    DoubleBarrier barrier = new DoubleBarrier(session, "pair", 2);
                    return limited(app.impatient(barrier.enter()))
                            .thenRun(() -> events.check(
                                    isFull() || fullNs > startNs, "barrier", () -> app.process + " entered alone"))
                            .thenCompose(entered -> app.process.delay(events.duration(SECOND)))
                            .thenCompose(worked -> leave(app, barrier, session.leaseId()));
                })
                .whenComplete((left, failure) -> inside.remove(app));
    }

    /** A participant whose call fails must leave again, or the others wait for it. */
    private CompletableFuture<Void> leave(App app, DoubleBarrier barrier, long leaseId) {
        return barrier.leave().exceptionallyCompose(failure -> {
            app.checkFailure(failure);
            return app.liveSession() == null || app.liveSession().leaseId() != leaseId
                    ? CompletableFuture.completedFuture(null)
                    : app.process.delay(SECOND / 4).thenCompose(slept -> leave(app, barrier, leaseId));
        });
    }

    private boolean isFull() {
        return store.under("pair/waiters/").size() >= 2;
    }

    private <T> CompletableFuture<T> limited(CompletableFuture<T> wait) {
        waits.add(wait);
        return wait;
    }

    @Override
    public void drain() {
        List.copyOf(waits).forEach(wait -> wait.cancel(false));
    }

    @Override
    public void onPut(Pair pair) {
        check(pair.key());
    }

    @Override
    public void onDelete(Pair pair, boolean isByOperator) {
        check(pair.key());
        if (gates.containsKey(pair.key())) {
            gates.get(pair.key()).loweredNs = events.now();
        } else if (pair.key().startsWith("pair/waiters/")
                && !store.under("pair/waiters/").isEmpty()) {
            fullNs = events.now();
        }
    }

    @Override
    public boolean mayStay(String key) {
        return key.startsWith("gate/") || key.equals("pair/ready");
    }

    @Override
    public boolean toleratesOperator() {
        return false;
    }
}
