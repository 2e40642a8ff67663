package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.SteleException.Reason;
import io.stele.client.internal.Unblocked;
import io.stele.client.internal.kv.GetAll;
import io.stele.harness.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer that falls behind stays within the memory budget, loses nothing, and delays no waiting thread. */
@Timeout(60)
final class SlowConsumersTest {
    private static final int MEMORY_MAX = 1 << 20;
    private static final int LONG_LENGTH = 20_000;
    private static final DirectBuffer KEY = BufferClient.wrap(new byte[] {'k'});
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    private final FakeServer server = new FakeServer();
    private final ClientContext context =
            server.context().requestTimeout(Duration.ofHours(1)).memoryMax(MEMORY_MAX);
    private final CountDownLatch gate = new CountDownLatch(1);
    private SteleClient client;

    @AfterEach
    void close() {
        gate.countDown();
        client.close();
        server.close();
    }

    private void connect(int valueLength) {
        client = SteleClient.connect(context);
        client.blocking().put(Bytes.of("k"), Bytes.of(new byte[valueLength]));
    }

    private void storeMoreThanTheBudget() {
        for (int i = 0; i < 100; i++) {
            server.store().put(Bytes.of("k" + i), Bytes.of(new byte[4000]));
            server.store().put(Bytes.of("ka" + i), Bytes.of(new byte[4000]));
            server.store().put(Bytes.of("kb" + i), Bytes.of(new byte[4000]));
        }
    }

