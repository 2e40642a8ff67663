package io.stele.gateway.grpc;

import static io.stele.gateway.grpc.EmbeddedClient.framed;
import static io.stele.gateway.grpc.EmbeddedClient.headers;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.etcdserverpb.DeleteRangeResponse;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.PutResponse;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.TxnResponse;
import io.stele.protocol.ApiError;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The timeouts are hours, so that the time which a test takes decides nothing. */
class EarlyRefusalsTest {
    private static final String OK = "0 ";
    private static final String REFUSED = "8 " + ApiError.OVERLOADED.text();
    private static final byte[] PUT = framed(PutRequest.getDefaultInstance());

    @AutoClose
    private final EmbeddedClient client = new EmbeddedClient(methods(), Http2CodecUtil.DEFAULT_WINDOW_SIZE);

    @Test
    void shouldRefuseAPutOrADeleteBeforeItsBody() {
        restrict(10, 0);
        for (String method : List.of("Put", "DeleteRange")) {
            assertEquals(REFUSED, client.response(client.open(call(method))).status());
            assertTrue(client.overload.pollRefused());
        }
        client.overload.open();
        assertEquals(OK, client.call(call("Put"), PUT).status());
    }

    /** Refusals, responses and other errors share the client's HPACK table, whichever path writes them. */
    @Test
    void shouldEndEachCallOfAMixAndResetOnlyThoseThatStillSend() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().getRequestPutBuilder().setValue(ByteString.copyFrom(new byte[100]));
        byte[] body = framed(txn.build());
        Random random = new Random(2);
        for (int round = 0; round < 300; round++) {
            boolean isRefused = random.nextBoolean();
            boolean isWhole = !isRefused || random.nextBoolean();
            restrict(isRefused ? 10 : 0, 0);
            int stream = client.open(call("Txn"));
            client.send(stream, isWhole ? body : Arrays.copyOf(body, 50), isWhole);

            EmbeddedClient.Response response = client.response(stream);
            assertEquals(isRefused ? REFUSED : OK, response.status(), "round " + round);
            assertEquals("200", response.headers.status().toString());
            assertEquals(
                    "application/grpc", response.headers.get("content-type").toString());
            assertTrue(response.hasEnded);
            assertEquals(isWhole ? -1 : Http2Error.NO_ERROR.code(), response.resetCode, "round " + round);
            assertEquals(0, client.heap.bytes());
            if (random.nextBoolean()) {
                assertEquals(
                        "12 unknown method No" + round + " for service etcdserverpb.KV",
                        client.call(call("No" + round), body).status());
            }
        }
        assertEquals(List.of(), client.goAways);
    }

    @Test
    void shouldWriteARefusalInOneBuffer() {
        restrict(10, 0);
        long before = client.bufferCount;
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().getRequestPutBuilder();

        assertEquals(REFUSED, client.call(call("Txn"), framed(txn.build())).status());

        assertEquals(1, client.bufferCount - before);
    }

    @Test
    void shouldStopReadingForAMomentAfterRefusalsInQuickSuccession() {
        restrict(10, 0);
        client.server.advanceTimeBy(1, SECONDS);
        client.open(call("Put"));
        assertTrue(client.server.config().isAutoRead());

        client.server.advanceTimeBy(1, MILLISECONDS);
        assertEquals(REFUSED, client.response(client.open(call("Put"))).status());
        assertFalse(client.server.config().isAutoRead());

        client.server.advanceTimeBy(ReadPause.PAUSE_NS_MAX, NANOSECONDS);
        client.exchange();
        assertTrue(client.server.config().isAutoRead());
    }

    @Test
    void shouldKeepReadingWhileAResponseWaitsForTheClientsWindow() {
        restrict(10, 0);
        for (int i = 0; i < 2; i++) {
            client.server.advanceTimeBy(1, MILLISECONDS);
            client.open(call("Put"));
        }
        assertFalse(client.server.config().isAutoRead());

        RangeRequest longRange = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[Http2CodecUtil.DEFAULT_WINDOW_SIZE]))
                .build();
        assertFalse(client.call(call("Range"), framed(longRange)).hasEnded);
        assertTrue(client.server.config().isAutoRead());

        for (int i = 0; i < 5; i++) {
            client.server.advanceTimeBy(1, MILLISECONDS);
            assertEquals(REFUSED, client.response(client.open(call("Put"))).status());
            assertTrue(client.server.config().isAutoRead());
        }
    }

    @Test
    void shouldNotEndThePauseForAbandonedCallsWithThatForRefusals() {
        for (int i = 0; i < 2000; i++) {
            client.reset(client.open(call("Range")));
        }
        restrict(10, 0);
        for (int i = 0; i < 3; i++) {
            client.open(call("Put"));
            client.server.advanceTimeBy(1, MILLISECONDS);
        }

        client.server.advanceTimeBy(500, MILLISECONDS);
        client.exchange();
        assertFalse(client.server.config().isAutoRead());

        client.server.advanceTimeBy(500, MILLISECONDS);
        client.exchange();
        assertTrue(client.server.config().isAutoRead());
    }

    @Test
    void shouldRefuseAWriteWhoseBodyIsArrivingWhenTheOverloadBegins() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().getRequestPutBuilder().setValue(ByteString.copyFrom(new byte[1000]));
        Map<String, byte[]> bodies = Map.of(
                "Txn", framed(txn.build()), "Put", framed(txn.getSuccess(0).getRequestPut()));
        bodies.forEach((method, body) -> {
            client.overload.open();
            int stream = client.open(call(method));
            client.send(stream, Arrays.copyOf(body, 100), false);
            restrict(10, 0);
            client.send(stream, Arrays.copyOfRange(body, 100, 200), false);
            assertEquals(REFUSED, client.response(stream).status());
        });
    }

    @Test
    void shouldLeaveReadsAndOtherCallersToTheNode() {
        restrict(100, 0);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().getRequestRangeBuilder();

        assertEquals(
                OK,
                client.call(call("Range"), framed(RangeRequest.getDefaultInstance()))
                        .status());
        assertEquals(OK, client.call(call("Txn"), framed(txn.build())).status());
        assertEquals(OK, client.call(headers("/etcdserverpb.KV/Put"), PUT).status());
        assertEquals(
                OK, client.call(call("Put").set("grpc-timeout", "11H"), PUT).status());
        assertFalse(client.overload.pollRefused());

        txn.addFailureBuilder().getRequestPutBuilder();
        assertEquals(REFUSED, client.call(call("Txn"), framed(txn.build())).status());
    }

    @Test
    void shouldCountAWriteUntilItsBodyArrivesOrItEnds() {
        restrict(5, 3);
        int sent = client.open(call("Put"));
        int cancelled = client.open(call("Put"));
        restrict(5, 3);
        assertEquals(REFUSED, client.call(call("Put"), PUT).status());

        client.send(sent, PUT, true);
        client.reset(cancelled);
        assertEquals(OK, client.response(sent).status());
        assertEquals(REFUSED, client.call(call("Put"), PUT).status(), "the node has not seen them yet");

        restrict(5, 3);
        assertEquals(REFUSED, client.call(call("Put"), PUT).status(), "they came after that cycle's poll");

        restrict(9, 3);
        assertEquals(OK, client.call(call("Put"), PUT).status());
    }

    @Test
    void shouldTakeNoBeginningOfAReadForAWrite() {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = random.nextInt(3); i > 0; i--) {
                txn.addCompareBuilder().setKey(key(random));
            }
            for (int i = random.nextInt(4); i > 0; i--) {
                RequestOp.Builder operation = random.nextBoolean() ? txn.addSuccessBuilder() : txn.addFailureBuilder();
                switch (random.nextInt(8)) {
                    case 0 -> operation.getRequestPutBuilder().setKey(key(random));
                    case 1 -> operation.getRequestDeleteRangeBuilder().setKey(key(random));
                    case 2 ->
                        operation.getRequestTxnBuilder().addSuccessBuilder().getRequestRangeBuilder();
                    case 3 -> operation.clear();
                    default -> operation.getRequestRangeBuilder().setKey(key(random));
                }
            }
            TxnRequest built = txn.build();
            boolean writes = Stream.concat(built.getSuccessList().stream(), built.getFailureList().stream())
                    .anyMatch(operation -> operation.hasRequestPut() || operation.hasRequestDeleteRange());
            byte[] bytes = framed(built);
            for (int length = 0; length <= bytes.length; length++) {
                ByteBuf first = Unpooled.wrappedBuffer(bytes, 0, length);
                boolean isTaken = EarlyRefusals.beginsWritingTxn(TxnRequest.class, first);
                assertEquals(length == bytes.length ? writes : writes && isTaken, isTaken, "round " + round);
                assertEquals(length, first.readableBytes());
            }
        }
    }

    private static ByteString key(Random random) {
        byte[] key = new byte[random.nextInt(200)];
        random.nextBytes(key);
        return ByteString.copyFrom(key);
    }

    private void restrict(int neededHours, int costHours) {
        client.overload.restrict(
                HOURS.toNanos(5), HOURS.toNanos(10), HOURS.toNanos(neededHours), HOURS.toNanos(costHours));
    }

    private static Http2Headers call(String method) {
        return headers("/etcdserverpb.KV/" + method).set("grpc-timeout", "10H");
    }

    private static RangeResponse withKeyOf(RangeRequest request) {
        RangeResponse.Builder response = RangeResponse.newBuilder();
        response.addKvsBuilder().setKey(request.getKey());
        return response.build();
    }

    private static MethodTable methods() {
        MethodTable table = new MethodTable(false, false);
        table.addAll(List.of(
                Method.of(KVGrpc.getPutMethod(), (request, answer) -> answer.reply(PutResponse.getDefaultInstance())),
                Method.of(
                        KVGrpc.getDeleteRangeMethod(),
                        (request, answer) -> answer.reply(DeleteRangeResponse.getDefaultInstance())),
                Method.of(KVGrpc.getRangeMethod(), (request, answer) -> answer.reply(withKeyOf(request))),
                Method.of(KVGrpc.getTxnMethod(), (request, answer) -> answer.reply(TxnResponse.getDefaultInstance()))));
        return table;
    }
}
