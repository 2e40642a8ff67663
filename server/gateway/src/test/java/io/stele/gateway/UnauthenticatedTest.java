package io.stele.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.stele.gateway.SecuredNode.Role;
import io.stele.gateway.call.DecodedSize;
import io.stele.gateway.etcdserverpb.Compare;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutRequestEncoder;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client can make a member buffer and decode, before and after it has authenticated. */
class UnauthenticatedTest {
    private static final String LONG_PUT = "key:'k/long' value:'" + "v".repeat(40_000) + "'";
    private static final String NO_USER = ApiError.USER_NAME_EMPTY.text();

    @TempDir
    static Path directory;

    private static SecuredNode secured;

    @BeforeAll
    static void start() {
        secured = new SecuredNode(directory, "--listen-metrics-urls=http://127.0.0.1:0");
    }

    @AfterAll
    static void stop() {
        secured.close();
    }

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        return socket;
    }

    /** Reads until the text has come; fails if the connection ends first. */
    private static void expect(Socket socket, String text) throws IOException {
        StringBuilder received = new StringBuilder();
        while (received.indexOf(text) < 0) {
            int next = socket.getInputStream().read();
            assertTrue(next >= 0, received.toString());
            received.append((char) next);
        }
    }

    private static Status gzip(String token, String method, Message request) {
        try {
            var unused = ClientCalls.blockingUnaryCall(
                    ClientInterceptors.intercept(
                            secured.node.channel(),
                            MetadataUtils.newAttachHeadersInterceptor(V3Calls.header("token", token))),
                    V3Calls.METHODS.get(method),
                    CallOptions.DEFAULT.withCompression("gzip"),
                    request);
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    private static byte[] nativePut(int valueLength) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = new PutRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .putKey("k/a".getBytes(UTF_8), 0, 3)
                .putValue(new byte[valueLength], 0, valueLength)
                .limit();
        return Arrays.copyOf(buffer.byteArray(), length);
    }

    @Test
    void shouldServeLongRequestsOfUsersAndRefuseOthersOnEveryProtocol() throws Exception {
        Message put = V3Calls.request("Put", LONG_PUT);
        Map<String, String> errors = Map.of(
                "",
                NO_USER,
                "forged.1",
                ApiError.INVALID_AUTH_TOKEN.text(),
                secured.token(Role.READER),
                ApiError.PERMISSION_DENIED.text());
        for (String token : List.of("", "forged.1", secured.token(Role.READER), secured.token(Role.WRITER), "")) {
            String error = errors.get(token);
            assertEquals(error, secured.calls.grpc(token, "Put", LONG_PUT).getDescription());
            assertEquals(error, gzip(token, "Put", put).getDescription());
            assertEquals(error, secured.calls.json(token, "kv/put", put).getDescription());
            assertEquals(error, secured.calls.webSocket(token, "kv/put", put).getDescription());
            try (NativeCalls calls = new NativeCalls(secured.node.port(), token)) {
                for (int length : new int[] {500_000, 1, 20_000}) {
                    assertEquals(error, calls.call(nativePut(length)).getDescription());
                }
            }
        }
    }

    @Test
    void shouldRefuseALongRequestBeforeItHasArrived() throws Exception {
        for (String path : List.of("/v3/watch", "/v3/auth/authenticate", "/v2/keys/a")) {
            try (Socket socket = connect(secured.node.port())) {
                socket.getOutputStream()
                        .write(("POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\n"
                                        + " ".repeat(20_000))
                                .getBytes(UTF_8));
                expect(socket, path.startsWith("/v2") ? "Insufficient credentials" : NO_USER);
                socket.getOutputStream()
                        .write((" ".repeat(980_000) + "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n")
                                .getBytes(UTF_8));
                expect(socket, "etcdserver");
            }
        }
        try (Socket socket = connect(secured.node.port())) {
            OutputStream out = socket.getOutputStream();
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8));
            out.write(RawHttp2.encode(RawHttp2.SETTINGS, 0, 0, new byte[0]));
            out.write(RawHttp2.encode(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, RawHttp2.REQUEST));
            out.write(RawHttp2.encode(RawHttp2.DATA, 0, 1, new byte[] {0, 0, 16, 0, 0}));
            expect(socket, NO_USER);
        }
    }

    @Test
    void shouldLetARefusedWebSocketClientFinishSending() throws Exception {
        try (Socket socket = connect(secured.node.port())) {
            OutputStream out = socket.getOutputStream();
            out.write("""
                    GET /v3/kv/put HTTP/1.1
                    Host: localhost
                    Connection: Upgrade
                    Upgrade: websocket
                    Sec-WebSocket-Version: 13
                    Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==

                    """.replace("\n", "\r\n").getBytes(UTF_8));
            expect(socket, "\r\n\r\n");
            out.write(HexFormat.of().parseHex("81feea6000000000")); // a masked text frame of 60,000 bytes
            out.write(new byte[20_000]);
            expect(socket, NO_USER);
            socket.getInputStream().readAllBytes();
            for (int i = 0; i < 40; i++) {
                out.write(new byte[1_000]); // fails once the server has reset the connection
            }
        }
    }

    @Test
    void shouldAcceptACompressedLoginButNotALongOne() {
        String login = "name:'reader' password:'" + SecuredNode.PASSWORD;
        assertEquals(Status.OK, gzip("", "Authenticate", V3Calls.request("Authenticate", login + "'")));
        assertEquals(
                NO_USER,
                gzip("", "Authenticate", V3Calls.request("Authenticate", login + "x".repeat(20_000) + "'"))
                        .getDescription());
    }

    @Test
    void shouldAcceptALongBodyWithBasicAuth() throws Exception {
        try (Socket socket = connect(secured.node.port())) {
            socket.getOutputStream()
                    .write(("PUT /v2/keys/long HTTP/1.1\r\nHost: localhost\r\nContent-Length: 50006\r\nAuthorization: "
                                    + SecuredNode.basic("writer", SecuredNode.PASSWORD)
                                    + "\r\nContent-Type: application/x-www-form-urlencoded\r\n\r\nvalue="
                                    + "v".repeat(49_999) + "!")
                            .getBytes(UTF_8));
            expect(socket, "201 Created");
        }
    }

    @Test
    void shouldRefuseAUserARequestThatIsShortButDecodesToTooMuch() throws Exception {
        String root = secured.token(Role.ROOT);
        TxnRequest txn = TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(DecodedSize.ELEMENTS_MAX + 1, Compare.getDefaultInstance()))
                .build();
        assertEquals(ApiError.TOO_MANY_OPERATIONS.text(), gzip(root, "Txn", txn).getDescription());
        for (String body : List.of("{}".repeat(300_000), "{\"x\":[" + "{},".repeat(300_000) + "0]}")) {
            try (Socket socket = connect(secured.node.port())) {
                socket.getOutputStream()
                        .write(("POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + root
                                        + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                                .getBytes(UTF_8));
                expect(socket, ApiError.REQUEST_TOO_LARGE.text());
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldCloseIdleMetricsConnectionsForANewOne() throws Exception {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 200; i++) {
                Socket socket = connect(secured.node.metricsPort());
                idle.add(socket);
                socket.getOutputStream().write("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
                expect(socket, "\r\n\r\nok\n");
            }
            assertEquals(-1, idle.get(0).getInputStream().read());
        } finally {
            CloseHelper.closeAll(idle);
        }
    }
}
