package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.SECOND;

import io.stele.client.Bytes;
import io.stele.client.Codec;
import io.stele.client.SteleException;
import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.RecipeException;
import io.stele.client.recipes.Shards;
import io.stele.client.recipes.Stm;
import io.stele.client.recipes.WorkQueue;
import io.stele.simulator.recipes.Holders.Holder;
import io.stele.simulator.recipes.Store.Pair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Instances that share shards, and transactions that combine a shard with a queue. Each term is checked as one of the
 * {@link Holders}, so a shard never has two owners whose guarded writes succeed, also while the number of shards
 * changes. When the faults have ended, the shards
 * are spread evenly, and none stays with an instance whose listeners throw. A job's result is written once, and in the
 * revision that removes the job.
 */
final class ShardOwners implements Workload, Store.Observer {
    private static final int[] SHARD_COUNTS = {5, 3};
    private static final String ITEMS = "jobs/0";

    private record Instance(App app, Shards shards, int count, boolean isBroken, CompletableFuture<Void> leave) {
        boolean isRunning() {
            return !app.process.isDead && !app.client.isClosed();
        }
    }

    private final Events events;
    private final Store store;
    private final Holders holders;
    private final List<Instance> instances = new ArrayList<>();

    /** Also those that have ended, whose transactions must be refused. */
    private final List<Holder> terms = new ArrayList<>();

    private final Map<Holder, Terms> listeners = new HashMap<>();

    /** The keys that the operator has deleted. Their holders cannot know that at once. */
    private final Set<String> deleted = new HashSet<>();

    /** The instances that start from this time on have the second number of shards. */
    private final long changeNs;

    ShardOwners(Events events, Store store, Holders holders) {
        this.events = events;
        this.store = store;
        this.holders = holders;
        changeNs = events.duration(4 * SECOND);
        store.observers.add(this);
    }

    /** Half of the instances leave at any time, and the others when the shards are spread evenly in the end. */
    @Override
    public CompletableFuture<?> step(App app) {
        String id = events.random.nextInt(1000) + "-" + events.now();
        int count = SHARD_COUNTS[events.now() < changeNs ? 0 : 1];
        boolean isBroken = events.oneIn(5);
        Shards shards =
                Shards.start(app.client, "service", id, count, app.ttl, shard -> new Terms(app, count, isBroken));
        CompletableFuture<Void> leave =
                events.oneIn(2) ? app.process.delay(events.duration(3 * SECOND)) : new CompletableFuture<>();
        instances.add(new Instance(app, shards, count, isBroken, leave));
        return leave.thenRun(() -> app.process.execute(() -> {
            shards.close();
            events.check(shards.owned().isEmpty(), "shards", () -> id + " owns a shard after close()");
        }));
    }

    private final class Terms implements LeaderLatch.Listener {
        private final App app;
        private final int count;
        private final boolean isBroken;
        private final boolean predatesRestores = store.restoreCount == 0;
        private CompletableFuture<Void> revoked = CompletableFuture.completedFuture(null);

        Terms(App app, int count, boolean isBroken) {
            this.isBroken = isBroken;
            this.count = count;
            this.app = app;
        }

        @Override
        public void onGranted(LeaderLatch.Term term) {
            events.check(revoked.isDone(), "shards", () -> "a shard was granted twice in a row");
            revoked = new CompletableFuture<>();
            String key = term.isStillLeading().key().utf8();
            Holder holder = new Holder(
                    app.process, Holders.Kind.SHARD, key, term.token(), term.isStillLeading(), term::isValid, revoked);
            terms.add(holder);
            listeners.put(holder, this);
            checkOtherCounts(holder);
            checkOtherLeaders(holder);
            var unused = holders.use(holder).whenComplete((used, failure) -> app.checkFailure(failure));
            if (isBroken || (!app.isStopping && events.oneIn(20))) {
                throw app.listenerFailure(term);
            }
        }

        @Override
        public void onRevoked(LeaderLatch.Term term, String why) {
            events.check(revoked.complete(null) && !term.isValid(), "shards", () -> "a shard was revoked out of turn");
            if (isBroken) {
                throw app.listenerFailure(term);
            }
        }
    }

    /**
     * Under another number, any shard has some of the same keys. Its guard holds for as long as its latch's key exists.
     */
    private void checkOtherCounts(Holder granted) {
        for (Holder other : terms) {
            events.check(
                    listeners.get(other).count == listeners.get(granted).count || !hasKey(other) || !hasKey(granted),
                    "shards",
                    () -> granted.id() + " and " + other.id() + " own the same keys");
        }
    }

    /** After a restore or a recovery, an instance waits until a term that the cluster has forgotten must have ended. */
    private void checkOtherLeaders(Holder granted) {
        for (Holder other : terms) {
            boolean isRival = !other.equals(granted)
                    && other.queue().equals(granted.queue())
                    && listeners.get(other).app.ttl.equals(listeners.get(granted).app.ttl);
            events.check(
                    !isRival || !leads(other) || !leads(granted),
                    "leaders",
                    () -> granted.id() + " and " + other.id() + " both believe that they lead");
        }
    }

