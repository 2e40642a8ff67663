package io.stele.gateway.grpc;

import static io.stele.gateway.grpc.EmbeddedClient.MESSAGE_LENGTH_MAX;
import static io.stele.gateway.grpc.EmbeddedClient.framed;
import static io.stele.gateway.grpc.EmbeddedClient.headers;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Headers;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.call.Requests;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.grpc.EmbeddedClient.Response;
import io.stele.gateway.wire.WireMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The gRPC protocol, frame by frame. The test decides when a call is answered. */
class GrpcServerTest {
    private static final String REFUSED = "8 etcdserver: too many requests";
    private static final String UNARY = "/test.Echo/Unary";
    private static final String STREAM = "/test.Echo/Stream";
    private static final String BORROWING = "/test.Echo/Borrowing";
    private static final int WINDOW = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private static final PutRequest FAULTY =
            PutRequest.newBuilder().setLease(13).build();

    private final List<PutRequest> requests = new ArrayList<>();
    private final List<ResponseSink<PutRequest>> answers = new ArrayList<>();
    private final MethodTable methods = methods();

    @AutoClose
    private final EmbeddedClient client = new EmbeddedClient(methods, WINDOW);

    private boolean takesMore = true;
    private int cancelCount;
    private boolean isValueInPlace;

    @Test
    void shouldReassembleMessagesWhereverFramesCutThem() {
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            requests.clear();
            List<PutRequest> sent = new ArrayList<>();
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (int i = 0; i < 10; i++) {
                sent.add(message(random.nextInt(1 << random.nextInt(round < 10 ? 6 : 16))));
                all.writeBytes(framed(sent.get(i)));
            }
            byte[] bytes = all.toByteArray();
            int stream = client.open(headers(STREAM));
            for (int from = 0, to; from < bytes.length; from = to) {
                to = Math.min(bytes.length, from + 1 + random.nextInt(round < 10 ? 7 : 9_000));
                client.send(stream, Arrays.copyOfRange(bytes, from, to), to == bytes.length);
            }
            assertEquals(sent, requests);
            assertEquals("0 ", client.response(stream).status());
        }
    }

    /** A message in two frames is joined in a direct buffer, which tells a value in place from a copy on the heap. */
    @Test
    void shouldParseInPlaceOnlyForAMethodThatBorrowsItsRequest() {
        byte[] bytes = framed(message(10_000));
        for (String path : List.of(UNARY, BORROWING)) {
            int stream = client.open(headers(path));
            client.send(stream, Arrays.copyOf(bytes, 100), false);
            client.send(stream, Arrays.copyOfRange(bytes, 100, bytes.length), true);
            assertArrayEquals(
                    path.equals(UNARY) ? new byte[0] : bytes,
                    client.response(stream).data.toByteArray());
        }
        assertTrue(isValueInPlace);
        assertFalse(requests.get(0).getValue().asReadOnlyByteBuffer().isDirect());
    }

    /** Short responses bypass Netty's flow controller, and the others and the errors go through it. */
    @Test
    void shouldKeepWithinTheConnectionWindowAndDeliverEveryResponse() {
        Random random = new Random(2);
        List<Response> responses = new ArrayList<>();
        for (int i = 0; i < 120; i++) {
            responses.add(client.call(headers(UNARY), framed(message(random.nextInt(i % 9 == 8 ? 30_000 : 2_000)))));
        }
        for (int i = 0; i < responses.size(); i++) {
            if (i % 7 == 3) {
                answers.get(i).fail(Status.NOT_FOUND.withDescription("error " + i));
            } else {
                answers.get(i).reply(requests.get(i));
            }
        }
        client.exchange();
        long granted = WINDOW;
        assertEquals(granted, client.dataLength);
        while (client.dataLength == granted) {
            client.returnWindow(0, 10_000);
            granted += 10_000;
        }
        assertTrue(client.dataLength < granted);
        for (int i = 0; i < responses.size(); i++) {
            assertTrue(responses.get(i).hasEnded);
            assertEquals(i % 7 == 3 ? "5 error " + i : "0 ", responses.get(i).status());
            assertArrayEquals(
                    i % 7 == 3 ? new byte[0] : framed(requests.get(i)),
                    responses.get(i).data.toByteArray());
        }
        assertEquals(0, cancelCount);
    }

    /** A part bypasses Netty's flow controller if both windows have room for it. */
    @Test
    void shouldSendPartsInOrderAndUseExactlyBothWindows() {
        Random random = new Random(3);
        byte[] bytes = new byte[4_000_000];
        random.nextBytes(bytes);
        Response response = client.call(headers(UNARY), framed(message(1)));
        assertTrue(answers.get(0).begin(bytes.length));
        long[] granted = {WINDOW, WINDOW};
        for (int sent = 0; client.dataLength < MessageDecoder.PREFIX_LENGTH + bytes.length; ) {
            int length = 1 + random.nextInt(1 << random.nextInt(18));
            int stream = random.nextInt(2);
            if (random.nextInt(3) == 0) {
                length = Math.min(length, bytes.length - sent);
                answers.get(0).sendPart(WireMessage.copyOf(new UnsafeBuffer(bytes), sent, length));
                sent += length;
            } else if (granted[stream] < sent + WINDOW) {
                granted[stream] += length;
                client.returnWindow(stream, length);
                assertEquals(
                        Math.min(MessageDecoder.PREFIX_LENGTH + sent, Math.min(granted[0], granted[1])),
                        client.dataLength);
            } else {
                client.exchange();
            }
        }
        answers.get(0).end();
        client.exchange();
        assertArrayEquals(framed(0, bytes), response.data.toByteArray());
        assertEquals("0 ", response.status());
    }

    @Test
    void shouldKeepAResetStreamsReservationUntilTheSocketHasTakenItsParts() {
        client.call(headers(UNARY), framed(message(1)));
        client.server.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
                // a full socket
            }
        });
        ResponseSink<PutRequest> answer = answers.get(0);
        int whenFree = answer.reservation().fairLength();
        answer.reservation().resize(50_000);
        assertTrue(answer.begin(100_000));
        answer.sendPart(WireMessage.copyOf(new UnsafeBuffer(new byte[50_000]), 0, 50_000));
        client.reset(1);
        assertTrue(answer.reservation().fairLength() < whenFree);

        client.server.pipeline().removeFirst();
        client.server.flush();
        assertEquals(whenFree, answer.reservation().fairLength());
    }

    @Test
    void shouldKeepWithinTheStreamWindow() {
        try (EmbeddedClient narrow = new EmbeddedClient(methods, 10)) {
            Response response = narrow.call(headers(UNARY), framed(message(100)));
            answers.get(0).reply(message(100));
            narrow.exchange();
            assertEquals(10, response.data.size());
            assertFalse(response.hasEnded);
            narrow.returnWindow(1, 1_000);
            assertArrayEquals(framed(message(100)), response.data.toByteArray());
            assertEquals("0 ", response.status());
        }
    }

    @Test
    void shouldWithholdTheWindowOfAPausedStreamAndResumeInOrder() {
        takesMore = false;
        int stream = client.open(headers(STREAM));
        List<PutRequest> sent = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            sent.add(message(10_000 + i));
            client.send(stream, framed(sent.get(i)), false);
        }
        assertEquals(sent.subList(0, 1), requests);
        assertEquals(0, client.response(stream).returnedWindow);
        assertTrue(client.response(0).returnedWindow > GrpcServer.FLOW_CONTROL_WINDOW, "other streams go on");
        takesMore = true;
        answers.get(0).send(message(1));
        client.exchange();
        assertEquals(sent, requests);
        assertTrue(client.response(stream).returnedWindow > 600_000);
    }

    @Test
    void shouldReportReadinessWhenTheClientHasTakenAStreamsMessages() {
        int stream = client.open(headers(STREAM));
        ResponseSink<PutRequest> answer = answers.get(0);
        List<Boolean> ready = new ArrayList<>();
        answer.onReady(() -> ready.add(answer.isReady()));
        answer.send(message(2 * WINDOW));
        client.exchange();
        assertFalse(answer.isReady());
        client.returnWindow(0, 2 * WINDOW);
        client.returnWindow(stream, 2 * WINDOW);
        assertEquals(List.of(true), ready);
    }

    @Test
    void shouldRefuseOnlyThePausedStreamsThatExceedTheBudget() {
        takesMore = false;
        int stream = 0;
        for (int streams = 0; streams < 4; streams++) {
            stream = client.open(headers(STREAM));
            for (int i = 0; i < 60 && !answers.get(streams).isOver(); i++) {
                client.send(stream, framed(message(10_000)), false);
            }
        }
        assertEquals("14 etcdserver: too many requests", client.response(stream).status());
        assertFalse(answers.get(0).isOver());
        assertTrue(client.server.isOpen());
    }

    @Test
    void shouldChargeCallsOnlyWhileTheyAreOpenAndRefuseOneTooMany() {
        Http2Headers headers = headers(UNARY).set("token", "x".repeat(10_000));
        int tooMany = EmbeddedClient.HEAP_BUDGET / 10_000;
        for (int i = 0; i < tooMany; i++) {
            client.call(headers, framed(message(1)));
            answers.get(i).reply(message(1));
        }
        client.exchange();
        assertEquals(0, client.heap.bytes());
        int last = 0;
        for (int i = 0; i < tooMany; i++) {
            last = client.open(headers);
        }
        assertEquals(REFUSED, client.response(last).status());
        assertTrue(answers.stream().skip(tooMany).noneMatch(ResponseSink::isOver));
        assertTrue(client.server.isOpen());
    }

    @Test
    void shouldRefuseSomeOfTooManyInterleavedRequestsAndServeTheRest() {
        byte[] frame = framed(message(90_000));
        List<Integer> streams = new ArrayList<>();
        List<Integer> refused = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            streams.add(client.open(headers(UNARY)));
        }
        for (int from = 0; from < frame.length; from += 10_000) {
            int to = Math.min(frame.length, from + 10_000);
            for (int i = 0; i < streams.size(); i++) {
                if (refused.contains(streams.get(i))) {
                    continue;
                }
                client.send(streams.get(i), Arrays.copyOfRange(frame, from, to), to == frame.length);
                if (client.response(streams.get(i)).hasEnded) {
                    assertEquals(REFUSED, client.response(streams.get(i)).status());
                    refused.add(streams.get(i));
                }
            }
        }
        assertTrue(client.server.isOpen());
        assertEquals(List.of(), client.goAways);
        assertTrue(!requests.isEmpty() && !refused.isEmpty(), requests.size() + " requests");
        assertEquals(streams.size(), requests.size() + refused.size());
    }

    @Test
    void shouldAcceptGzipUpToTheLimit() throws IOException {
        Http2Headers headers = headers(UNARY).set("grpc-encoding", "gzip");
        client.call(headers, framed(1, gzip(message(50_000).toByteArray())));
        assertEquals(List.of(message(50_000)), requests);
        assertEquals(
                "8 grpc: received message after decompression larger than max 100000",
                client.call(headers, framed(1, gzip(new byte[50 * MESSAGE_LENGTH_MAX])))
                        .status());
        assertEquals(
                "13 grpc: failed to decompress the received message: Not in GZIP format",
                client.call(headers, framed(1, new byte[20])).status());
    }

    @Test
    void shouldNameWhatIsWrongWithAMessage() {
        assertFails("8 grpc: received message larger than max (4294967295 vs. 100000)", 0, -1, -1, -1, -1);
        assertFails("13 grpc: compressed flag set with identity or empty encoding", 1, 0, 0, 0, 0);
        assertFails("13 grpc: received unexpected payload format 2", 2, 0, 0, 0, 0);
        assertFails("13 grpc: the stream ended within a message", 0, 0, 0, 0, 2, 8);
        assertFails("13 grpc: the stream ended within a message", 0, 0);
        assertFails("13 no request");
        assertEquals(List.of(), requests);
        assertFails("13 more than one request", 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
        assertEquals(1, cancelCount, "the first request is canceled");
    }

    @Test
    void shouldNameWhatIsWrongWithHeaders() {
        assertRefused(
                "415 13 invalid gRPC request content-type \"application/grpcx\"", "content-type", "application/grpcx");
        assertRefused("405 13 gRPC needs the method POST, not PUT", ":method", "PUT");
        for (String timeout : List.of("S", "1", "1x", "-1S", "123456789S")) {
            assertRefused("400 13 malformed grpc-timeout", "grpc-timeout", timeout);
        }
        assertRefused("200 12 grpc: Decompressor is not installed for grpc-encoding \"br\"", "grpc-encoding", "br");
        assertRefused("200 12 malformed method name: \"test.Echo/Unary\"", ":path", "test.Echo/Unary");
        assertRefused("200 12 malformed method name: \"/Unary\"", ":path", "/Unary");
        assertRefused("200 12 unknown service /test.Echo", ":path", "/" + UNARY);
        assertRefused("200 12 unknown method Other for service test.Echo", ":path", "/test.Echo/Other");
        assertEquals(List.of(), requests);
        client.call(headers(UNARY).set("content-type", "application/grpc+proto"), framed(message(1)));
        assertEquals(1, requests.size());
    }

    @Test
    void shouldEncodeAndShortenErrorTexts() {
        Response odd = client.call(headers(UNARY), framed(message(1)));
        Response lengthy = client.call(headers(UNARY), framed(message(1)));
        answers.get(0).fail(Status.ABORTED.withDescription(" 100% é\r\n "));
        answers.get(1).fail(Status.ABORTED.withDescription("é".repeat(50_000)));
        client.exchange();
        assertEquals("10 %20100%25 %C3%A9%0D%0A%20", odd.status());
        assertEquals("10 " + "%C3%A9".repeat(683) + "...", lengthy.status());
    }

    @Test
    void shouldFailOnlyTheCallWhoseHandlerThrows() {
        try (LoggedFaults faults = new LoggedFaults()) {
            assertEquals(
                    "13 stele: internal error while handling the request; see the server log",
                    client.call(headers(UNARY), framed(FAULTY)).status());
            assertEquals(
                    List.of("gRPC: failed to handle test.Echo/Unary: java.lang.IllegalStateException: a planted fault"),
                    faults.lines());
        }
        assertTrue(client.server.isOpen());
    }

    @Test
    void shouldCancelACallOnResetDeadlineAndDisconnect() {
        client.reset(client.open(headers(STREAM)));
        assertEquals(1, cancelCount);
        Response late = client.call(headers(UNARY).set("grpc-timeout", "1n"), framed(message(1)));
        Response patient = client.call(headers(UNARY).set("grpc-timeout", "99999999H"), framed(message(1)));
        client.server.advanceTimeBy(1, TimeUnit.SECONDS);
        client.exchange();
        assertEquals("4 context deadline exceeded", late.status());
        assertFalse(patient.hasEnded);
        assertEquals(2, cancelCount);
        client.close();
        assertEquals(3, cancelCount);
        assertTrue(answers.stream().allMatch(ResponseSink::isOver));
    }

    @Test
    void shouldResetAStreamOnlyIfItsCallEndsBeforeItsRequest() {
        int early = client.open(headers("/test.Echo/None"));
        client.exchange();
        assertTrue(client.response(early).hasEnded);
        assertEquals(0, client.response(early).resetCode);
        Response whole = client.call(headers(UNARY), framed(message(1)));
        answers.get(0).fail(Status.NOT_FOUND);
        client.exchange();
        assertEquals(-1, whole.resetCode);
    }

    @Test
    void shouldRefuseOneMalformedStreamAndKeepTheOthers() {
        int open = client.open(headers(STREAM));
        Http2Headers malformed =
                new DefaultHttp2Headers(false).add(headers(UNARY)).add("connection", "close");
        assertEquals(1, client.call(malformed, framed(message(1))).resetCode);
        client.send(open, framed(message(2)), false);
        assertEquals(List.of(message(2)), requests);
        assertEquals(List.of(), client.goAways);
    }

    /** CVE-2023-44487. */
    @Test
    void shouldSlowDownAClientThatAbandonsCallsAndKeepItsConnection() {
        client.server.freezeTime();
        for (int i = 0; i < 2000; i++) {
            client.reset(client.open(headers(STREAM)));
        }
        assertFalse(client.server.config().isAutoRead());
        client.server.advanceTimeBy(1, TimeUnit.SECONDS);
        client.exchange();
        assertTrue(client.server.config().isAutoRead() && client.server.isActive());
    }

    @Test
    void shouldNotStartACallWhoseDeadlineHasPassed() {
        Response late = client.call(headers(UNARY).set("grpc-timeout", "0n"), framed(message(1)));
        assertEquals("4 context deadline exceeded", late.status());
        assertTrue(answers.isEmpty());
    }

    @Test
    void shouldDisconnectAClientThatPingsWithoutCalls() {
        for (int i = 0; i < 10; i++) {
            client.call(headers(UNARY), framed(message(1)));
            answers.get(i).reply(message(1));
            client.ping(false, i);
        }
        client.ping(false, 0);
        client.ping(false, 0);
        assertTrue(client.server.isOpen());
        client.ping(false, 0);
        assertEquals(List.of("19 11 too_many_pings"), client.goAways);
        assertFalse(client.server.isOpen());
    }

    @Test
    void shouldServeCallsThatCrossAShutdown() {
        var closed = client.server.pipeline().close();
        Response crossing = client.call(headers(UNARY), framed(message(1)));
        client.ping(true, client.pings.get(0));
        assertEquals(List.of(Integer.MAX_VALUE + " 0 ", "1 0 "), client.goAways);
        assertFalse(closed.isDone());
        answers.get(0).reply(message(1));
        client.exchange();
        assertEquals("0 ", crossing.status());
        assertTrue(closed.isSuccess());
    }

    private void assertFails(String status, int... data) {
        byte[] bytes = new byte[data.length];
        for (int i = 0; i < data.length; i++) {
            bytes[i] = (byte) data[i];
        }
        assertEquals(status, client.call(headers(UNARY), bytes).status());
    }

    private void assertRefused(String expected, String header, String value) {
        Response response = client.call(headers(UNARY).set(header, value), framed(message(1)));
        assertEquals(expected, response.headers.status() + " " + response.status());
        assertTrue(response.hasEnded);
    }

    private MethodTable methods() {
        MethodTable table = new MethodTable(false, false);
        table.addAll(List.of(
                Method.of(descriptor(UNARY, MethodType.UNARY), (request, answer) -> {
                    if (request.equals(FAULTY)) {
                        throw new IllegalStateException("a planted fault");
                    }
                    requests.add(request);
                    note(answer);
                }),
                Method.borrowing(descriptor(BORROWING, MethodType.UNARY), (request, answer) -> {
                    isValueInPlace = request.getValue().asReadOnlyByteBuffer().isDirect();
                    answer.reply(request);
                }),
                Method.streaming(descriptor(STREAM, MethodType.BIDI_STREAMING), this::stream)));
        return table;
    }

    private Requests<PutRequest> stream(ResponseSink<PutRequest> answer) {
        note(answer);
        return new Requests<>() {
            @Override
            public void onRequest(PutRequest request) {
                requests.add(request);
            }

            @Override
            public void onEnd() {
                answer.end();
            }

            @Override
            public boolean takesMore(boolean isCallerReady) {
                return isCallerReady && takesMore;
            }
        };
    }

    private void note(ResponseSink<PutRequest> answer) {
        answers.add(answer);
        answer.onCancel(() -> cancelCount++);
    }

    private static MethodDescriptor<PutRequest, PutRequest> descriptor(String path, MethodType type) {
        var marshaller = ProtoUtils.marshaller(PutRequest.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setFullMethodName(path.substring(1))
                .setType(type)
                .build();
    }

    private static PutRequest message(int valueLength) {
        byte[] value = new byte[valueLength];
        for (int i = 0; i < valueLength; i++) {
            value[i] = (byte) (i % 251 + valueLength);
        }
        return PutRequest.newBuilder().setValue(ByteString.copyFrom(value)).build();
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(bytes);
        }
        return compressed.toByteArray();
    }
}
