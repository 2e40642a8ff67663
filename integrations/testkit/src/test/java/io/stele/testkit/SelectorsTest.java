package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.IndexDefinition;
import io.stele.client.IndexStatus;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.Page;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.client.recipes.PrefixCache;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/** The client's index and selector calls on a cluster. */
@Timeout(60)
final class SelectorsTest {
    @RegisterExtension
    static final SteleExtension STELE = new SteleExtension(3);

    private static final GetOptions WEB = GetOptions.DEFAULT.withPrefix().withSelector("app=web");
    private static final WatchOptions WATCH_WEB =
            WatchOptions.DEFAULT.withPrefix().withSelector("app=web");

    private static String app(String name) {
        return "{\"labels\":{\"app\":\"" + name + "\"}}";
    }

    private static BlockingClient indexed(ClientView view, String name) {
        view.blocking().createIndex(IndexDefinition.json(name, name + "/", "/labels"));
        view.blocking().awaitIndexReady(name);
        return view.blocking();
    }

    private static List<String> keys(List<KeyValue> pairs) {
        return pairs.stream().map(pair -> pair.key().utf8()).toList();
    }

    private static void assertRefused(ApiError expected, Executable call) {
        SteleException error = assertThrows(SteleException.class, call);
        assertTrue(error.getMessage().startsWith(expected.text()), error.getMessage());
        assertEquals(expected.code(), error.code());
    }

    private static List<String> take(BlockingQueue<WatchEvent> events, int count) throws InterruptedException {
        List<String> taken = new ArrayList<>();
        while (taken.size() < count) {
            WatchEvent event = events.take();
            taken.add(event.selectorChange() + " " + event.pair().key());
        }
        return taken;
    }

    @Test
    void shouldManageAndQueryAnIndexInANamespace(SteleClient client) {
        ClientView view = client.namespace(Bytes.of("outer/")).namespace(Bytes.of("inner/"));
        view.blocking().put("get/a", app("web"));
        view.blocking().put("get/b", app("db"));
        view.blocking().put("get/c", app("web"));
        view.blocking().put("get/d", "not JSON");
        indexed(client, "elsewhere");
        BlockingClient kv = indexed(view, "get");
        Bytes prefix = Bytes.of("get/");

        List<IndexStatus> listed = kv.listIndexes().indexes();
        IndexDefinition definition = IndexDefinition.json("get", "get/", "/labels");
        assertEquals(
                List.of(new IndexStatus(definition, true, 4, 4, 1, listed.get(0).readyRevision())), listed);
        assertTrue(client.blocking().listIndexes().indexes().stream()
                .anyMatch(index -> index.definition().prefix().utf8().equals("outer/inner/get/")));

        assertEquals(List.of("get/a", "get/c"), keys(kv.get(prefix, WEB).pairs()));
        GetResult first = kv.get(prefix, WEB.withLimit(1).withKeysOnly());
        assertEquals(List.of(List.of("get/a"), 2L, true), List.of(keys(first.pairs()), first.count(), first.more()));
        assertEquals(Bytes.EMPTY, first.first().value());
        GetResult counted = kv.get(prefix, WEB.withCountOnly());
        assertEquals(List.of(List.of(), 2L), List.of(counted.pairs(), counted.count()));
        List<KeyValue> streamed = new ArrayList<>();
        view.kv().stream(prefix, WEB.withSelector("!app"), pair -> streamed.add(pair.copy()))
                .join();
        assertEquals(List.of("get/d"), keys(streamed));
        assertTrue(view.kv().timed().get(prefix, WEB).join().header().timings().isPresent());

        assertRefused(ApiError.SELECTOR_INVALID, () -> kv.get(prefix, WEB.withSelector("app in")));
        assertRefused(ApiError.INDEX_EXISTS, () -> kv.createIndex(definition));
        assertEquals(definition, kv.dropIndex("get").indexes().get(0).definition());
        assertRefused(ApiError.RANGE_NOT_INDEXED, () -> kv.get(prefix, WEB));
        assertRefused(ApiError.INDEX_NOT_FOUND, () -> kv.dropIndex("get"));
        assertRefused(ApiError.INDEX_NOT_FOUND, () -> kv.awaitIndexReady("get"));
    }

    @Test
    void shouldRefuseOptionsThatASelectorWouldIgnore(SteleClient client) {
        Bytes key = Bytes.of("k");
        for (Executable call : List.<Executable>of(
                () -> client.blocking().get(key, WEB.withSort(SortTarget.KEY, SortOrder.DESCEND)),
                () -> client.blocking().get(key, WEB.withSort(SortTarget.MOD, SortOrder.NONE)),
                () -> client.blocking().get(key, WEB.withModRevisions(1, 0)),
                () -> client.blocking().commit(new Op.Txn(List.of(), List.of(Op.get(key, WEB)), List.of())),
                () -> client.blocking().pages(key, WEB))) {
            assertThrows(IllegalArgumentException.class, call);
        }
    }

