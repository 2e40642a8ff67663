package io.stele.testkit;

import static io.stele.testkit.Conditions.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.WatchOptions;
import io.stele.client.internal.RecipeAccess;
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
import io.stele.client.recipes.Registration;
import io.stele.client.recipes.WorkQueue;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Closes recipes and their clients at random moments, and counts what is left. {@code -Dcycles} sets the length. */
@Tag("slow")
@Timeout(240)
final class ClosingRecipesTest {
    /** Without a history budget, because a member's report of its disk would take a log entry. */
    @RegisterExtension
    static final SteleExtension STELE = new SteleExtension(1, "--auto-compaction-retention=0");

    /** Longer than the test, so that no expiry hides a key that was left. */
    private static final Duration TTL = Duration.ofMinutes(10);

    private static final Bytes VALUE = Bytes.of("value");
    private static final GetOptions PREFIX = GetOptions.DEFAULT.withPrefix();

    private enum Recipe {
        WATCH(view -> view.watch(VALUE, WatchOptions.DEFAULT, events -> {}, end -> {})),
        CACHE(view -> PrefixCache.start(view, "cache/", event -> {})),
        DISCOVERY(view -> Discovery.start(view, "service")),
        OBSERVATION(view -> new Election(view, "name").observe(leader -> {})),
        LATCH(view -> LeaderLatch.start(view, "name", "id", TTL)),
        REGISTRATION(view -> Registration.start(view, "service", "id", VALUE, TTL)),
        BARRIER(view -> closing(new Barrier(view, "name/holder").await(), done -> () -> {})),
        RESERVE(view -> closing(new WorkQueue(view, "empty").reserve(TTL), job -> job)),
        PERMIT(view -> closing(new DistributedSemaphore(view, "name", 1, TTL).acquire(), permit -> permit)),
        SESSION(view -> closing(LeaseSession.open(view, TTL.toSeconds()), session -> session)),
        MUTEX(view -> onSession(view, session -> new Mutex(session, "name").lock())),
        TIMED_MUTEX(view -> onSession(view, session -> new Mutex(session, "name").tryLock(TTL))),
        WRITE_LOCK(view -> onSession(view, session -> new ReadWriteLock(session, "name").writeLock())),
        CAMPAIGN(view -> onSession(view, session -> new Election(view, "name").campaign(session, VALUE))),
        DOUBLE_BARRIER(view -> onSession(view, session -> new DoubleBarrier(session, "double", 2).enter())),
        LOCK(ClosingRecipesTest::lockOnThread);

        @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
        final Function<ClientView, AutoCloseable> start;

        Recipe(Function<ClientView, AutoCloseable> start) {
            this.start = start;
        }

        /** Whether closing only the client is enough. A session, or a permit that is held, outlasts it. */
        boolean endsWithClient(boolean isContended) {
            return compareTo(PERMIT) < 0 || (isContended && (this == PERMIT || this == LOCK));
        }
    }

    private static <T> AutoCloseable closing(CompletableFuture<T> future, Function<T, AutoCloseable> acquired) {
        return () -> {
            if (!future.cancel(false) && !future.isCompletedExceptionally()) {
                acquired.apply(future.join()).close();
            }
        };
    }

    private static AutoCloseable onSession(ClientView view, Function<LeaseSession, CompletableFuture<?>> wait) {
        LeaseSession session = LeaseSession.open(view, TTL.toSeconds()).join();
        var unused = wait.apply(session);
        return session;
    }

