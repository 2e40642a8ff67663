package io.stele.gateway;

import static io.stele.gateway.Rpc.attach;
import static io.stele.gateway.Rpc.put;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.gateway.SecuredNode.Role;
import io.stele.gateway.fuzz.FuzzTarget;
import io.stele.protocol.codec.AuthenticateRequestEncoder;
import io.stele.protocol.codec.ClientHelloEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutRequestEncoder;
import io.stele.protocol.codec.RangeRequestEncoder;
import io.stele.protocol.codec.SetCredentialsEncoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.agrona.ExpandableArrayBuffer;

/**
 * Sends each input, after a protocol's valid opening, to a member with authentication enabled. The member must close
 * the connection when the client does, log no internal error, change no key and go on serving.
 */
@SuppressWarnings("StringConcatToTextBlock") // HTTP needs its line ends spelt out
public final class PortFuzzTarget implements FuzzTarget {
    private static final int TIMEOUT_MS = 30_000;
    private static final String LOGIN = "{\"name\":\"nobody\",\"password\":\"x\"}";

    /** The protocol that the input is sent as. */
    public enum Protocol {
        NATIVE("STELE\0\1\n"),
        GRPC("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"),
        HTTP(""),
        WEBSOCKET("GET /v3/watch HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");

        private final String opening;

        Protocol(String opening) {
            this.opening = opening;
        }
    }

    private final Protocol protocol;
    private final SecuredNode secured;
    private final Logger log = Logger.getLogger("io.stele.gateway");
    private final List<LogRecord> faults = new CopyOnWriteArrayList<>();

