package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.recipes.Registration;
import io.stele.simulator.recipes.SimProcess.Contract;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A running instance keeps its key through an outage of any length, and removes it when it closes. */
final class RegistrationOutageTest {
    @Test
    void shouldNeverDeleteTheKeyOfARunningInstance() {
        for (long seed = 1; seed <= 20; seed++) {
            Events events = new Events(seed);
            Store store = new Store(events);
            SimProcess process = new SimProcess(events, store, "p", 0, seed % 2 == 0 ? Contract.ETCD : Contract.STELE);
            Registration registration =
                    Registration.start(process.client, "web", "a", Bytes.EMPTY, Duration.ofSeconds(3));
            events.runUntil(registration::isRegistered);
            long created = store.keys.get("web/a").createRevision();
            for (int outage = 0; outage < 2; outage++) {
                long outageNs = events.random.nextLong(20 * SECOND);
                store.failOver(outageNs);
                events.runUntil(() -> false, outageNs + 8 * SECOND);
                assertTrue(store.has("web/a", created) && registration.isRegistered(), "seed " + seed);
                assertEquals(1, store.leases().size(), "seed " + seed);
            }
            registration.close();
            assertEquals(List.of(), store.under("web/"), "seed " + seed);
        }
    }
}
