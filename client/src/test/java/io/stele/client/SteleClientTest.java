package io.stele.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.internal.codec.OperationWriter;
import io.stele.client.internal.request.ClientCore;
import io.stele.protocol.ApiError;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.PutReplyDecoder;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class SteleClientTest {
    @AutoClose
    private final FakeServer server = new FakeServer();

    static Bytes key(int i) {
        return Bytes.of(String.format(Locale.ROOT, "key-%05d", i));
    }

    static SteleException failure(CompletableFuture<?> future) {
        CompletionException e = assertThrows(CompletionException.class, future::join);
        return assertInstanceOf(SteleException.class, e.getCause());
    }

    @Test
    void shouldPutGetAndDelete() {
        try (SteleClient client = SteleClient.connect(server.context())) {
            PutResult first = client.kv().put("a", "1").join();
            assertEquals(new Header(77, 5, 2, 2), first.header());
            assertNull(first.previous());
            PutResult second = client.kv()
                    .put(Bytes.of("a"), Bytes.of("2"), PutOptions.DEFAULT.withPrevious())
                    .join();
            assertEquals("1", second.previous().value().utf8());
            assertEquals("2", client.kv().get("a").join().first().value().utf8());
            assertNull(client.kv().get("b").join().first());
            DeleteResult deleted = client.kv()
                    .delete(Bytes.EMPTY, DeleteOptions.DEFAULT.withPrefix().withPrevious())
                    .join();
            assertEquals(1, deleted.deleted());
            assertEquals("a", deleted.previous().get(0).key().utf8());
            assertEquals(0, client.kv().get("a").join().count());
        }
    }

    @Test
    void shouldReadLongRangesInChunksWholeAndStreamed() {
        try (SteleClient client = SteleClient.connect(server.context())) {
            int count = 10 * FakeServer.RANGE_CHUNK + 7;
            for (int i = 0; i < count; i++) {
                server.store().put(key(i), Bytes.of(new byte[2000]));
            }
            GetOptions options = GetOptions.DEFAULT.withPrefix();
            GetResult whole = client.kv().get(Bytes.of("key-"), options).join();
            assertEquals(count, whole.pairs().size());
            assertEquals(count, whole.count());
            List<KeyValue> streamed = new ArrayList<>();
            StreamResult end = client.kv().stream(Bytes.of("key-"), options, pair -> streamed.add(pair.copy()))
                    .join();
            assertEquals(count, end.count());
            assertEquals(whole.pairs(), streamed);
        }
    }

    @Test
    void shouldAssembleLongRepliesOtherThanRanges() {
        try (SteleClient client = SteleClient.connect(server.context())) {
            for (int i = 0; i < 500; i++) {
                server.store().put(key(i), Bytes.of(new byte[1000 + i]));
            }
            DeleteResult deleted = client.kv()
                    .delete(Bytes.of("key"), DeleteOptions.DEFAULT.withPrefix().withPrevious())
                    .join();
            assertEquals(500, deleted.previous().size());
            for (int i = 0; i < 500; i++) {
                assertEquals(key(i), deleted.previous().get(i).key());
                assertEquals(1000 + i, deleted.previous().get(i).value().length());
            }
        }
    }

    @Test
    void shouldSendNestedTransactions() {
        try (SteleClient client = SteleClient.connect(server.context())) {
            Bytes a = Bytes.of("a");
            TxnResult result = client.kv()
                    .txn()
                    .when(Compare.version(a, CompareResult.EQUAL, 0))
                    .then(
                            Op.put(a, Bytes.of("1")),
                            Op.txn(
                                    List.of(Compare.value(a, CompareResult.EQUAL, Bytes.of("1"))),
                                    List.of(Op.get(a), Op.delete(a)),
                                    List.of(Op.get(a))),
                            Op.get(a))
                    .otherwise(Op.txn(List.of(), List.of(Op.get(a)), List.of()))
                    .commit()
                    .join();
            assertTrue(result.succeeded());
            assertEquals(3, result.results().size());
            TxnResult inner = assertInstanceOf(TxnResult.class, result.results().get(1));
            assertEquals(
                    1, assertInstanceOf(GetResult.class, inner.results().get(0)).count());
            assertEquals(
                    1,
                    assertInstanceOf(DeleteResult.class, inner.results().get(1)).deleted());
            assertEquals(
                    0,
                    assertInstanceOf(GetResult.class, result.results().get(2)).count());
        }
    }

    @Test
    void shouldReportAWriteAsAppliedWhenItsReplyIsTooLong() {
        try (SteleClient client = SteleClient.connect(server.context())) {
            client.kv().put("a", "0").join(); // opens the deduplication session
            server.overflows.set(1);
            SteleException e = failure(client.kv().put("a", "1"));
            assertEquals(ErrorCode.RESOURCE_EXHAUSTED, e.code());
            assertEquals(Outcome.APPLIED, e.outcome());
            assertEquals("1", server.store().get(Bytes.of("a")).utf8());
        }
    }

    @Test
    void shouldReturnTheStatus() {
        try (SteleClient client = SteleClient.connect(server.context())) {
            StatusResult status = client.maintenance().status().join();
            assertEquals(5, status.leaderId());
            assertEquals("0.0.1", status.version());
            assertEquals(List.of("etcdserver: no leader", "NOSPACE"), status.errors());
        }
    }

    @Test
    @Tag("slow")
    void shouldPipelineFromManyThreads() throws Exception {
        try (SteleClient client =
                SteleClient.connect(server.context().connectionCount(2).inFlightMax(64))) {
            Thread[] threads = new Thread[4];
            CompletableFuture<?>[] futures = new CompletableFuture<?>[threads.length * 2000];
            for (int t = 0; t < threads.length; t++) {
                int first = t * 2000;
                threads[t] = new Thread(() -> {
                    Random random = new Random(first);
                    for (int i = first; i < first + 2000; i++) {
                        byte[] value = new byte[random.nextInt(100) == 0 ? 200_000 : random.nextInt(500)];
                        Arrays.fill(value, (byte) i);
                        futures[i] = client.kv().put(key(i), Bytes.of(value));
                    }
                });
                threads[t].start();
            }
            for (Thread thread : threads) {
                thread.join();
            }
            CompletableFuture.allOf(futures).join();
            assertEquals(futures.length, server.store().size());
            server.store().forEach((key, value) -> {
                byte expected = (byte) Integer.parseInt(key.utf8().substring(4));
                for (byte b : value.array()) {
                    assertEquals(expected, b);
                }
            });
        }
    }

    @Test
    void shouldQueueRequestsFromNetworkThreads() {
        try (SteleClient client = SteleClient.connect(server.context().inFlightMax(4))) {
            Bytes value = Bytes.of(new byte[10_000]);
            CompletableFuture<?>[] chains = new CompletableFuture<?>[40];
            for (int chain = 0; chain < chains.length; chain++) {
                CompletableFuture<?> last = client.kv().put(key(chain), value);
                for (int i = 0; i < 5; i++) {
                    int next = chain;
                    last = last.thenCompose(done -> client.kv().put(key(next), value));
                }
                chains[chain] = last;
            }
            CompletableFuture.allOf(chains).join();
            assertEquals(240, server.puts.get());
        }
    }

    @Test
    @Tag("slow")
    void shouldBlockCallersWhileDisconnected() {
        try (SteleClient client =
                SteleClient.connect(server.context().inFlightMax(4).requestTimeout(Duration.ofMillis(100)))) {
            server.close();
            AtomicInteger unfinished = new AtomicInteger();
            int most = 0;
            for (int i = 0; i < 40; i++) {
                unfinished.incrementAndGet();
                var unused = client.kv().put("a", "1").whenComplete((result, e) -> unfinished.decrementAndGet());
                most = Math.max(most, unfinished.get());
            }
            assertTrue(most <= 12, "unfinished at once: " + most); // 4 are queued, and as many may be in flight
        }
    }

    @Test
    void shouldFailFastAtTheInFlightLimit() {
        try (SteleClient client =
                SteleClient.connect(server.context().inFlightMax(2).failFast(true))) {
            server.isMute = true;
            List<CompletableFuture<PutResult>> puts = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                puts.add(client.kv().put(key(i), Bytes.EMPTY));
            }
            SteleException refusal = failure(puts.get(2));
            assertEquals(ErrorCode.RESOURCE_EXHAUSTED, refusal.code());
            assertFalse(refusal.isOutcomeUnknown());
            assertFalse(puts.get(0).isDone());
        }
    }

    @Test
    void shouldSendARawRequestFromOffHeapMemory() {
        try (SteleClient client = SteleClient.connect(server.context())) {
            OperationWriter writer = client.core.requests.take().body.writer();
            writer.op(Op.put(key(1), key(2)), 1);
            byte[] request = Arrays.copyOf(writer.buffer().byteArray(), writer.length());
            UnsafeBuffer direct = new UnsafeBuffer(ByteBuffer.allocateDirect(request.length + 3));
            direct.putBytes(3, request);
            client.raw().send(direct, 3, request.length, ClientCore.IGNORE_REPLY, 0);
            assertEquals(key(2), client.blocking().get(key(1)).first().value());
        }
    }

    @Test
    void shouldSendRawRequests() throws Exception {
        try (SteleClient client = SteleClient.connect(server.context())) {
            UnsafeBuffer text = new UnsafeBuffer("key-value".getBytes(UTF_8));
            List<Long> tokens = new ArrayList<>();
            CountDownLatch latch = new CountDownLatch(100);
            ReplyHandler handler = new ReplyHandler() {
                @Override
                public void onReply(long token, DirectBuffer buffer, int offset, int length) {
                    assertEquals(PutReplyDecoder.TEMPLATE_ID, RequestFrame.templateId(buffer, offset));
                    tokens.add(token);
                    latch.countDown();
                }

                @Override
                public void onFailure(long token, ErrorCode code, Outcome outcome, String message) {
                    tokens.add(-1L);
                }
            };
            for (int i = 0; i < 100; i++) {
                assertEquals(SendResult.QUEUED, client.raw().put(text, 0, 3, text, 4, 5, handler, i));
            }
            latch.await();
            for (int i = 0; i < 100; i++) {
                assertEquals(i, tokens.get(i));
            }
            assertEquals("value", server.store().get(Bytes.of("key")).utf8());
        }
    }

    @Test
    void shouldReportARefusedConnectionInOneLine() throws Exception {
        int port;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        String endpoint = "127.0.0.1:" + port;
        SteleException e = assertThrows(SteleException.class, () -> SteleClient.connect(endpoint));
        assertEquals(ErrorCode.UNAVAILABLE, e.code());
        assertEquals("cannot connect to " + endpoint + ": connection refused", e.getMessage());
    }

    @Test
    void shouldReportAServerThatIsNotStele() throws Exception {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread web = new Thread(() -> {
                try (var connection = socket.accept()) {
                    connection.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
                    connection.getInputStream().readAllBytes();
                } catch (java.io.IOException ignored) {
                    // the client disconnected
                }
            });
            web.start();
            SteleException e =
                    assertThrows(SteleException.class, () -> SteleClient.connect("127.0.0.1:" + socket.getLocalPort()));
            assertTrue(e.getMessage().contains("not a Stele server"), e.getMessage());
            web.join();
        }
    }

    @Test
    void shouldUseTheEndpointThatAnswers() throws Exception {
        int deadPort;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            deadPort = socket.getLocalPort();
        }
        try (SteleClient client = SteleClient.connect("http://127.0.0.1:" + deadPort + "," + server.endpoint())) {
            assertEquals(2, client.kv().put("a", "1").join().header().revision());
        }
    }

    @Test
    void shouldReconnectAndRetryReadsButNeverASentWrite() {
        TreeMap<Bytes, Bytes> store = new TreeMap<>();
        FakeServer server = new FakeServer(0, store);
        int port = server.port();
        try (SteleClient client = SteleClient.connect(server.context().exactlyOnce(false))) {
            client.kv().put("a", "1").join();
            server.hangUps.set(1);
            SteleException e = failure(client.kv().put("a", "2"));
            assertTrue(e.isOutcomeUnknown());
            assertEquals(ErrorCode.UNAVAILABLE, e.code());
            assertEquals(2, server.puts.get());
            // The client has reconnected, and sent nothing twice.
            assertEquals("2", client.kv().get("a").join().first().value().utf8());
            stop(server, client);
            // The write is not sent while the server is down. It waits, and is applied once.
            CompletableFuture<PutResult> waiting = client.kv().put("a", "3");
            CompletableFuture<GetResult> reading = client.kv().get("a");
            server = new FakeServer(port, store);
            waiting.join();
            reading.join();
            assertEquals(1, server.puts.get());
            assertEquals("3", client.kv().get("a").join().first().value().utf8());
        } finally {
            server.close();
        }
    }

    /** Until the client has seen its connection close, it would still send on that. */
    private static void stop(FakeServer server, SteleClient client) {
        server.close();
        while (client.core.dispatcher.isConnected()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    @Test
    void shouldNotSendACancelledWrite() {
        TreeMap<Bytes, Bytes> store = new TreeMap<>();
        FakeServer server = new FakeServer(0, store);
        int port = server.port();
        try (SteleClient client = SteleClient.connect(server.context())) {
            client.kv().put("a", "1").join();
            stop(server, client);
            for (ClientView writer : List.of(client, client.namespace(Bytes.of("in/")))) {
                assertTrue(writer.kv().put("a", "old").cancel(true));
            }
            server = new FakeServer(port, store);
            assertEquals("1", client.kv().get("a").join().first().value().utf8());
            client.kv().put("b", "behind it").join();
            assertEquals(1, server.puts.get());
        } finally {
            server.close();
        }
    }

    @Test
    void shouldRetryAWriteThatTheServerRefused() {
        try (SteleClient client = SteleClient.connect(server.context())) {
            server.refusals.set(3);
            client.kv().put("a", "1").join();
            assertEquals(1, server.puts.get());
        }
    }

    @Test
    @Tag("slow")
    void shouldFailAtTheRequestTimeout() {
        try (SteleClient client =
                SteleClient.connect(server.context().exactlyOnce(false).requestTimeout(Duration.ofSeconds(1)))) {
            server.isMute = true;
            SteleException put = failure(client.kv().put("a", "1"));
            assertEquals(ErrorCode.DEADLINE_EXCEEDED, put.code());
            assertTrue(put.isOutcomeUnknown());
            SteleException get = failure(client.kv().get("a"));
            assertEquals(ErrorCode.DEADLINE_EXCEEDED, get.code());
            assertFalse(get.isOutcomeUnknown());
            server.isMute = false;
            server.refuseAll(ErrorCode.UNAVAILABLE);
            assertEquals(
                    ApiError.NO_LEADER.text(),
                    failure(client.kv().put("a", "1")).getMessage());
        }
    }

    @Test
    void shouldRefuseRequestsBeyondTheServersLimit() {
        try (SteleClient client = SteleClient.connect(server.context())) {
            SteleException e = failure(client.kv().put(Bytes.of("a"), Bytes.of(new byte[3 << 20])));
            assertEquals(ErrorCode.INVALID_ARGUMENT, e.code());
            assertEquals("etcdserver: request is too large", e.getMessage());
            client.kv().put(Bytes.of("a"), Bytes.of(new byte[3 << 19])).join();
            assertEquals(3 << 19, client.kv().get("a").join().first().value().length());
        }
    }

    @Test
    @Tag("slow")
    void shouldTimeOutRequestsBehindAFullSocket() throws Exception {
        try (SteleClient client = SteleClient.connect(server.context().requestTimeout(Duration.ofSeconds(1)))) {
            server.isFrozen = true;
            Bytes value = Bytes.of(new byte[1 << 20]);
            List<CompletableFuture<?>> puts = new ArrayList<>();
            for (int i = 0; i < 64; i++) {
                puts.add(client.kv().put(key(i), value));
            }
            for (CompletableFuture<?> put : puts) {
                ExecutionException e = assertThrows(ExecutionException.class, () -> put.get(10, TimeUnit.SECONDS));
                assertInstanceOf(SteleException.class, e.getCause());
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldOpenASessionWhenThereIsCapacityAgain() {
        try (SteleClient client = SteleClient.connect(server.context()
                .exactlyOnce(true)
                .failFast(true)
                .inFlightMax(1)
                .requestTimeout(Duration.ofSeconds(1)))) {
            server.swallows.set(1);
            CompletableFuture<GetResult> blocking = client.kv().get("a");
            CompletableFuture<Boolean> first = client.kv().put("a", "1").handle((result, e) -> result != null);
            assertEquals(ErrorCode.DEADLINE_EXCEEDED, failure(blocking).code());
            first.join(); // it may have completed just in time
            client.kv().put("a", "2").join();
            assertEquals("2", server.store().get(Bytes.of("a")).utf8());
        }
    }

    /** An error that depends on one member's role or settings says nothing about an attempt on another member. */
    @ParameterizedTest
    @EnumSource(
            value = ApiError.class,
            names = {"NOT_FOR_LEARNER", "TOO_MANY_OPERATIONS", "REQUEST_TOO_LARGE"})
    void shouldKeepAnEarlierAttemptUnknownAfterAMemberSpecificError(ApiError refusal) {
        try (SteleClient client = SteleClient.connect(server.context().exactlyOnce(true))) {
            client.kv().put("a", "1").join();
            server.isDemoted = true;
            server.refusalOnReturn = refusal;
            server.hangUps.set(1);
            SteleException e = failure(client.kv().put("a", "2"));
            assertEquals(refusal.text(), e.getMessage());
            assertEquals(Outcome.UNKNOWN, e.outcome());
            assertEquals("2", server.store().get(Bytes.of("a")).utf8());
        }
    }

    /** TCP would retransmit for 15 minutes, and every request on the connection would time out. */
    @Test
    @Tag("slow")
    void shouldLeaveAConnectionOnWhichARequestWasLost() {
        try (SteleClient client = SteleClient.connect(server.context().requestTimeout(Duration.ofSeconds(2)))) {
            client.kv().get("a").join(); // now the server has registered the connection too
            server.loseConnections();
            assertEquals(
                    ErrorCode.DEADLINE_EXCEEDED, failure(client.kv().get("a")).code());
            assertEquals(0, client.kv().get("a").join().count());
        }
    }

    @Test
    void shouldFailARawRequestWithAWrongLengthAlone() throws Exception {
        try (SteleClient client = SteleClient.connect(server.context())) {
            UnsafeBuffer five = new UnsafeBuffer(new byte[5]);
            ReplyHandler ignoring = ClientCore.IGNORE_REPLY;
            assertThrows(IndexOutOfBoundsException.class, () -> client.raw().put(five, 0, 10, five, 0, 5, ignoring, 0));
            client.kv().put("a", "1").get(30, TimeUnit.SECONDS);
        }
    }
}
