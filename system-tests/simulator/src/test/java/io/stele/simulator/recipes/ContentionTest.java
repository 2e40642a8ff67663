package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;
import static io.stele.simulator.recipes.Events.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Codec;
import io.stele.client.Counter;
import io.stele.client.recipes.DistributedSemaphore;
import io.stele.client.recipes.DoubleBarrier;
import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.Mutex;
import io.stele.client.recipes.ReadWriteLock;
import io.stele.client.recipes.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Counts what an operation of each recipe costs the cluster, with 1 and 32 contenders, and prints it. {@code
 * -Dcontenders=256} selects another number.
 */
final class ContentionTest {
    private static final int CONTENDERS = Integer.getInteger("contenders", 32);
    private static final Duration TTL = Duration.ofSeconds(60);

    private enum Recipe {
        MUTEX,
        READ_WRITE_LOCK,
        ELECTION,
        SEMAPHORE,
        DOUBLE_BARRIER,
        RESERVE,
        RESERVE_WHEN_IDLE,
        COUNTER
    }

    private record Cost(double entries, double requests) {}

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void shouldCostAboutTheSameWithManyThreads(Recipe recipe) {
        compare(recipe, 1);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void shouldCostAboutTheSameWithManyProcesses(Recipe recipe) {
        compare(recipe, CONTENDERS);
    }

    private static void compare(Recipe recipe, int processCount) {
        Cost one = new Run().measure(recipe, 1, 1);
        Cost many = new Run().measure(recipe, CONTENDERS, processCount);
        String text = String.format(
                Locale.ROOT,
                "%s: %.1f entries and %.1f requests alone, %.1f and %.1f with %d contenders in %d processes%n",
                recipe,
                one.entries,
                one.requests,
                many.entries,
                many.requests,
                CONTENDERS,
                processCount);
        System.err.append(text);
        // Each process finds out by its own conflicts how far to back off from a counter.
        double growth = recipe == Recipe.COUNTER ? Math.max(2, 1 + Math.log(processCount) / Math.log(4)) : 2;
        assertTrue(many.entries <= growth * one.entries && many.requests <= (growth + 1) * one.requests, text);
    }

    @Test
    void shouldApplyThousandsOfSimultaneousIncrements() {
        Run run = new Run();
        Counter counter = run.process.client.kv().counter("n");
        List<CompletableFuture<Long>> sums =
                Stream.generate(counter::increment).limit(5000).toList();
        CompletableFuture<Long> overflow = counter.add(Long.MAX_VALUE);
        counter.add(7).cancel(false);
        assertEquals(5001, run.process.join(counter.increment()));
        for (int i = 0; i < sums.size(); i++) {
            assertEquals(i + 1, run.process.join(sums.get(i)));
        }
        assertInstanceOf(ArithmeticException.class, run.process.join(overflow.handle((sum, failure) -> failure)));
    }

    @Test
    void shouldUpdateBesideAWriterThatNeverBacksOff() {
        Run run = new Run();
        SimProcess rival = new SimProcess(run.events, run.store, "rival");
        AtomicInteger attempts = new AtomicInteger();
        var update = run.process.client.kv().typed(Codec.LONG).update("n", 0L, n -> {
            if (attempts.incrementAndGet() < 100) {
                rival.join(rival.client.kv().put("n", "7"));
            }
            return n + 1;
        });
        assertEquals(8, run.process.join(update));
    }

    @Test
    void shouldPassTheTicketsOfADeadProcess() {
        Run run = new Run();
        SimProcess dying = new SimProcess(run.events, run.store, "dying");
        for (int i = 0; i < 8; i++) {
            var unused = new WorkQueue(dying.client, "q").reserve(TTL);
        }
        WorkQueue queue = new WorkQueue(run.process.client, "q");
        run.events.runUntil(() -> false, SECOND);
        run.process.join(queue.put(Bytes.of("first")));
        run.events.runUntil(() -> false, SECOND);
        assertEquals(7, run.store.under("q/~waiting/").size());
        dying.kill();

        run.process.join(queue.put(Bytes.of("second")));
        assertTrue(run.process.join(queue.tryReserve(TTL, Duration.ZERO)).isPresent());
        run.process.join(queue.put(Bytes.of("third")));
        assertTrue(run.events.runUntil(queue.reserve(TTL)::isDone, 2 * SECOND));
        assertEquals(List.of(), run.store.under("q/~waiting/"));
    }

    private static final class Run {
        private final Events events = new Events(1);
        private final Store store = new Store(events);
        private final SimProcess process = new SimProcess(events, store, "main");

        Cost measure(Recipe recipe, int count, int processCount) {
            int rounds = Math.max(4, 32 / count);
            List<SimProcess> processes = Stream.generate(() -> new SimProcess(events, store, "p"))
                    .limit(processCount)
                    .toList();
            List<WorkQueue> queues = processes.stream()
                    .map(own -> new WorkQueue(own.client, "q"))
                    .toList();
            List<LeaseSession> sessions = IntStream.range(0, count)
                    .mapToObj(i ->
                            process.join(LeaseSession.open(processes.get(i % processCount).client, TTL.toSeconds())))
                    .toList();
            long entries = store.entryCount();
            long requests = store.requestCount;
            if (recipe == Recipe.RESERVE) {
                produce(count * rounds, 0);
            }
            List<CompletableFuture<?>> workers = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                LeaseSession session = sessions.get(i);
                WorkQueue queue = queues.get(i % processCount);
                CompletableFuture<?> worker = CompletableFuture.completedFuture(null);
                for (int round = 0; round < rounds; round++) {
                    DoubleBarrier barrier = new DoubleBarrier(session, "round" + round, count);
                    worker = worker.thenCompose(done -> operate(recipe, session, queue, barrier));
                }
                workers.add(worker);
            }
            if (recipe == Recipe.RESERVE_WHEN_IDLE) {
                produce(count * rounds, 60 * MS);
            }
            workers.forEach(process::join);
            double total = (double) count * rounds;
            return new Cost((store.entryCount() - entries) / total, (store.requestCount - requests) / total);
        }

        private void produce(int count, long pauseNs) {
            for (int i = 0; i < count; i++) {
                events.runUntil(() -> false, pauseNs);
                process.join(new WorkQueue(process.client, "q").put(Bytes.EMPTY));
            }
        }

        private static CompletableFuture<Void> meet(DoubleBarrier barrier) {
            return barrier.enter().thenCompose(entered -> barrier.leave());
        }

        private CompletableFuture<Void> operate(
                Recipe recipe, LeaseSession session, WorkQueue queue, DoubleBarrier barrier) {
            ClientView client = session.client();
            ReadWriteLock lock = new ReadWriteLock(session, "lock");
            CompletableFuture<?> done = switch (recipe) {
                case MUTEX -> new Mutex(session, "lock").lock().thenCompose(Mutex.Held::unlock);
                case READ_WRITE_LOCK ->
                    (events.oneIn(2) ? lock.readLock() : lock.writeLock()).thenCompose(Mutex.Held::unlock);
                case ELECTION ->
                    new Election(client, "lock")
                            .campaign(session, Bytes.EMPTY)
                            .thenCompose(Election.Leadership::resign);
                case SEMAPHORE ->
                    new DistributedSemaphore(client, "lock", 3, TTL)
                            .acquire()
                            .thenCompose(DistributedSemaphore.Permit::release);
                case DOUBLE_BARRIER -> meet(barrier);
                case RESERVE ->
                    queue.tryReserve(TTL, Duration.ofSeconds(1))
                            .thenCompose(job -> job.orElseThrow().acknowledge());
                case RESERVE_WHEN_IDLE -> queue.reserve(TTL).thenCompose(WorkQueue.Reservation::acknowledge);
                case COUNTER -> client.kv().counter("n").increment();
            };
            return done.thenRun(() -> {});
        }
    }
}
