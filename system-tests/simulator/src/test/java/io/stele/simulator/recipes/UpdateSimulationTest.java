package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;
import static io.stele.simulator.recipes.Events.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Codec;
import io.stele.client.KvClient;
import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.harness.Tier;
import io.stele.simulator.recipes.SimProcess.Contract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clients append to one list and increment one counter while requests and replies are delayed and lost. About half of
 * them have no deduplication, as against etcd. {@code -Dupdate.seeds=5000} runs more seeds.
 *
 * <p>An update that succeeds is applied once, one that fails is not applied, and one of unknown outcome is applied at
 * most once. Each ends within its own timeout.
 */
final class UpdateSimulationTest {
    /** Deadlines are checked periodically, and the result takes a thread switch. */
    private static final long GRACE_NS = 100 * MS;

    @Test
    void shouldApplyEachUpdateAtMostOnceAndEndItInTime() {
        for (long seed = 1; seed <= Long.getLong("update.seeds", Tier.count(10, 40)); seed++) {
            try {
                new Run(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e, e);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"STELE, APPLIED", "ETCD, UNKNOWN"})
    void shouldNotRepeatAnUpdateWhoseReplyIsLost(Contract contract, Outcome expected) {
        Run run = new Run(1);
        SimProcess process = run.faultlessProcess("p", contract);
        AtomicBoolean isLost = new AtomicBoolean();
        process.losesReply = length -> run.store.keys.containsKey("list") && !isLost.getAndSet(true);
        CompletableFuture<?> call = run.append(process.client.kv());
        run.finish();

        assertTrue(isLost.get());
        assertEquals(expected, outcome(call));
        assertEquals("i0,", run.stored("list", ""));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRepeatAnUpdateThatMeetsAConflict(Contract contract) {
        Run run = new Run(1);
        KvClient kv = run.faultlessProcess("p", contract).client.kv();
        List<String> seen = new ArrayList<>();
        CompletableFuture<String> call = kv.typed(Codec.STRING).update("list", "", list -> {
            if (seen.isEmpty()) {
                var unused = kv.put("list", "other,"); // is sent before the update's write
            }
            seen.add(list);
            return list + "mine,";
        });
        run.finish();

        assertEquals(List.of("", "other,"), seen);
        assertEquals("other,mine,", call.getNow(null));
        assertEquals("other,mine,", run.stored("list", ""));
    }

    private record Append(String item, CompletableFuture<String> result) {}

    private static final class Run {
        private final Events events;
        private final Store store;
        private final List<Append> appends = new ArrayList<>();
        private final List<CompletableFuture<Long>> increments = new ArrayList<>();

        Run(long seed) {
            events = new Events(seed);
            store = new Store(events);
        }

        void run() {
            int faultPeriod = new int[] {0, 10, 30, 100}[events.random.nextInt(4)];
            for (int i = 0; i < 4; i++) {
                SimProcess process =
                        new SimProcess(events, store, "p" + i, faultPeriod, i == 0 ? Contract.ETCD : Contract.STELE);
                for (int call = 0; call < 30; call++) {
                    process.after(events.random.nextInt(10) * 200L * MS, () -> update(process));
                }
            }
            if (events.oneIn(3)) {
                events.after(events.random.nextLong(2 * SECOND), () -> store.failOver(events.duration(SECOND)));
            }
            finish();
        }

        SimProcess faultlessProcess(String name, Contract contract) {
            return new SimProcess(events, store, name, contract, Duration.ofSeconds(10));
        }

        void finish() {
            events.runUntil(() -> false, 30 * SECOND); // stalled requests arrive too
            checkList();
            checkCounter();
        }

        private void update(SimProcess process) {
            long timeoutNs = MS + events.random.nextLong(events.oneIn(3) ? 100 * MS : 4 * SECOND);
            KvClient kv = process.client.kv().withTimeout(Duration.ofNanos(timeoutNs));
            CompletableFuture<?> call = events.oneIn(2) ? append(kv) : increment(kv);
            if (events.oneIn(20)) {
                process.after(events.duration(50 * MS), () -> call.cancel(false));
            }
            events.after(
                    timeoutNs + GRACE_NS,
                    () -> events.check(
                            call.isDone(), "timeout", () -> "an update outlasts its " + timeoutNs / MS + " ms"));
        }

        private CompletableFuture<?> append(KvClient kv) {
            String item = "i" + appends.size();
            CompletableFuture<String> result = kv.typed(Codec.STRING).update("list", "", list -> list + item + ",");
            appends.add(new Append(item, result));
            return result;
        }

        private CompletableFuture<?> increment(KvClient kv) {
            CompletableFuture<Long> result = kv.counter("counter").increment();
            increments.add(result);
            return result;
        }

        private void checkList() {
            String list = stored("list", "");
            for (Append append : appends) {
                int count = Collections.frequency(List.of(list.split(",", -1)), append.item);
                Outcome outcome = outcome(append.result);
                assertTrue(
                        count <= (outcome == Outcome.NOT_APPLIED ? 0 : 1),
                        append.item + " is " + outcome + " in " + list);
                if (outcome == Outcome.APPLIED) {
                    assertTrue(count == 1 && list.startsWith(append.result.join()), append.item + " is lost");
                }
            }
        }

        private void checkCounter() {
            long last = Long.parseLong(stored("counter", "0"));
            Set<Long> returned = new HashSet<>();
            int possibleCount = 0;
            for (CompletableFuture<Long> increment : increments) {
                possibleCount += outcome(increment) == Outcome.NOT_APPLIED ? 0 : 1;
                if (outcome(increment) == Outcome.APPLIED) {
                    assertTrue(increment.join() <= last && returned.add(increment.join()), "an increment is lost");
                }
            }
            assertTrue(last <= possibleCount, possibleCount + " increments have made " + last);
        }

        private String stored(String key, String absent) {
            return store.keys.containsKey(key) ? store.keys.get(key).value() : absent;
        }
    }

    private static Outcome outcome(CompletableFuture<?> call) {
        assertTrue(call.isDone());
        if (call.isCancelled()) {
            return Outcome.UNKNOWN;
        }
        return call.handle((value, failure) -> failure == null ? Outcome.APPLIED : ((SteleException) failure).outcome())
                .join();
    }
}
