package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.transport.codec.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BackPressureTest {
    private final FakeServer server = new FakeServer();
    private final SteleClient client = SteleClient.connect(
            new ClientContext().endpoints(server.endpoint()).inFlightMax(1).requestTimeout(Duration.ofMinutes(5)));

    /** The first write waits for its deduplication session without blocking its caller. */
    @BeforeEach
    void openSession() {
        client.blocking().delete("a");
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    /** Returns once the new thread is parked without a timeout, which a polling thread never is. */
    private CompletableFuture<PutResult> blockedPut(int number) throws InterruptedException {
        CompletableFuture<CompletableFuture<PutResult>> started = new CompletableFuture<>();
        Thread thread = new Thread(() -> started.complete(client.kv().put("key", "v" + number)));
        thread.start();
        while (thread.getState() != Thread.State.WAITING) {
            Thread.sleep(1);
        }
        return started.thenCompose(put -> put);
    }

    @Test
    void shouldServeBlockedCallersInOrderAndKeepAlivesFirst() throws Exception {
        server.readSlowly();
        CompletableFuture<GetResult> slow = client.kv().get("a");
        List<CompletableFuture<PutResult>> puts = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            puts.add(blockedPut(i));
        }
        assertEquals(60, client.blocking().keepAliveOnce(60).ttl());
        assertEquals(0, server.puts.get());
        server.endReads();
        slow.join();
        List<Long> revisions =
                puts.stream().map(put -> put.join().header().revision()).toList();
        assertEquals(revisions.stream().sorted().toList(), revisions);
    }

    @Test
    void shouldTellSentWritesFromUnsentOnesWhenClosed() throws Exception {
        server.isMute = true;
        CompletableFuture<PutResult> sent = client.kv().put("a", "1");
        CompletableFuture<PutResult> blocked = blockedPut(0);
        while (server.unanswered.get() == 0) {
            Thread.sleep(1);
        }
        client.close();
        assertClosed(Outcome.UNKNOWN, sent);
        assertClosed(Outcome.NOT_APPLIED, blocked);
        assertClosed(Outcome.NOT_APPLIED, client.kv().put("a", "2"));
    }

    @Test
    void shouldCountBytesAndTellAnEventLoopWhenThereIsCapacity() {
        try (SteleClient loop = SteleClient.connect(new ClientContext()
                .endpoints(server.endpoint())
                .inFlightBytesMax(1000)
                .failFast(true))) {
            server.readSlowly();
            CompletableFuture<GetResult> slow = loop.kv().get("k".repeat(2000));
            CompletableFuture<Void> capacity = loop.awaitCapacity();

            assertEquals(
                    "too many bytes in flight: inFlightBytesMax is 1000",
                    assertThrows(SteleException.class, () -> loop.blocking().put("a", "1"))
                            .getMessage());
            assertNull(loop.newBufferClient().tryClaim());
            assertEquals(60, loop.blocking().keepAliveOnce(60).ttl());
            assertFalse(capacity.isDone());
            assertEquals(1, loop.statistics().requestsInFlight());

            server.endReads();
            capacity.thenCompose(free -> loop.kv().put("a", "1")).join();
            slow.join();
            assertEquals(0, loop.statistics().bytesInFlight());
        }
    }

    private static void assertClosed(Outcome expected, CompletableFuture<?> future) {
        SteleException failure = assertThrows(SteleException.class, () -> BlockingClient.await(future));
        assertEquals(ErrorCode.CANCELLED, failure.code());
        assertTrue(failure.getMessage().contains("the client was closed"));
        assertEquals(expected, failure.outcome());
    }
}
