package io.stele.testkit;

import static io.stele.client.BlockingClient.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.Codec;
import io.stele.client.KeyValue;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.recipes.DecodedCache;
import io.stele.client.recipes.Discovery;
import io.stele.client.recipes.PrefixCache;
import io.stele.client.recipes.Setting;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Decoded caches, settings and discoveries. */
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class FollowedValuesTest {
    @Test
    void shouldKeepTheLastGoodValueOfEachKey(SteleClient client) throws InterruptedException {
        Bytes orders = Bytes.of("limits/orders");
        Bytes users = Bytes.of("limits/users");
        client.blocking().put("limits/users", "never good");
        try (PrefixCache cache = await(PrefixCache.open(client, "limits/"))) {
            DecodedCache<Long> limits = cache.decoded(Codec.LONG);
            DecodedCache<Integer> parsed =
                    cache.decodedBy(pair -> Integer.valueOf(pair.value().utf8()));
            client.blocking().put("limits/orders", "500"); // it is never read while it is the stored value
            client.blocking().put("limits/orders", "5oo");
            Conditions.await(() -> limits.get(orders).isPresent());

            assertEquals(Map.of(orders, 500L), limits.snapshot());
            assertEquals(Map.of(orders, 500), parsed.peek());
            assertEquals(Optional.of(500L), cache.decoded(Codec.LONG).get(orders));
            assertEquals(Set.of(orders, users), limits.failures().keySet());
            assertInstanceOf(
                    NumberFormatException.class, parsed.failures().get(orders).getCause());

            client.blocking().delete("limits/orders");
            client.blocking().put("limits/users", "7");
            assertEquals(Map.of(users, 7L), limits.snapshot());
            assertEquals(Map.of(), limits.failures());
        }
    }

    @Test
    void shouldFollowTheStoreWhileADecoderBlocks(SteleClient client) {
        CompletableFuture<Void> blocks = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        client.blocking().put("slow/a", "quick");
        try (PrefixCache cache = await(PrefixCache.open(client, "slow/"))) {
            DecodedCache<String> texts = cache.decodedBy(pair -> {
                if (pair.value().isEmpty()) {
                    blocks.complete(null);
                    release.join();
                }
                return pair.value().utf8();
            });
            client.blocking().put("slow/b", "");
            blocks.join();
            await(cache.awaitRevision(
                    client.blocking().put("slow/c", "c").header().revision()));
            assertEquals(Optional.of("quick"), texts.get("slow/a"));
            release.complete(null);
            assertEquals(3, texts.snapshot().size());
        }
    }

    @Test
    void shouldDropTheValuesOfADecoderThatIsNoLongerUsed(SteleClient client) throws InterruptedException {
        client.blocking().put("dropped/a", "1");
        try (PrefixCache cache = await(PrefixCache.open(client, "dropped/"))) {
            WeakReference<Object> value = decodeOnce(cache, 1);
            Conditions.await(() -> {
                System.gc();
                client.blocking().put("dropped/b", "2");
                return value.get() == null;
            });
        }
    }

    private static WeakReference<Object> decodeOnce(PrefixCache cache, int length) {
        Function<KeyValue, Object> decoder = pair -> new byte[length];
        return new WeakReference<>(cache.decodedBy(decoder).get("dropped/a").orElseThrow());
    }

    @Test
    void shouldTellTheListenerOfASettingEachNewGoodValue(SteleClient client) throws InterruptedException {
        BlockingQueue<Long> told = new LinkedBlockingQueue<>();
        Semaphore returns = new Semaphore(0);
        try (Setting<Long> batch = await(Setting.open(client, "batch", Codec.LONG, 10L))) {
            batch.onChange(value -> {
                told.add(value);
                returns.acquireUninterruptibly();
            });
            assertEquals(10, told.take());
            client.blocking().put("batch", "20");
            client.blocking().put("batch", "30");
            client.blocking().put("batch", "many");
            Conditions.await(() -> batch.failure().isPresent());
            returns.release(100);
            assertEquals(30, told.take());

            client.blocking().put("batch", "30");
            client.blocking().delete("batch");
            assertEquals(10, told.take());
        }
    }

    @Test
    void shouldHaveTheInstancesOnceADiscoveryHasLoaded(SteleClient client, SteleClient other) {
        other.blocking().put("web/a", "1");
        try (Discovery web = Discovery.start(client, "web");
                Discovery none = Discovery.start(client, "none")) {
            web.loaded().cancel(false); // affects no other wait
            await(web.loaded());
            assertEquals(Map.of("a", Bytes.of("1")), web.instances());
            assertFalse(web.isStale());
            await(none.loaded());
            assertEquals(Map.of(), none.instances());
        }
    }

    @Test
    void shouldFailTheWaitForADiscoveryThatIsRefusedOrClosed() {
        try (EmbeddedStele stele = EmbeddedStele.start(1, "--bcrypt-cost=4");
                SteleClient root = stele.connect()) {
            await(root.auth().addUser("root", "secret"));
            await(root.auth().addRole("root"));
            await(root.auth().grantRole("root", "root"));
            await(root.auth().addUser("app", "secret"));
            await(root.auth().enable());
            try (SteleClient app = SteleClient.connect(new ClientContext()
                    .endpoints(stele.endpoints())
                    .connectTimeout(Duration.ofMinutes(1))
                    .credentials("app", "secret"))) {
                Discovery web = Discovery.start(app, "web");
                assertEquals(
                        SteleException.Status.PERMISSION_DENIED,
                        assertThrows(SteleException.class, () -> await(web.loaded()))
                                .status());
                web.close();
                assertThrows(IllegalStateException.class, () -> await(web.loaded()));
            }
        }
    }
}