    /** Not this target itself: the logging framework closes its handlers at exit, beside the fuzzer's tear-down. */
    private final Handler faultRecorder = new Handler() {
        @Override
        public void publish(LogRecord entry) {
            if (entry.getLevel().intValue() >= Level.SEVERE.intValue()) {
                faults.add(entry);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    public PortFuzzTarget(Protocol protocol, Path directory) {
        this.protocol = protocol;
        secured = new SecuredNode(directory);
        log.addHandler(faultRecorder);
    }

    @Override
    public List<byte[]> seeds() {
        return switch (protocol) {
            case NATIVE -> List.of(nativeSeed());
            case GRPC ->
                List.of(
                        grpcSeed("Auth/Authenticate", "Authenticate", "name:'nobody' password:'x'", false),
                        grpcSeed(
                                "KV/Txn",
                                "Txn",
                                "compare{key:'a'} success{request_txn{failure{request_put{key:'a'}}}}",
                                true),
                        grpcSeed("Watch/Watch", "Watch", "create_request{key:'a' filters:NOPUT}", false));
            case HTTP ->
                Stream.of(
                                "POST /v3/auth/authenticate HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                                        + LOGIN.length() + "\r\n\r\n" + LOGIN,
                                "POST /v3/kv/put HTTP/1.1\r\nGrpc-Timeout: 1S\r\nTransfer-Encoding: chunked\r\n\r\n"
                                        + "2\r\n{}\r\n0\r\n\r\n",
                                "PUT /v2/keys/a?ttl=1 HTTP/1.1\r\nContent-Type: application/x-www-form-urlencoded\r\n"
                                        + "Authorization: Basic YTpi\r\nContent-Length: 9\r\n\r\nvalue=%41",
                                "GET /health?exclude=NOSPACE HTTP/1.1\r\nOrigin: http://a\r\n\r\n"
                                        + "GET /ui/../version HTTP/1.1\r\n\r\n")
                        .map(text -> text.getBytes(UTF_8))
                        .toList();
            case WEBSOCKET ->
                List.of(join(
                        webSocketFrame(0x01, "{\"create_request\":"),
                        webSocketFrame(0x89, "ping"),
                        webSocketFrame(0x80, "{\"key\":\"YQ==\"}}"),
                        webSocketFrame(0x88, "")));
        };
    }

    private static byte[] nativeSeed() {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        ByteArrayOutputStream seed = new ByteArrayOutputStream();
        byte[] key = {'k'};
        var hello = new ClientHelloEncoder().wrapAndApplyHeader(buffer, 0, header);
        hello.wireVersion(MessageHeaderEncoder.SCHEMA_VERSION).frameLengthMax(1 << 20);
        seed.writeBytes(
                frame(buffer, hello.clientName("fuzz").putCredentials(key, 0, 0).limit()));
        var put = new PutRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        seed.writeBytes(frame(buffer, put.putKey(key, 0, 1).putValue(key, 0, 1).limit()));
        var credentials = new SetCredentialsEncoder().wrapAndApplyHeader(buffer, 0, header);
        seed.writeBytes(frame(buffer, credentials.putCredentials(key, 0, 1).limit()));
        var range = new RangeRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        seed.writeBytes(
                frame(buffer, range.putKey(key, 0, 1).putRangeEnd(key, 0, 0).limit()));
        var login = new AuthenticateRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
        seed.writeBytes(frame(buffer, login.name("nobody").password("x").limit()));
        return seed.toByteArray();
    }

    private static byte[] frame(ExpandableArrayBuffer buffer, int length) {
        byte[] frame = ByteBuffer.allocate(Integer.BYTES + length)
                .order(LITTLE_ENDIAN)
                .putInt(length)
                .put(buffer.byteArray(), 0, length)
                .array();
        buffer.setMemory(0, length, (byte) 0);
        return frame;
    }

    private static byte[] grpcSeed(String path, String method, String text, boolean isCompressed) {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        try (OutputStream out = isCompressed ? new GZIPOutputStream(message) : message) {
            V3Calls.request(method, text).writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] prefix = ByteBuffer.allocate(5)
                .put((byte) (isCompressed ? 1 : 0))
                .putInt(message.size())
                .array();
        byte[] headers = join(
                RawHttp2.request("/etcdserverpb." + path),
                RawHttp2.header("grpc-encoding", "gzip"),
                RawHttp2.header("grpc-timeout", "1S"));
        return join(
                RawHttp2.encode(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, headers),
                RawHttp2.encode(RawHttp2.DATA, 1, 1, join(prefix, message.toByteArray())));
    }

    /** With a mask of zeros. */
    private static byte[] webSocketFrame(int firstByte, String text) {
        return join(new byte[] {(byte) firstByte, (byte) (0x80 | text.length()), 0, 0, 0, 0}, text.getBytes(UTF_8));
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Stream.of(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }

    @Override
    public void accept(byte[] input) throws IOException {
        try (Socket socket = secured.node.connect()) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            socket.setSoLinger(true, 0);
            exchange(socket, input);
        }
        if (!faults.isEmpty()) {
            throw new AssertionError(faults.get(0).getMessage(), faults.get(0).getThrown());
        }
    }

    private void exchange(Socket socket, byte[] input) throws IOException {
        byte[] opening = protocol.opening.getBytes(UTF_8);
        if (protocol == Protocol.WEBSOCKET) {
            socket.getOutputStream().write(opening);
            assertEquals("HTTP/1.1 101", new String(socket.getInputStream().readNBytes(12), UTF_8));
            opening = new byte[0];
        }
        try {
            socket.getOutputStream().write(join(opening, input));
            socket.shutdownOutput();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketException reset) {
            assertTrue(input.length > 0, "the opening was refused"); // the member may close with input unread
        }
    }

    @Override
    public void close() {
        log.removeHandler(faultRecorder);
        try (secured) {
            // A new login, because a token expires sooner than a long run ends.
            long revision = secured.node
                    .kv()
                    .withInterceptors(attach("token", secured.login(Role.ROOT.user())))
                    .put(put("first", ""))
                    .getHeader()
                    .getRevision();
            assertEquals(2, revision, "an anonymous client has written");
        }
    }
}
