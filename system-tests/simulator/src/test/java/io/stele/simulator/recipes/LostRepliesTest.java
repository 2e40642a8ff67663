package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.SECOND;
import static io.stele.simulator.recipes.SimProcess.STORED_REPLY_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.Compare;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.Outcome;
import io.stele.client.PutOptions;
import io.stele.client.ResultCompactedException;
import io.stele.client.SteleException;
import io.stele.client.TxnResult;
import io.stele.client.UnknownOutcomeException;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.Stm;
import io.stele.client.recipes.WorkQueue;
import io.stele.machine.FeatureLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A recipe's write is applied, and the connection breaks before its reply arrives. */
final class LostRepliesTest {
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final int LONG = 2 * STORED_REPLY_MAX;
    private static final Bytes SEAT = Bytes.of("seat");

    private Events events;
    private Store store;
    private SimProcess worker;
    private SimProcess other;
    private WorkQueue queue;
    private int lostCount;

    @BeforeEach
    void beginAtTheCurrentLevel() {
        begin(FeatureLevel.CURRENT);
    }

    private void begin(int featureLevel) {
        events = new Events(1);
        store = new Store(events, featureLevel);
        assertTrue(events.runUntil(() -> store.featureLevel() == featureLevel, 10 * SECOND));
        worker = new SimProcess(events, store, "worker");
        other = new SimProcess(events, store, "other");
        queue = new WorkQueue(worker.client, "q");
    }

    private static Bytes item(int number, int length) {
        return Bytes.of(number + " ".repeat(length));
    }

    private void fill(int count, int length) {
        WorkQueue producer = new WorkQueue(other.client, "q");
        IntStream.range(0, count).forEach(i -> other.join(producer.put(item(i, length))));
    }

    private static CompletableFuture<Bytes> consume(WorkQueue queue) {
        return queue.reserve(TTL)
                .thenCompose(job -> job.acknowledge().thenApply(isDone -> {
                    assertTrue(isDone);
                    return job.item();
                }));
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
        loseReplies(9);

        for (int i = 0; i < 3; i++) {
            assertEquals(item(i, length), worker.join(consume(queue)));
        }
        assertEquals(9, lostCount);
        assertEquals(List.of(), store.under("q/"));
    }

    @Test
    void shouldDeliverALongItemBehindAReservedOne() {
        fill(3, LONG);
        other.join(new WorkQueue(other.client, "q").reserve(TTL));
        loseReplies(2);

        assertEquals(item(1, LONG), worker.join(consume(queue)));
        assertEquals(item(2, LONG), worker.join(consume(queue)));
        assertEquals(2, lostCount);
    }

