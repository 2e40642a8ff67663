package io.stele.simulator.recipes;

import io.stele.client.Bytes;
import io.stele.client.SteleException;
import io.stele.client.recipes.WorkQueue;
import io.stele.protocol.codec.ErrorCode;
import io.stele.simulator.recipes.Holders.Holder;
import io.stele.simulator.recipes.Store.Pair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A work queue. No item goes unless it was acknowledged, none stays reserved, and only attempts that a worker got are
 * counted. An item stands behind each one whose put had returned before its own began.
 *
 * <p>Half of the items are too long for a reply that a deduplication session stores. Connections break at replies,
 * mostly at long ones, and the history may be compacted before the retry.
 */
final class Queues implements Workload, Store.Observer {
    private static final int ATTEMPTS_MAX = 2;
    private static final String UNSEEN = "jobs/~unseen/";
    private static final String DEAD = "jobs/~undeliverable/";

    private final Events events;
    private final Store store;
    private final Holders holders;
    private final Set<String> acknowledged = new HashSet<>();
    private final Set<String> lastAttempts = new HashSet<>();
    private final Set<String> taken = new HashSet<>();
    private final Set<String> removed = new HashSet<>();
    private final Map<String, Long> putNs = new HashMap<>();
    private final List<CompletableFuture<?>> waits = new ArrayList<>();

    private final Map<String, WorkQueue> sources = new HashMap<>();
    private final Set<String> stored = new HashSet<>();

    /** By item: the attempts that the store has counted, and those that workers have got. */
    private final Map<String, Integer> attemptCounts = new HashMap<>();

    private final Map<String, Integer> deliveryCounts = new HashMap<>();

    /** The create revision that each reservation's key has had last. */
    private final Map<String, Long> reservedAt = new HashMap<>();

    /** For each call that reserves, whether it may have been unable to take back an attempt. */
    private final List<BooleanSupplier> excuses = new ArrayList<>();

    private final Map<String, WorkQueue> handles = new HashMap<>();

    private final Map<String, Bytes> values = new HashMap<>();

    Queues(Events events, Store store, Holders holders) {
        this.events = events;
        this.store = store;
        this.holders = holders;
        store.observers.add(this);
    }

    @Override
    public CompletableFuture<?> step(App app) {
        app.process.losesReply = length -> app.process.faultPeriod > 0 && losesReply(length);
        String handle = app.process + "-" + events.random.nextInt(2);
        WorkQueue jobs = handles.computeIfAbsent(
                "jobs" + handle, name -> new WorkQueue(app.client, "jobs").withMaxAttempts(ATTEMPTS_MAX));
        return switch (events.random.nextInt(4)) {
            case 0, 1 -> several(app, () -> put(app, jobs));
            case 2 ->
                several(
                        app,
                        () -> app.impatient(reserving(app, limited(jobs.reserve(app.ttl))))
                                .thenCompose(job -> work(app, job, false)));
            default ->
                App.ifPresent(
                        reserving(app, app.timed(timeout -> jobs.tryReserve(app.ttl, timeout))),
                        job -> work(app, job, true));
        };
    }

    private boolean losesReply(int length) {
        boolean isLost = events.oneIn(length > SimProcess.STORED_REPLY_MAX ? 4 : 30);
        if (isLost && store.isUp() && events.oneIn(2)) {
            store.compact();
        }
        return isLost;
    }

    /** A timeout is no excuse. The end of the process is, and a cancellation together with a fault. */
    private <T> CompletableFuture<T> reserving(App app, CompletableFuture<T> call) {
        long startNs = events.now();
        excuses.add(() -> !call.isDone()
                || (call.isCompletedExceptionally()
                        && (app.process.isDead
                                || app.client.isClosed()
                                || app.process.wasDisturbed(events.now(), startNs))));
        return app.persistent(call);
    }

