package io.stele.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.stele.harness.Program;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A crowd of paused JSON readers fits a small heap, and each gets its whole response in the end. */
@Tag("slow")
@Tag("long")
final class PausedJsonReadersTest {
    private static final int READERS = 1500;
    private static final int WINDOW_UPDATE = 8;
    private static final short INITIAL_WINDOW_SIZE = 4;
    private static final int END_STREAM = 1;
    private static final String LIST = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";

    @Test
    void shouldServeAllWithASmallHeap(@TempDir Path directory) throws Exception {
        Program.Result result = Program.java(
                        Child.class.getName(),
                        "-ea",
                        "-Xmx80m",
                        "-XX:MaxDirectMemorySize=2g",
                        "-XX:+ExitOnOutOfMemoryError")
                .run(directory.toString());

        assertEquals(0, result.exitCode(), result.output());
    }

    /** The member and its readers, in a JVM of their own. */
    static final class Child {
        private Child() {}

        public static void main(String[] args) throws Exception {
            Path directory = Path.of(args[0]);
            CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
            CertificateFiles server = ca.issue("server", "127.0.0.1");
            TlsContext tls = TlsContext.forClient(
                    TlsSettings.builder().trustedCaFile(ca.certFile()).build());
            try (TestNode node = new TestNode(
                            directory,
                            "--listen-client-urls",
                            "http://127.0.0.1:0,https://127.0.0.1:0",
                            "--cert-file=" + server.certFile(),
                            "--key-file=" + server.keyFile());
                    SSLSocket socket = (SSLSocket)
                            tls.jdkClientContext().getSocketFactory().createSocket("127.0.0.1", node.tlsPort())) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {"h2"});
                socket.setSSLParameters(parameters);
                socket.setTcpNoDelay(true);
                RawHttp2 client = new RawHttp2(socket);
                client.hello();
                window(client, 1);
                client.frame(
                        WINDOW_UPDATE,
                        0,
                        0,
                        ByteBuffer.allocate(4).putInt(1 << 30).array());
                node.put("key", "v".repeat(90_000));
                long length = node.post("/v3/kv/range", LIST).body().length();

                DataInputStream in = new DataInputStream(socket.getInputStream());
                long readBytes = 0;
                for (int i = 0; i < READERS; i++) {
                    list(client, 2 * i + 1);
                    readBytes += readThroughData(in, 0);
                }
                node.assertServes();
                window(client, 1 << 20);
                for (int i = 0; i < READERS; i++) {
                    readBytes += readThroughData(in, END_STREAM);
                }
                assertEquals(READERS * length, readBytes);
            }
        }
    }

    private static void window(RawHttp2 client, int length) throws IOException {
        client.frame(
                RawHttp2.SETTINGS,
                0,
                0,
                ByteBuffer.allocate(6)
                        .putShort(INITIAL_WINDOW_SIZE)
                        .putInt(length)
                        .array());
    }

    private static void list(RawHttp2 client, int stream) throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        block.writeBytes(RawHttp2.header(":method", "POST"));
        block.writeBytes(RawHttp2.header(":scheme", "https"));
        block.writeBytes(RawHttp2.header(":authority", "127.0.0.1"));
        block.writeBytes(RawHttp2.header(":path", "/v3/kv/range"));
        client.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, block.toByteArray());
        client.frame(RawHttp2.DATA, END_STREAM, stream, LIST.getBytes(UTF_8));
    }

    /** Reads up to a DATA frame with these flags, and returns the length of all data on the way. */
    private static long readThroughData(DataInputStream in, int wantedFlags) throws IOException {
        long dataBytes = 0;
        while (true) {
            int length = in.readUnsignedShort() << 8 | in.readUnsignedByte();
            int type = in.readUnsignedByte();
            int flags = in.readUnsignedByte();
            in.readFully(new byte[Integer.BYTES + length]);
            assertNotEquals(RawHttp2.RST_STREAM, type);
            dataBytes += type == RawHttp2.DATA ? length : 0;
            if (type == RawHttp2.DATA && flags == wantedFlags) {
                return dataBytes;
            }
        }
    }
}
