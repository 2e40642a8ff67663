package io.stele.transport.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslHandler;
import io.stele.harness.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Checks each client of {@code certificates.txt}. {@code -Detcd=PROGRAM} checks the table against etcd. */
@Tag("slow")
class EtcdCertificatesTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Map<String, TestChain> CLIENTS = new LinkedHashMap<>();

    @TempDir
    static Path directory;

    private static TlsSettings server;

    @BeforeAll
    static void generate() throws Exception {
        CheckedCertificates.install(); // as a member's process does
        StringBuilder bundle = new StringBuilder();
        for (String row : Files.readAllLines(Path.of("src/test/resources/certificates.txt"))) {
            if (!row.isBlank() && !row.startsWith("#")) {
                TestChain chain = TestChain.generate(directory, "c" + CLIENTS.size(), row.split(" ", 2)[1]);
                bundle.append(chain.trustedPem());
                CLIENTS.put(row, chain);
            }
        }
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        server = ca.settings(ca.issue("server", "127.0.0.1"))
                .trustedCaFile(Files.writeString(directory.resolve("bundle.pem"), bundle))
                .build();
    }

    @Test
    void shouldAcceptAndRefuseWhatEtcdDoesUnlessListed() {
        assertTable(EtcdCertificatesTest::isServedByStele, "accept", "stele-only");
    }

    private static boolean isServedByStele(TestChain chain) {
        try {
            Path ca = Files.writeString(directory.resolve("trusted.pem"), chain.trustedPem());
            TlsSettings settings = server.toBuilder()
                    .trustedCaFile(chain.trustedPem().isEmpty() ? server.certFile() : ca)
                    .build();
            return handshake(
                    TlsContext.forServer(settings, TlsProvider.NATIVE, (files, cause) -> {}),
                    client(chain.files()).newClientHandler(ByteBufAllocator.DEFAULT, "h", 1));
        } catch (TlsException e) {
            assertTrue(e.getMessage().contains("invalid CERTIFICATE block"), e::getMessage);
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldServeTheCertificatesThatBoringSslRefuses() throws Exception {
        for (String leaf : List.of("key=Ed25519", "key=secp521r1", "key=rsa2048 usage=encipher")) {
            TestChain chain = TestChain.generate(directory, "retry", ". > " + leaf);
            Path ca = Files.writeString(directory.resolve("retry-ca.pem"), chain.trustedPem());
            TlsContext tls = TlsContext.forServer(
                    server.toBuilder().trustedCaFile(ca).build(), TlsProvider.NATIVE, (files, cause) -> {});
            TlsContext client = client(chain.files());
            assertTrue(handshake(tls, client.newClientHandler(ByteBufAllocator.DEFAULT, "h", 1)), leaf);
            assertTrue(handshake(tls, offering(client, "h2", "http/1.1")), leaf);
            assertEquals(!OpenSsl.isAvailable(), handshake(tls, offering(client, "h2")), leaf);
            assertTrue(handshake(tls, offering(client, "h2")), leaf);
            assertTrue(handshake(tls, offering(client, "h2")), leaf);
        }
    }

    @Test
    void shouldTrustTheCasThatTheEnvironmentNames(@TempDir Path cas) throws IOException {
        Path inDirectory = CertificateAuthority.create(cas, "one").certFile();
        Path inFile = CertificateAuthority.create(directory, "two").certFile();
        Files.writeString(cas.resolve("broken.pem"), "-----BEGIN CERTIFICATE-----\n");
        assertEquals(
                List.of(
                        Pem.certificates(inFile).get(0),
                        Pem.certificates(inDirectory).get(0)),
                DefaultAuthorities.ofHost(Map.of("SSL_CERT_FILE", inFile.toString(), "SSL_CERT_DIR", "/none:" + cas)));
    }

    @Test
    void shouldCompareEveryNameOfAPeersAddress() throws IOException {
        InetAddress address = InetAddress.getByAddress(new byte[] {10, 9, 0, (byte) 200});
        List<String> hosts = List.of("", "10.9.0.200\tm1 m1.db.test # m2", "10.9.0.2 other", " 10.9.0.200 third");
        assertEquals(List.of("m1", "m1.db.test", "third"), AddressNames.inHostsFile(hosts, address));
        assertEquals("200.0.9.10.in-addr.arpa", AddressNames.reverseName(address));
        assertTrue(Certificates.covers(List.of("*.db.test"), "a.m1.db.test."));
        assertFalse(Certificates.covers(List.of("*.db.test", "m1"), "m1.mydb.test"));
    }

    @Test
    @Timeout(120)
    @EnabledIfSystemProperty(named = "etcd", matches = ".+")
    void shouldListEtcdsVerdicts() throws Exception {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        Path log = directory.resolve("etcd.log");
        Process etcd = Program.of(System.getProperty("etcd"))
                .in(directory)
                .builder(List.of(
                        "--listen-client-urls=https://127.0.0.1:" + port,
                        "--advertise-client-urls=https://127.0.0.1:" + port,
                        "--listen-peer-urls=http://127.0.0.1:0",
                        "--cert-file=" + server.certFile(),
                        "--key-file=" + server.keyFile(),
                        "--trusted-ca-file=" + server.trustedCaFile()))
                .redirectError(log.toFile())
                .start();
        try {
            while (!Files.readString(log).contains("serving client ")) {
                assertTrue(etcd.isAlive(), Files.readString(log));
                Thread.sleep(100);
            }
            assertTable(chain -> isServed(port, chain.files()), "accept", "etcd-only");
        } finally {
            etcd.destroyForcibly().waitFor();
        }
    }

    private static void assertTable(Predicate<TestChain> accepts, String... accepted) {
        List<String> wrong = new ArrayList<>();
        CLIENTS.forEach((row, chain) -> {
            if (accepts.test(chain) != Stream.of(accepted).anyMatch(row::startsWith)) {
                wrong.add(row);
            }
        });
        assertEquals("", String.join("\n", wrong));
    }

    private static TlsContext client(CertificateFiles files) {
        return TlsContext.forClient(TlsSettings.builder()
                .certificate(files.certFile(), files.keyFile())
                .insecureSkipVerify(true)
                .build());
    }

    private static SslHandler offering(TlsContext client, String... protocols) {
        var engine = client.jdkClientContext().createSSLEngine("h", 1);
        var parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(protocols);
        engine.setSSLParameters(parameters);
        engine.setUseClientMode(true);
        return new SslHandler(engine);
    }

    private static boolean handshake(TlsContext tls, SslHandler clientHandler) {
        EmbeddedChannel client = new EmbeddedChannel(clientHandler);
        ByteBuf hello = (ByteBuf) client.outboundMessages().peek();
        SslHandler handler = tls.newServerHandler(ByteBufAllocator.DEFAULT, LOOPBACK, hello);
        EmbeddedChannel listener = new EmbeddedChannel(handler);
        while (!handler.handshakeFuture().isDone()) {
            assertTrue(forward(client, listener) + forward(listener, client) > 0, "the handshake is stuck");
        }
        listener.runPendingTasks();
        listener.unsafe().closeForcibly();
        return handler.handshakeFuture().isSuccess();
    }

    private static int forward(EmbeddedChannel from, EmbeddedChannel to) {
        int count = 0;
        for (; !from.outboundMessages().isEmpty(); count++) {
            to.pipeline().fireChannelRead(from.readOutbound()).fireChannelReadComplete();
            to.runPendingTasks();
        }
        return count;
    }

    private static boolean isServed(int port, CertificateFiles files) {
        try (Socket socket = new Socket(LOOPBACK, port);
                SSLSocket tls = client(files).handshake(socket, "127.0.0.1")) {
            tls.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
            return tls.getInputStream().read() == 'H';
        } catch (IOException e) {
            return false; // the alert of a refusal
        }
    }
}
