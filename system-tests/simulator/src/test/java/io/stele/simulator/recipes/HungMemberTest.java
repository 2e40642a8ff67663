package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.SECOND;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.PrefixCache;
import io.stele.harness.Tier;
import io.stele.simulator.recipes.SimProcess.Contract;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gRPC proxy spreads calls over three members, and one of them hangs. */
final class HungMemberTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void shouldKeepCachesAndLatchesGoing(int hungMember) {
        for (int seed = 1; seed <= Tier.count(2, 8); seed++) {
            Events events = new Events(seed);
            Store store = new Store(events);
            SimProcess direct = new SimProcess(events, store, "direct");
            SimProcess app = new SimProcess(events, store, "app", Contract.ETCD, Duration.ofSeconds(10));
            app.memberCount = 3;
            direct.join(direct.client.kv().put("job/first", "another host"));
            PrefixCache cache = app.join(PrefixCache.open(app.client, "config/"));
            LeaderLatch latch = LeaderLatch.start(app.client, "job", "app", Duration.ofSeconds(60));
            assertFalse(events.runUntil(cache::isStale, (8 + seed) * SECOND), "an idle stream lives, seed " + seed);

            app.hungMember = hungMember;
            direct.join(direct.client.kv().put("config/mode", "new"));
            direct.join(direct.client.kv().delete("job/first"));

            assertTrue(
                    events.runUntil(
                            () -> cache.isStale() || cache.get("config/mode").isPresent(), 8 * SECOND),
                    "the cache is frozen, seed " + seed);
            assertTrue(events.runUntil(latch::isLeader, 10 * SECOND), "the latch is frozen, seed " + seed);
        }
    }
}