    private boolean leads(Holder term) {
        return listeners.get(term).predatesRestores
                && !term.process().isDead
                && !deleted.contains(term.key())
                && term.isValid().getAsBoolean();
    }

    private boolean hasKey(Holder term) {
        return store.has(term.key(), term.revision()) && !holders.wasTaken(term);
    }

    @Override
    public void blockingStep(App app) {
        WorkQueue jobs = new WorkQueue(app.client, "jobs");
        List<Holder> own =
                terms.stream().filter(term -> term.process() == app.process).toList();
        if (!own.isEmpty()) {
            Holder term = own.get(events.random.nextInt(own.size()));
            commit(app, stm -> {
                stm.require(term.guard());
                stm.add(holders.writeOf(term));
                jobs.put(stm, Bytes.of(Long.toString(events.now())));
            });
        }
        try {
            app.process.join(jobs.tryReserve(app.ttl, Duration.ZERO)).ifPresent(job -> work(app, job));
        } catch (CompletionException e) {
            app.checkFailure(e);
        }
    }

    private void work(App app, WorkQueue.Reservation job) {
        try (job) {
            String result = "done/" + job.item();
            Pair reservation = store.keys.get(job.isStillReserved().key().utf8());
            if (reservation != null && store.isUp() && events.oneIn(4)) {
                store.delete(reservation); // too late for the worker's watch
            }
            boolean isDone = commit(app, stm -> {
                events.runUntil(() -> false, events.duration(SECOND / 4));
                stm.put(result, stm.find(result, Codec.LONG).orElse(0L) + 1, Codec.LONG);
                job.acknowledge(stm);
            });
            events.check(
                    !isDone || store.keys.containsKey(result) || store.restoreCount > 0,
                    "jobs",
                    () -> result + " was never written");
        }
    }

    private static boolean commit(App app, Consumer<Stm> function) {
        try {
            Stm.commit(app.client, function);
            return true;
        } catch (SteleException | RecipeException e) {
            app.checkFailure(app.isLostReply(e) ? null : e);
            return false;
        }
    }

    @Override
    public void onPut(Pair pair) {
        if (pair.key().startsWith("done/")) {
            String job = pair.key().substring("done/".length());
            events.check(
                    pair.value().equals("1")
                            && store.under(ITEMS).stream()
                                    .filter(item -> item.value().equals(job))
                                    .anyMatch(item -> store.keys.containsKey(reservationOf(item))),
                    "jobs",
                    () -> pair + " was written twice, or without a reservation");
        }
    }

    private static String reservationOf(Pair item) {
        return item.key().replace("jobs/", "jobs/~reserved/");
    }

    @Override
    public void onDelete(Pair pair, boolean isByOperator) {
        if (isByOperator) {
            deleted.add(pair.key());
        }
        events.check(
                !pair.key().startsWith(ITEMS) || store.keys.containsKey("done/" + pair.value()),
                "jobs",
                () -> pair + " went without a result");
    }

    /**
     * For each number of shards, the broken instances leave when the others own all shards, and those leave when they
     * have spread them evenly. If that never happens, they stay, and the run fails for that.
     */
    @Override
    public void drain() {
        for (int count : SHARD_COUNTS) {
            List<Instance> live = instances.stream()
                    .filter(each -> each.count == count && !each.leave.isDone() && each.isRunning())
                    .toList();
            List<Instance> broken = live.stream().filter(Instance::isBroken).toList();
            if (!broken.isEmpty()) {
                if (broken.size() == live.size() || ownedCount(live) == count) {
                    broken.forEach(each -> each.leave.complete(null));
                }
                continue;
            }
            IntSummaryStatistics sizes =
                    live.stream().mapToInt(each -> each.shards.owned().size()).summaryStatistics();
            if (ownedCount(live) == count && sizes.getSum() == count && sizes.getMax() - sizes.getMin() <= 1) {
                live.forEach(each -> each.leave.complete(null));
            }
        }
        instances.stream().filter(each -> !each.isRunning()).forEach(each -> each.leave.complete(null));
    }

    private static long ownedCount(List<Instance> owners) {
        return owners.stream()
                .flatMap(each -> each.shards.owned().keySet().stream())
                .distinct()
                .count();
    }

    @Override
    public void checkEnd() {
        for (Pair item : store.under(ITEMS)) {
            events.check(!store.keys.containsKey("done/" + item.value()), "jobs", () -> item + " is done, and stays");
        }
    }

    @Override
    public boolean mayStay(String key) {
        return key.equals("data") || key.startsWith("done/") || key.startsWith(ITEMS) || key.contains("~unseen");
    }
}
