package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.Codec;
import io.stele.client.Compare;
import io.stele.client.Compare.Relation;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.recipes.RecipeException;
import io.stele.client.recipes.Stm;
import io.stele.client.recipes.Stm.Isolation;
import io.stele.harness.Tier;
import io.stele.simulator.recipes.SimProcess.Contract;
import io.stele.simulator.recipes.Store.Pair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random functions of {@link Stm} run while a rival puts, deletes and compacts. {@code -Dstm.seeds=1000} runs more.
 *
 * <ul>
 *   <li>Unless the isolation is {@code READ_COMMITTED}, there was a revision during the call at which the keys had all
 *       values that the function has read, and all its conditions held.
 *   <li>A call fails only with {@code NOT_HELD}, and only if a condition did not hold at a revision during the call.
 *   <li>A put leaves the key on the lease that it had just before.
 * </ul>
 */
final class StmSimulationTest {
    private static final List<String> KEYS = List.of("a/1", "a/2", "b/1", "b/2");
    private static final String OWN_VALUE = "stm";
    private static final int CALLS_PER_SEED = 60;

    @ParameterizedTest
    @EnumSource
    void shouldReadOneMomentAndKeepLeases(Contract contract) {
        for (long seed = 1; seed <= Long.getLong("stm.seeds", Tier.count(5, 30)); seed++) {
            try {
                new Run(seed, contract).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e, e);
            }
        }
    }

    @Test
    void shouldReadManyBusyKeysUnderAConditionInOneAttempt() {
        Run run = new Run(1, Contract.STELE);
        run.put("lock");
        IntStream.range(0, 200).forEach(i -> run.put("k/" + i));

        int count = Stm.run(run.process.client, Isolation.SERIALIZABLE_SNAPSHOT, 1, stm -> {
            stm.require(Compare.exists("lock"));
            stm.require(Compare.absent("editing"));
            int found = stm.findAll("k/").size();
            run.put("k/0");
            return found;
        });

        assertEquals(200, count);
    }

    @Test
    void shouldRunAgainAfterARestore() {
        Run run = new Run(1, Contract.STELE);
        run.store.backUp();
        run.put("lost");
        AtomicInteger runs = new AtomicInteger();

        boolean isFound = Stm.run(run.process.client, stm -> {
            boolean exists = stm.find("lost").isPresent();
            if (runs.incrementAndGet() == 1) {
                run.store.restore(MS);
                run.events.runUntil(() -> run.process.client.restoreCount() > 0);
                run.put("other"); // the revision exists again
            }
            return exists || stm.find("other").isEmpty();
        });

        assertFalse(isFound);
    }

    /** A condition, and its meaning for the keys of one revision. */
    private record Condition(Compare compare, Predicate<Map<String, Pair>> holds) {}

    private static final class Run implements Store.Observer {
        final Events events;
        final Store store;
        final SimProcess process;
        private final SimProcess rival;
        private final long lease;
        private final TreeMap<Long, Map<String, Pair>> history = new TreeMap<>();
        private Map<String, Pair> before = Map.of();

        Run(long seed, Contract contract) {
            events = new Events(seed);
            store = new Store(events);
            process = new SimProcess(events, store, "stm", contract, Duration.ofSeconds(10));
            rival = new SimProcess(events, store, "rival");
            lease = rival.join(rival.client.lease().grant(600)).leaseId();
        }

        void put(String key) {
            rival.join(rival.client.kv().put(Bytes.of(key), Bytes.EMPTY));
        }

        void run() {
            history.put(store.revision(), before);
            store.observers.add(this);
            for (int i = 0; i < CALLS_PER_SEED; i++) {
                for (int count = events.random.nextInt(5); count > 0; count--) {
                    events.after(events.random.nextLong(10 * MS), this::interfere);
                }
                call(draw(List.of(Isolation.values())));
            }
        }

        @Override
        public void onPut(Pair pair) {
            Pair old = before.get(pair.key());
            events.check(
                    !pair.value().equals(OWN_VALUE) || pair.lease() == (old == null ? 0 : old.lease()),
                    "lease",
                    () -> pair + " has replaced " + old);
            remember();
        }

        @Override
        public void onDelete(Pair pair, boolean isByOperator) {
            remember();
        }

        private void remember() {
            before = Map.copyOf(store.keys);
            history.put(store.changeRevision, before);
        }

        private void interfere() {
            if (events.oneIn(8)) {
                store.compact();
                return;
            }
            PutOptions options = PutOptions.DEFAULT.withLease(events.oneIn(4) ? 0 : lease);
            List<Op> writes = KEYS.stream()
                    .filter(key -> events.oneIn(2))
                    .map(key -> events.oneIn(2) ? Op.delete(key) : Op.put(key, events.random.nextInt(9) + "", options))
                    .toList();
            var unused = rival.client.kv().commit(new Op.Txn(List.of(), writes, List.of()));
        }

        private <T> T draw(List<T> choices) {
            return choices.get(events.random.nextInt(choices.size()));
        }

        private Condition drawCondition() {
            String key = draw(KEYS);
            String prefix = key.substring(0, 2);
            return switch (events.random.nextInt(4)) {
                case 0 -> new Condition(Compare.absent(key), keys -> !keys.containsKey(key));
                case 1 -> new Condition(Compare.exists(key), keys -> keys.containsKey(key));
                case 2 ->
                    new Condition(
                            Compare.value(key, Relation.GREATER, "3"),
                            keys -> valueIn(keys, key).orElse("").compareTo("3") > 0);
                default ->
                    new Condition(
                            Compare.absent(prefix).withPrefix(),
                            keys -> keys.keySet().stream().noneMatch(other -> other.startsWith(prefix)));
            };
        }

        private static Optional<String> valueIn(Map<String, Pair> keys, String key) {
            return Optional.ofNullable(keys.get(key)).map(Pair::value);
        }

        private void call(Isolation isolation) {
            List<Condition> conditions = new ArrayList<>();
            for (int count = events.random.nextInt(3); count > 0; count--) {
                conditions.add(drawCondition());
            }
            Predicate<Map<String, Pair>> allHold =
                    keys -> conditions.stream().allMatch(condition -> condition.holds.test(keys));
            long start = history.lastKey();
            try {
                Map<String, Optional<String>> seen = Stm.run(process.client, isolation, stm -> {
                    conditions.forEach(condition -> stm.require(condition.compare));
                    return readAndWrite(stm);
                });
                Predicate<Map<String, Pair>> wasSeen = keys -> seen.keySet().stream()
                        .allMatch(key -> valueIn(keys, key).equals(seen.get(key)));
                assertTrue(
                        isolation == Isolation.READ_COMMITTED
                                || history.tailMap(start).values().stream().anyMatch(allHold.and(wasSeen)),
                        () -> "one moment: " + isolation + " has read " + seen + " in " + history.tailMap(start));
            } catch (RecipeException e) {
                assertEquals(RecipeException.Reason.NOT_HELD, e.reason());
                assertFalse(history.tailMap(start).values().stream().allMatch(allHold), "the conditions held");
            }
        }

        private Map<String, Optional<String>> readAndWrite(Stm stm) {
            Map<String, Optional<String>> seen = new HashMap<>();
            for (int count = events.random.nextInt(4); count > 0; count--) {
                String key = draw(KEYS);
                if (events.oneIn(4)) {
                    String prefix = key.substring(0, 2);
                    Map<Bytes, Bytes> all = stm.findAll(prefix);
                    KEYS.stream()
                            .filter(other -> other.startsWith(prefix))
                            .forEach(other -> seen.put(
                                    other,
                                    Optional.ofNullable(all.get(Bytes.of(other)))
                                            .map(Bytes::utf8)));
                } else {
                    seen.put(key, stm.find(key, Codec.STRING));
                }
            }
            while (events.oneIn(3)) {
                stm.put(draw(KEYS), OWN_VALUE);
            }
            return seen;
        }
    }
}
