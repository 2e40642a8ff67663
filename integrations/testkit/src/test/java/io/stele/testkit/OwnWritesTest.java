package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientView;
import io.stele.client.Codec;
import io.stele.client.Compare;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.IndexDefinition;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.WatchEvent;
import io.stele.client.WatchOptions;
import io.stele.client.recipes.DecodedCache;
import io.stele.client.recipes.PrefixCache;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cache shows each kind of its own client's writes at once, on whichever thread it is read. */
@Tag("slow")
@ExtendWith(SteleExtension.class)
final class OwnWritesTest {
    private static final int KEY_COUNT = 1000;
    private static final String PADDING = " ".repeat(1000);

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

    /** Held up by its listener, the cache opens a second watch. With both watch threads held up, it reads. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldTransferOnlyWhatHasChanged(boolean hasSelector, boolean areAllWatchesHeldUp, EmbeddedStele stele)
            throws Exception {
        String prefix = "only-" + hasSelector + areAllWatchesHeldUp + "/";
        GetOptions all = GetOptions.DEFAULT.withPrefix();
        SplittableRandom random = new SplittableRandom(prefix.hashCode());
        CompletableFuture<Void> release = new CompletableFuture<>();
        AtomicBoolean isHolding = new AtomicBoolean();
        Consumer<WatchEvent> listener = event -> {
            if (isHolding.get()) {
                release.join();
            }
        };
        try (Proxy proxy = new Proxy(stele.endpoint(0));
                SteleClient other = stele.connect();
                SteleClient client = SteleClient.connect(new ClientContext().endpoints(proxy.endpoint()))) {
            other.blocking().createIndex(IndexDefinition.json(prefix.replace("/", ""), prefix, ""));
            for (int i = 0; i < KEY_COUNT; i += 100) {
                Op[] puts = IntStream.range(i, i + 100)
                        .mapToObj(n -> Op.put(key(prefix, n), value(random)))
                        .toArray(Op[]::new);
                other.kv().txn().then(puts).commit().join();
            }
            try (PrefixCache cache = (hasSelector
                            ? PrefixCache.open(client, prefix, "app=web", listener)
                            : PrefixCache.open(client, prefix, listener))
                    .join()) {
                long listingBytes = proxy.byteCount();
                assertTrue(listingBytes > KEY_COUNT * PADDING.length() / 2, "the client uses the proxy");
                isHolding.set(true);
                if (areAllWatchesHeldUp) {
                    WatchOptions options = WatchOptions.DEFAULT.withPrefix().withNonBlockingListener();
                    client.watch(Bytes.of(prefix), options, events -> release.join(), end -> {})
                            .created()
                            .join();
                }
                for (int step = 0; step < 24; step++) {
                    change(other, prefix, random);
                    change(client, prefix, random);
                    assertEquals(
                            other.blocking()
                                    .get(Bytes.of(prefix), hasSelector ? all.withSelector("app=web") : all)
                                    .pairs(),
                            List.copyOf(cache.snapshot().pairs().values()),
                            "step " + step);
                }
                long bytes = proxy.byteCount() - listingBytes;
                assertTrue(bytes < listingBytes / 2, bytes + " bytes, and a listing has " + listingBytes);
            } finally {
                release.complete(null);
            }
        }
    }

    private static void change(SteleClient client, String prefix, SplittableRandom random) {
        BlockingClient kv = client.blocking();
        int first = random.nextInt(KEY_COUNT);
        Bytes key = key(prefix, first);
        switch (random.nextInt(5)) {
            case 0 -> kv.delete(key);
            case 1 -> kv.delete(key, DeleteOptions.DEFAULT.withRange(key(prefix, first + 1 + random.nextInt(9))));
            case 2 ->
                client.kv()
                        .txn()
                        .then(
                                Op.put(key.plus("+"), value(random)),
                                Op.delete(key),
                                Op.delete(key(prefix, (first + 1 + random.nextInt(99)) % KEY_COUNT)),
                                Op.put(Bytes.of("outside"), key))
                        .commit()
                        .join();
            case 3 -> {
                long lease = kv.grant(600).leaseId();
                kv.put(key, value(random), PutOptions.DEFAULT.withLease(lease));
                kv.revoke(lease);
            }
            default -> kv.put(key, value(random));
        }
    }

    private static Bytes key(String prefix, int number) {
        return Bytes.of(prefix + (10_000 + number));
    }

    private static Bytes value(SplittableRandom random) {
        return Bytes.of("{\"app\":\"" + (random.nextInt(4) == 0 ? "db" : "web") + "\",\"x\":[" + PADDING + "]}");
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
        try (SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(stele.endpoints())
                        .connectTimeout(Duration.ofMinutes(1))
                        .requestTimeout(Duration.ofSeconds(2)));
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
            assertEquals(Optional.empty(), numbers.get("d/b"));
            assertSame(first, numbers.snapshot().get(Bytes.of("d/a")));
            client.kv().counter("d/a").increment().join();
            assertEquals(Optional.of(1001L), numbers.get("d/a"));
        }
    }
}
