package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.SECOND;

import io.stele.client.Bytes;
import io.stele.client.recipes.Registration;
import io.stele.simulator.recipes.Store.Pair;
import java.util.concurrent.CompletableFuture;

/** Registrations, and the plain puts of a client with default settings. No older value may replace a newer one. */
record Values(Events events, Store store, WriteOrder order) implements Workload {
    private static final long HEALING_NS = 8 * SECOND;

    @Override
    public CompletableFuture<?> step(App app) {
        if (app.process.isExactlyOnce && !events.oneIn(4)) {
            String key = "plain/" + app.process + events.random.nextInt(2);
            return put(app, key).exceptionallyCompose(failure -> put(app, key));
        }
        String instance = Long.toString(events.now());
        Registration registration = Registration.start(app.client, "service", instance, Bytes.EMPTY, app.ttl);
        return update(app, registration, instance, events.random.nextInt(4))
                .whenComplete((done, failure) -> app.process.execute(registration::close));
    }

    private CompletableFuture<Void> put(App app, String key) {
        return order.write(key, value -> app.client.kv().put(Bytes.of(key), value))
                .thenAccept(put -> {});
    }

    private CompletableFuture<Void> update(App app, Registration registration, String instance, int count) {
        Bytes value = Bytes.of("update " + count);
        CompletableFuture<Void> written = registration.update(value);
        if (count > 0) {
            return (events.oneIn(2) ? written : app.process.delay(events.duration(SECOND)))
                    .thenCompose(next -> update(app, registration, instance, count - 1));
        }
        return written.thenCompose(done -> {
                    store.observers.add(new Newest(events, "service/" + instance, value.utf8()));
                    return app.process.delay(events.duration(3 * SECOND));
                })
                .thenCompose(slept -> awaitHealed(app, "service/" + instance, events.now()));
    }

    /** Whatever was done to the key, it comes back. */
    private CompletableFuture<Void> awaitHealed(App app, String key, long sinceNs) {
        if (store.keys.containsKey(key) || app.client.isClosed()) {
            return CompletableFuture.completedFuture(null);
        }
        long calmNs = Math.max(sinceNs, Math.max(app.process.disturbedNs, store.downNs));
        events.check(!store.isUp() || events.now() < calmNs + HEALING_NS, "healing", () -> key + " stays away");
        return app.process.delay(SECOND / 8).thenCompose(slept -> awaitHealed(app, key, sinceNs));
    }

    private record Newest(Events events, String key, String value) implements Store.Observer {
        @Override
        public void onPut(Pair pair) {
            events.check(
                    !pair.key().equals(key) || pair.value().equals(value),
                    "late write",
                    () -> pair + " was applied after a later update had returned");
        }
    }

    @Override
    public boolean mayStay(String key) {
        return key.startsWith("plain/");
    }
}