    private void blockCallbacks() {
        client.core.callbacks().execute(() -> {
            try {
                gate.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static <T> List<T> times(int count, Supplier<T> call) {
        return Unblocked.call(() -> Stream.generate(call).limit(count).toList());
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(1);
        }
    }

    /** Waits until the account of the futures is full, and nothing is in flight. */
    private void awaitFullAccount() throws InterruptedException {
        await(() -> client.core.dispatcher.budget.futures.isFull()
                && client.statistics().requestsInFlight() == 0);
    }

    private void assertOthersAreServed() {
        assertTrue(client.core.dispatcher.budget.usedBytes() < MEMORY_MAX);
        CompletableFuture.runAsync(
                        () -> {
                            for (int i = 0; i < 100; i++) {
                                assertEquals(1, client.blocking().get("k").count());
                            }
                            BufferClient buffers = client.newBufferClient();
                            buffers.tryClaim().get(KEY, 0, 1).send(0);
                            assertEquals(List.of("reply"), pollAll(buffers));
                        },
                        NEW_THREAD)
                .join();
    }

    private static List<String> pollAll(BufferClient buffers) {
        List<String> ends = new ArrayList<>();
        BufferClient.Handler handler = new BufferClient.Handler() {
            @Override
            public void onReply(long token, BufferReply reply) {
                ends.add("reply");
            }

            @Override
            public void onFailure(long token, SteleException failure) {
                ends.add(failure.reason() + " " + failure.outcome());
            }
        };
        while (buffers.pendingCount() > 0 && buffers.await(1, TimeUnit.MINUTES)) {
            buffers.poll(handler, Integer.MAX_VALUE);
        }
        return ends;
    }

    private void awaitEmptyBudget() throws InterruptedException {
        await(() -> client.core.dispatcher.budget.usedBytes() == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, LONG_LENGTH})
    void shouldHoldBackOnlyTheReadsThatNoThreadWaitsFor(int valueLength) throws Exception {
        context.inFlightMax(16);
        connect(valueLength);
        blockCallbacks();
        List<CompletableFuture<Long>> gets =
                times(500, () -> client.kv().get("k").thenApply(GetResult::count));

        awaitFullAccount();
        assertOthersAreServed();
        CompletableFuture<Void> capacity = client.awaitCapacity();
        assertEquals(60, client.blocking().keepAliveOnce(60).ttl());
        assertFalse(capacity.isDone());

        gate.countDown();
        gets.forEach(get -> assertEquals(1, get.join()));
        capacity.join();
        assertEquals(500 + 101, server.reads.get(), "no value was fetched twice");
        awaitEmptyBudget();
    }

    @Test
    void shouldEndARequestOfAFullAccountAtItsTimeout() throws Exception {
        connect(LONG_LENGTH);
        blockCallbacks();
        times(100, () -> client.kv().get("k"));
        awaitFullAccount();

        int heldCount = client.statistics().requestsQueued();
        CompletableFuture<GetResult> hasty =
                client.kv().withTimeout(Duration.ofMillis(1)).get("k");
        await(() -> client.statistics().requestsQueued() == heldCount);
        assertEquals(
                Reason.TOO_MANY_RESULTS,
                assertThrows(SteleException.class, () -> BlockingClient.await(hasty))
                        .reason());
    }

    @Test
    void shouldEndTheRequestsOfAFullAccountWhenCancelledOrClosed() throws Exception {
        connect(LONG_LENGTH);
        blockCallbacks();
        List<CompletableFuture<GetResult>> gets = times(100, () -> client.kv().get("k"));
        awaitFullAccount();

        assertTrue(gets.get(98).cancel(false));
        client.core.schedule(client::close, 0);
        await(() -> client.core.dispatcher.isClosed);

        assertEquals(
                SteleException.Status.CANCELLED,
                assertThrows(SteleException.class, () -> BlockingClient.await(gets.get(99)))
                        .status());
        gate.countDown();
        awaitEmptyBudget();
    }

    @Test
    void shouldSendAHeldReadThatACallbackWaitsFor() {
        connect(LONG_LENGTH);
        CompletableFuture<Long> last = new CompletableFuture<>();

        client.core
                .callbacks()
                .execute(() -> last.complete(
                        times(100, () -> client.kv().get("k")).get(99).join().count()));

        assertEquals(1, last.join());
    }

    @Test
    void shouldLetTheCallbackOfALongReplyWaitForAnotherRequest() throws Exception {
        context.inFlightBytesMax(LONG_LENGTH / 2);
        connect(LONG_LENGTH);
        BlockingClient blocking = client.blocking().withTimeout(Duration.ofSeconds(10));
        CompletableFuture<CompletableFuture<Long>> chained = new CompletableFuture<>();

        client.core
                .callbacks()
                .execute(() -> chained.complete(client.kv()
                        .get("k")
                        .thenApply(first -> blocking.get("k").count())));

        assertEquals(1, chained.join().join());
        awaitEmptyBudget();
    }

    @Test
    void shouldRenewALeaseWhoseGrantWaitsForACallback() throws Exception {
        connect(1);
        blockCallbacks();

        CompletableFuture<LeaseKeeping> granted = client.lease().grantAndKeepAlive(60, why -> {});

        await(() -> server.renewals.get() > 0);
        gate.countDown();
        assertTrue(granted.join().isLive());
    }

    @ParameterizedTest
    @CsvSource({"false,interrupt", "false,timed interrupt", "false,timeout", "true,interrupt", "true,timeout"})
    void shouldStopRenewingALeaseWhoseGrantWasGivenUp(boolean isStage, String how) throws Exception {
        connect(1);
        blockCallbacks();
        CompletableFuture<LeaseKeeping> granted = client.lease().grantAndKeepAlive(60, why -> {});
        await(() -> granted.getNumberOfDependents() > 0); // the reply has been decoded
        assertTrue(client.renewals.anyEndsWithin(Long.MAX_VALUE));
        CompletableFuture<?> awaited = isStage ? granted.thenApply(LeaseKeeping::leaseId) : granted;

        if (how.equals("timeout")) {
            assertThrows(TimeoutException.class, () -> awaited.get(0, TimeUnit.SECONDS));
        } else {
            Thread.currentThread().interrupt();
            assertThrows(
                    InterruptedException.class,
                    how.equals("interrupt") ? awaited::get : () -> awaited.get(1, TimeUnit.HOURS));
        }

        assertTrue(granted.isCancelled());
        assertFalse(client.renewals.anyEndsWithin(Long.MAX_VALUE));
    }

    @Test
    void shouldLeaveMemoryForOthersHoweverManyClientsStopPolling() throws Exception {
        connect(LONG_LENGTH);
        List<BufferClient> idle = times(5, client::newBufferClient);
        for (BufferClient buffers : idle) {
            for (BufferRequest get = buffers.tryClaim(); get != null; get = buffers.tryClaim()) {
                get.get(KEY, 0, 1).send(0);
                await(() -> client.statistics().requestsInFlight() == 0);
            }
            assertEquals(Reason.TOO_MANY_RESULTS, buffers.refusal());
        }

        assertOthersAreServed();

        idle.forEach(buffers -> assertTrue(pollAll(buffers).stream().allMatch("reply"::equals)));
        awaitEmptyBudget();
    }

    @Test
    void shouldRepeatTheReadsWhoseRepliesWereTooLongOnceTheCallerHasCaughtUp() throws Exception {
        connect(LONG_LENGTH);
        client.blocking().get("short");
        BufferClient buffers = client.newBufferClient();
        server.readSlowly();
        for (int i = 0; i < 100; i++) {
            buffers.tryClaim().get(KEY, 0, 1).send(0);
        }
        server.endReads();
        await(() -> client.statistics().requestsInFlight() == 0);

        assertNull(buffers.tryClaim());
        assertOthersAreServed();
        assertEquals(Collections.nCopies(100, "reply"), pollAll(buffers));
        assertTrue(client.statistics().retries() < 100, "a read is repeated once");
        awaitEmptyBudget();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveLateCallbacksAllRangesThatAreEachLongerThanTheBudget(boolean hasExecutor) throws Exception {
        if (hasExecutor) {
            context.callbackExecutor(Runnable::run);
        }
        connect(1);
        storeMoreThanTheBudget();
        client.blocking().get("short");
        blockCallbacks();
        server.readSlowly();
        List<CompletableFuture<Integer>> sizes = times(
                5,
                () -> client.kv()
                        .get(Bytes.of("k"), GetOptions.DEFAULT.withPrefix())
                        .thenApply(range -> range.pairs().size()));
        server.endReads();
        await(() -> client.statistics().requestsInFlight() == 0);
        assertOthersAreServed();

        gate.countDown();
        sizes.forEach(size -> assertEquals(301, size.join()));
        awaitEmptyBudget();
    }

    @Test
    void shouldServeOthersBesideTwoStalledCallersWithVeryLongReplies() throws Exception {
        connect(LONG_LENGTH);
        storeMoreThanTheBudget();
        List<BufferClient> stalled = times(2, client::newBufferClient);
        for (BufferClient buffers : stalled) {
            buffers.tryClaim().get(KEY, 0, 1, GetOptions.DEFAULT.withPrefix()).send(0);
            assertTrue(buffers.await(1, TimeUnit.MINUTES));
            assertNull(buffers.tryClaim());
        }

        assertNotNull(client.newBufferClient().tryClaim());
        times(20, () -> client.kv().get("k"))
                .forEach(get -> assertEquals(1, get.join().count()));

        stalled.forEach(buffers -> assertEquals(List.of("reply"), pollAll(buffers)));
        awaitEmptyBudget();
    }

    @Test
    void shouldReadManyKeysWhileAnotherCallersCallbackBlocks() {
        connect(1);
        blockCallbacks();
        String[] keys = new String[2 * GetAll.KEYS_MAX + 1];
        Arrays.fill(keys, "k");

        assertEquals(1, client.blocking().getAll("k").pairs().size());
        assertEquals(1, client.blocking().getAll(keys).pairs().size());
    }

    @Test
    void shouldTakeOneReplyThatIsLongerThanTheBudget() {
        connect(LONG_LENGTH);
        storeMoreThanTheBudget();

        assertEquals(
                301,
                client.blocking()
                        .get(Bytes.of("k"), GetOptions.DEFAULT.withPrefix())
                        .pairs()
                        .size());
    }

    @Test
    void shouldNeitherRefuseNorBlockTheThreadOfAnExecutorThatFallsBehind() throws Exception {
        LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        context.callbackExecutor(tasks::add);
        connect(LONG_LENGTH);

        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int i = 0; i < 3000; i++) { // as results, these would be three times the budget
            all.add(client.kv().put("short", "v"));
        }
        for (int i = 0; i < 200; i++) {
            all.add(client.kv().get("k"));
        }
        awaitFullAccount();
        assertEquals(3001, server.puts.get());
        assertOthersAreServed();

        while (!all.stream().allMatch(CompletableFuture::isDone)) {
            tasks.take().run();
        }
        all.forEach(CompletableFuture::join);
        awaitEmptyBudget();
    }

    @Test
    void shouldKeepTheRepliesOfWritesBeyondTheBudget() throws Exception {
        connect(1);
        client.blocking().get("short");
        for (int i = 0; i < 200; i++) {
            server.store().put(Bytes.of("item" + i), Bytes.of(new byte[LONG_LENGTH]));
        }
        blockCallbacks();

        List<CompletableFuture<Integer>> removals = Unblocked.call(() -> IntStream.range(0, 200)
                .mapToObj(i -> client.kv()
                        .delete(Bytes.of("item" + i), DeleteOptions.DEFAULT.withPrevious())
                        .thenApply(removed -> removed.previous().get(0).value().length()))
                .toList());
        await(() -> server.store().size() == 1 && client.statistics().requestsInFlight() == 0);
        assertEquals(
                1,
                client.blocking().withTimeout(Duration.ofSeconds(30)).get("k").count());

        gate.countDown();
        removals.forEach(removal -> assertEquals(LONG_LENGTH, removal.join()));
        awaitEmptyBudget();
    }

    @Test
    void shouldBlockAThreadThatAddsToABacklogAndKeepTheOrderOfItsWrites() throws Exception {
        context.inFlightMax(16);
        connect(1);
        blockCallbacks();
        List<CompletableFuture<PutResult>> puts = new ArrayList<>();
        Thread loader = new Thread(() -> {
            for (int i = 0; i < 3000; i++) {
                puts.add(client.kv().put("k", "v" + i));
            }
        });

        loader.start();
        await(() -> client.statistics().requestsQueued() == 1
                && !client.core.dispatcher.budget.futures.isWithinLimit()
                && client.statistics().requestsInFlight() == 0);
        assertOthersAreServed();
        assertTrue(server.puts.get() < 1000, server.puts + " puts were sent");

        gate.countDown();
        loader.join();
        List<Long> revisions =
                puts.stream().map(put -> put.join().header().revision()).toList();
        assertEquals(revisions.stream().sorted().toList(), revisions);
        awaitEmptyBudget();
    }

    /** Callbacks and threads start any mix of requests, and wait for some. */
    @Test
    void shouldCompleteEveryRequestAndRunOneCallbackAtATime() throws Exception {
        context.memoryMax(4 * MEMORY_MAX);
        connect(LONG_LENGTH);
        for (int seed = 0; seed < Tier.count(3, 30); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            AtomicInteger running = new AtomicInteger();
            List<CompletableFuture<?>> all = new ArrayList<>();
            CompletableFuture<Void> started = new CompletableFuture<>();
            String name = "seed " + seed;

            client.core
                    .callbacks()
                    .execute(
                            () -> { // so that no stage runs on the thread that attaches it
                                for (int i = 0; i < 300; i++) {
                                    int kind = random.nextInt(8);
                                    all.add(anyRequest(random.nextInt(20) == 0 ? 3 : random.nextInt(3))
                                            .thenRun(() -> {
                                                assertEquals(1, running.incrementAndGet(), name);
                                                if (kind < 4) {
                                                    anyRequest(kind).join();
                                                }
                                                running.decrementAndGet();
                                            }));
                                }
                                started.complete(null);
                            });
            for (int i = 0; i < 20; i++) {
                anyRequest(i % 4).join();
            }

            started.join();
            all.forEach(CompletableFuture::join);
            awaitEmptyBudget();
        }
    }

    private CompletableFuture<?> anyRequest(int kind) {
        return switch (kind) {
            case 0 -> client.kv().get("k");
            case 1 -> client.kv().get("short");
            case 2 -> client.kv().put("short", "v");
            default ->
                client.kv().put(Bytes.of("k"), Bytes.of(new byte[LONG_LENGTH]), PutOptions.DEFAULT.withPrevious());
        };
    }

    @Test
    void shouldServeCallersWhileTheirRequestListenerWaits() throws Exception {
        AtomicInteger reportCount = new AtomicInteger();
        context.requestListener((operation, code, durationNs) -> reportCount.incrementAndGet());
        connect(1);
        blockCallbacks();

        for (int i = 0; i < 5; i++) { // more requests than the listeners' share holds
            assertOthersAreServed();
        }

        gate.countDown();
        awaitEmptyBudget();
        assertTrue(reportCount.get() > 100, reportCount + " requests were reported");
    }

    @Test
    void shouldFreeTheRepliesOfAClientThatWasAbandoned() throws Exception {
        connect(LONG_LENGTH);
        client.newBufferClient().tryClaim().get(KEY, 0, 1).send(0);
        await(() -> client.statistics().requestsInFlight() == 0);

        await(() -> {
            System.gc();
            client.newBufferClient();
            return client.core.dispatcher.budget.usedBytes() == 0;
        });
    }
}
