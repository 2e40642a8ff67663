package io.stele.simulator.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.Bytes;
import io.stele.client.PutOptions;
import io.stele.client.recipes.Stm;
import io.stele.client.recipes.Stm.Isolation;
import io.stele.simulator.recipes.SimProcess.Contract;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A put of {@link Stm} leaves a key on its lease. */
final class StmLeasesTest {
    private static final Bytes KEY = Bytes.of("key");
    private static final Bytes NEW = Bytes.of("new");

    private final Events events = new Events(1);
    private final Store store = new Store(events);
    private final SimProcess owner = new SimProcess(events, store, "owner");
    private final long lease = owner.join(owner.client.lease().grant(600)).leaseId();

    private void putOnLease(Bytes key) {
        owner.join(owner.client.kv().put(key, Bytes.of("old"), PutOptions.DEFAULT.withLease(lease)));
    }

    private void assertStored(String key, long leaseId) {
        assertEquals("new", store.keys.get(key).value(), key);
        assertEquals(leaseId, store.keys.get(key).lease(), key);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheLeaseOfAKeyWhetherItWasReadOrNot(Isolation isolation) {
        for (Contract contract : Contract.values()) {
            SimProcess process = new SimProcess(events, store, "stm", contract, Duration.ofSeconds(10));
            List.of("read", "unread", "deleted").forEach(key -> putOnLease(Bytes.of(key)));

            Stm.run(process.client, isolation, stm -> {
                stm.delete(Bytes.of("deleted"));
                Bytes seen = stm.get(Bytes.of("read"));
                List.of("read", "unread", "deleted", "absent" + contract).forEach(key -> stm.put(Bytes.of(key), NEW));
                return seen;
            });

            assertStored("read", lease);
            assertStored("unread", lease);
            assertStored("deleted", 0);
            assertStored("absent" + contract, 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldPutAsManyKeysAsATransactionCan(Isolation isolation) {
        for (int readCount : List.of(0, 1, 127)) {
            String prefix = readCount + "/";
            putOnLease(Bytes.of(prefix + 127));

            Stm.run(owner.client, isolation, 1, stm -> {
                IntStream.range(0, readCount).forEach(i -> stm.get(prefix + i));
                IntStream.range(0, 128).forEach(i -> stm.put(prefix + i, NEW));
                return null;
            });

            assertEquals(128, store.under(prefix).size());
            assertStored(prefix + 127, lease);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldPutAKeyThatGoesBeforeTheCommitWithoutALease(Isolation isolation) {
        putOnLease(KEY);
        AtomicInteger runs = new AtomicInteger();

        Stm.run(owner.client, isolation, stm -> {
            Bytes seen = stm.get(KEY);
            if (runs.incrementAndGet() == 1) {
                store.revoke(lease);
            }
            stm.put(KEY, NEW);
            return seen;
        });

        assertEquals(isolation == Isolation.READ_COMMITTED ? 1 : 2, runs.get());
        assertStored("key", 0);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheLeaseOfAKeyThatIsCreatedBetweenALookupAndTheCommit(Isolation isolation) {
        SimProcess process = new SimProcess(events, store, "stm");
        AtomicInteger replies = new AtomicInteger();
        process.losesReply = length -> {
            if (replies.incrementAndGet() == 1) { // the lookup has not found the key
                putOnLease(Bytes.of("k0"));
            }
            return false;
        };

        Stm.run(process.client, isolation, stm -> {
            IntStream.range(0, 128).forEach(i -> stm.put("k" + i, NEW));
            return null;
        });

        assertStored("k0", lease);
    }
}
