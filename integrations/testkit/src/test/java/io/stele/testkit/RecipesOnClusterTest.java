package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.KvClient;
import io.stele.client.LeaseClient;
import io.stele.client.SteleClient;
import io.stele.client.Watch;
import io.stele.client.WatchEvent;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.client.recipes.DistributedLock;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.PrefixCache;
import io.stele.client.recipes.WorkQueue;
import io.stele.samples.ServiceDiscovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
@Tag("slow")
final class RecipesOnClusterTest {
    @RegisterExtension
    static final SteleExtension STELE = new SteleExtension(3);

    private static final Duration SHORT = Duration.ofMillis(20);
    private static final Executor NEW_THREAD = task -> new Thread(task).start();

    private static List<KeyValue> list(SteleClient client, String prefix, long revision) {
        return client.blocking()
                .get(Bytes.of(prefix), GetOptions.DEFAULT.withPrefix().withRevision(revision))
                .pairs();
    }

    @Test
    void shouldExcludeThreadsThatShareALockOrASession(SteleClient client) {
        LeaseSession session = LeaseSession.open(client, 60).join();
        DistributedLock shared = new DistributedLock(session, "counter-lock");
        List<Long> tokens = new CopyOnWriteArrayList<>();
        Stream.of(shared, shared, new DistributedLock(session, "counter-lock"))
                .map(lock -> CompletableFuture.runAsync(() -> increment(client, lock, tokens), NEW_THREAD))
                .toList()
                .forEach(CompletableFuture::join);
        assertEquals(Optional.of("x".repeat(15)), client.blocking().value("counter"));
        assertEquals(tokens.stream().distinct().sorted().toList(), tokens);
        assertThrows(IllegalMonitorStateException.class, shared::unlock);
    }

    private static void increment(SteleClient client, DistributedLock lock, List<Long> tokens) {
        for (int i = 0; i < 5; i++) {
            lock.lock();
            try {
                assertTrue(lock.tryLock());
                lock.unlock();
                tokens.add(lock.held().revision());
                client.blocking()
                        .put("counter", client.blocking().value("counter").orElse("") + "x");
            } finally {
                lock.unlock();
            }
        }
    }

    @Test
    void shouldLeaveTheQueueOnTimeoutAndInterrupt(SteleClient client) throws Exception {
        LeaseSession session = LeaseSession.open(client, 60).join();
        Mutex.Held held =
                new Mutex(session, "busy").tryLock(Duration.ZERO).join().orElseThrow();
        DistributedLock lock = new DistributedLock(session, "busy");
        assertFalse(lock.tryLock(SHORT));
        assertEquals(1, list(client, "busy/", 0).size());

        // Without a start revision, a member that lags would also report the key of the first attempt.
        long revision = client.kv().get("busy").join().header().revision();
        WatchOptions newKeys =
                WatchOptions.DEFAULT.withPrefix().withoutDeletions().withStartRevision(revision + 1);
        CompletableFuture<Void> waits = new CompletableFuture<>();
        var unused = waits.thenRun(Thread.currentThread()::interrupt);
        try (Watch queued = client.watch(Bytes.of("busy/"), newKeys, events -> waits.complete(null), end -> {})) {
            queued.created().join();
            assertThrows(InterruptedException.class, lock::lockInterruptibly);
        }
        held.unlock().join();
        assertTrue(lock.tryLock(Duration.ofMinutes(1)));
    }

    @Test
    void shouldNotConsumeAnItemAfterACallTimedOut(SteleClient client) {
        WorkQueue queue = new WorkQueue(client, "jobs");
        assertEquals(
                Optional.empty(), queue.tryReserve(Duration.ofMinutes(1), SHORT).join());
        queue.put(Bytes.of("job")).join();
        assertEquals(
                Optional.of(Bytes.of("job")),
                queue.tryReserve(Duration.ofMinutes(1), Duration.ofSeconds(30))
                        .join()
                        .map(WorkQueue.Reservation::item));
    }

    @Test
    void shouldDiscoverServices(SteleClient client) {
        List<List<String>> seen = new ArrayList<>();
        ServiceDiscovery.run(client, seen::add);
        assertEquals(List.of(List.of("billing-1:8080", "billing-2:8080"), List.of("billing-2:8080")), seen);
    }

    @Test
    void shouldKeepTheCacheEqualThroughCompactionAndLeaderLoss(EmbeddedStele stele, SteleClient client)
            throws Exception {
        BlockingQueue<Watch> watches = new LinkedBlockingQueue<>();
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        BlockingClient kv = client.blocking();
        kv.put("c/deleted", "1");
        kv.put("c/kept", "1");
        try (PrefixCache cache = PrefixCache.open(new WatchRecorder(client, watches), "c/", events::add)
                .join()) {
            Watch first = watches.take();
            first.pause();
            events.clear();
            kv.delete("c/deleted");
            kv.compact(kv.put("c/added", "1").header().revision(), true);
            for (int member = 0; member < 3; member++) { // wait until each has applied the compaction
                try (SteleClient direct = SteleClient.connect(
                        new ClientContext().endpoints(stele.endpoint(member)).connectTimeout(Duration.ofMinutes(1)))) {
                    direct.blocking().get("c/");
                }
            }
            first.resume();
            watches.take().created().join();
            assertEquals(
                    List.of("c/added false", "c/deleted true"),
                    events.stream()
                            .map(event -> event.pair().key() + " " + event.isDelete())
                            .toList());

            int stopped = stele.stopLeader();
            kv.get("c/kept"); // fails over; on etcd, a write that meets the stopped member has an unknown outcome
            cache.awaitRevision(kv.put("c/kept", "2").header().revision()).join();
            assertNotEquals(stopped, stele.leader());
            PrefixCache.Snapshot snapshot = cache.snapshot();
            assertEquals(
                    list(client, "c/", snapshot.revision()),
                    List.copyOf(snapshot.pairs().values()));
            assertEquals("2", cache.get("c/kept").orElseThrow().value().utf8());
        }
    }

    private record WatchRecorder(SteleClient client, BlockingQueue<Watch> watches) implements ClientView {
        @Override
        public KvClient kv() {
            return client.kv();
        }

        @Override
        public LeaseClient lease() {
            return client.lease();
        }

        @Override
        public Watch watch(Bytes key, WatchOptions options, WatchListener listener) {
            Watch watch = client.watch(key, options, listener);
            watches.add(watch);
            return watch;
        }
    }
}
