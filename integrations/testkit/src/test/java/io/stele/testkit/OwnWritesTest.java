package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientView;
import io.stele.client.Codec;
import io.stele.client.CodecException;
import io.stele.client.Compare;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.IndexDefinition;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.recipes.DecodedCache;
import io.stele.client.recipes.PrefixCache;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cache shows each kind of its own client's writes at once, on whichever thread it is read. */
@Tag("slow")
@ExtendWith(SteleExtension.class)
final class OwnWritesTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldShowEveryKindOfWrite(boolean isWatchHeldUp, SteleClient client) {
        ClientView view = client.namespace(Bytes.of(isWatchHeldUp + "/"));
        BlockingClient kv = view.blocking();
        CompletableFuture<Void> listener =
                isWatchHeldUp ? new CompletableFuture<>() : CompletableFuture.completedFuture(null);
        SplittableRandom random = new SplittableRandom(1);
        try (PrefixCache cache =
                PrefixCache.open(view, "c/", event -> listener.join()).join()) {
            for (int step = 0; step < (isWatchHeldUp ? 30 : 200); step++) {
                Bytes key = Bytes.of("c/" + random.nextInt(3));
                switch (random.nextInt(6)) {
                    case 0 -> kv.delete(key);
                    case 1 -> kv.delete(Bytes.of("b"), DeleteOptions.DEFAULT.withRange(key.prefixEnd()));
                    case 2 ->
                        view.kv()
                                .txn()
                                .when(Compare.absent(key))
                                .then(Op.put(key, key))
                                .commit()
                                .join();
                    case 3 -> {
                        long lease = kv.grant(600).leaseId();
                        kv.put(key, key, PutOptions.DEFAULT.withLease(lease));
                        assertEquals(lease, cache.get(key).orElseThrow().lease());
                        kv.revoke(lease);
                    }
                    default -> client.blocking().put(isWatchHeldUp + "/" + key, "v" + step);
                }
                Optional<KeyValue> one = cache.get(key);
                List<KeyValue> all = List.copyOf(cache.snapshot().pairs().values());
                assertEquals(kv.get(key).findFirst(), one, "step " + step);
                assertEquals(
                        kv.get(Bytes.of("c/"), GetOptions.DEFAULT.withPrefix()).pairs(), all, "step " + step);
            }
            assertTrue(view.kv()
                    .put("c/callback", "")
                    .thenApply(put -> cache.get("c/callback"))
                    .join()
                    .isPresent());
        } finally {
            listener.complete(null);
        }
    }

    @Test
    void shouldShowAListenerItsWriteThroughASelector(SteleClient client) {
        String web = "{\"app\":\"web\"}";
        client.blocking().createIndex(IndexDefinition.json("own", "s/", ""));
        CompletableFuture<PrefixCache> opened = new CompletableFuture<>();
        CompletableFuture<Set<Bytes>> seen = new CompletableFuture<>();
        try (PrefixCache cache = PrefixCache.open(client, "s/", "app=web", event -> {
                    if (!seen.isDone()) {
                        client.blocking().put("s/a", "{}");
                        client.blocking().put("s/b", web);
                        seen.complete(opened.join().snapshot().pairs().keySet());
                    }
                })
                .join()) {
            opened.complete(cache);
            client.blocking().put("s/a", web);
            assertEquals(Set.of(Bytes.of("s/b")), seen.join());
        }
    }

    @Test
    void shouldBeStaleWhileItCannotGetAWrite(EmbeddedStele stele) throws Exception {
        CompletableFuture<Void> listener = new CompletableFuture<>();
        try (SteleClient client = SteleClient.connect(
                        new ClientContext().endpoints(stele.endpoints()).requestTimeout(Duration.ofSeconds(2)));
                PrefixCache cache =
                        PrefixCache.open(client, "o/", event -> listener.join()).join()) {
            BlockingClient kv = client.blocking().withTimeout(Duration.ofMinutes(1));
            cache.awaitRevision(kv.put("o/first", "").header().revision()).join();
            long revision = kv.put("o/second", "").header().revision();
            stele.stop(0);
            assertEquals(Optional.empty(), cache.get("o/second"));
            assertTrue(cache.isStale());

            stele.restartStopped();
            listener.complete(null);
            CompletableFuture<Long> current = new CompletableFuture<>();
            cache.onStaleChange(isStale -> {
                if (!isStale) {
                    current.complete(cache.revision());
                }
            });
            assertEquals(revision, current.join());
        }
    }

    @Test
    void shouldKeepDecodedValuesUntilTheirKeysChange(SteleClient client) {
        try (PrefixCache cache = PrefixCache.open(client, "d/").join()) {
            DecodedCache<Long> numbers = cache.decoded(Codec.LONG);
            cache.awaitRevision(client.blocking().put("d/a", "1000").header().revision())
                    .join();
            Long first = numbers.get("d/a").orElseThrow();
            client.blocking().put("d/b", "no number");
            assertThrows(CodecException.class, () -> numbers.get("d/b"));
            assertSame(first, numbers.snapshot().get(Bytes.of("d/a")));
            client.kv().counter("d/a").increment().join();
            assertEquals(Optional.of(1001L), numbers.get("d/a"));
        }
    }
}
