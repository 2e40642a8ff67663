package io.stele.client;

import static io.stele.client.SteleClientTest.failure;
import static io.stele.client.SteleClientTest.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.codec.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ClosingTest {
    @AutoClose
    private final FakeServer server = new FakeServer();

    @Test
    void shouldBeClosedByACallback() throws Exception {
        SteleClient client = SteleClient.connect(server.context());
        server.swallows.set(1);
        CompletableFuture<GetResult> pending = client.kv().get("a");
        CompletableFuture<?> closing = client.kv().put("a", "1").whenComplete((result, e) -> client.close());
        closing.get(10, TimeUnit.SECONDS);
        assertThrows(ExecutionException.class, () -> pending.get(10, TimeUnit.SECONDS));
    }

    @Test
    void shouldBeClosedByTheListenerOfAWatch() throws Exception {
        SteleClient client = SteleClient.connect(server.context());
        server.swallows.set(1);
        CompletableFuture<GetResult> pending = client.kv().get("a");
        CompletableFuture<WatchEnd> other = new CompletableFuture<>();
        client.watch().watch("b", onEnd(other::complete));
        client.watch().watch("a", onEnd(end -> client.close())).close();
        assertEquals(WatchEnd.Cause.CLOSED, other.get(10, TimeUnit.SECONDS).cause());
        assertThrows(ExecutionException.class, () -> pending.get(10, TimeUnit.SECONDS));
    }

    @Test
    void shouldBeClosedWhileAListenerWaitsForARequestThatCannotBeSent() throws Exception {
        SteleClient client = SteleClient.connect(server.context());
        server.close();
        CountDownLatch waits = new CountDownLatch(1);
        client.watch()
                .watch("a", onEnd(end -> {
                    CompletableFuture<GetResult> parked = client.kv().get("a");
                    waits.countDown();
                    failure(parked);
                }))
                .close();
        waits.await();
        CompletableFuture.runAsync(client::close).get(30, TimeUnit.SECONDS);
    }

    @Test
    void shouldFailAnyNumberOfNumberedWritesWhenClosed() {
        SteleClient client = SteleClient.connect(server.context().exactlyOnce(true));
        client.kv().put("a", "1").join();
        server.readSlowly(); // or this thread might run the callback, and block
        CompletableFuture<List<CompletableFuture<?>>> puts = client.kv()
                .get("a")
                .thenApply(got -> {
                    server.isMute = true;
                    List<CompletableFuture<?>> started = new ArrayList<>();
                    for (int i = 0; i < 20_000; i++) {
                        started.add(client.kv().put("a", "2")); // back pressure never blocks a callback
                    }
                    return started;
                });
        server.endReads();
        List<CompletableFuture<?>> started = puts.join();
        client.close();
        assertTrue(started.stream().allMatch(CompletableFuture::isDone));
    }

    @Test
    void shouldBeClosedThoughTheListenerOfALeaseFails() {
        SteleClient client = SteleClient.connect(server.context());
        server.isMute = true;
        CompletableFuture<GetResult> pending = client.kv().get("a");
        client.lease().keepAlive(1, why -> client.lease().keepAlive(2, again -> {}));
        client.close();
        assertTrue(pending.isCompletedExceptionally());
    }

    @Test
    void shouldLetAWatchBeClosedAfterItsClient() {
        SteleClient client = SteleClient.connect(server.context());
        Watch watch = client.watch().watch("a", onEnd(end -> {}));
        client.close();
        watch.close();
        watch.pause();
        watch.resume();
    }

    @Test
    void shouldShowTheEndOfAWatchWhileAnotherListenerBlocks() {
        SteleClient client = SteleClient.connect(server.context());
        CompletableFuture<Void> blocks = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        client.watch("a", WatchOptions.DEFAULT, onEnd(end -> {
                    blocks.complete(null);
                    release.join();
                }))
                .close();
        blocks.join();
        CompletableFuture<WatchEnd> told = new CompletableFuture<>();
        Watch waiting = client.watch("b", WatchOptions.DEFAULT, events -> {}, told::complete);

        client.close(false);

        assertEquals(WatchEnd.Cause.CLOSED, waiting.ended().join().cause());
        release.complete(null);
        assertEquals(waiting.ended().join(), told.join());
    }

    @Test
    void shouldFailPendingRequestsWhenClosed() {
        server.isMute = true;
        List<CompletableFuture<?>> futures = new ArrayList<>();
        SteleClient client = SteleClient.connect(server.context());
        for (int i = 0; i < 100; i++) {
            futures.add(client.kv().put(key(i), Bytes.EMPTY));
            futures.add(client.kv().get(key(i)));
        }
        client.close();
        for (CompletableFuture<?> future : futures) {
            assertTrue(future.isCompletedExceptionally());
        }
        assertEquals(ErrorCode.CANCELLED, failure(client.kv().get("a")).code());
    }

    private static WatchListener onEnd(Consumer<WatchEnd> action) {
        return new WatchListener() {
            @Override
            public void onEvents(WatchEvents events) {}

            @Override
            public void onEnd(WatchEnd end) {
                action.accept(end);
            }
        };
    }
}
