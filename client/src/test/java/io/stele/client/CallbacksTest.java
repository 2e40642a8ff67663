package io.stele.client;

import static io.stele.client.SteleClientTest.failure;
import static io.stele.client.SteleClientTest.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.stele.client.internal.request.Callbacks;
import io.stele.client.internal.request.ReplyFuture;
import io.stele.client.metrics.MicrometerMetrics;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Callbacks run one at a time and in order, and one that blocks does not stop the client. */
@Timeout(60)
final class CallbacksTest {
    private final FakeServer server = new FakeServer();
    private final ClientContext context = server.context();
    private final CompletableFuture<Void> gate = new CompletableFuture<>();

    @AfterEach
    void stop() {
        gate.complete(null);
        server.close();
    }

    /** Holds the reply back until the stage is attached, so that the test's thread cannot be the one to run it. */
    private <T> CompletableFuture<T> inCallback(SteleClient client, Supplier<T> action) {
        server.readSlowly();
        CompletableFuture<T> result = client.kv().get("a").thenApply(got -> action.get());
        server.endReads();
        return result;
    }

    @Test
    void shouldCompleteARequestThatACallbackWaitsFor() {
        try (SteleClient client = SteleClient.connect(context)) {
            client.blocking().put("in/a", "1");
            assertEquals(
                    1,
                    inCallback(client, () -> client.kv().get("in/a").join())
                            .join()
                            .count());
            BlockingClient derived = client.namespace(Bytes.of("in/")).blocking();
            assertEquals(
                    Optional.of("1"),
                    inCallback(client, () -> derived.value("a")).join());
        }
    }

    @Test
    void shouldCompleteAStageThatACallbackWaitsFor() {
        try (SteleClient client = SteleClient.connect(context.requestTimeout(Duration.ofHours(1)))) {
            client.blocking().put("a", "1");
            Supplier<Long> staged =
                    () -> client.kv().get("a").thenApply(GetResult::count).join();
            Supplier<Long> streamed = () -> client.kv().stream(Bytes.of("a"), GetOptions.DEFAULT, pair -> {})
                    .join()
                    .count();
            assertEquals(1, inCallback(client, staged).join());
            assertEquals(1, inCallback(client, streamed).join());

            List<Long> counts = new CopyOnWriteArrayList<>();
            client.kv().stream(Bytes.of("a"), GetOptions.DEFAULT, pair -> counts.add(staged.get()))
                    .join();
            assertEquals(List.of(1L), counts);
        }
    }

    @Test
    void shouldRunCallbacksOneAtATimeInReplyOrderBehindASlowOne() throws Exception {
        try (SteleClient client = SteleClient.connect(context.requestTimeout(Duration.ofHours(1)))) {
            client.blocking().put("a", "1");
            CountDownLatch entered = new CountDownLatch(1);
            CountDownLatch leave = new CountDownLatch(1);
            CompletableFuture<Boolean> slow = inCallback(client, () -> {
                client.blocking().get("a"); // waiting for a request does not give up the turn
                entered.countDown();
                return awaited(leave);
            });
            entered.await();
            List<Integer> stages = new CopyOnWriteArrayList<>();
            List<String> others = new CopyOnWriteArrayList<>();
            List<CompletableFuture<Void>> puts = IntStream.range(0, 100)
                    .mapToObj(i -> client.kv().put("b", "1").thenRun(() -> stages.add(i)))
                    .toList();
            CompletableFuture<StreamResult> stream =
                    client.kv().stream(Bytes.of("a"), GetOptions.DEFAULT, pair -> others.add("pair"));
            client.lease().keepAlive(60, onRenewed(() -> others.add("renewed")));

            // These return only once the client has found the callback blocked.
            client.blocking().get("a");
            client.namespace(Bytes.of("in/")).blocking().get("a");
            assertEquals(List.of(), stages);
            assertEquals(List.of(), others);

            leave.countDown();
            assertTrue(slow.join());
            puts.forEach(CompletableFuture::join);
            stream.join();
            assertEquals(IntStream.range(0, 100).boxed().toList(), stages);
            assertTrue(others.contains("pair"));
        }
    }

