package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.PutResult;
import io.stele.client.SteleClient;
import io.stele.client.recipes.DoubleBarrier;
import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.ReadWriteLock;
import io.stele.client.recipes.RecipeException;
import io.stele.client.recipes.Stm;
import io.stele.client.recipes.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The rules of the recipes that concern one call, or what an earlier user has left. */
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class RecipeRulesTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private static LeaseSession session(SteleClient client) {
        return LeaseSession.open(client, LONG.toSeconds()).join();
    }

    @Test
    void shouldExcludeTheCallsOfOneSessionAndOfOneLease(SteleClient client) throws InterruptedException {
        LeaseSession session = session(client).singleUse();
        Mutex mutex = new Mutex(session, "shared");
        Mutex.Held first = mutex.lock().join();
        assertEquals(
                "shared/" + Long.toHexString(session.leaseId()), first.key().utf8()); // as etcd names it

        assertEquals(Optional.empty(), mutex.tryLock().join());
        LeaseSession adopted = LeaseSession.on(client, session.leaseId());
        assertEquals(Optional.empty(), new Mutex(adopted, "shared").tryLock().join());
        CompletableFuture<Mutex.Held> waiter = new Mutex(adopted.singleUse(), "shared").lock();
        GetOptions all = GetOptions.DEFAULT.withPrefix();
        Conditions.await(() -> client.blocking().get(Bytes.of("shared/"), all).count() == 2);
        assertTrue(first.isValid());
        assertFalse(waiter.isDone());
        session.close();
    }

    @Test
    void shouldCountEachDoubleBarrierOfASessionAsAParticipant(SteleClient client) {
        LeaseSession session = session(client);
        DoubleBarrier first = new DoubleBarrier(session, "pair", 2);
        DoubleBarrier second = new DoubleBarrier(session, "pair", 2);
        for (int round = 0; round < 2; round++) {
            CompletableFuture.allOf(first.enter(), second.enter()).join();
            assertThrows(IllegalStateException.class, first::enter);
            CompletableFuture.allOf(first.leave(), second.leave()).join();
        }
    }

    @Test
    void shouldDowngradeAheadOfAWaitingWriterAndRefuseToUpgradeBehindIt(SteleClient client) {
        ReadWriteLock lock = new ReadWriteLock(session(client), "rw");
        Mutex.Held write = lock.writeLock().join();
        Mutex.Held read = lock.readLock(write).join();
        write.unlock().join();
        new ReadWriteLock(session(client), "rw").readLock().join().unlock().join();
        write = lock.writeLock(read).join();
        read.unlock().join();

        CompletableFuture<Mutex.Held> rival = queueWriter(client);
        read = lock.readLock(write).join();
        write.unlock().join();
        write.unlock().join();
        assertFalse(write.isValid());
        assertTrue(read.isValid());
        assertTrue(client.kv().txn().when(read.isStillHeld()).commit().join().succeeded());
        assertFalse(rival.isDone());
        read.unlock().join();
        rival.join().unlock().join();

        Mutex.Held last = lock.readLock().join();
        rival = queueWriter(client);
        assertEquals(RecipeException.Reason.LOCKED, reasonOf(lock.writeLock(last)));
        assertThrows(IllegalArgumentException.class, () -> lock.readLock(last));
        last.unlock().join();
        rival.join();
        assertEquals(RecipeException.Reason.NOT_HELD, reasonOf(lock.writeLock(last)));
        assertEquals(RecipeException.Reason.NOT_HELD, reasonOf(lock.readLock(write)));
    }

    @Test
    void shouldRefuseToBlockAThreadForTheOtherSideOfItsOwnLock(SteleClient client) {
        ReadWriteLock lock = new ReadWriteLock(session(client), "sides");
        Mutex.Held write = lock.writeLock().join();
        assertEquals(RecipeException.Reason.LOCKED, reasonOf(lock.readLock()));
        assertEquals(RecipeException.Reason.LOCKED, reasonOf(lock.writeLock()));
        CompletableFuture<Mutex.Held> queued = lock.readLock();
        write.unlock().join();

        Mutex.Held read = queued.join();
        assertEquals(RecipeException.Reason.LOCKED, reasonOf(lock.writeLock()));
        lock.readLock().join().unlock().join();

        CompletableFuture<Mutex.Held> ofOtherThread = new CompletableFuture<>();
        Thread other = new Thread(() -> ofOtherThread.completeAsync(lock.writeLock()::join, Runnable::run));
        other.start();
        while (other.isAlive() && other.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        read.unlock().join();
        assertTrue(ofOtherThread.join().isValid());
    }

    @Test
    void shouldRefuseToBlockAThreadForItsOwnMutex(SteleClient client) {
        LeaseSession session = session(client);
        Mutex mutex = new Mutex(session, "own");
        Mutex.Held held = mutex.lock().join();
        assertEquals(RecipeException.Reason.LOCKED, reasonOf(mutex.lock()));
        assertEquals(RecipeException.Reason.LOCKED, reasonOf(new Mutex(session, "own").lock()));
        assertTrue(held.isValid());

        var unusedUnlock = held.unlock(); // the next call need not wait for its reply
        mutex.lock().join().unlock().join();

        Mutex.Held tried = mutex.tryLock(LONG).join().orElseThrow();
        assertEquals(RecipeException.Reason.LOCKED, reasonOf(mutex.lock()));

        Thread waiter = Thread.currentThread();
        CompletableFuture<Mutex.Held> next = mutex.lock().copy();
        new Thread(() -> {
                    while (!next.isDone() && waiter.getState() != Thread.State.WAITING) {
                        Thread.onSpinWait();
                    }
                    tried.unlock().join();
                })
                .start();
        assertTrue(next.join().isValid());
    }

    private static RecipeException.Reason reasonOf(CompletableFuture<?> call) {
        return assertThrows(RecipeException.class, () -> BlockingClient.await(call))
                .reason();
    }

    private static CompletableFuture<Mutex.Held> queueWriter(SteleClient client) {
        CompletableFuture<Mutex.Held> writer = new ReadWriteLock(session(client), "rw").writeLock();
        while (client.blocking()
                        .get(Bytes.of("rw/"), GetOptions.DEFAULT.withPrefix())
                        .count()
                < 2) {
            Thread.onSpinWait();
        }
        return writer;
    }

    @Test
    void shouldLeaveOtherKeysUnderAQueuesNameAlone(SteleClient client) {
        List<String> nested = List.of("outer/urgent", "outer/00000", "outer/2027");
        nested.forEach(name -> new WorkQueue(client, name).put(Bytes.of(name)).join());
        IntStream.range(0, 20).forEach(i -> client.blocking().put("outer/00000/size/" + i, "setting"));
        client.blocking().put("outer/config", "setting");
        client.blocking().put("outer/00000/ff", "1");
        WorkQueue queue = new WorkQueue(client, "outer");
        queue.put(Bytes.of("2")).join();
        queue.put(Bytes.of("3"), 99_999).join();

        assertEquals("1", queue.reserve(LONG).join().item().utf8());
        assertEquals("2", queue.reserve(LONG).join().item().utf8());
        assertEquals("3", queue.reserve(LONG).join().item().utf8());
        assertEquals(Optional.empty(), queue.tryReserve(LONG, Duration.ZERO).join());
        for (String name : nested) {
            assertEquals(
                    name,
                    new WorkQueue(client, name).reserve(LONG).join().item().utf8());
        }
    }

    @Test
    void shouldDeliverTheItemsOfOlderReleasesInOrderOfAge(SteleClient client) {
        WorkQueue queue = new WorkQueue(client, "mixed");
        client.blocking().put("mixed/00000/ff", "1");
        queue.put(Bytes.of("2")).join();
        client.blocking().put("mixed/00000/a", "3");
        CompletableFuture.allOf(queue.put(Bytes.of("4")), queue.put(Bytes.of("5")))
                .join();
        WorkQueue.Reservation first = queue.reserve(LONG).join();
        List<String> items = new ArrayList<>(List.of(first.item().utf8()));
        for (int i = 0; i < 4; i++) {
            items.add(queue.reserve(LONG).join().item().utf8());
        }
        assertEquals(List.of("1", "2", "3", "4", "5"), items);
    }

    @Test
    void shouldReturnTheItemOfAWorkerThatLostItsLease(SteleClient client) {
        WorkQueue queue = new WorkQueue(client, "jobs");
        queue.put(Bytes.of("job")).join();
        WorkQueue.Reservation crashed = queue.reserve(LONG).join();
        CompletableFuture<WorkQueue.Reservation> next = queue.reserve(LONG);
        Bytes marker = crashed.isStillReserved().key();
        client.blocking().revoke(client.blocking().get(marker).first().lease());
        assertEquals(Bytes.of("job"), next.join().item());
        assertFalse(crashed.acknowledge().join());
        next.join().release().join();
        assertFalse(next.join().acknowledge().join());
        assertTrue(queue.reserve(LONG).join().acknowledge().join());
        assertEquals(
                0,
                client.blocking()
                        .get(Bytes.of("jobs/"), GetOptions.DEFAULT.withPrefix())
                        .count());
    }

    /** The first writes wait for the client's deduplication session, and later ones must not pass them. */
    @Test
    void shouldApplyThePipelinedWritesOfOneThreadInOrder(EmbeddedStele stele) {
        for (int round = 0; round < 5; round++) {
            try (SteleClient client = stele.connect()) {
                List<CompletableFuture<PutResult>> puts = new ArrayList<>();
                for (int i = 0; i < 600; i++) {
                    puts.add(client.kv().put("ordered", "v" + i));
                }
                List<Long> revisions =
                        puts.stream().map(put -> put.join().header().revision()).toList();
                assertEquals(revisions.stream().sorted().toList(), revisions);
            }
        }
    }

    @Test
    void shouldGiveUpATransactionThatAlwaysConflicts(SteleClient client) {
        Bytes key = Bytes.of("contended");
        AtomicInteger runs = new AtomicInteger();
        RecipeException failure = assertThrows(
                RecipeException.class,
                () -> Stm.run(client, Stm.Isolation.SERIALIZABLE, 5, stm -> {
                    stm.put(Bytes.of("copy"), Bytes.of(String.valueOf(stm.get(key))));
                    return client.blocking().put("contended", "run " + runs.incrementAndGet());
                }));
        assertEquals(RecipeException.Reason.CONFLICT, failure.reason());
        assertEquals(5, runs.get());
        assertEquals(Optional.empty(), client.blocking().value("copy"));
    }

    @Test
    void shouldTellWhoLeadsAndWhoWaits(SteleClient client) throws Exception {
        try (LeaderLatch first = LeaderLatch.start(client, "who", "z", Duration.ofMinutes(1))) {
            Conditions.await(first::isLeader);
            try (LeaderLatch second = LeaderLatch.start(client, "who", "a", Duration.ofMinutes(1))) {
                Conditions.await(() -> first.participants().join().size() == 2);
                var leader = new LeaderLatch.Participant(
                        "z", first.term().orElseThrow().token(), true);
                assertEquals(Optional.of(leader), second.leader().join());
                assertEquals(
                        List.of("z true", "a false"),
                        second.participants().join().stream()
                                .map(one -> one.id() + " " + one.isLeader())
                                .toList());
            }
        }
    }
}
