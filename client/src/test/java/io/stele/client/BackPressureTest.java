package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.SteleException.Reason;
import io.stele.client.internal.Unblocked;
import io.stele.client.internal.codec.RequestBody;
import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class BackPressureTest {
    private final FakeServer server = new FakeServer();
    private final SteleClient client =
            SteleClient.connect(server.context().inFlightMax(1).requestTimeout(Duration.ofMinutes(5)));

    /** The first write waits for its deduplication session without blocking its caller. */
    @BeforeEach
    void openSession() {
        client.blocking().delete("a");
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    /** Returns once the new thread is blocked in the queue. */
    private CompletableFuture<PutResult> blockedPut(int number) throws InterruptedException {
        CompletableFuture<CompletableFuture<PutResult>> started = new CompletableFuture<>();
        Thread thread = new Thread(() -> started.complete(client.kv().put("key", "v" + number)));
        thread.start();
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.sleep(1);
        }
        return started.thenCompose(put -> put);
    }

    @Test
    void shouldServeBlockedCallersInOrderAndKeepAlivesFirst() throws Exception {
        server.readSlowly();
        CompletableFuture<GetResult> slow = client.kv().get("a");
        List<CompletableFuture<PutResult>> puts = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            puts.add(blockedPut(i));
        }
        assertEquals(60, client.blocking().keepAliveOnce(60).ttl());
        assertEquals(0, server.puts.get());
        server.endReads();
        slow.join();
        List<Long> revisions =
                puts.stream().map(put -> put.join().header().revision()).toList();
        assertEquals(revisions.stream().sorted().toList(), revisions);
    }

    @Test
    void shouldTellSentWritesFromUnsentOnesWhenClosed() throws Exception {
        server.isMute = true;
        CompletableFuture<PutResult> sent = client.kv().put("a", "1");
        CompletableFuture<PutResult> blocked = blockedPut(0);
        while (server.unanswered.get() == 0) {
            Thread.sleep(1);
        }
        client.close();
        assertClosed(Outcome.UNKNOWN, sent);
        assertClosed(Outcome.NOT_APPLIED, blocked);
        assertClosed(Outcome.NOT_APPLIED, client.kv().put("a", "2"));
    }

    @Test
    void shouldCountBytesAndTellAnEventLoopWhenThereIsCapacity() {
        try (SteleClient loop =
                SteleClient.connect(server.context().inFlightBytesMax(1000).failFast(true))) {
            server.readSlowly();
            CompletableFuture<GetResult> slow = loop.kv().get("k".repeat(2000));
            CompletableFuture<Void> capacity = loop.awaitCapacity();

            assertEquals(
                    "too many bytes in flight: inFlightBytesMax is 1000",
                    assertThrows(SteleException.class, () -> loop.blocking().put("a", "1"))
                            .getMessage());
            assertNull(loop.newBufferClient().tryClaim());
            assertEquals(60, loop.blocking().keepAliveOnce(60).ttl());
            assertFalse(capacity.isDone());
            assertEquals(1, loop.statistics().requestsInFlight());

            server.endReads();
            capacity.thenCompose(free -> loop.kv().put("a", "1")).join();
            slow.join();
            assertEquals(0, loop.statistics().bytesInFlight());
        }
    }

    @Test
    void shouldSendAKeepAliveAheadOfAdmittedWritesThatWaitForTheSocket() {
        try (SteleClient loader = SteleClient.connect(server.context()
                .requestTimeout(Duration.ofMinutes(5))
                .inFlightBytesMax(32 << 20)
                .directCallbacks(true)
                .failFast(true))) {
            loader.blocking().delete("a");
            List<CompletableFuture<PutResult>> puts = new ArrayList<>();
            CompletableFuture<Long> putsAhead = CompletableFuture.completedFuture(null)
                    .thenComposeAsync(
                            now -> {
                                for (int i = 0; i < 32; i++) {
                                    puts.add(loader.kv().put(Bytes.of("a"), Bytes.of(new byte[256 << 10])));
                                }
                                return loader.lease()
                                        .keepAliveOnce(60)
                                        .thenApply(kept -> puts.stream()
                                                .filter(CompletableFuture::isDone)
                                                .count());
                            },
                            task -> loader.core.schedule(task, 0)); // the network thread writes nothing meanwhile

            assertEquals(4, putsAhead.join());
            List<Long> revisions =
                    puts.stream().map(put -> put.join().header().revision()).toList();
            assertEquals(revisions.stream().sorted().toList(), revisions);
        }
    }

    /** With its encoder, each request would take more than 1,700 bytes. */
    @Test
    void shouldQueueAsManyShortRequestsOfACallbackAsTheirBytesAllow() {
        try (SteleClient small = SteleClient.connect(server.context()
                .requestTimeout(Duration.ofMinutes(5))
                .inFlightMax(1)
                .memoryMax(1 << 20))) {
            server.readSlowly();
            CompletableFuture<GetResult> slow = small.kv().get("a");
            List<CompletableFuture<PutResult>> puts = Unblocked.call(() -> IntStream.range(0, 2000)
                    .mapToObj(i -> small.kv().put("b", "v" + i))
                    .toList());

            int queuedCount = small.statistics().requestsQueued();
            assertTrue(queuedCount > 1000 && queuedCount < 2000, queuedCount + " requests are queued");
            assertEquals(
                    Reason.BACKLOG_FULL,
                    assertThrows(SteleException.class, () -> BlockingClient.await(puts.get(queuedCount)))
                            .reason());
            server.endReads();
            slow.join();
            puts.subList(0, queuedCount).forEach(CompletableFuture::join);
            assertEquals(Bytes.of("v" + (queuedCount - 1)), server.store().get(Bytes.of("b")));
        }
    }

    @Test
    void shouldNotHoldWhatACodecHasReservedInVain() throws Exception {
        BufferCodec<String> generous = new BufferCodec<>() {
            @Override
            public int maxLength(String value) {
                return 1 << 20;
            }

            @Override
            public int encode(String value, MutableDirectBuffer buffer, int offset) {
                return buffer.putStringWithoutLengthAscii(offset, value);
            }

            @Override
            public String decode(DirectBuffer buffer, int offset, int length) {
                return buffer.getStringWithoutLengthAscii(offset, length);
            }
        };
        for (String value : List.of("v".repeat(300), "w".repeat(5000))) {
            RequestBody body = new RequestBody(client.core.arrays);
            body.writer().beginPut(Bytes.of("a"), PutOptions.DEFAULT);
            body.writer().value(value, generous);
            body.seal();
            assertTrue(body.frame.byteArray().length <= 2 * body.length());
            client.kv().typed(generous).put("a", value).join();
            assertEquals(Bytes.of(value), server.store().get(Bytes.of("a")));
        }
    }

    @Test
    void shouldGiveEveryKindOfCallerItsTurnInOrderOfArrival() throws Exception {
        server.readSlowly();
        CompletableFuture<GetResult> slow = client.kv().get("a");
        CompletableFuture<PutResult> blocked = blockedPut(0);
        BufferClient buffers = client.newBufferClient();
        assertNull(buffers.tryClaim());
        assertEquals(Reason.TOO_MANY_IN_FLIGHT, buffers.refusal());
        CompletableFuture<Void> capacity = client.awaitCapacity();
        while (server.reads.get() == 0) {
            Thread.sleep(1);
        }
        server.swallows.set(1);
        CompletableFuture<GetResult> last = Unblocked.call(() -> client.kv().get("a"));
        assertFalse(buffers.await(0, TimeUnit.SECONDS) || capacity.isDone());

        server.endReads();
        CompletableFuture.allOf(slow, blocked, capacity).join();
        assertTrue(buffers.await(1, TimeUnit.MINUTES));
        assertNotNull(buffers.tryClaim(), "the claim has had its turn, although the client is full again");
        assertNull(buffers.refusal());
        assertFalse(last.isDone());
    }

    /** The waiters' requests start in their stages, or later on the thread that has waited. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAdmitOneRequestForEachWaitForCapacity(boolean isOnEventLoop) {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (SteleClient loop =
                SteleClient.connect(server.context().inFlightMax(2).failFast(true))) {
            server.readSlowly();
            Function<Void, CompletableFuture<GetResult>> get = free -> loop.kv().get("a");
            List<CompletableFuture<GetResult>> gets = CompletableFuture.supplyAsync(
                            () -> Stream.generate(loop::awaitCapacity)
                                    .limit(200)
                                    .map(free ->
                                            isOnEventLoop ? free.thenComposeAsync(get, thread) : free.thenCompose(get))
                                    .toList(),
                            thread)
                    .join();

            server.endReads();
            gets.forEach(CompletableFuture::join);
            assertEquals(200, server.reads.get());
        } finally {
            thread.shutdown();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void shouldKeepOnlyTheRecentOfTheUnusedTurns(int recentCount) {
        ModelCluster cluster = new ModelCluster(3, 1);
        SteleClient loop = SteleClient.connect(cluster.context().inFlightMax(1).failFast(true));
        long timeoutNs = loop.requestTimeout().toNanos();
        for (int i = 0; i < 100; i++) {
            cluster.join(loop.awaitCapacity());
        }
        cluster.park(timeoutNs * 3 / 2);
        for (int i = 0; i < recentCount; i++) {
            cluster.join(loop.awaitCapacity());
        }
        cluster.park(timeoutNs);

        long admittedCount = Stream.generate(() -> loop.kv().get("a"))
                .limit(100)
                .filter(get -> !get.isCompletedExceptionally())
                .count();

        assertEquals(Math.max(1, recentCount), admittedCount);
    }

    @Test
    void shouldKeepTheTimeoutsAndTheOrderOfRequestsThatWaitForAConnection() {
        ModelCluster cluster = new ModelCluster(3, 1);
        SteleClient modelled = SteleClient.connect(cluster.context());
        cluster.join(modelled.kv().get("a"));
        cluster.nodes.forEach(node -> node.isDown = true);
        cluster.nodes.forEach(cluster::disconnect);
        cluster.park(100 * ModelCluster.MS);
        List<CompletableFuture<PutResult>> puts =
                Stream.generate(() -> modelled.kv().put("a", "1")).limit(20).toList();
        long startNs = cluster.nanoTime();
        CompletableFuture<GetResult> hasty =
                modelled.kv().withTimeout(Duration.ofMillis(1200)).get("a");

        Throwable failure = cluster.join(hasty.handle((result, cause) -> cause));

        assertEquals(Reason.CANNOT_CONNECT, ((SteleException) failure).reason());
        assertEquals(1200.0, (double) (cluster.nanoTime() - startNs) / ModelCluster.MS, 25.0);
        cluster.nodes.forEach(node -> node.isDown = false);
        List<Long> revisions =
                puts.stream().map(put -> cluster.join(put).header().revision()).toList();
        assertEquals(revisions.stream().sorted().distinct().toList(), revisions);
    }

    @Test
    void shouldPassOverWaitsThatWereCancelledAndEndTheOthersWhenClosed() {
        server.readSlowly();
        CompletableFuture<GetResult> slow = client.kv().get("a");
        CompletableFuture<Void> cancelledWait = client.awaitCapacity();
        CompletableFuture<Void> unusedWait = client.awaitCapacity();
        CompletableFuture<PutResult> cancelledPut =
                Unblocked.call(() -> client.kv().put("b", "1"));
        assertTrue(cancelledWait.cancel(false) && cancelledPut.cancel(false));
        server.endReads();
        CompletableFuture.allOf(slow, unusedWait).join();
        assertEquals(Optional.empty(), client.blocking().value("b"));

        server.isMute = true;
        CompletableFuture<GetResult> unanswered = client.kv().get("a");
        BufferClient buffers = client.newBufferClient();
        assertNull(buffers.tryClaim());
        List<CompletableFuture<Void>> waits = List.of(client.awaitCapacity(), client.awaitCapacity());
        client.close();
        waits.forEach(CompletableFuture::join);
        assertTrue(buffers.await(1, TimeUnit.MINUTES));
        assertClosed(Outcome.NOT_APPLIED, unanswered);
    }

    private static void assertClosed(Outcome expected, CompletableFuture<?> future) {
        SteleException failure = assertThrows(SteleException.class, () -> BlockingClient.await(future));
        assertEquals(ErrorCode.CANCELLED, failure.code());
        assertTrue(failure.getMessage().contains("the client was closed"));
        assertEquals(expected, failure.outcome());
    }
}
