package io.stele.testkit;

import static io.stele.testkit.Conditions.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClusterState;
import io.stele.client.ConnectionState;
import io.stele.client.Credentials;
import io.stele.client.SteleClient;
import io.stele.client.recipes.Discovery;
import io.stele.client.recipes.DistributedLock;
import io.stele.client.recipes.DistributedSemaphore;
import io.stele.client.recipes.DistributedSemaphore.Permit;
import io.stele.client.recipes.DoubleBarrier;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.LeaderLatch.Term;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.PrefixCache;
import io.stele.client.recipes.RecipeException;
import io.stele.client.recipes.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
@Timeout(120)
final class HealingRecipesTest {
    @RegisterExtension
    static final SteleExtension STELE = new SteleExtension();

    private static final Duration LONG = Duration.ofMinutes(10);

    private static final class Terms implements LeaderLatch.Listener {
        final BlockingQueue<Term> granted = new LinkedBlockingQueue<>();
        final BlockingQueue<Term> revoked = new LinkedBlockingQueue<>();

        @Override
        public void onGranted(Term term) {
            granted.add(term);
        }

        @Override
        public void onRevoked(Term term, String why) {
            revoked.add(term);
        }
    }

    @Test
    void shouldStepDownBeforeAnotherLeadsAndCampaignAgain(EmbeddedStele stele, SteleClient client) throws Exception {
        Terms first = new Terms();
        Terms second = new Terms();
        try (Proxy proxy = new Proxy(stele.endpoint(0));
                SteleClient remote = SteleClient.connect(proxy.endpoint());
                LeaderLatch latch = LeaderLatch.start(remote, "cut", "a", Duration.ofSeconds(2), first)) {
            Term old = first.granted.take();
            Term next;
            try (LeaderLatch other = LeaderLatch.start(client, "cut", "b", LONG, second)) {
                proxy.cut();
                next = second.granted.take();
                assertFalse(old.isValid());
                assertFalse(latch.isLeader());
                assertTrue(other.isLeader());
                assertTrue(next.token() > old.token());
                assertEquals(old, first.revoked.take());
                assertFalse(client.kv()
                        .txn()
                        .when(old.isStillLeading())
                        .commit()
                        .join()
                        .succeeded());
                proxy.forwardTo(stele.endpoint(0));
            }
            assertFalse(next.isValid());
            assertEquals(next, second.revoked.take());
            assertTrue(first.granted.take().token() > next.token());
        }
    }

    @Test
    void shouldEndATermWhoseKeyIsDeleted(SteleClient client) throws Exception {
        Terms terms = new Terms();
        try (LeaderLatch latch = LeaderLatch.start(client, "deleted", "a", LONG, terms)) {
            Term old = terms.granted.take();
            client.blocking()
                    .delete(new Election(client, "deleted").leader().join().key());
            assertEquals(old, terms.revoked.take());
            assertEquals(Optional.of(terms.granted.take()), latch.term());
        }
    }

    @Test
    void shouldRestoreARegisteredKeyAndItsLease(SteleClient client) throws Exception {
        AtomicReference<Map<String, Bytes>> reported = new AtomicReference<>();
        try (Discovery discovery = Discovery.start(client, "web", reported::set)) {
            Registration registration = Registration.start(client, "web", "a", Bytes.of("1"), LONG);
            registration.registered().join();
            client.blocking().put("web/nested/b", "other");
            client.blocking().delete("web/a");
            await(() -> client.blocking().value("web/a").isPresent());
            client.blocking().revoke(client.blocking().get("web/a").first().lease());
            await(() -> client.blocking().value("web/a").isPresent());
            registration.update(Bytes.of("2")).join();
            await(() -> Map.of("a", Bytes.of("2")).equals(reported.get()));
            registration.close();
            await(() -> discovery.instances().isEmpty());
            assertThrows(IllegalStateException.class, () -> BlockingClient.await(registration.update(Bytes.EMPTY)));
        }
    }

    @Test
    void shouldHandOutPermitsInOrder(SteleClient client) {
        DistributedSemaphore semaphore = new DistributedSemaphore(client, "two", 2, LONG);
        Permit first = semaphore.acquire().join();
        Permit second = semaphore.tryAcquire(Duration.ZERO).join().orElseThrow();
        assertEquals(
                Optional.empty(), semaphore.tryAcquire(Duration.ofMillis(20)).join());
        semaphore.acquire().cancel(false);
        CompletableFuture<Permit> waiting = semaphore.acquire();
        first.release().join();
        assertTrue(waiting.join().held().revision() > second.held().revision());
        assertFalse(first.isValid());
        assertEquals(Optional.empty(), semaphore.tryAcquire(Duration.ZERO).join());
        assertThrows(
                IllegalArgumentException.class,
                () -> new DistributedSemaphore(client, "x", 1, Duration.ofMillis(1500)));
    }

