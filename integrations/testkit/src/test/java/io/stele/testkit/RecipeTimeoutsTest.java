package io.stele.testkit;

import static io.stele.testkit.Conditions.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientView;
import io.stele.client.ConnectionState;
import io.stele.client.GetOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.recipes.Barrier;
import io.stele.client.recipes.DistributedLock;
import io.stele.client.recipes.DistributedSemaphore;
import io.stele.client.recipes.DoubleBarrier;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.PrefixCache;
import io.stele.client.recipes.ReadWriteLock;
import io.stele.client.recipes.RecipeException;
import io.stele.client.recipes.WorkQueue;
import io.stele.protocol.codec.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The results of the recipes under a pause, an outage and a lost lease. No call may outlast its own timeout. */
@Tag("slow")
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class RecipeTimeoutsTest {
    /** Longer than the test, so a call that waits for a request's timeout or a lease's expiry fails it. */
    private static final Duration NEVER = Duration.ofMinutes(10);

    private static final Duration SHORT = Duration.ofMillis(100);
    private static final Bytes ITEM = Bytes.of("item");

    /** Each returns whether it acquired the lock, permit or item. */
    private enum Timed {
        MUTEX,
        SEMAPHORE,
        SESSION_LOCK,
        LOCK,
        LOCK_WITHOUT_WAITING,
        RESERVE;

        boolean call(LeaseSession session, Duration timeout) throws InterruptedException {
            ClientView view = session.client();
            return switch (this) {
                case MUTEX -> new Mutex(session, "name").tryLock(timeout).join().isPresent();
                case SEMAPHORE ->
                    new DistributedSemaphore(view, "name", 1, NEVER)
                            .tryAcquire(timeout)
                            .join()
                            .isPresent();
                case SESSION_LOCK -> new DistributedLock(session, "name").tryLock(timeout);
                case LOCK -> new DistributedLock(view, "name", NEVER).tryLock(timeout);
                case LOCK_WITHOUT_WAITING -> new DistributedLock(view, "name", NEVER).tryLock();
                case RESERVE ->
                    new WorkQueue(view, "name")
                            .tryReserve(NEVER, timeout)
                            .join()
                            .isPresent();
            };
        }
    }

    /** A client behind a proxy, with a session in a namespace of its own. */
    private static final class Rig implements AutoCloseable {
        final Proxy proxy;
        final SteleClient client;
        final ClientView view;
        final LeaseSession session;
        final ClientView direct;

        Rig(EmbeddedStele stele, SteleClient admin, ClientContext context) throws IOException {
            proxy = new Proxy(stele.endpoint(0));
            client = SteleClient.connect(context.endpoints(proxy.endpoint()));
            Bytes namespace = Bytes.of(UUID.randomUUID() + "/");
            view = client.namespace(namespace);
            direct = admin.namespace(namespace);
            session = open(view);
        }

        /** Retries, because a busy machine may exceed a short request timeout. */
        private static LeaseSession open(ClientView view) {
            return LeaseSession.open(view, NEVER.toSeconds())
                    .handle((opened, failure) -> Optional.ofNullable(opened))
                    .join()
                    .orElseGet(() -> open(view));
        }

        long keys(String prefix) {
            return direct.blocking()
                    .get(Bytes.of(prefix), GetOptions.DEFAULT.withPrefix())
                    .count();
        }

        @Override
        public void close() throws IOException {
            proxy.close();
            client.close();
        }
    }

    private static ClientContext patient() {
        return new ClientContext().requestTimeout(NEVER);
    }

    private static ClientContext hasty() {
        return new ClientContext().requestTimeout(Duration.ofMillis(300));
    }

    private static void concurrently(List<Callable<Void>> cases) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Void> each : threads.invokeAll(cases)) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void shouldReturnAndCleanUpWhereverTheServerPauses(EmbeddedStele stele, SteleClient admin) throws Exception {
        List<Callable<Void>> cases = new ArrayList<>();
        for (Timed timed : Timed.values()) {
            for (int writes = 0; writes < 5; writes++) {
                int passing = writes;
                cases.add(() -> pause(new Rig(stele, admin, patient()), timed, passing));
                cases.add(() -> pause(new Rig(stele, admin, hasty()), timed, passing));
            }
        }
        concurrently(cases);
    }

    private static Void pause(Rig rig, Timed timed, int writes) throws Exception {
        try (rig) {
            if (timed == Timed.RESERVE) {
                new WorkQueue(rig.direct, "name").put(ITEM).join();
            }
            rig.proxy.pauseAfter(writes);
            boolean isAcquired = timed.call(rig.session, SHORT);
            assertFalse(isAcquired && writes == 0);
            rig.proxy.resume();
            if (!isAcquired) { // whatever the attempt left would keep this one waiting
                await(() -> rig.client
                        .kv()
                        .get("a")
                        .handle((found, failure) -> failure == null)
                        .join());
                LeaseSession other =
                        LeaseSession.open(rig.direct, NEVER.toSeconds()).join();
                assertTrue(
                        (timed == Timed.RESERVE ? timed : Timed.MUTEX).call(other, Duration.ofSeconds(60)),
                        timed + " paused after " + writes);
                await(() -> rig.keys(timed == Timed.RESERVE ? "name/~reserved/" : "") == 1);
            }
        }
        return null;
    }

    @Test
    void shouldReturnInAnOutageAndUnderBackPressure(EmbeddedStele stele, SteleClient admin) throws Exception {
        List<Callable<Void>> cases = new ArrayList<>();
        for (Timed timed : Timed.values()) {
            cases.add(() -> {
                try (Rig rig = new Rig(stele, admin, patient().inFlightMax(1))) {
                    rig.proxy.cut();
                    await(() -> rig.client.connectionState() == ConnectionState.DISCONNECTED);
                    for (int i = 0; i < 2; i++) {
                        assertFalse(timed.call(rig.session, SHORT));
                    }
                }
                return null;
            });
        }
        concurrently(cases);
    }

    @ParameterizedTest
    @EnumSource(names = {"MUTEX", "SEMAPHORE", "SESSION_LOCK", "RESERVE"})
    void shouldWaitThroughAnOutageWithinItsTimeout(Timed timed, EmbeddedStele stele, SteleClient admin)
            throws Exception {
        CompletableFuture<Void> failed = new CompletableFuture<>();
        ClientContext context = hasty().requestListener((operation, code, durationNs) -> {
            if (code != ErrorCode.OK && !operation.contains("KeepAlive")) {
                failed.complete(null);
            }
        });
        try (Rig rig = new Rig(stele, admin, context)) {
            if (timed == Timed.RESERVE) {
                new WorkQueue(rig.direct, "name").put(ITEM).join();
            }
            rig.proxy.cut();
            await(() -> rig.client.connectionState() == ConnectionState.DISCONNECTED);
            var unused = failed.thenRun(() -> rig.proxy.forwardTo(stele.endpoint(0)));
            assertTrue(timed.call(rig.session, NEVER));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReleaseAfterAnOutageWhatCouldNotBeReleasedInIt(
            boolean hasSession, EmbeddedStele stele, SteleClient admin) throws Exception {
        try (Rig rig = new Rig(stele, admin, hasty())) {
            DistributedLock lock = hasSession
                    ? new DistributedLock(rig.session, "name")
                    : new DistributedLock(rig.view, "name", NEVER);
            assertTrue(lock.tryLock(NEVER));
            rig.proxy.cut();
            assertTrue(assertThrows(SteleException.class, lock::unlock).isTransient());
            assertThrows(IllegalMonitorStateException.class, lock::unlock);
            rig.proxy.forwardTo(stele.endpoint(0));
            await(() -> rig.keys("") == 0);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportALostLockWhenItIsReleased(boolean hasSession, EmbeddedStele stele, SteleClient admin)
            throws Exception {
        try (Rig rig = new Rig(stele, admin, patient())) {
            DistributedLock lock = hasSession
                    ? new DistributedLock(rig.session, "name")
                    : new DistributedLock(rig.view, "name", NEVER);
            assertTrue(lock.tryLock(NEVER));
            assertTrue(lock.release());
            assertTrue(lock.tryLock(NEVER));
            admin.blocking()
                    .revoke(rig.direct.blocking().get(lock.held().key()).first().lease());
            assertFalse(rig.view
                    .kv()
                    .txn()
                    .when(lock.held().isStillHeld())
                    .commit()
                    .join()
                    .succeeded());
            assertFalse(lock.release());
            if (hasSession) {
                assertEquals(
                        RecipeException.Reason.SESSION_EXPIRED,
                        assertThrows(RecipeException.class, () -> lock.tryLock(NEVER))
                                .reason());
            } else {
                assertTrue(lock.tryLock(NEVER));
            }
        }
    }

    @Test
    void shouldEndWaitsAndReleaseWithoutWaitingWhenAPauseOutlastsTheLease(EmbeddedStele stele, SteleClient admin)
            throws Exception {
        try (Rig rig = new Rig(stele, admin, patient())) {
            DistributedLock lock = new DistributedLock(rig.view, "name", Duration.ofSeconds(2));
            assertTrue(lock.tryLock(NEVER));
            LeaseSession session = LeaseSession.open(rig.view, 2).join();
            rig.proxy.pauseAfter(0);
            for (CompletableFuture<?> wait : List.of(
                    new Mutex(session, "name").lock(),
                    new Mutex(session, "name").tryLock(),
                    new Mutex(session, "name").tryLock(NEVER),
                    new ReadWriteLock(session, "rw").readLock(),
                    new Election(rig.view, "election").campaign(session, ITEM),
                    new DoubleBarrier(session, "double", 2).enter(),
                    new DoubleBarrier(session, "double", 2).leave())) {
                Throwable cause =
                        assertThrows(CompletionException.class, wait::join).getCause();
                assertEquals(
                        RecipeException.Reason.SESSION_EXPIRED,
                        assertInstanceOf(RecipeException.class, cause).reason());
            }
            await(() -> !lock.isValid());
            assertFalse(lock.release());
        }
    }

    @Test
    void shouldFailTheCallsWithoutATimeoutWhenTheirRequestsDo(EmbeddedStele stele, SteleClient admin) throws Exception {
        try (Rig rig = new Rig(stele, admin, hasty())) {
            rig.proxy.pauseAfter(0);
            for (CompletableFuture<?> call : List.of(
                    new Mutex(rig.session, "name").lock(),
                    new Mutex(rig.session, "other").tryLock(),
                    new Election(rig.view, "election").campaign(rig.session, ITEM),
                    new Election(rig.view, "election").leader(),
                    new Barrier(rig.view, "barrier").await(),
                    PrefixCache.open(rig.view, "cache/"))) {
                Throwable cause =
                        assertThrows(CompletionException.class, call::join).getCause();
                assertTrue(assertInstanceOf(SteleException.class, cause).isTransient());
            }
        }
    }
}
