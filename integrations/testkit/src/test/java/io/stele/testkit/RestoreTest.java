package io.stele.testkit;

import static io.stele.testkit.Conditions.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.PrefixCache;
import io.stele.protocol.codec.ErrorCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class RestoreTest {
    /** A watch, a cache, a session and a pending wait that have seen revisions which the restore will undo. */
    private static final class Witness implements WatchListener {
        final CompletableFuture<WatchEnd> end = new CompletableFuture<>();
        final SteleClient client;
        final PrefixCache cache;
        final LeaseSession session;
        final CompletableFuture<Void> pending;

        Witness(SteleClient client) {
            this.client = client;
            cache = PrefixCache.open(client, "config/").join();
            session = LeaseSession.open(client, 3600).join();
            client.watch().watch("config/mode", this).created().join();
            long revision = 0;
            for (int i = 0; i < 10; i++) {
                revision = client.blocking().put("config/" + i, "lost").header().revision();
            }
            cache.awaitRevision(revision).join();
            pending = cache.awaitRevision(revision + 1);
        }

        @Override
        public void onEvents(WatchEvents events) {}

        @Override
        public void onEnd(WatchEnd reason) {
            end.complete(reason);
        }

        void assertRestoreSeen() throws InterruptedException {
            assertTrue(end.join().isRestore());
            assertTrue(
                    session.lost().join().contains("restored"), session.lost().join());
            assertEquals(
                    ErrorCode.ABORTED,
                    assertThrows(SteleException.class, () -> BlockingClient.await(pending))
                            .code());
            cache.awaitRevision(
                            client.blocking().put("config/mode", "new").header().revision())
                    .join();
            assertEquals(
                    List.of(Bytes.of("config/mode")),
                    List.copyOf(cache.snapshot().pairs().keySet()));
            assertEquals(1, client.restoreCount());
            await(() -> !cache.isStale());
        }
    }

    @Test
    void shouldNoticeANewClusterId() throws Exception {
        try (EmbeddedStele old = EmbeddedStele.start();
                EmbeddedStele restored = EmbeddedStele.start();
                Proxy proxy = new Proxy(old.endpoint(0));
                SteleClient client = SteleClient.connect(proxy.endpoint())) {
            Witness witness = new Witness(client);
            proxy.forwardTo(restored.endpoint(0));
            witness.assertRestoreSeen();
        }
    }

    /** The member keeps its cluster ID, and its revision rises. */
    @Test
    void shouldNoticeARecovery(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        try (EmbeddedStele stele = EmbeddedStele.start(1, "--data-dir=" + data, "--force-new-cluster");
                SteleClient client = stele.connect()) {
            Witness witness = new Witness(client);
            long clusterId = client.blocking().get("k").header().clusterId();

            stele.stop(0);
            Files.delete(data.resolve("force-new-cluster.used"));
            stele.restartStopped();

            assertEquals(clusterId, client.blocking().get("k").header().clusterId());
            assertEquals(1, client.restoreCount());
            assertTrue(witness.end.join().isRestore());
            assertTrue(witness.session.lost().join().contains("restored"));
        }
    }

    @Test
    void shouldTellARevisionThatWentBackFromARestart(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        Path image = directory.resolve("image");
        try (EmbeddedStele stele = EmbeddedStele.start(1, "--data-dir=" + data)) {
            stele.stop(0);
            try (Stream<Path> files = Files.walk(data)) {
                for (Path file : files.toList()) {
                    Files.copy(file, image.resolve(data.relativize(file)));
                }
            }
            stele.restartStopped();
            try (SteleClient client = stele.connect()) {
                Witness witness = new Witness(client);
                stele.stop(0);
                await(witness.cache::isStale);
                stele.restartStopped();
                await(() -> !witness.cache.isStale());
                assertFalse(witness.end.isDone());
                assertTrue(witness.session.isLive());

                stele.stop(0);
                Files.move(data, directory.resolve("lost"));
                Files.move(image, data);
                stele.restartStopped();
                witness.assertRestoreSeen();
            }
        }
    }
}
