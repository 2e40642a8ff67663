package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.attach;
import static io.stele.gateway.Rpc.get;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.requireLeader;
import static io.stele.gateway.Rpc.watch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveResponse;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.grpc.LoggedFaults;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;

/** Abusive clients get an error or are disconnected, and other clients are not affected. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
class AbuseTest {
    private static final int SILENT_COUNT = 500;

    @AutoClose
    private final LoggedFaults faults = new LoggedFaults();

    @AutoClose
    private final TestNode node = TestNode.temporary();

    @AfterEach
    void shouldLogNoFault() {
        assertEquals(List.of(), faults.lines());
    }

    @AfterEach
    void assertOthersAreServed() {
        node.assertServes();
    }

    @Test
    void shouldRefuseCallsWhoseTokensWouldFillTheHeap() throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        block.writeBytes(RawHttp2.REQUEST);
        block.writeBytes(RawHttp2.header("token", "x".repeat(15_000)));
        byte[] headers = block.toByteArray();
        try (TestNode small = TestNode.temporary("--max-client-bytes", "1048576");
                Socket socket = small.connect();
                RawHttp2 client = new RawHttp2(socket)) {
            client.hello();
            for (int i = 0; i < 100; i++) {
                client.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 2 * i + 1, headers);
            }
            StringBuilder received = new StringBuilder();
            while (received.indexOf("too many requests") < 0) {
                int next = socket.getInputStream().read();
                assertTrue(next >= 0, "the connection was closed");
                received.append((char) next);
            }
            small.assertServes();
        }
    }

    /** Go's client renews a lease once over a stream that it resets after the response. */
    @Test
    @Timeout(60)
    void shouldTolerateAClientThatResetsAnsweredStreams() throws Exception {
        ManagedChannel own = node.channel();
        WatchStream watch = new WatchStream(own);
        assertTrue(watch.create(watch("renewed")).getCreated());
        LeaseKeepAliveRequest renewal =
                LeaseKeepAliveRequest.newBuilder().setID(404).build();
        for (int i = 0; i < 1_500; i++) {
            Responses<LeaseKeepAliveResponse> answer = new Responses<>();
            var call = (ClientCallStreamObserver<LeaseKeepAliveRequest>)
                    LeaseGrpc.newStub(own).leaseKeepAlive(answer);
            call.onNext(renewal);
            assertEquals(0, answer.next().getTTL());
            call.cancel("was answered", null);
        }
        var unused = KVGrpc.newBlockingStub(own).put(put("renewed", ""));
        assertEquals(1, watch.next().getEventsCount());
        own.shutdownNow();
    }

    @Test
    void shouldDisconnectOnEndlessHeaders() throws IOException {
        try (RawHttp2 client = new RawHttp2(node.port())) {
            client.hello();
            client.headers(1, false, RawHttp2.REQUEST);
            byte[] more = RawHttp2.header("x-filler", "y".repeat(4000));
            assertTrue(client.sendUntilHungUp(2_000, i -> client.frame(RawHttp2.CONTINUATION, 0, 1, more)));
        }
    }

    @Test
    void shouldDisconnectOnEmptyContinuationFrames() throws IOException {
        try (RawHttp2 client = new RawHttp2(node.port())) {
            client.hello();
            client.headers(1, false, RawHttp2.REQUEST);
            assertTrue(client.sendUntilHungUp(200_000, i -> client.frame(RawHttp2.CONTINUATION, 0, 1, new byte[0])));
        }
    }

    @Test
    void shouldDisconnectOnAPingFlood() throws IOException {
        try (RawHttp2 client = new RawHttp2(node.port())) {
            client.hello();
            assertTrue(client.sendUntilHungUp(500_000, i -> client.frame(RawHttp2.PING, 0, 0, new byte[8])));
        }
    }

    @Test
    void shouldDisconnectOnOversizedOrMalformedFrames() throws IOException {
        for (int type : new int[] {RawHttp2.DATA, RawHttp2.CONTINUATION, RawHttp2.RST_STREAM}) {
            try (RawHttp2 client = new RawHttp2(node.port())) {
                client.hello();
                assertTrue(client.sendUntilHungUp(1_000, i -> client.frame(type, 0, 0, new byte[20_000])));
            }
        }
    }

    @Test
    void shouldRefuseMetadataThatIsTooLong() {
        var kv = KVGrpc.newBlockingStub(node.channel()).withInterceptors(attach("token", "t".repeat(64 * 1024)));
        assertThrows(StatusRuntimeException.class, () -> kv.range(get("k")));
    }

    @Test
    void shouldRefuseInvalidProtobuf() {
        for (String name : new String[] {"Put", "Range", "Txn"}) {
            byte[] request = {(byte) 0xff, 0x0a, 0x7f, 0, 1, 2};
            assertRefused(
                    "INTERNAL: grpc: error unmarshalling request: proto: cannot parse invalid wire-format data",
                    () -> callKv(name, request));
        }
    }

    @Test
    @Timeout(60)
    void shouldEndTheWatchesOfAStreamAfterInvalidProtobuf() throws Exception {
        byte[] watch = Rpc.create(watch("k")).toByteArray();
        try (RawHttp2 client = new RawHttp2(node.port())) {
            client.hello();
            client.call(1, "/etcdserverpb.Watch/Watch", watch, new byte[] {(byte) 0xff, 0x0a, 0x7f}, watch);
            // A connection's requests run in order, so this one is the last.
            client.call(3, "/etcdserverpb.KV/Put", put("last", "").toByteArray());
            RangeRequest last = get("last");
            long found = 0;
            while (found == 0) {
                found = node.kv().range(last).getCount();
            }
            assertTrue(node.endsWatches());
        }
    }

    @Test
    void shouldNameAMethodThatDoesNotExist() {
        assertRefused(
                "UNIMPLEMENTED: unknown method Nothing for service etcdserverpb.KV",
                () -> callKv("Nothing", new byte[0]));
    }

    @Test
    void shouldRefuseHttpThatIsTooLong() throws IOException {
        assertTrue(http("GET /" + "x".repeat(256 * 1024) + " HTTP/1.1\r\n\r\n").startsWith("HTTP/1.1 400"));
        assertTrue(http("GET /version HTTP/1.1\r\nX: " + "x".repeat(40_000) + "\r\n\r\n")
                .startsWith("HTTP/1.1 400"));
        assertTrue(http("POST /v3/kv/put HTTP/1.1\r\nContent-Length: 99999999999\r\n\r\n")
                .startsWith("HTTP/1.1 413"));
    }

    @Test
    void shouldServeBesideManySilentConnections() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < SILENT_COUNT; i++) {
                Socket socket = node.connect();
                silent.add(socket);
                if (i % 3 == 1) { // half a preface
                    socket.getOutputStream().write("PRI * HT".getBytes(StandardCharsets.US_ASCII));
                } else if (i % 3 == 2) { // half a request
                    socket.getOutputStream().write("POST /v3/kv/put HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));
                }
            }
            assertOthersAreServed();
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void shouldServeACallThatRequiresALeaderIfThereIsOne() {
        var kv = node.kv().withInterceptors(requireLeader());
        assertTrue(kv.put(put("k", "")).getHeader().getRevision() > 1);
    }

    private void callKv(String name, byte[] request) {
        var method = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb.KV/" + name)
                .build();
        ClientCalls.blockingUnaryCall(node.channel(), method, CallOptions.DEFAULT, request);
    }

    /** Sends a request, and returns what was received until the connection closed. */
    private String http(String request) throws IOException {
        try (Socket socket = node.connect()) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            StringBuilder answer = new StringBuilder();
            try {
                InputStream in = socket.getInputStream();
                for (int next = in.read(); next >= 0 && answer.indexOf("\r\n") < 0; next = in.read()) {
                    answer.append((char) next);
                }
            } catch (SocketException e) {
                assertTrue(answer.length() > 0, "reset without an answer");
            }
            return answer.toString();
        }
    }

    /** Passes messages as raw bytes. */
    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
