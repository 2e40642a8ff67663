package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientView;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.recipes.Barrier;
import io.stele.client.recipes.Discovery;
import io.stele.client.recipes.DistributedLock;
import io.stele.client.recipes.DistributedSemaphore;
import io.stele.client.recipes.DoubleBarrier;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.PrefixCache;
import io.stele.client.recipes.ReadWriteLock;
import io.stele.client.recipes.RecipeException;
import io.stele.client.recipes.Registration;
import io.stele.client.recipes.Stm;
import io.stele.client.recipes.WorkQueue;
import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts recipes at random while sessions, connections, the cluster and the client are closed and broken beneath them.
 * Every future must end, with a cause that fits. The seed fixes the steps but not the interleaving of threads; {@code
 * -Dseeds=N} runs more.
 */
@Tag("slow")
@Timeout(300)
final class RecipeChaosTest {
    private static final int STEPS = 120;
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    private record Pending(String name, boolean needsSession, CompletableFuture<?> future) {}

    private final List<Pending> pending = new ArrayList<>();
    private final List<LeaseSession> sessions = new ArrayList<>();
    private final List<AutoCloseable> closeables = new ArrayList<>();
    private final List<LeaderLatch> latches = new ArrayList<>();
    private final CountDownLatch unblock = new CountDownLatch(1);

    /** The second one takes the place of the first, as after a restore. */
    private static List<EmbeddedStele> clusters;

    @BeforeAll
    static void startClusters() {
        clusters = List.of(EmbeddedStele.start(), EmbeddedStele.start());
    }

