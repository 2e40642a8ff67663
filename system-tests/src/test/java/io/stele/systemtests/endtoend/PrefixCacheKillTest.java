package io.stele.systemtests.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.KeyValue;
import io.stele.client.KvClient;
import io.stele.client.LeaseClient;
import io.stele.client.SteleClient;
import io.stele.client.Watch;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.client.recipes.PrefixCache;
import io.stele.perf.process.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Prefix caches equal the store while leaders get SIGKILL and the history is compacted. */
@Timeout(180)
@Tag("slow")
final class PrefixCacheKillTest {
    private static final long SEED = 30;
    private static final int KILLS = 2;
    private static final int KEY_COUNT = 20;
    private static final int WRITES_PER_COMPACTION = 25;

    private final Random random = new Random(SEED);
    private final Map<Bytes, Bytes> written = new TreeMap<>();
    private final TreeMap<Long, Map<Bytes, Bytes>> history = new TreeMap<>(Map.of(0L, Map.of()));

    @Test
    void shouldShowTheStoreAtItsRevisionThroughKillsAndCompactions() throws Exception {
        BlockingQueue<Watch> watches = new LinkedBlockingQueue<>();
        try (LocalCluster cluster = new LocalCluster(3, List.of("--wal-segment-bytes=" + 4 * 1024 * 1024));
                SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(String.join(",", cluster.endpoints()))
                        .requestTimeout(Duration.ofMinutes(1)));
                PrefixCache live = PrefixCache.open(client, "c/").join();
                PrefixCache paused = PrefixCache.open(new WatchRecorder(client, watches), "c/")
                        .join()) {
            BlockingClient kv = client.blocking();
            for (int kill = 0; kill < KILLS; kill++) {
                Watch overtaken = watches.take(); // after the first round, only a relist provides one
                overtaken.pause();
                FutureTask<Void> killing = new FutureTask<>(() -> {
                    cluster.killLeader();
                    return null;
                });
                new Thread(killing, "kill").start();
                do {
                    for (int i = 0; i < WRITES_PER_COMPACTION; i++) {
                        change(kv);
                        assertMatchesHistory(live);
                    }
                    kv.compact(put(kv), false);
                } while (!killing.isDone());
                killing.get();
                for (String endpoint : cluster.endpoints()) { // wait until each member has applied the compaction
                    try (SteleClient direct = SteleClient.connect(endpoint)) {
                        direct.blocking().get("c/");
                    }
                }
                overtaken.resume();

                long last = put(kv);
                List<KeyValue> stored =
                        kv.get(Bytes.of("c/"), GetOptions.DEFAULT.withPrefix()).pairs();
                for (PrefixCache cache : List.of(live, paused)) {
                    cache.awaitRevision(last).join();
                    assertMatchesHistory(cache);
                    assertEquals(stored, List.copyOf(cache.snapshot().pairs().values()), "seed " + SEED);
                }
            }
            cluster.onPassed();
        }
    }

    private void change(BlockingClient kv) {
        Bytes key = Bytes.of("c/" + random.nextInt(KEY_COUNT));
        if (written.remove(key) == null) {
            put(kv);
        } else {
            history.put(kv.delete(key).header().revision(), Map.copyOf(written));
        }
    }

    private long put(BlockingClient kv) {
        Bytes key = Bytes.of("c/" + random.nextInt(KEY_COUNT));
        Bytes value = Bytes.of("v" + random.nextInt());
        long revision = kv.put(key, value).header().revision();
        written.put(key, value);
        history.put(revision, Map.copyOf(written));
        return revision;
    }

    private void assertMatchesHistory(PrefixCache cache) {
        PrefixCache.Snapshot snapshot = cache.snapshot();
        Map<Bytes, Bytes> cached = new TreeMap<>();
        snapshot.pairs().forEach((key, pair) -> cached.put(key, pair.value()));
        assertEquals(
                history.floorEntry(snapshot.revision()).getValue(),
                cached,
                "seed " + SEED + ", revision " + snapshot.revision());
    }

    private record WatchRecorder(SteleClient client, BlockingQueue<Watch> watches) implements ClientView {
        @Override
        public KvClient kv() {
            return client.kv();
        }

        @Override
        public LeaseClient lease() {
            return client.lease();
        }

        @Override
        public Watch watch(Bytes key, WatchOptions options, WatchListener listener) {
            Watch watch = client.watch(key, options, listener);
            watches.add(watch);
            return watch;
        }
    }
}
