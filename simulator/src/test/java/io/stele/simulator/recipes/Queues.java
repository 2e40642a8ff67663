package io.stele.simulator.recipes;

import io.stele.client.Bytes;
import io.stele.client.recipes.WorkQueue;
import io.stele.simulator.recipes.Holders.Holder;
import io.stele.simulator.recipes.Store.Pair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Two work queues. The items of one are reserved: none goes unless it was acknowledged, and none stays reserved. Those
 * of the other are taken: none is delivered twice, and none goes before an item whose put had returned before its own
 * began.
 */
final class Queues implements Workload, Store.Observer {
    private final Events events;
    private final Store store;
    private final Holders holders;
    private final Set<String> acknowledged = new HashSet<>();
    private final Set<String> taken = new HashSet<>();
    private final Set<String> removed = new HashSet<>();
    private final Map<String, Long> putNs = new HashMap<>();
    private final List<CompletableFuture<?>> waits = new ArrayList<>();

    Queues(Events events, Store store, Holders holders) {
        this.events = events;
        this.store = store;
        this.holders = holders;
        store.observers.add(this);
    }

    @Override
    public CompletableFuture<?> step(App app) {
        WorkQueue jobs = new WorkQueue(app.client, "jobs");
        WorkQueue mail = new WorkQueue(app.client, "mail");
        return switch (events.random.nextInt(7)) {
            case 0, 1 -> put(jobs);
            case 2 -> app.impatient(limited(jobs.reserve(app.ttl))).thenCompose(job -> work(app, job));
            case 3 -> App.ifPresent(app.timed(timeout -> jobs.tryReserve(app.ttl, timeout)), job -> work(app, job));
            case 4, 5 -> put(mail);
            default -> App.ifPresent(app.timed(mail::poll), this::onTaken);
        };
    }

    /** An item is the time at which its put began. */
    private CompletableFuture<Void> put(WorkQueue queue) {
        String item = Long.toString(events.now());
        return queue.put(Bytes.of(item)).thenRun(() -> putNs.put(item, events.now()));
    }

    private CompletableFuture<Void> onTaken(Bytes item) {
        events.check(taken.add(item.utf8()), "queue", () -> item + " was taken twice");
        return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> work(App app, WorkQueue.Reservation job) {
        var guard = job.isStillReserved();
        Holder holder = new Holder(
                app.process,
                Holders.Kind.UNORDERED,
                guard.key().utf8(),
                guard.number(),
                guard,
                job::isValid,
                job.lost());
        return holders.use(holder).thenCompose(used -> {
            if (events.oneIn(3)) {
                return job.release();
            }
            String item = job.item().utf8();
            acknowledged.add(item);
            return job.acknowledge()
                    .thenAccept(isDone -> events.check(
                            !isDone || (removed.contains(item) && taken.add(item)),
                            "queue",
                            () -> item + " was acknowledged twice, or in vain"));
        });
    }

    private <T> CompletableFuture<T> limited(CompletableFuture<T> wait) {
        waits.add(wait);
        return wait;
    }

    @Override
    public void onDelete(Pair pair, boolean isByOperator) {
        if (!mayStay(pair.key()) || !removed.add(pair.value())) {
            return;
        }
        if (pair.key().startsWith("jobs/")) {
            events.check(acknowledged.contains(pair.value()), "queue", () -> pair + " went unacknowledged");
            return;
        }
        for (Pair other : store.under("mail/")) {
            events.check(
                    removed.contains(other.value()) // it was put back
                            || putNs.getOrDefault(other.value(), Long.MAX_VALUE) > Long.parseLong(pair.value()),
                    "queue",
                    () -> pair + " went before " + other);
        }
    }

    @Override
    public void drain() {
        List.copyOf(waits).forEach(wait -> wait.cancel(false));
    }

    @Override
    public boolean mayStay(String key) {
        return !key.contains("~reserved");
    }

    @Override
    public boolean toleratesOperator() {
        return false;
    }
}
