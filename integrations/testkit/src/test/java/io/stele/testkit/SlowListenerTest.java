package io.stele.testkit;

import static io.stele.testkit.Conditions.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.SteleClient;
import io.stele.client.Watch;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A listener that blocks on a light client's only connection costs the client neither its replies nor its heap. */
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class SlowListenerTest {
    private static final int VALUE_LENGTH = 512 * 1024;
    private static final int PUT_COUNT = 40;

    /** Gets each event's revision, or the watch's end. */
    private record Listener(CompletableFuture<Void> released, BlockingQueue<Object> calls) implements WatchListener {
        @Override
        public void onEvents(WatchEvents batch) {
            released.join();
            batch.events().forEach(event -> calls.add(event.pair().modRevision()));
        }

        @Override
        public void onEnd(WatchEnd end) {
            calls.add(end);
        }
    }

    private static Listener watch(SteleClient client, String key, WatchOptions options, CompletableFuture<Void> gate) {
        Listener listener = new Listener(gate, new LinkedBlockingQueue<>());
        Watch watch = client.watch(Bytes.of(key), options, listener);
        watch.created().join();
        return listener;
    }

    @Test
    void shouldServeRequestsAndLaterDeliverEveryEvent(EmbeddedStele stele, SteleClient writer) throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (Proxy proxy = new Proxy(stele.endpoint(0));
                SteleClient client = SteleClient.connect(proxy.endpoint())) {
            Listener slow = watch(client, "large", WatchOptions.DEFAULT, released);
            Listener idle = watch(client, "idle", WatchOptions.DEFAULT, released);
            Listener quick = watch(
                    client,
                    "small",
                    WatchOptions.DEFAULT.withNonBlockingListener(),
                    CompletableFuture.completedFuture(null));
            long leaseId = client.blocking().grant(3600).leaseId();
            assertEquals(1, proxy.acceptedCount());

            long first = writer.blocking().put("large", "").header().revision();
            for (int i = 1; i < PUT_COUNT; i++) {
                writer.blocking().put("large", "v".repeat(VALUE_LENGTH));
                assertEquals(3600, client.lease().keepAliveOnce(leaseId).join().ttl());
            }
            assertEquals(client.blocking().put("small", "v").header().revision(), quick.calls.take());
            assertTrue(proxy.byteCount() < (long) PUT_COUNT * VALUE_LENGTH / 2, "bytes: " + proxy.byteCount());

            released.complete(null);
            for (long revision = first; revision < first + PUT_COUNT; revision++) {
                assertEquals(revision, slow.calls.take());
            }
            assertEquals(client.blocking().put("idle", "v").header().revision(), idle.calls.take());
            await(() -> proxy.acceptedCount() > 1);
        } finally {
            released.complete(null);
        }
    }
}
