package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.recipes.Election;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.WorkQueue;
import io.stele.transport.ApiError;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Recipes under server faults and unusual JVM settings. {@code RecipesTest} runs them on a real node. */
@Timeout(60)
class RecipeFailuresTest {
    @Test
    void shouldReportAnUnrenewedLeaseLostAtItsDeadline() throws Exception {
        try (FakeServer server = new FakeServer();
                SteleClient client = SteleClient.connect(server.endpoint())) {
            server.swallows.set(Integer.MAX_VALUE);
            BlockingQueue<String> lost = new LinkedBlockingQueue<>();
            LeaseSession unknown = LeaseSession.on(client, 1);
            var unusedFirst = unknown.lost().thenAccept(why -> lost.add("unknown"));
            LeaseSession granted = LeaseSession.open(client, 1).join();
            var unusedSecond = granted.lost().thenAccept(why -> lost.add("granted"));
            assertEquals("granted", lost.take());
        }
    }

    @Test
    void shouldFollowAnElectionAgainWhenItCouldNotBeRead() {
        TreeMap<Bytes, Bytes> store = new TreeMap<>();
        store.put(Bytes.of("e/1"), Bytes.of("a"));
        try (FakeServer server = new FakeServer(0, store);
                SteleClient client = SteleClient.connect(server.endpoint())) {
            server.refuseOnce(ApiError.CORRUPT);
            CompletableFuture<Bytes> leader = new CompletableFuture<>();
            var observation = new Election(client, "e").observe(pair -> leader.complete(pair.value()));
            assertEquals("a", leader.join().utf8());
            observation.close();
        }
    }

    @Test
    void shouldNotFollowAnElectionWithAClosedClient() {
        try (FakeServer server = new FakeServer()) {
            SteleClient client = SteleClient.connect(server.endpoint());
            client.close();
            AtomicInteger reads = new AtomicInteger();
            new Election(counting(client, reads), "e").observe(leader -> {}).close();
            assertEquals(1, reads.get());
        }
    }

    private static ClientView counting(SteleClient client, AtomicInteger reads) {
        return new ClientView() {
            @Override
            public KvClient kv() {
                reads.incrementAndGet();
                return client.kv();
            }

            @Override
            public LeaseClient lease() {
                return client.lease();
            }

            @Override
            public Watch watch(Bytes key, WatchOptions options, WatchListener listener) {
                return client.watch(key, options, listener);
            }
        };
    }

    @Test
    void shouldWritePrioritiesInTheSameDigitsEverywhere() {
        Locale before = Locale.getDefault();
        try (FakeServer server = new FakeServer();
                SteleClient client = SteleClient.connect(server.endpoint())) {
            Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
            new WorkQueue(client, "q").put(Bytes.of("x"), 7).join();
            assertEquals("q/00007/", server.store().firstKey().utf8().substring(0, 8));
        } finally {
            Locale.setDefault(before);
        }
    }
}