    @Test
    void shouldReadAllPagesAtOneRevision(SteleClient client) {
        BlockingClient kv = indexed(client.namespace(Bytes.of("paged/")), "pages");
        for (int i = 0; i < 7; i++) {
            kv.put("pages/" + i, app(i % 3 == 1 ? "db" : "web"));
        }
        long revision = kv.put("pagez", app("web")).header().revision();
        Bytes prefix = Bytes.of("pages/");
        Iterable<Page> selected = kv.pages(prefix, WEB.withLimit(2));
        Iterable<Page> all = kv.pages(prefix, GetOptions.DEFAULT.withPrefix().withLimit(4));
        kv.put("pages/4", app("web"));
        kv.put("pages/5", app("db"));
        kv.delete("pages/6");

        List<List<String>> pages = new ArrayList<>();
        for (Iterable<Page> each : List.of(selected, all)) {
            for (Page page : each) {
                assertEquals(revision, page.revision());
                pages.add(keys(page.pairs()));
            }
        }
        assertEquals(
                "[[0, 2], [3, 5], [6], [0, 1, 2, 3], [4, 5, 6]]",
                pages.toString().replace("pages/", ""));
        kv.compact(revision + 1, false);
        assertRefused(
                ApiError.COMPACTED,
                () -> selected.forEach(page -> assertFalse(page.pairs().isEmpty())));

        Page resumed = all.iterator().next().nextAtLatestRevision().join();
        assertEquals(List.of("pages/4", "pages/5"), keys(resumed.pairs()));
        assertEquals(revision + 3, resumed.revision());
    }

    @Test
    @Tag("slow")
    void shouldWatchTheSelectionWithoutGaps(EmbeddedStele stele, SteleClient client) throws Exception {
        ClientView view = client.namespace(Bytes.of("watched/"));
        BlockingClient kv = indexed(view, "watch");
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        CompletableFuture<WatchEnd> ended = new CompletableFuture<>();
        Watch watch = view.watch(Bytes.of("watch/"), WATCH_WEB, new WatchListener() {
            @Override
            public void onEvents(WatchEvents batch) {
                events.addAll(batch.events());
            }

            @Override
            public void onEnd(WatchEnd end) {
                ended.complete(end);
            }
        });
        watch.created().join();
        kv.put("watch/a", app("web"));
        kv.put("watch/b", app("db"));
        kv.put("watch/a", app("web"));
        assertEquals(List.of("ENTERED watch/a", "MODIFIED watch/a"), take(events, 2));

        watch.pause();
        kv.put("watch/b", app("web"));
        kv.put("watch/a", app("db"));
        watch.resume();
        for (int member = 0; member < 3; member++) { // one of them serves the watch
            stele.stop(member);
            kv.put("watch/b", app("web"));
            stele.restartStopped();
        }
        kv.delete("watch/a");
        kv.delete("watch/b");
        assertEquals(List.of("ENTERED watch/b"), take(events, 1));
        WatchEvent left = events.take();
        assertEquals(
                "LEFT " + app("db"), left.selectorChange() + " " + left.pair().value());
        assertEquals(
                List.of("MODIFIED watch/b", "MODIFIED watch/b", "MODIFIED watch/b", "DELETED watch/b"),
                take(events, 4));

        kv.dropIndex("watch");
        assertEquals(WatchEnd.Cause.REFUSED, ended.join().cause());
        assertTrue(
                ended.join().text().startsWith(ApiError.INDEX_DROPPED.text()),
                ended.join().text());
        Watch unindexed = view.watch(Bytes.of("watch/"), WATCH_WEB, batch -> events.addAll(batch.events()), end -> {});
        assertRefused(ApiError.RANGE_NOT_INDEXED, () -> BlockingClient.await(unindexed.created()));
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void shouldCacheTheSelection(SteleClient client) throws Exception {
        BlockingClient kv = indexed(client, "cache");
        kv.put("cache/a", app("web"));
        kv.put("cache/b", app("db"));
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        try (PrefixCache cache =
                PrefixCache.open(client, "cache/", "app=web", events::add).join()) {
            kv.put("cache/b", app("web"));
            kv.put("cache/a", app("db"));
            assertEquals(List.of("ENTERED cache/a", "ENTERED cache/b", "LEFT cache/a"), take(events, 3));
            cache.awaitRevision(kv.put("cache/c", app("db")).header().revision())
                    .join();

            kv.dropIndex("cache");
            long missed = kv.put("cache/d", app("web")).header().revision();
            indexed(client, "cache");
            cache.awaitRevision(missed).join();
            assertEquals(List.of("ENTERED cache/d"), take(events, 1));
            assertEquals(
                    kv.get(Bytes.of("cache/"), WEB).pairs(),
                    List.copyOf(cache.snapshot().pairs().values()));
        }
    }
}
