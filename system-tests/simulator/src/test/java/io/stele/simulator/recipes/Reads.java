package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;
import static io.stele.simulator.recipes.Events.SECOND;

import io.stele.client.BufferClient;
import io.stele.client.BufferReply;
import io.stele.client.BufferRequest;
import io.stele.client.Bytes;
import io.stele.client.KvClient;
import io.stele.client.SimulatedContext;
import io.stele.client.SteleException;
import io.stele.simulator.recipes.SimProcess.Contract;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Gets of a long value, beside a consumer that polls slowly, and perhaps with a narrow link or a slow follower. While a
 * process meets no other fault, a get succeeds whenever a put with the same timeout does, no value crosses the network
 * twice, and the consumer loses neither a get nor a lease. The client always stays within its memory.
 */
final class Reads implements Workload {
    static final int VALUE_LENGTH = 12_000;

    private static final Bytes KEY = Bytes.of("long");

    private final Events events;
    private final Store store;
    private final Map<App, Reader> readers = new LinkedHashMap<>();

    Reads(Events events, Store store) {
        this.events = events;
        this.store = store;
    }

    @Override
    public CompletableFuture<?> step(App app) {
        Reader reader = readers.computeIfAbsent(app, Reader::new);
        return reader.stored
                .thenCompose(stored -> {
                    reader.pollOneAndSendAll();
                    return events.oneIn(6) ? reader.holdLease() : reader.getAndPut();
                })
                .exceptionally(failure -> {
                    if (!(App.cause(failure) instanceof SteleException e && e.isTransient())) {
                        app.checkFailure(failure);
                    }
                    return null;
                });
    }

    @Override
    public void checkEnd() {
        readers.values().forEach(Reader::finish);
    }

    @Override
    public boolean mayStay(String key) {
        return key.equals("long") || key.equals("other");
    }

    @Override
    public boolean toleratesOperator() {
        return false;
    }

    private final class Reader implements BufferClient.Handler {
        private final App app;
        private final BufferClient consumer;
        private final CompletableFuture<?> stored;
        private int getCount;

        Reader(App app) {
            this.app = app;
            consumer = app.client.newBufferClient();
            stored = app.client.kv().put(KEY, Bytes.of(new byte[VALUE_LENGTH]));
            if (events.oneIn(2)) {
                app.process.faultPeriod = 0;
            }
            if (events.oneIn(2)) {
                app.process.bytesPerSecond = VALUE_LENGTH * events.random.nextLong(20, 200);
            }
        }

        private boolean isHealthy() {
            return app.process.disturbedNs == 0
                    && store.outagesNs.isEmpty()
                    && !app.process.isDead
                    && !app.client.isClosed();
        }

        void pollOneAndSendAll() {
            consumer.poll(this, 1);
            for (BufferRequest get = consumer.tryClaim(); get != null; get = consumer.tryClaim()) {
                get.timeout(Duration.ofMinutes(10))
                        .get(BufferClient.wrap(KEY.toArray()), 0, KEY.length())
                        .send(getCount++);
            }
            long used = SimulatedContext.usedBytes(app.client);
            events.check(used <= SimProcess.MEMORY_MAX, "memory", () -> app.process + " holds " + used + " bytes");
        }

        /** etcd's calls travel independently, so there either of the two may be the slower one. */
        CompletableFuture<Void> getAndPut() {
            long timeoutNs = MS + events.duration(2 * SECOND);
            long deadlineNs = events.now() + timeoutNs;
            KvClient kv = app.client.kv().withTimeout(Duration.ofNanos(timeoutNs));
            getCount++;
            CompletableFuture<Throwable> get = kv.get(KEY).handle((result, failure) -> failure);
            return kv.put("other", "value")
                    .thenApply(put -> events.now())
                    .thenAcceptBoth(
                            get,
                            (putNs, failure) -> events.check(
                                    failure == null
                                            || putNs > deadlineNs
                                            || !isHealthy()
                                            || app.process.contract == Contract.ETCD,
                                    "get",
                                    () -> "a put succeeded, but the get before it failed with " + failure));
        }

        /** On a narrow link, the replies to renewals wait behind the values. */
        CompletableFuture<Void> holdLease() {
            return app.client
                    .lease()
                    .grantAndKeepAlive(
                            2,
                            why -> events.check(
                                    !isHealthy() || app.process.bytesPerSecond > 0,
                                    "lease",
                                    () -> "a slow consumer: " + why))
                    .thenCompose(lease -> app.process.delay(3 * SECOND).thenRun(lease::close));
        }

        void finish() {
            for (int i = 0; i < 30 && consumer.pendingCount() > 0 && isHealthy(); i++) {
                consumer.poll(this, Integer.MAX_VALUE);
                events.runUntil(() -> false, SECOND / 4);
            }
            if (isHealthy()) {
                events.check(consumer.pendingCount() == 0, "liveness", () -> "a polled get never ends");
                events.check(
                        app.process.valueCount <= getCount,
                        "get",
                        () -> app.process.valueCount + " values have crossed the network for " + getCount + " gets");
            }
        }

        @Override
        public void onReply(long token, BufferReply reply) {
            events.check(reply.count() == 1, "get", () -> "a stored value is missing");
        }

        @Override
        public void onFailure(long token, SteleException failure) {
            events.check(!isHealthy(), "get", () -> "the slow consumer's get failed with " + failure);
        }
    }
}
