package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.SECOND;

import io.stele.client.Bytes;
import io.stele.client.KeyValue;
import io.stele.client.SteleException;
import io.stele.client.recipes.Discovery;
import io.stele.client.recipes.PrefixCache;
import io.stele.client.recipes.Stm;
import io.stele.protocol.codec.ErrorCode;
import io.stele.simulator.recipes.Store.Pair;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Caches, discoveries and transactions on keys that keep changing. A cache shows the keys of the revision that it
 * names, a discovery shows a state that its service has had, and a transfer is applied as often as its outcome says.
 */
final class Views implements Workload, Store.Observer {
    private static final int SERVICE_COUNT = 3;

    private final Events events;
    private final Store store;
    private final TreeMap<Long, Map<String, Pair>> history = new TreeMap<>(Map.of(0L, Map.of()));
    private int additionCount;
    private int certainCount;
    private int possibleCount;

    Views(Events events, Store store) {
        this.events = events;
        this.store = store;
        store.observers.add(this);
    }

    @Override
    public CompletableFuture<?> step(App app) {
        if (app.client.isClosed()) {
            return CompletableFuture.completedFuture(null);
        }
        Bytes key = Bytes.of("s" + events.random.nextInt(SERVICE_COUNT) + "/" + events.random.nextInt(3));
        return switch (events.random.nextInt(8)) {
            case 0 -> CompletableFuture.allOf(cache(app, "s0/"), cache(app, "s1/"), discover(app, "s2"));
            case 1 -> app.unguarded(app.client.kv().delete(key));
            case 2, 3 -> add(app);
            default -> app.unguarded(app.client.kv().put(key, key.plus("@" + events.now())));
        };
    }

    /** One timeout covers all of its requests, so conflicts can use that up without any fault. */
    private CompletableFuture<?> add(App app) {
        long deadlineNs = events.now() + app.client.requestTimeout().toNanos();
        return app.unguarded(app.client.kv().counter("to").add(1 << 16))
                .handle((sum, failure) -> failure)
                .thenAccept(failure -> {
                    additionCount += failure == null ? 1 : 0;
                    boolean hasTimedOut = App.cause(failure) instanceof SteleException e
                            && e.isTransient()
                            && (events.now() >= deadlineNs
                                    || (e.isOutcomeUnknown() && e.code() == ErrorCode.DEADLINE_EXCEEDED));
                    app.checkFailure(hasTimedOut ? null : failure);
                });
    }

    private CompletableFuture<?> cache(App app, String prefix) {
        PrefixCache cache = PrefixCache.start(
                app.client,
                prefix,
                event -> events.check(
                        event.pair().key().utf8().startsWith(prefix), "cache", () -> prefix + " got " + event));
        return app.process
                .delay(events.duration(3 * SECOND))
                .thenCompose(slept -> {
                    check(cache, prefix, 0);
                    long revision = store.revision();
                    return cache.awaitRevision(revision).thenRun(() -> check(cache, prefix, revision));
                })
                .handle((done, failure) -> failure)
                .thenAccept(failure -> {
                    events.check(failure == null || app.client.isClosed(), "cache", () -> "it failed with " + failure);
                    cache.close();
                });
    }

    private void check(PrefixCache cache, String prefix, long revisionMin) {
        PrefixCache.Snapshot snapshot = cache.snapshot();
        List<Bytes> shown =
                snapshot.pairs().values().stream().map(KeyValue::value).toList();
        events.check(
                snapshot.revision() >= revisionMin
                        && snapshot.revision() <= store.revision()
                        && shown.equals(
                                values(history.floorEntry(snapshot.revision()).getValue(), prefix)),
                "cache",
                () -> prefix + " shows " + snapshot);
    }

    private CompletableFuture<?> discover(App app, String service) {
        Discovery discovery = Discovery.start(
                app.client,
                service,
                instances -> events.check(
                        history.values().stream()
                                .anyMatch(keys -> values(keys, service).equals(List.copyOf(instances.values()))),
                        "discovery",
                        () -> service + " has never had " + instances));
        return awaitCurrent(app, discovery, service).thenRun(discovery::close);
    }

    private CompletableFuture<Void> awaitCurrent(App app, Discovery discovery, String service) {
        return app.process
                .delay(SECOND / 2)
                .thenCompose(slept -> app.client.isClosed()
                                || (!discovery.isStale()
                                        && List.copyOf(discovery.instances().values())
                                                .equals(values(store.keys, service)))
                        ? CompletableFuture.completedFuture(null)
                        : awaitCurrent(app, discovery, service));
    }

    private static List<Bytes> values(Map<String, Pair> keys, String prefix) {
        return keys.values().stream()
                .filter(pair -> pair.key().startsWith(prefix))
                .map(pair -> Bytes.of(pair.value()))
                .toList();
    }

    /** Moves 1 between two keys, while other clients add to the upper bits of the second. */
    @Override
    public void blockingStep(App app) {
        for (int i = 0; i < 3; i++) {
            try {
                Stm.run(app.client, stm -> {
                    add(stm, "from", -1);
                    add(stm, "to", 1);
                    return null;
                });
                certainCount++;
                possibleCount++;
            } catch (SteleException e) {
                possibleCount += e.isOutcomeUnknown() ? 1 : 0;
                app.checkFailure(app.isLostReply(e) ? null : e);
            }
        }
    }

    private static void add(Stm stm, String key, long delta) {
        Bytes value = stm.get(Bytes.of(key));
        stm.put(Bytes.of(key), Bytes.of(Long.toString((value == null ? 0 : Long.parseLong(value.utf8())) + delta)));
    }

    private long number(String key) {
        return store.keys.containsKey(key) ? Long.parseLong(store.keys.get(key).value()) : 0;
    }

    @Override
    public void checkEnd() {
        long moved = -number("from");
        events.check(
                moved >= certainCount
                        && moved <= possibleCount
                        && number("to") % (1 << 16) == moved
                        && number("to") >> 16 >= additionCount,
                "stm",
                () -> certainCount + " transfers and " + additionCount + " additions left " + store.keys.values());
    }

    @Override
    public void onPut(Pair pair) {
        history.put(store.changeRevision, new TreeMap<>(store.keys));
    }

    @Override
    public void onDelete(Pair pair, boolean isByOperator) {
        onPut(pair);
    }

    @Override
    public boolean mayStay(String key) {
        return true;
    }

    @Override
    public boolean toleratesOperator() {
        return false;
    }
}