    @Test
    void shouldLockAgainAfterALostLease(SteleClient client) {
        DistributedLock lock = new DistributedLock(client, "healing", LONG);
        assertTrue(lock.tryLock());
        long token = lock.held().revision();
        client.blocking()
                .revoke(client.blocking().get(lock.held().key()).first().lease());
        lock.unlock();
        assertTrue(lock.tryLock());
        assertTrue(lock.held().revision() > token);
        assertFalse(new DistributedLock(client, "healing", LONG).tryLock());
        lock.unlock();
    }

    @Test
    void shouldFailTheWaitsOfAClosedSession(SteleClient client) {
        new Mutex(LeaseSession.open(client, 600).join(), "held").lock().join();
        LeaseSession session = LeaseSession.open(client, 600).join();
        List<CompletableFuture<?>> waits =
                List.of(new Mutex(session, "held").lock(), new DoubleBarrier(session, "pair", 2).enter());
        session.close();
        for (CompletableFuture<?> wait : waits) {
            assertEquals(
                    RecipeException.Reason.SESSION_EXPIRED,
                    assertThrows(RecipeException.class, () -> BlockingClient.await(wait))
                            .reason());
        }
    }

    @Test
    void shouldFailAListenerThatWaitsForItsOwnCache(SteleClient client) {
        CompletableFuture<PrefixCache> cache = new CompletableFuture<>();
        CompletableFuture<RuntimeException> thrown = new CompletableFuture<>();
        cache.complete(PrefixCache.open(client, "self/", event -> {
                    try {
                        cache.join()
                                .awaitRevision(Long.MAX_VALUE)
                                .thenRun(() -> {})
                                .join();
                    } catch (RuntimeException e) {
                        thrown.complete(e);
                    }
                })
                .join());
        client.blocking().put("self/a", "1");
        assertInstanceOf(IllegalStateException.class, thrown.join());
    }

    @Test
    void shouldStartWithoutTheCluster(EmbeddedStele stele) throws Exception {
        stele.stop(0);
        try (SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(stele.endpoints())
                        .connectTimeout(Duration.ofMinutes(1))
                        .connectLazily(true));
                Registration registration = Registration.start(client, "late", "a", Bytes.EMPTY, LONG);
                Discovery discovery = Discovery.start(client, "late")) {
            assertEquals(ClusterState.DISCONNECTED, client.clusterState());
            assertTrue(discovery.isStale());
            stele.restartStopped();
            await(() -> registration.isRegistered() && discovery.instances().containsKey("a") && !discovery.isStale());
        }
    }

    @Test
    void shouldReportAMemberWithoutALeader() throws Exception {
        BlockingQueue<ClusterState> states = new LinkedBlockingQueue<>();
        try (EmbeddedStele stele = EmbeddedStele.start(2);
                SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(stele.endpoint(0))
                        .connectTimeout(Duration.ofMinutes(1))
                        .clusterListener(states::add))) {
            await(() -> states.poll() == ClusterState.CONNECTED);
            stele.stop(1);
            await(() -> states.poll() == ClusterState.NO_LEADER);
            assertEquals(ConnectionState.CONNECTED, client.connectionState());
            stele.restartStopped();
            await(() -> client.clusterState() == ClusterState.CONNECTED);
        }
    }

    @Test
    void shouldLogInWithARotatedPassword() {
        AtomicReference<String> password = new AtomicReference<>("first");
        try (EmbeddedStele stele = EmbeddedStele.start(1, "--bcrypt-cost=4");
                SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(stele.endpoints())
                        .connectTimeout(Duration.ofMinutes(1))
                        .credentials(() -> new Credentials("root", password.get())))) {
            client.auth().addUser("root", "first").join();
            client.auth().addRole("root").join();
            client.auth().grantRole("root", "root").join();
            client.auth().enable().join();
            client.blocking().put("a", "1");
            client.auth().changePassword("root", "second").join();
            password.set("second");
            assertEquals(Optional.of("1"), client.blocking().value("a"));
        }
    }
}