    private static boolean awaited(CountDownLatch latch) {
        try {
            return latch.await(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldReturnAResultOnlyAfterTheStagesOfEarlierReplies() {
        Callbacks callbacks = new Callbacks(context.settings);
        long deadlineNs = System.nanoTime() + TimeUnit.HOURS.toNanos(1);
        List<ReplyFuture<Integer>> futures = List.of(
                new ReplyFuture<>(() -> false, callbacks, false), new ReplyFuture<>(() -> false, callbacks, false));
        for (ReplyFuture<Integer> future : futures) {
            future.settle(1, null, deadlineNs);
            callbacks.complete(future);
        }
        assertThrows(TimeoutException.class, () -> futures.get(1).get(1, TimeUnit.MILLISECONDS));
        callbacks.queue().flush();
        futures.get(1).join();
        assertTrue(futures.get(0).isDone());
    }

    @Test
    void shouldReportTimeoutsWhileACallbackBlocks() {
        try (SteleClient client = SteleClient.connect(context.requestTimeout(Duration.ofMillis(100)))) {
            server.isMute = true;
            CompletableFuture<Void> entered = new CompletableFuture<>();
            CompletableFuture<Void> blocked = new CompletableFuture<>();
            client.core.callbacks().execute(() -> {
                entered.complete(null);
                blocked.complete(gate.join());
            });
            entered.join();
            Throwable failure =
                    client.kv().get("a").handle((result, cause) -> cause).join();
            assertEquals(
                    ErrorCode.DEADLINE_EXCEEDED,
                    assertInstanceOf(SteleException.class, failure).code());
            assertFalse(blocked.isDone());
            gate.complete(null);
        }
    }

    @Test
    void shouldRefuseToWaitOnTheNetworkThread() {
        try (SteleClient client = SteleClient.connect(context.directCallbacks(true))) {
            CompletableFuture<GetResult> nested =
                    inCallback(client, () -> client.kv().get("a").join());
            String message = assertThrows(IllegalStateException.class, () -> BlockingClient.await(nested))
                    .getMessage();
            assertTrue(message.startsWith("cannot wait for this result"), message);
        }
    }

    @Test
    @Tag("slow")
    void shouldRenewAndCloseWhileEveryKindOfCallbackBlocks() throws Exception {
        CountDownLatch blocked = new CountDownLatch(5);
        Supplier<Void> block = () -> {
            blocked.countDown();
            return gate.join();
        };
        SteleClient client = SteleClient.connect(context.connectionListener(state -> block.get()));
        client.blocking().put("a", "1");
        CompletableFuture<Void> callback = inCallback(client, block);
        CompletableFuture<StreamResult> stream =
                client.kv().stream(Bytes.of("a"), GetOptions.DEFAULT, pair -> block.get());
        client.lease().keepAlive(60, onRenewed(block::get));
        client.watch()
                .watch("a", new WatchListener() {
                    @Override
                    public void onEvents(WatchEvents events) {}

                    @Override
                    public void onEnd(WatchEnd end) {
                        block.get();
                    }
                })
                .close();
        while (blocked.getCount() > 0) {
            client.core.callbacks().queue().execute(() -> {}, System.nanoTime()); // instead of waiting for the timeouts
            var unused = blocked.await(100, TimeUnit.MILLISECONDS);
        }

        LeaseKeeping keeping = client.lease().keepAlive(61, why -> {});
        for (int sent = server.renewals.get(); server.renewals.get() == sent; ) {
            client.blocking().get("a");
        }
        assertTrue(keeping.isLive());
        server.isMute = true;
        CompletableFuture<Throwable> pending = client.kv().get("a").handle((result, failure) -> failure);
        client.close();
        assertInstanceOf(SteleException.class, pending.join());
        assertEquals("the client was closed", keeping.lost().join());
        assertFalse(callback.isDone() || stream.isDone());
    }

    @Test
    void shouldUseTheCallbackExecutorUntilItIsShutDown() {
        ExecutorService executor = Executors.newSingleThreadExecutor(task -> new Thread(task, "application"));
        try (SteleClient client = SteleClient.connect(context.callbackExecutor(executor))) {
            assertEquals(
                    "application",
                    inCallback(client, () -> Thread.currentThread().getName()).join());
            assertEquals(
                    0,
                    inCallback(client, () -> client.blocking().get("a")).join().count());
            executor.shutdown();
            assertEquals(
                    "stele-callback",
                    inCallback(client, () -> Thread.currentThread().getName()).join());
        }
    }

    @Test
    void shouldCompleteAfterATimedWaitGaveUp() {
        try (SteleClient client = SteleClient.connect(context)) {
            server.readSlowly();
            CompletableFuture<GetResult> get = client.kv().get("a");
            assertThrows(TimeoutException.class, () -> get.get(1, TimeUnit.MILLISECONDS));
            server.endReads();
            assertEquals(0, get.join().count());
        }
    }

    @Test
    void shouldReportConnectionStatesInOrder() throws Exception {
        BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
        try (SteleClient client = SteleClient.connect(context.exactlyOnce(false).connectionListener(states::add))) {
            server.hangUps.set(1);
            assertThrows(UnknownOutcomeException.class, () -> client.blocking().put("a", "1"));
            assertEquals(
                    List.of(ConnectionState.CONNECTED, ConnectionState.DISCONNECTED, ConnectionState.CONNECTED),
                    List.of(states.take(), states.take(), states.take()));
        }
        assertEquals(ConnectionState.CLOSED, states.take());
    }

    @Test
    void shouldPublishMetrics() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (SteleClient client = SteleClient.connect(MicrometerMetrics.bind(context, registry))) {
            server.refuseOnce(ApiError.NO_LEADER);
            client.blocking().put("a", "1");
            server.refuseOnce(ApiError.COMPACTED);
            assertThrows(SteleException.class, () -> client.blocking().get("a"));
        }
        assertEquals(
                1,
                registry.timer("stele.client.requests", "operation", "Put", "code", "OK")
                        .count());
        assertEquals(
                1,
                registry.timer("stele.client.requests", "operation", "Range", "code", "OUT_OF_RANGE")
                        .count());
        assertEquals(0, registry.get("stele.client.connected").gauge().value());
        assertEquals(0, registry.get("stele.client.inflight.bytes").gauge().value());
        assertEquals(1, registry.get("stele.client.retries").functionCounter().count());
    }

    private static LeaseListener onRenewed(Runnable action) {
        return new LeaseListener() {
            @Override
            public void onRenewed(long ttl) {
                action.run();
            }

            @Override
            public void onLost(String why) {}
        };
    }

    @Test
    void shouldNotCallAHandlerAgainThatHasFailed() {
        for (int i = 0; i < 3 * FakeServer.RANGE_CHUNK; i++) {
            server.store().put(key(i), Bytes.EMPTY);
        }
        try (SteleClient client = SteleClient.connect(server.context())) {
            AtomicInteger calls = new AtomicInteger();
            failure(client.kv().stream(Bytes.EMPTY, GetOptions.DEFAULT.withPrefix(), pair -> {
                calls.incrementAndGet();
                throw new IllegalStateException("the disk is full");
            }));
            client.kv().get("a").join(); // ordered after the rest of the list
            assertEquals(1, calls.get());
        }
    }

    @Test
    void shouldFailARequestWhoseHandlerThrowsAnError() {
        server.store().put(key(1), Bytes.EMPTY);
        try (SteleClient client = SteleClient.connect(server.context())) {
            SteleException e = failure(client.kv().stream(Bytes.EMPTY, GetOptions.DEFAULT.withPrefix(), pair -> {
                throw new AssertionError("not what I expected");
            }));
            assertTrue(e.getMessage().contains("not what I expected"), e.getMessage());
            client.kv().get("a").join();
        }
    }

    /** The request timeout does not include the handler's time. */
    @Test
    @Tag("slow")
    void shouldNotCountAHandlersTimeAgainstTheTimeout() {
        for (int i = 0; i < 2 * FakeServer.RANGE_CHUNK; i++) {
            server.store().put(key(i), Bytes.EMPTY);
        }
        try (SteleClient client = SteleClient.connect(context.requestTimeout(Duration.ofSeconds(2)))) {
            server.readSlowly();
            AtomicInteger calls = new AtomicInteger();
            CompletableFuture<?> streamed = client.kv().stream(Bytes.EMPTY, GetOptions.DEFAULT.withPrefix(), pair -> {
                if (calls.incrementAndGet() == 1) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2_500));
                    server.endReads();
                }
            });
            streamed.join();
            assertEquals(server.store().size(), calls.get());
        }
    }
}
