package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.SECOND;
import static io.stele.simulator.recipes.SimProcess.STORED_REPLY_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.Op;
import io.stele.client.Outcome;
import io.stele.client.PutOptions;
import io.stele.client.SteleException;
import io.stele.client.UnknownOutcomeException;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.Stm;
import io.stele.client.recipes.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A recipe's write is applied, and the connection breaks before its reply arrives. */
final class LostRepliesTest {
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final int LONG = 2 * STORED_REPLY_MAX;

    private final Events events = new Events(1);
    private final Store store = new Store(events);
    private final SimProcess worker = new SimProcess(events, store, "worker");
    private final SimProcess other = new SimProcess(events, store, "other");
    private final WorkQueue queue = new WorkQueue(worker.client, "q");
    private int lostCount;

    private static Bytes item(int number, int length) {
        return Bytes.of(number + " ".repeat(length));
    }

    private void fill(int count, int length) {
        WorkQueue producer = new WorkQueue(other.client, "q");
        IntStream.range(0, count).forEach(i -> other.join(producer.put(item(i, length))));
    }

    /** Breaks the worker's connection at the first reply to a transaction after each of the next changes of a key. */
    private void loseReplies(int count) {
        long[] revision = {store.revision()};
        lostCount = 0;
        worker.losesReply = length -> {
            boolean isLost = store.revision() > revision[0] && lostCount < count;
            revision[0] = store.revision();
            lostCount += isLost ? 1 : 0;
            return isLost;
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {0, STORED_REPLY_MAX - 200, STORED_REPLY_MAX, 8 * STORED_REPLY_MAX})
    void shouldDeliverEachItemToAWorkerThatIsAlone(int length) {
        fill(3, length);
        loseReplies(3);

        assertEquals(item(0, length), worker.join(queue.poll(TTL)).orElseThrow());
        assertEquals(item(1, length), worker.join(queue.take()));
        assertEquals(item(2, length), worker.join(queue.poll(TTL)).orElseThrow());
        assertEquals(3, lostCount);
        assertEquals(List.of(), store.under("q/"));
    }

    @Test
    void shouldDeliverALongItemBehindAReservedOne() {
        fill(3, LONG);
        other.join(new WorkQueue(other.client, "q").reserve(TTL));
        loseReplies(2);

        assertEquals(item(1, LONG), worker.join(queue.take()));
        assertEquals(item(2, LONG), worker.join(queue.take()));
        assertEquals(2, lostCount);
    }

    @Test
    void shouldDeliverALongItemOfAnOldRelease() {
        other.join(other.client.kv().put(Bytes.of("q/00000/b"), item(0, LONG)));
        other.join(other.client.kv().put(Bytes.of("q/00000/a"), item(1, LONG)));
        loseReplies(2);

        assertEquals(item(0, LONG), worker.join(queue.take()));
        assertEquals(item(1, LONG), worker.join(queue.take()));
        assertEquals(2, lostCount);
    }

    /** The calls collide, and then name as many items as a removal can. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1024})
    void shouldDeliverShortItemsToCallsThatCompete(int length) {
        fill(100, length);
        loseReplies(4);

        var polls = Stream.generate(() -> queue.poll(TTL)).limit(16).toList();

        assertEquals(
                IntStream.range(0, 16).mapToObj(i -> item(i, length)).sorted().toList(),
                polls.stream()
                        .map(poll -> worker.join(poll).orElseThrow())
                        .sorted()
                        .toList());
        assertTrue(lostCount > 1, "no removal with several candidates lost its reply");
        assertEquals(84, store.under("q/").size());
    }

    @Test
    void shouldReportEachLongItemThatCompetingCallsLose() {
        fill(100, LONG);
        loseReplies(4);

        var polls = Stream.generate(() -> queue.poll(TTL)).limit(16).toList();

        List<Throwable> failures = polls.stream()
                .filter(poll -> worker.join(poll.handle((item, failure) -> failure != null || item.isEmpty())))
                .map(poll -> App.cause(poll.handle((item, failure) -> failure).join()))
                .toList();
        assertFalse(failures.isEmpty(), "no removal with several candidates lost its reply");
        for (Throwable failure : failures) {
            assertInstanceOf(UnknownOutcomeException.class, failure);
            assertTrue(failure.getMessage().contains("q/00000/~"), failure.getMessage());
        }
        assertEquals(84, store.under("q/").size());
    }

    @Test
    void shouldKeepTheReservationOfALongItem() {
        fill(1, LONG);
        loseReplies(3);

        WorkQueue.Reservation job = worker.join(queue.reserve(TTL));

        assertEquals(item(0, LONG), job.item());
        assertEquals(1, job.attempts());
        assertEquals(1, store.leasesGranted());
        assertTrue(worker.join(job.acknowledge()));
        assertEquals(3, lostCount);
        assertEquals(List.of(), store.under("q/"));
    }

    @Test
    void shouldCampaignAndProclaimWithLongValues() {
        LeaseSession session = worker.join(LeaseSession.open(worker.client, TTL.toSeconds()));
        loseReplies(2);

        var term = worker.join(new Election(worker.client, "e").campaign(session, item(0, LONG)));
        assertEquals(2, lostCount);

        // The next update finds another's value, and its reply holds that.
        Op overwrite = Op.put(term.key(), item(1, LONG), PutOptions.DEFAULT.withIgnoreLease());
        loseReplies(2);
        other.join(other.client.kv().txn().then(overwrite).commit());
        worker.join(term.proclaim(item(2, LONG)));

        assertEquals(2, lostCount);
        assertEquals("2", store.keys.get(term.key().utf8()).value());
        assertEquals(4, other.join(other.client.kv().get(term.key())).first().version());
    }

    @Test
    void shouldLockALongName() {
        LeaseSession session = worker.join(LeaseSession.open(worker.client, TTL.toSeconds()));
        loseReplies(1);

        Mutex.Held held = worker.join(new Mutex(session, "n".repeat(STORED_REPLY_MAX)).lock());

        assertEquals(1, lostCount);
        assertTrue(store.has(held.key().utf8(), held.revision()));
        worker.join(held.unlock());
        assertTrue(events.runUntil(store.keys::isEmpty, SECOND));
    }

    @Test
    void shouldReportACommitOfManyKeysWithoutRunningItAgain() {
        AtomicInteger runs = new AtomicInteger();
        loseReplies(1);

        SteleException failure = assertThrows(
                SteleException.class,
                () -> Stm.run(worker.client, stm -> {
                    IntStream.range(0, 100).forEach(i -> stm.put(Bytes.of("k" + i), Bytes.EMPTY));
                    return runs.incrementAndGet();
                }));

        assertEquals(Outcome.APPLIED, failure.outcome());
        assertEquals(1, runs.get());
        assertEquals(100, store.keys.size());
    }

    @Test
    void shouldAddOnce() {
        loseReplies(1);

        CompletableFuture<Long> sum = worker.client.kv().counter("n").add(5);

        assertEquals(5, worker.join(sum));
        assertEquals(1, lostCount);
        assertEquals("5", store.keys.get("n").value());
    }
}