    @Test
    void shouldDeliverALongItemOfAnOldRelease() {
        other.join(other.client.kv().put(Bytes.of("q/00000/b"), item(0, LONG)));
        other.join(other.client.kv().put(Bytes.of("q/00000/a"), item(1, LONG)));
        loseReplies(2);

        assertEquals(item(0, LONG), worker.join(consume(queue)));
        assertEquals(item(1, LONG), worker.join(consume(queue)));
        assertEquals(2, lostCount);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1024, LONG})
    void shouldDeliverItemsToCallsThatCompete(int length) {
        fill(100, length);
        loseReplies(4);

        var calls = Stream.generate(() -> consume(queue)).limit(16).toList();

        assertEquals(
                IntStream.range(0, 16).mapToObj(i -> item(i, length)).sorted().toList(),
                calls.stream().map(worker::join).sorted().toList());
        assertTrue(lostCount > 1, "too few replies were lost");
        assertEquals(84, store.under("q/").size());
    }

    /** Every fifth reply is lost, and the history is compacted before the retry. Level 6 is that of release 0.9.0. */
    @ParameterizedTest
    @CsvSource({"6, 4096", "7, 4096", "7, 24000"})
    void shouldDeliverOrKeepEachLongItemBesideCompetingWorkers(int featureLevel, int length) {
        begin(featureLevel);
        fill(40, length);
        AtomicInteger replies = new AtomicInteger();
        List<CompletableFuture<Bytes>> calls = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            SimProcess rival = new SimProcess(events, store, "rival" + i);
            rival.losesReply = replyLength -> replies.incrementAndGet() % 5 == 0 && compact();
            WorkQueue own = new WorkQueue(rival.client, "q");
            Stream.generate(() -> consume(own)).limit(8).forEach(calls::add);
        }

        assertEquals(
                IntStream.range(0, 32).mapToObj(i -> item(i, length)).sorted().toList(),
                calls.stream().map(worker::join).sorted().toList());
        assertEquals(8, store.under("q/").size());
    }

    private boolean compact() {
        store.compactAll();
        return true;
    }

    /** The worker's swap fails, and the reply with the winner's value is lost. */
    private CompletableFuture<TxnResult> loseSwap(boolean compacts, Op... otherwise) {
        worker.join(worker.client.kv().put("seat", "free"));
        KeyValue seen = worker.join(worker.client.kv().get("seat")).first();
        other.join(other.client.kv().put(SEAT, item(1, LONG)));
        worker.losesReply = length -> lostCount++ == 0 && (!compacts || compact());
        return worker.client
                .kv()
                .txn()
                .when(Compare.unchanged(seen))
                .then(Op.put(SEAT, Bytes.of("mine")))
                .otherwise(otherwise)
                .commit();
    }

    private Throwable failureOf(CompletableFuture<?> call) {
        return App.cause(worker.join(call.handle((result, failure) -> failure)));
    }

    @Test
    void shouldRepeatTheLongReplyToASwapThatFailed() {
        TxnResult result = worker.join(loseSwap(false, Op.get(SEAT)));

        assertEquals(2, lostCount);
        assertFalse(result.succeeded());
        assertEquals(item(1, LONG), result.get(0).first().value());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTellThatASwapFailedAlthoughItsResultIsCompacted(boolean writes) {
        var swap = loseSwap(true, Op.get(SEAT), writes ? Op.put(Bytes.of("loser"), Bytes.EMPTY) : Op.get(SEAT));
        long before = store.revision();

        var failure = assertInstanceOf(ResultCompactedException.class, failureOf(swap));

        assertFalse(failure.succeeded());
        assertEquals(writes ? Outcome.APPLIED : Outcome.NOT_APPLIED, failure.outcome());
        assertEquals(writes ? before + 1 : before, failure.revision());
    }

    @Test
    void shouldNotCallASwapAppliedIfAnOldServerDoesNotSayWhetherItSucceeded() {
        begin(FeatureLevel.REPLY_SUMMARIES - 1);

        var failure = assertInstanceOf(UnknownOutcomeException.class, failureOf(loseSwap(false, Op.get(SEAT))));

        assertEquals(SteleException.Reason.RESULT_LOST, failure.reason());
    }

    @Test
    void shouldRepeatTheReplyToALargeDeletionInSlices() {
        fill(100, LONG);
        List<KeyValue> items = other.join(other.client.kv().get(Bytes.of("q/"), GetOptions.DEFAULT.withPrefix()))
                .pairs();
        Op deletion =
                Op.delete(Bytes.of("q/"), DeleteOptions.DEFAULT.withPrefix().withPrevious());
        loseReplies(1);

        TxnResult result = worker.join(worker.client.kv().txn().then(deletion).commit());

        assertEquals(1, lostCount);
        assertEquals(items, result.delete(0).previous());
    }

    @Test
    void shouldReserveAndCampaignAlthoughLostResultsAreCompacted() {
        fill(1, LONG);
        LeaseSession session = worker.join(LeaseSession.open(worker.client, TTL.toSeconds()));
        var term = worker.join(new Election(worker.client, "e").campaign(session, item(0, LONG)));
        Op overwrite = Op.put(term.key(), item(1, LONG), PutOptions.DEFAULT.withIgnoreLease());
        other.join(other.client.kv().txn().then(overwrite).commit());

        worker.losesReply = length -> length > LONG && lostCount++ == 0 && compact();
        worker.join(term.proclaim(item(2, LONG)));
        assertEquals("2", store.keys.get(term.key().utf8()).value());
        assertEquals(2, lostCount);

        lostCount = 0;
        assertEquals(item(0, LONG), worker.join(queue.reserve(TTL)).item());
        assertEquals(2, lostCount);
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
    void shouldCommitManyKeysWithoutRunningAgain() {
        AtomicInteger runs = new AtomicInteger();
        loseReplies(1);

        int run = Stm.run(worker.client, stm -> {
            IntStream.range(0, 100).forEach(i -> stm.put(Bytes.of("k" + i), Bytes.EMPTY));
            return runs.incrementAndGet();
        });

        assertEquals(1, lostCount);
        assertEquals(1, run);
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
