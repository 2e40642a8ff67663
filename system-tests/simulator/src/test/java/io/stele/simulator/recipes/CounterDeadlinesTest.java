package io.stele.simulator.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Outcome;
import io.stele.client.SteleException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Additions whose timeouts differ, some of them shorter than the two round trips of a write. */
final class CounterDeadlinesTest {
    @Test
    void shouldShareWritesAndEndEachAdditionAtItsOwnDeadline() {
        for (int seed = 1; seed <= 20; seed++) {
            Events events = new Events(seed);
            Store store = new Store(events);
            SimProcess process = new SimProcess(events, store, "app");
            process.join(process.client.kv().put("n", "0"));
            long before = store.revision();
            List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
            for (int bit = 0; bit < 60; bit++) {
                outcomes.add(add(events, process, 1L << bit));
            }
            outcomes.forEach(process::join);
            long sum = process.join(process.client.kv().counter("n").get());
            for (int bit = 0; bit < 60; bit++) {
                assertNotEquals(
                        ((sum >> bit) & 1) == 0 ? Outcome.APPLIED : Outcome.NOT_APPLIED,
                        outcomes.get(bit).join(),
                        "seed " + seed);
            }
            assertEquals(1, store.revision() - before, "seed " + seed);
        }
    }

    private static CompletableFuture<Outcome> add(Events events, SimProcess process, long delta) {
        boolean isShort = events.oneIn(2);
        Duration timeout = Duration.ofSeconds(isShort ? 0 : 5).plusNanos(1 + events.random.nextLong(8 * Events.MS));
        return process.client.kv().withTimeout(timeout).counter("n").add(delta).handle((sum, failure) -> {
            assertTrue(isShort || failure == null, "a short timeout has ended another addition");
            return failure == null ? Outcome.APPLIED : ((SteleException) failure).outcome();
        });
    }
}