    private CompletableFuture<?> several(App app, Supplier<CompletableFuture<?>> call) {
        return CompletableFuture.allOf(Stream.generate(call)
                .limit(1L + events.random.nextInt(3))
                .map(result -> result.handle((done, failure) -> failure).thenAccept(app::checkFailure))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** An item is the time at which its put began. */
    private CompletableFuture<Void> put(App app, WorkQueue queue) {
        String item = Long.toString(events.now());
        sources.put(item, queue);
        values.put(item, Bytes.of(item + " ".repeat(events.oneIn(2) ? SimProcess.STORED_REPLY_MAX : 0)));
        return app.unguarded(queue.put(values.get(item))).thenRun(() -> {
            putNs.put(item, events.now());
            events.check(stored.contains(item), "queue", () -> item + " was never stored");
        });
    }

    private String nameOf(Bytes value) {
        String item = value.utf8().stripTrailing();
        events.check(value.equals(values.get(item)), "queue", () -> "'" + item + "' is not an item as it was put");
        return item;
    }

    private CompletableFuture<Void> work(App app, WorkQueue.Reservation job, boolean isTimed) {
        var guard = job.isStillReserved();
        Holder holder = new Holder(
                app.process,
                Holders.Kind.UNORDERED,
                guard.key().utf8(),
                guard.number(),
                guard,
                job::isValid,
                job.lost());
        String item = nameOf(job.item());
        deliveryCounts.merge(item, 1, Integer::sum);
        long uncounted = job.attempts() - attemptCounts.getOrDefault(item, 0);
        events.check(
                job.attempts() <= ATTEMPTS_MAX
                        && (!store.has(holder.key(), holder.revision())
                                || uncounted == 0
                                || (uncounted == 1
                                        && (app.client.isClosed()
                                                || app.process.wasDisturbed(events.now(), 0)
                                                || isTimed))),
                "queue",
                () -> item + " is in attempt " + job.attempts());
        if (job.attempts() == ATTEMPTS_MAX) {
            lastAttempts.add(item);
        }
        return holders.use(holder).thenCompose(used -> {
            if (events.oneIn(4)) {
                return job.attempts() < ATTEMPTS_MAX ? job.release() : app.unguarded(job.release());
            }
            if (events.oneIn(4)) {
                return app.unguarded(job.release(Duration.ofSeconds(1)));
            }
            acknowledged.add(item);

            return job.acknowledge()
                    .exceptionallyCompose(
                            failure -> { // the reply is lost for good once the lease may have ended
                                CompletableFuture<Boolean> failed = CompletableFuture.failedFuture(failure);
                                return App.cause(failure) instanceof SteleException e && e.code() == ErrorCode.ABORTED
                                        ? app.unguarded(failed)
                                        : failed;
                            })
                    .thenAccept(isDone -> events.check(
                            isDone
                                    ? removed.contains(item) && taken.add(item)
                                    : !removed.contains(item) || reservedAt.get(holder.key()) > holder.revision(),
                            "queue",
                            () -> item + " was acknowledged twice, in vain, or without saying so"));
        });
    }

    private <T> CompletableFuture<T> limited(CompletableFuture<T> wait) {
        waits.add(wait);
        return wait;
    }

    @Override
    public void onPut(Pair pair) {
        if (pair.key().startsWith(UNSEEN)) {
            attemptCounts.merge(
                    store.keys.get(pair.key().replace(UNSEEN, "jobs/")).value(), -1, Integer::sum);
            return;
        }
        reservedAt.put(pair.key(), pair.createRevision());
        if (!mayStay(pair.key()) || pair.key().startsWith(DEAD) || pair.key().equals("data")) {
            return;
        }
        if (!stored.add(pair.value())) {
            attemptCounts.merge(pair.value(), 1, Integer::sum);
            if (events.oneIn(6)) { // the callers give up just after an attempt was counted
                events.after(0, this::drain);
            }
            return;
        }
        for (Pair other : store.under("jobs/0")) {
            boolean isOrdered = sources.get(pair.value()).equals(sources.get(other.value()))
                    || putNs.getOrDefault(other.value(), Long.MAX_VALUE) < Long.parseLong(pair.value());
            events.check(
                    !isOrdered
                            || Integer.signum(pair.key().compareTo(other.key()))
                                    == Long.compare(Long.parseLong(pair.value()), Long.parseLong(other.value())),
                    "queue",
                    () -> pair + " and " + other + " are not in the order of their calls");
        }
    }

    @Override
    public void checkEnd() {
        int unseenCount = attemptCounts.entrySet().stream()
                .mapToInt(counted -> Math.max(0, counted.getValue() - deliveryCounts.getOrDefault(counted.getKey(), 0)))
                .sum();
        events.check(
                unseenCount
                        <= excuses.stream()
                                .filter(BooleanSupplier::getAsBoolean)
                                .count(),
                "attempts",
                () -> attemptCounts + " were counted, but workers got " + deliveryCounts);
    }

    @Override
    public void onDelete(Pair pair, boolean isByOperator) {
        if (!mayStay(pair.key()) || pair.key().startsWith(UNSEEN) || !removed.add(pair.value())) {
            return;
        }
        boolean isDead =
                (attemptCounts.getOrDefault(pair.value(), 0) >= ATTEMPTS_MAX || lastAttempts.contains(pair.value()))
                        && store.keys.containsKey(pair.key().replace("jobs/", DEAD));
        events.check(isDead || acknowledged.contains(pair.value()), "queue", () -> pair + " went unacknowledged");
    }

    @Override
    public void drain() {
        List.copyOf(waits).forEach(wait -> wait.cancel(false));
    }

    @Override
    public boolean mayStay(String key) {
        return key.startsWith(UNSEEN)
                ? store.keys.containsKey(key.replace(UNSEEN, "jobs/"))
                : !key.contains("~reserved") && !key.contains("~waiting");
    }

    @Override
    public boolean toleratesOperator() {
        return false;
    }
}