    private static AutoCloseable lockOnThread(ClientView view) {
        DistributedLock lock = new DistributedLock(view, "name", TTL);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                lock.lockInterruptibly();
                lock.unlock();
                ended.complete(null);
            } catch (InterruptedException | SteleException stopped) {
                ended.complete(null);
            }
        });
        thread.start();
        return () -> {
            thread.interrupt();
            ended.join();
        };
    }

    @Test
    void shouldLeaveNoKeyLeaseSocketOrThread(EmbeddedStele stele) throws Exception {
        Set<String> sockets = sockets();
        try (SteleClient admin = stele.connect()) {
            admin.blocking().put("contended/name/holder", "");
            for (int seed = 0; seed < Integer.getInteger("cycles", 400); seed++) {
                String cycle = cycle(stele, seed);
                assertEquals(1, admin.blocking().get(Bytes.EMPTY, PREFIX).count(), "keys after " + cycle);
                assertEquals(List.of(), admin.lease().list().join().leaseIds(), "leases after " + cycle);
            }
        }
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        await(() -> (threads().isEmpty() && sockets.containsAll(sockets())) || System.nanoTime() - deadlineNs > 0);
        assertEquals(List.of(), threads());
        assertEquals(
                0,
                sockets().stream().filter(socket -> !sockets.contains(socket)).count(),
                "sockets");
    }

    @Test
    void shouldAcquireNothingOnceTheClientIsClosing(EmbeddedStele stele) throws Exception {
        try (SteleClient admin = stele.connect()) {
            new WorkQueue(admin, "queue").put(VALUE).join();
            // Closing a deduplication session would take a log entry too.
            SteleClient client = SteleClient.connect(new ClientContext()
                    .endpoints(stele.endpoints())
                    .connectTimeout(Duration.ofMinutes(1))
                    .exactlyOnce(false));
            LeaseSession session = LeaseSession.open(client, TTL.toSeconds()).join();
            int level = admin.maintenance().version().join().memberFeatureLevel(); // raising it takes a log entry
            await(() -> admin.maintenance().version().join().clusterFeatureLevel() == level);
            long index = admin.maintenance().status().join().raftIndex();
            CompletableFuture<Void> closing = new CompletableFuture<>();
            CompletableFuture<List<CompletableFuture<?>>> late = closing.thenApply(now -> List.of(
                    LeaseSession.open(client, TTL.toSeconds()),
                    new DistributedSemaphore(client, "name", 1, TTL).acquire(),
                    new Mutex(session, "name").lock(),
                    new WorkQueue(client, "queue").reserve(TTL)));
            RecipeAccess.INSTANCE.get().beforeClose(client, () -> closing.complete(null), late);

            client.close();

            for (CompletableFuture<?> attempt : late.join()) {
                assertInstanceOf(
                        SteleException.class,
                        assertThrows(CompletionException.class, attempt::join).getCause());
            }
            assertEquals(index, admin.maintenance().status().join().raftIndex());
            WorkQueue.Reservation job =
                    new WorkQueue(admin, "queue").reserve(TTL).join();
            assertEquals(VALUE, job.item());
            long leaseId =
                    admin.blocking().get(job.isStillReserved().key()).first().lease();
            assertTrue(job.acknowledge().join());
            await(() -> !admin.lease().list().join().leaseIds().contains(leaseId));
            admin.lease().revoke(session.leaseId()).join();
        }
    }

    private static String cycle(EmbeddedStele stele, int seed) throws Exception {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        Recipe recipe = Recipe.values()[seed % Recipe.values().length];
        boolean isContended = random.nextBoolean();
        boolean isInterrupted = random.nextBoolean();
        boolean isClientOnly = random.nextBoolean() && recipe.endsWithClient(isContended);
        SteleClient client = SteleClient.connect(new ClientContext()
                .endpoints(stele.endpoints())
                .connectTimeout(Duration.ofMinutes(1))
                .exactlyOnce(random.nextBoolean())
                .useEpoll(random.nextBoolean()));
        AutoCloseable started = recipe.start.apply(client.namespace(Bytes.of(isContended ? "contended/" : "free/")));
        LockSupport.parkNanos(random.nextInt(1 << (14 + random.nextInt(11))));
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        if (!isClientOnly) {
            started.close();
        }
        client.close();
        assertEquals(isInterrupted, Thread.interrupted());
        return recipe + " with seed " + seed;
    }

    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.matches("stele-(client|watch-close|callback|background|timer|resolve).*"))
                .toList();
    }

    /** Empty on a system without /proc. */
    private static Set<String> sockets() {
        return Stream.ofNullable(new File("/proc/self/fd").listFiles())
                .flatMap(Stream::of)
                .map(ClosingRecipesTest::target)
                .filter(target -> target.startsWith("socket:"))
                .collect(Collectors.toSet());
    }

    private static String target(File descriptor) {
        try {
            return Files.readSymbolicLink(descriptor.toPath()).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }
}
