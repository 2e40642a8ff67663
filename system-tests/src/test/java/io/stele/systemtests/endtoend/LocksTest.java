package io.stele.systemtests.endtoend;

import static io.stele.systemtests.endtoend.RecipesTest.PREFIX;
import static io.stele.systemtests.endtoend.RecipesTest.awaitKeys;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Op;
import io.stele.client.SteleClient;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.ReadWriteLock;
import io.stele.client.recipes.RecipeException;
import io.stele.testkit.SteleExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Timeout(60)
@Tag("slow")
@ExtendWith(SteleExtension.class)
class LocksTest {
    private ClientView client;

    @BeforeEach
    void enter(TestInfo test, SteleClient whole) {
        client = whole.namespace(Bytes.of(test.getDisplayName()));
    }

    private LeaseSession session() {
        return LeaseSession.open(client, 60).join();
    }

    @Test
    void shouldGiveALockToOneAtATimeWithGrowingTokens() {
        AtomicInteger inside = new AtomicInteger();
        List<Long> tokens = new ArrayList<>();
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            LeaseSession session = session();
            all.add(new Mutex(session, "lock").lock().thenCompose(held -> {
                assertEquals(1, inside.incrementAndGet());
                tokens.add(held.revision());
                inside.decrementAndGet();
                return held.unlock().whenComplete((done, failure) -> session.close());
            }));
        }
        all.forEach(CompletableFuture::join);
        assertEquals(10, tokens.size());
        assertEquals(tokens.stream().sorted().distinct().toList(), tokens);
    }

    @Test
    void shouldNotGiveALockToAWaiterWhoseOwnLeaseHasEnded() {
        LeaseSession first = session();
        LeaseSession second = session();
        Mutex.Held held = new Mutex(first, "lock").lock().join();
        CompletableFuture<Mutex.Held> waiting = new Mutex(second, "lock").lock();
        awaitKeys(client, "lock/", 2);
        client.lease().revoke(second.leaseId()).join();
        held.unlock().join();
        CompletionException failure = assertThrows(CompletionException.class, waiting::join);
        RecipeException cause = assertInstanceOf(RecipeException.class, failure.getCause());
        assertEquals(RecipeException.Reason.SESSION_EXPIRED, cause.reason());
    }

    @Test
    void shouldStopWaitingForALockThatIsGivenUp() {
        Mutex.Held held = new Mutex(session(), "lock").lock().join();
        Mutex impatient = new Mutex(session(), "lock");
        CompletableFuture<Mutex.Held> waiting = impatient.lock();
        awaitKeys(client, "lock/", 2);
        waiting.cancel(false);
        held.unlock().join();
        impatient.lock().join();
        assertEquals(1, client.blocking().get(Bytes.of("lock/"), PREFIX).count());
    }

    @Test
    void shouldNotReleaseALockAgainThatWasTakenSince() {
        Mutex mutex = new Mutex(session(), "lock");
        Mutex.Held first = mutex.lock().join();
        first.unlock().join();
        Mutex.Held second = mutex.lock().join();
        first.unlock().join();
        Mutex other = new Mutex(session(), "lock");
        assertTrue(other.tryLock().join().isEmpty());
        second.unlock().join();
        assertTrue(other.tryLock().join().isPresent());
    }

    @Test
    void shouldReleaseALockWhoseRequestWasCancelled() throws Exception {
        LeaseSession hasty = session();
        Mutex patient = new Mutex(session(), "lock");
        for (int i = 0; i < 50; i++) {
            new Mutex(hasty, "lock").tryLock().cancel(false);
            patient.lock().get(20, TimeUnit.SECONDS).unlock().join();
        }
    }

    /** The current holder may keep the lock for ever. */
    @Test
    void shouldFailWaitersWhenTheirSessionEnds() {
        new Mutex(session(), "lock").lock().join();
        LeaseSession ending = LeaseSession.open(client, 15).join();
        CompletableFuture<Mutex.Held> waiting = new Mutex(ending, "lock").lock();
        awaitKeys(client, "lock/", 2);
        client.lease().revoke(ending.leaseId()).join();
        for (CompletableFuture<?> late :
                List.of(waiting, new Mutex(ending, "lock").lock(), new Mutex(ending, "lock").tryLock())) {
            Throwable why = assertThrows(CompletionException.class, late::join).getCause();
            assertEquals(RecipeException.Reason.SESSION_EXPIRED, ((RecipeException) why).reason());
        }
    }

    @Test
    void shouldSkipACancelledMutexWaiter() {
        Mutex.Held held = new Mutex(session(), "lock").lock().join();
        CompletableFuture<Mutex.Held> impatient = new Mutex(session(), "lock").lock();
        awaitKeys(client, "lock/", 2);
        CompletableFuture<Mutex.Held> patient = new Mutex(session(), "lock").lock();
        awaitKeys(client, "lock/", 3);
        impatient.cancel(false);
        held.unlock().join();
        patient.join();
    }

    /** The first attempt's cleanup must not release the second attempt's lock. */
    @Test
    void shouldLockAgainAtOnceAfterGivingUp() {
        LeaseSession session = session();
        for (int i = 0; i < 50; i++) {
            Mutex mutex = new Mutex(session, "lock");
            CompletableFuture<Mutex.Held> first = mutex.lock();
            CompletableFuture<Mutex.Held> again = first.exceptionallyCompose(cancelled -> mutex.lock());
            first.cancel(false);
            Mutex.Held held = again.join();
            assertTrue(
                    client.kv().txn().when(held.isStillHeld()).commit().join().succeeded());
            held.unlock().join();
        }
    }

    @Test
    void shouldSkipACancelledReadWriteLockWaiter() {
        Mutex.Held read = new ReadWriteLock(session(), "lock").readLock().join();
        CompletableFuture<Mutex.Held> writer = new ReadWriteLock(session(), "lock").writeLock();
        awaitKeys(client, "lock/", 2);
        writer.cancel(false);
        new ReadWriteLock(session(), "lock").readLock().join();
        read.unlock().join();
    }

    @Test
    void shouldRefuseWhatAFormerHolderWrites() {
        LeaseSession slow = session();
        Mutex.Held former = new Mutex(slow, "lock").lock().join();
        client.lease().revoke(slow.leaseId()).join(); // as after a long pause
        Mutex.Held present = new Mutex(session(), "lock").lock().join();
        Op write = Op.put(Bytes.of("resource"), Bytes.of("late"));
        assertFalse(client.kv()
                .txn()
                .when(former.isStillHeld())
                .then(write)
                .commit()
                .join()
                .succeeded());
        assertTrue(client.kv()
                .txn()
                .when(present.isStillHeld())
                .then(write)
                .commit()
                .join()
                .succeeded());
        assertTrue(present.revision() > former.revision());
    }

    @Test
    void shouldTryALockWithoutWaiting() {
        Mutex.Held held = new Mutex(session(), "lock").tryLock().join().orElseThrow();
        LeaseSession other = session();
        assertTrue(new Mutex(other, "lock").tryLock().join().isEmpty());
        held.unlock().join();
        assertTrue(new Mutex(other, "lock").tryLock().join().isPresent());
    }

    @Test
    void shouldLetReadersInTogetherAndWritersAlone() {
        Mutex.Held first = new ReadWriteLock(session(), "lock").readLock().join();
        Mutex.Held second = new ReadWriteLock(session(), "lock").readLock().join();
        CompletableFuture<Mutex.Held> writer = new ReadWriteLock(session(), "lock").writeLock();
        awaitKeys(client, "lock/", 3);
        CompletableFuture<Mutex.Held> late = new ReadWriteLock(session(), "lock").readLock();
        awaitKeys(client, "lock/", 4);
        assertFalse(writer.isDone());
        first.unlock().join();
        second.unlock().join();
        Mutex.Held written = writer.join();
        assertFalse(late.isDone(), "readers behind a writer wait");
        written.unlock().join();
        late.join();
    }
}
