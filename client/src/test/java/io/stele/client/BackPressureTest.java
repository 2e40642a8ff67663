package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.internal.Unblocked;
import io.stele.transport.codec.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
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

    @Test
    void shouldSendAKeepAliveAheadOfAdmittedWritesThatWaitForTheSocket() {
        try (SteleClient loader = SteleClient.connect(new ClientContext()
                .endpoints(server.endpoint())
                .requestTimeout(Duration.ofMinutes(5))
                .inFlightBytesMax(32 << 20)
                .directCallbacks(true)
                .failFast(true))) {
            loader.blocking().delete("a");
            List<CompletableFuture<PutResult>> puts = new ArrayList<>();
            CompletableFuture<Long> putsAhead = CompletableFuture.completedFuture(null)
                    .thenComposeAsync(
                            now -> {
                                for (int i = 0; i < 32; i++) {
                                    puts.add(loader.kv().put(Bytes.of("a"), Bytes.of(new byte[256 << 10])));
                                }
                                return loader.lease()
                                        .keepAliveOnce(60)
                                        .thenApply(kept -> puts.stream()
                                                .filter(CompletableFuture::isDone)
                                                .count());
                            },
                            task -> loader.schedule(task, 0)); // the network thread writes nothing meanwhile

            assertEquals(4, putsAhead.join());
            List<Long> revisions =
                    puts.stream().map(put -> put.join().header().revision()).toList();
            assertEquals(revisions.stream().sorted().toList(), revisions);
        }
    }

    @Test
    void shouldKeepOnlyTheBytesOfAShortRequestThatACallbackQueues() {
        server.readSlowly();
        CompletableFuture<GetResult> slow = client.kv().get("a");
        Request next = client.requests.take();
        client.requests.give(next);
        CompletableFuture<PutResult> queued = Unblocked.call(() -> client.kv().put("b", "queued"));

        assertNull(next.writer);
        server.endReads();
        CompletableFuture.allOf(slow, queued).join();
        assertEquals(Bytes.of("queued"), server.store().get(Bytes.of("b")));
    }

    @Test
    void shouldNotHoldWhatACodecHasReservedInVain() throws Exception {
        BufferCodec<String> generous = new BufferCodec<>() {
            @Override
            public int maxLength(String value) {
                return 1 << 20;
            }

            @Override
            public int encode(String value, MutableDirectBuffer buffer, int offset) {
                return buffer.putStringWithoutLengthAscii(offset, value);
            }

            @Override
            public String decode(DirectBuffer buffer, int offset, int length) {
                return buffer.getStringWithoutLengthAscii(offset, length);
            }
        };
        for (String value : List.of("v".repeat(300), "w".repeat(5000))) {
            Request request = client.requests.take();
            request.writer.beginPut(Bytes.of("a"), PutOptions.DEFAULT);
            request.writer.value(value, generous);
            request.writer.seal(request);
            assertTrue(request.frame.byteArray().length <= 2 * request.length);

            client.kv().typed(generous).put("a", value).join();
            assertEquals(Bytes.of(value), server.store().get(Bytes.of("a")));
        }
    }

    @Test
    void shouldFailReadsButNotWritesWhileTooManyRepliesWaitToBePolled() {
        client.blocking().put("a", "v".repeat(2000));
        BufferClient buffers = new BufferClient(client, new ClientContext(), 3000);
        DirectBuffer key = BufferClient.wrap(new byte[] {'a'});
        for (int i = 0; i < 3; i++) {
            client.awaitCapacity().join();
            buffers.tryClaim().get(key, 0, 1).send(0);
        }
        client.awaitCapacity().join();
        buffers.tryClaim().delete(key, 0, 1).send(0);
        client.awaitCapacity().join();

        List<String> ends = new ArrayList<>();
        BufferClient.Handler handler = new BufferClient.Handler() {
            @Override
            public void onReply(long token, BufferReply reply) {
                ends.add("reply");
            }

            @Override
            public void onFailure(long token, SteleException failure) {
                ends.add(failure.getMessage());
            }
        };
        while (buffers.pendingCount() > 0 && buffers.await(1, TimeUnit.MINUTES)) {
            buffers.poll(handler, 4);
        }
        assertEquals(List.of("reply", "reply", BufferClient.UNPOLLED, "reply"), ends);
    }

    private static void assertClosed(Outcome expected, CompletableFuture<?> future) {
        SteleException failure = assertThrows(SteleException.class, () -> BlockingClient.await(future));
        assertEquals(ErrorCode.CANCELLED, failure.code());
        assertTrue(failure.getMessage().contains("the client was closed"));
        assertEquals(expected, failure.outcome());
    }
}
