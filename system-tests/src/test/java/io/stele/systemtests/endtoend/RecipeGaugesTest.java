package io.stele.systemtests.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.stele.client.ClientContext;
import io.stele.client.ClientView;
import io.stele.client.SteleClient;
import io.stele.client.metrics.MicrometerMetrics;
import io.stele.client.recipes.LeaderLatch;
import io.stele.client.recipes.PrefixCache;
import io.stele.testkit.EmbeddedStele;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class RecipeGaugesTest {
    private static final Duration TTL = Duration.ofMinutes(10);

    private final MeterRegistry registry = new SimpleMeterRegistry();

    /** Binds through a composite registry, as the Spring Boot starter does. */
    private SteleClient connect(EmbeddedStele stele, String instance) {
        ClientContext context = new ClientContext().endpoints(stele.endpoints()).connectTimeout(Duration.ofMinutes(1));
        MeterRegistry forwarder = new CompositeMeterRegistry().add(registry);
        return SteleClient.connect(MicrometerMetrics.bind(context, forwarder, "instance", instance));
    }

    private Gauge leader(String instance) {
        return registry.find("stele.client.leader")
                .tags("instance", instance, "name", "billing")
                .gauge();
    }

    private Gauge stale() {
        return registry.find("stele.client.cache.stale")
                .tags("name", "app/flags/")
                .gauge();
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(10);
        }
    }

    @Test
    void shouldShowLeadershipAndStaleCachesWhileTheirRecipesRun() throws InterruptedException {
        try (EmbeddedStele stele = EmbeddedStele.start();
                SteleClient a = connect(stele, "a");
                SteleClient b = connect(stele, "b")) {
            LeaderLatch first = LeaderLatch.start(a, "billing", "a", TTL);
            await(first::isLeader);
            LeaderLatch second = LeaderLatch.start(b, "billing", "b", TTL);
            assertEquals(1, leader("a").value());
            assertEquals(0, leader("b").value());
            first.close();
            await(() -> leader("a") == null && leader("b").value() == 1);
            second.close();

            ClientView app = a.namespace("app/");
            PrefixCache one = PrefixCache.open(app, "flags/").join();
            PrefixCache other = PrefixCache.open(app, "flags/").join();
            assertEquals(0, stale().value());
            stele.stop(0);
            await(() -> stale().value() == 2);
            one.close();
            assertEquals(1, stale().value());
            other.close();
            assertNull(stale());
        }
    }
}