    @AfterAll
    static void stopClusters() {
        clusters.forEach(EmbeddedStele::close);
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("seeds", 8));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldEndEveryFuture(long seed) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        try (Proxy proxy = new Proxy(clusters.get(0).endpoint(0));
                SteleClient admin = clusters.get(0).connect();
                SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(proxy.endpoint())
                        .exactlyOnce(random.nextBoolean())
                        .inFlightMax(random.nextBoolean() ? 4 : 1024))) {
            ClientView view = client.namespace(Bytes.of("seed" + seed + "/"));
            for (int i = 0; i < 4; i++) {
                sessions.add(LeaseSession.open(view, TTL.toSeconds()).join());
            }
            int replaceAt = random.nextInt(3 * STEPS);
            for (int step = 0; step < STEPS; step++) {
                String target = clusters.get(step >= replaceAt ? 1 : 0).endpoint(0);
                if (step == replaceAt || random.nextInt(25) == 0) {
                    proxy.forwardTo(target);
                } else if (random.nextInt(8) == 0) {
                    breakSomething(random, admin);
                } else {
                    startSomething(random, view);
                }
                Thread.sleep(random.nextInt(4));
            }
            if (random.nextBoolean()) {
                sessions.forEach(LeaseSession::close);
                assertEnded(seed, pending.stream().filter(Pending::needsSession).toList(), false);
            }
            if (random.nextBoolean()) {
                proxy.cut();
            }
            CompletableFuture<Void> closed = CompletableFuture.runAsync(client::close, NEW_THREAD);
            for (int step = 0; step < 10; step++) {
                startSomething(random, view);
            }
            assertEnded(seed, pending, true);
            unblock.countDown();
            closed.join();
            latches.forEach(latch -> assertFalse(latch.isLeader(), "seed " + seed));
        } finally {
            unblock.countDown();
        }
    }

    private void breakSomething(Random random, SteleClient admin) {
        LeaseSession session = pick(random, sessions);
        switch (random.nextInt(6)) {
            case 0 -> session.close();
            case 1 ->
                add(
                        "revoke",
                        false,
                        () -> admin.lease().revoke(session.leaseId()).exceptionally(gone -> null));
            case 2 ->
                admin.blocking()
                        .compact(admin.blocking().put("tick", "").header().revision(), false);
            case 3 -> {
                if (!closeables.isEmpty()) {
                    AutoCloseable victim = pick(random, closeables);
                    add("close", false, () -> CompletableFuture.runAsync(() -> close(victim), NEW_THREAD));
                }
            }
            default -> {
                if (!pending.isEmpty()) {
                    pick(random, pending).future.cancel(false);
                }
            }
        }
    }

    private void startSomething(Random random, ClientView view) {
        LeaseSession session = pick(random, sessions);
        String name = "n" + random.nextInt(2);
        Duration timeout = Duration.ofMillis(random.nextInt(30));
        Map<String, Supplier<CompletableFuture<?>>> onSession = new TreeMap<>(Map.of(
                "lock", () -> new Mutex(session, name).lock(),
                "lock and unlock", () -> new Mutex(session, name).lock().thenCompose(Mutex.Held::unlock),
                "tryLock", () -> new Mutex(session, name).tryLock(timeout),
                "readLock", () -> new ReadWriteLock(session, "rw").readLock(),
                "writeLock", () -> new ReadWriteLock(session, "rw").writeLock(),
                "campaign", () -> new Election(view, "election").campaign(session, Bytes.EMPTY),
                "enter", () -> new DoubleBarrier(session, "double", 3).enter(),
                "leave", () -> new DoubleBarrier(session, "double", 3).leave(),
                "DistributedLock", () -> lockOnThread(new DistributedLock(session, name))));
        Map<String, Supplier<CompletableFuture<?>>> onClient = new TreeMap<>(Map.of(
                "hold", () -> new Barrier(view, "barrier").hold(),
                "await", () -> new Barrier(view, "barrier").await(),
                "put", () -> new WorkQueue(view, "queue").put(Bytes.EMPTY),
                "reserve", () -> new WorkQueue(view, "queue").reserve(TTL),
                "tryReserve", () -> new WorkQueue(view, "queue").tryReserve(TTL, timeout),
                "acquire", () -> new DistributedSemaphore(view, "semaphore", 2, TTL).acquire(),
                "healing lock", () -> lockOnThread(new DistributedLock(view, name, TTL)),
                "cache", () -> PrefixCache.open(view, "").thenCompose(cache -> cache.awaitRevision(Long.MAX_VALUE)),
                "registration",
                        () -> keep(Registration.start(view, "service", name, Bytes.EMPTY, TTL))
                                .registered(),
                "stm", () -> CompletableFuture.runAsync(() -> Stm.run(view, RecipeChaosTest::touch), NEW_THREAD)));
        int choice = random.nextInt(24);
        if (choice < 20) {
            Map<String, Supplier<CompletableFuture<?>>> starters = choice < 10 ? onSession : onClient;
            String kind = pick(random, List.copyOf(starters.keySet()));
            add(kind, choice < 10, starters.get(kind));
        } else if (choice == 20) {
            latches.add(keep(LeaderLatch.start(view, "latch", name, TTL)));
        } else if (choice == 21) {
            keep(new Election(view, "election").observe(leader -> {}));
        } else if (choice == 22) {
            keep(Discovery.start(view, "service"));
        } else { // its listener blocks the watch thread until the end
            PrefixCache cache = keep(PrefixCache.start(view, "queue/", event -> block()));
            add(
                    "blocked cache",
                    false,
                    () -> CompletableFuture.completedFuture(cache)
                            .thenCompose(started -> started.awaitRevision(Long.MAX_VALUE)));
        }
    }

    private void assertEnded(long seed, List<Pending> expected, boolean isClientClosed) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        Conditions.await(
                () -> expected.stream().allMatch(each -> each.future.isDone()) || System.nanoTime() - deadlineNs > 0);
        assertEquals(
                List.of(),
                expected.stream()
                        .filter(each -> !each.future.isDone())
                        .map(Pending::name)
                        .toList(),
                "unfinished with seed " + seed);
        for (Pending each : expected) {
            Throwable failure = each.future.handle((value, thrown) -> thrown).join();
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            assertTrue(fits(cause, each, isClientClosed), "seed " + seed + ": " + each.name + " failed with " + cause);
        }
    }

    private static boolean fits(Throwable cause, Pending failed, boolean isClientClosed) {
        if (cause instanceof SteleException e) {
            return e.code() == ErrorCode.CANCELLED
                    ? isClientClosed && e.getMessage().equals("the client was closed")
                    : e.isTransient() || e.code() == ErrorCode.ABORTED || e.code() == ErrorCode.OUT_OF_RANGE;
        }
        if (cause instanceof CancellationException) {
            return failed.future.isCancelled();
        }
        return cause == null
                || cause instanceof RecipeException
                || (cause instanceof IllegalStateException && cause.getMessage().endsWith(" is closed"));
    }

    private void add(String name, boolean needsSession, Supplier<CompletableFuture<?>> starter) {
        pending.add(new Pending(name, needsSession, starter.get()));
    }

    private <T extends AutoCloseable> T keep(T closeable) {
        closeables.add(closeable);
        return closeable;
    }

    private static <T> T pick(Random random, List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private static Bytes touch(Stm stm) {
        Bytes old = stm.get(Bytes.of("stm"));
        stm.put(Bytes.of("stm"), Bytes.EMPTY);
        return old;
    }

    private static CompletableFuture<Void> lockOnThread(DistributedLock lock) {
        return CompletableFuture.runAsync(
                () -> {
                    lock.lock();
                    try {
                        assertTrue(lock.held().revision() > 0);
                    } finally {
                        lock.unlock();
                    }
                },
                NEW_THREAD);
    }

    private void block() {
        try {
            unblock.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void close(AutoCloseable closeable) {
        try {
            closeable.close();
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }
}
