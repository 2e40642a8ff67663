package io.stele.transport.server.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.ssl.OpenSsl;
import io.stele.transport.dial.Dialer;
import io.stele.transport.server.limit.ConnectionTurns;
import io.stele.transport.server.limit.MemoryBudget;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.port.PeerPortRefusal;
import io.stele.transport.server.port.PortSecurity;
import io.stele.transport.server.port.PortUse;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateExpiry;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsProvider;
import io.stele.transport.tls.TlsSettings;
import io.stele.transport.tls.TlsVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TlsListenerTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final Instant PAST = Instant.parse("2020-01-01T00:00:00Z");

    @TempDir
    Path directory;

    private final ClientLinkContext context = new ClientLinkContext().requestBytesMax(4 << 20);
    private final List<String> rejectedFiles = new CopyOnWriteArrayList<>();
    private CertificateAuthority ca;
    private CertificateFiles server;
    private CertificateFiles alice;
    private TlsContext serverTls;
    private TlsFixture fixture;

    @BeforeEach
    void issueCertificates() {
        ca = CertificateAuthority.create(directory, "ca");
        server = ca.issue("server", "127.0.0.1", "localhost");
        alice = ca.issue("alice");
    }

    @AfterEach
    void close() {
        CloseHelper.close(fixture);
    }

    private PortSecurity security(TlsProvider provider, TlsSettings.Builder settings) {
        serverTls = TlsContext.forServer(settings.build(), provider, (files, cause) -> rejectedFiles.add(cause));
        return new PortSecurity(serverTls, false);
    }

    private void listen(TlsProvider provider, TlsSettings.Builder settings) {
        fixture = new TlsFixture(context.address(ANY_PORT, PortUse.CLIENTS, List.of(), security(provider, settings)));
    }

    private TlsContext as(CertificateFiles files) {
        return client(ca.settings(files));
    }

    private static TlsContext client(TlsSettings.Builder settings) {
        return TlsContext.forClient(settings.build());
    }

    private void assertRejected(TlsContext tls, String onClient, String onServer) {
        TlsFixture.Client client = fixture.connect(tls);
        assertNull(client.connection);
        assertTrue(client.isTlsFailure && client.closed.contains(onClient), client.closed);
        fixture.awaitLog(onServer);
    }

    @ParameterizedTest
    @EnumSource(TlsProvider.class)
    @Tag("slow")
    void shouldDeliverTheCertificateNameAndTheCurrentToken(TlsProvider provider) {
        context.useEpoll(provider == TlsProvider.NATIVE);
        listen(provider, ca.settings(server).clientCertAuth(true));
        assertEquals(OpenSsl.isAvailable() ? provider : TlsProvider.JDK, serverTls.provider());
        TlsContext tls = TlsContext.forClient(ca.settings(alice).build(), provider);
        TlsFixture.Client client = fixture.connect(tls);
        Caller first = client.put(1);
        assertEquals(new Caller("first", "alice", first.address(), false), first);
        assertSame(first, client.put(3 << 20));
        assertEquals((3 << 20) - 1, fixture.lengths.get(1) - fixture.lengths.get(0));
        client.connection.setCredentials("second");
        assertEquals(first.withToken("second"), client.put(1));
        assertEquals("alice", fixture.connect(tls).put(1).certificateName(), "on a resumed session");
        assertEquals(List.of(), fixture.log);
    }

    @ParameterizedTest
    @EnumSource(TlsProvider.class)
    @Tag("slow")
    void shouldNameTheCauseOfAFailureOnBothEnds(TlsProvider provider) {
        listen(provider, ca.settings(server).allowedCommonNames(List.of("alice")));
        CertificateAuthority other = CertificateAuthority.create(directory, "other");
        CertificateFiles expired = ca.issue(CertificateFiles.named(directory, "old"), "alice", PAST);
        assertRejected(as(expired), "expired", "expired at 2020-01-01");
        assertRejected(as(other.issue("alice")), "unknown authority", "unknown authority: its issuer \"CN=other");
        assertRejected(as(ca.issue("bob\nWARN")), "rejected our certificate", "CN=bob?WARN");
        assertRejected(client(TlsSettings.builder().trustedCaFile(ca.certFile())), "certificate", "no certificate");
        assertRejected(client(other.settings(alice)), "unknown authority", "rejected our certificate");
        assertRejected(client(ca.settings(alice).serverName("db")), "not valid for db", "rejected our certificate");
        assertRejected(null, "requires TLS", "plaintext to a TLS port");
        assertEquals("", fixture.connect(as(alice)).put(1).certificateName(), "without --client-cert-auth");
    }

    /** TOB-016 and TOB-017: verification is on unless it is turned off. */
    @Test
    void shouldVerifyTheServerByDefault() {
        listen(TlsProvider.NATIVE, ca.settings(server).trustedCaFile(null));
        assertRejected(client(TlsSettings.builder()), "unknown authority", "rejected our certificate");
        assertNull(fixture.connect(client(TlsSettings.builder().insecureSkipVerify(true))).closed);
    }

    /** CVE-2020-15136: the certificate is verified on each connection that carries data. */
    @Test
    void shouldVerifyTheServerAgainOnEachConnection() {
        listen(TlsProvider.NATIVE, ca.settings(server));
        TlsContext tls = as(alice);
        fixture.connect(tls).put(1);
        ca.issue(server, "127.0.0.1", "elsewhere");
        assertRejected(tls, "not valid for 127.0.0.1", "rejected our certificate");
    }

    /** TOB-015. */
    @ParameterizedTest
    @EnumSource(TlsProvider.class)
    void shouldNegotiateOnlyTheConfiguredSuitesAndVersions(TlsProvider provider) {
        List<String> cbc = List.of("TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA");
        context.address(ANY_PORT, PortUse.CLIENTS, List.of(), security(provider, ca.settings(server)));
        context.address(
                ANY_PORT,
                PortUse.CLIENTS,
                List.of(),
                security(provider, ca.settings(server).cipherSuites(cbc)));
        listen(provider, ca.settings(server).versionMin(TlsVersion.TLS_1_3));
        TlsContext old = client(ca.settings(alice).versionMax(TlsVersion.TLS_1_2));
        TlsContext weak = client(old.settings().toBuilder().cipherSuites(cbc));
        fixture.connect(old).put(1);
        assertRejected(weak, "no cipher suite in common", "no cipher suite in common");
        fixture.connect(1, weak).put(1);
        assertTrue(fixture.connect(1, old).closed.contains("no cipher suite in common"));
        assertTrue(fixture.connect(2, old).closed.contains("no TLS version in common"));
        fixture.awaitLog("no TLS version in common");
    }

    @Test
    void shouldVerifyAResumedSessionOnAPeerPort() {
        CertificateFiles member = ca.issue("member", "127.0.0.1");
        context.address(
                ANY_PORT,
                PortUse.MEMBERS,
                List.of(),
                security(TlsProvider.JDK, ca.settings(server).crlFile(ca.revoke())));
        fixture = new TlsFixture(context);
        TlsContext resuming = as(member);
        assertNotNull(fixture.connect(resuming).connection);
        ca.revoke(member);
        assertNull(fixture.connect(resuming).connection);
        fixture.awaitLog("TLS handshake failed");
    }

    /** GHSA-3wh4-j44w-pg92. */
    @ParameterizedTest
    @EnumSource(TlsProvider.class)
    @Tag("slow")
    void shouldEnforceRevocationOnEveryListenerAndOnOpenConnections(TlsProvider provider) {
        PortSecurity security = security(provider, ca.settings(server).crlFile(ca.revoke()));
        Stream.of(PortUse.values()).forEach(use -> context.address(ANY_PORT, use, List.of(), security));
        fixture = new TlsFixture(context);
        TlsContext resuming = as(alice);
        TlsFixture.Client revoked = fixture.connect(resuming);
        TlsFixture.Client other = fixture.connect(as(ca.issue("bob")));
        revoked.put(1);
        ca.revoke(alice);
        serverTls.reload();
        fixture.pollUntil(() -> revoked.closed != null);
        fixture.awaitLog("is revoked");
        for (int listener = 0; listener < PortUse.values().length; listener++) {
            assertNull(fixture.connect(listener, resuming).connection);
            fixture.awaitLog("is revoked");
        }
        assertRejected(as(alice), "revoked", "is revoked");
        other.put(1);
    }

    @ParameterizedTest
    @EnumSource(TlsProvider.class)
    void shouldRotateTheCaAndKeepTheOldFilesWhileTheNewAreBad(TlsProvider provider) throws IOException {
        listen(provider, ca.settings(server));
        TlsContext tls = as(alice);
        TlsFixture.Client open = fixture.connect(tls);
        CertificateFiles stale = ca.issue("stale");
        CertificateAuthority next = CertificateAuthority.create(directory, "next");
        byte[] nextCa = Files.readAllBytes(next.certFile());
        Files.write(server.keyFile(), Files.readAllBytes(alice.keyFile()));
        Files.write(ca.certFile(), nextCa, StandardOpenOption.APPEND);
        next.issue(alice, "alice");
        fixture.connect(tls).put(1);
        serverTls.reload();
        next.issue(server, "server", PAST, "127.0.0.1");
        fixture.connect(tls).put(1);
        assertEquals(2, rejectedFiles.size(), rejectedFiles.toString());
        assertTrue(rejectedFiles.get(0).contains("does not match")
                && rejectedFiles.get(1).contains("expired"));

        next.issue(server, "renewed", "127.0.0.1");
        Files.write(ca.certFile(), nextCa);
        fixture.connect(tls).put(1);
        open.put(1);
        assertRejected(as(stale), "unknown authority", "unknown authority");
        assertEquals(
                List.of("CN=renewed,O=stele", "CN=next,O=stele"),
                serverTls.expiries().stream().map(CertificateExpiry::subject).toList());
    }

    @Test
    void shouldFinishAHandshakeWhileTheNodeThreadIsBusy() throws IOException {
        listen(TlsProvider.NATIVE, ca.settings(server));
        // The node thread is this one, and it blocks. In TLS 1.2 the server sends the last message.
        try (SSLSocket socket =
                client(ca.settings(alice).versionMax(TlsVersion.TLS_1_2)).handshake(fixture.socket(), "localhost")) {
            assertEquals("TLSv1.2", socket.getSession().getProtocol());
        }
    }

    /** CVE-2026-73500. */
    @Test
    @Tag("slow")
    void shouldCloseSilentAndStalledConnections() throws IOException {
        context.tlsTimeoutNs(TimeUnit.MILLISECONDS.toNanos(100));
        listen(TlsProvider.NATIVE, ca.settings(server));
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            sockets.add(fixture.socket());
            sockets.get(i).getOutputStream().write(new byte[] {TlsHandshake.FIRST_BYTE}, 0, i % 2);
        }
        fixture.pollUntil(
                () -> fixture.log.size() == 100 && fixture.link.listenPorts().connectionCount() == 0);
        assertEquals(Set.of("no TLS handshake within 100 ms"), Set.copyOf(fixture.log));
        CloseHelper.closeAll(sockets);
    }

    @Test
    void shouldQueueHandshakesAndLetAddressesTakeTurns() {
        ConnectionTurns<String> turns = new ConnectionTurns<>(8);
        InetAddress busy = InetAddress.getLoopbackAddress();
        List.of("a", "2", "3", "4", "5", "6", "7").forEach(name -> assertTrue(turns.acquire(name, busy)));
        assertFalse(turns.acquire("c", busy) || turns.acquire("d", busy));
        assertTrue(turns.acquire("x", null));
        assertFalse(turns.acquire("y", null));
        assertEquals("y", turns.release("x", null));
        assertNull(turns.release("c", busy));
        assertEquals("d", turns.release("a", busy));
    }

    /** Each stalled handshake has its whole timeout, so each is closed only after the one before it. */
    @Test
    void shouldNotCountTheWaitForATurnAgainstAHandshake() throws IOException {
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(50);
        context.memory = new MemoryBudget(1024 * 1024); // one turn
        context.tlsTimeoutNs(timeoutNs);
        listen(TlsProvider.NATIVE, ca.settings(server));
        long startedNs = System.nanoTime();
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            sockets.add(fixture.socket());
            sockets.get(i).getOutputStream().write(TlsHandshake.FIRST_BYTE);
        }
        fixture.pollUntil(() -> fixture.log.size() == 10);
        assertTrue(System.nanoTime() - startedNs >= 5 * timeoutNs);
        CloseHelper.closeAll(sockets);
    }

    @Test
    void shouldCheckAPeersAddressAndServeItWhenClientsAreAtTheirLimit() {
        context.connectionsMax(1)
                .address(ANY_PORT, PortUse.MEMBERS, List.of(), security(TlsProvider.NATIVE, ca.settings(server)));
        context.address(
                ANY_PORT,
                PortUse.MEMBERS,
                List.of(),
                security(TlsProvider.NATIVE, ca.settings(server).skipClientSanVerification(true)));
        fixture = new TlsFixture(context.address(ANY_PORT));
        assertFalse(fixture.connect(2, null).put(1).isPeerPort());
        assertTrue(fixture.connect(2, null).closed.contains("limit of 1"));
        assertTrue(fixture.connect(as(ca.issue("named", "localhost"))).put(1).isPeerPort());
        TlsContext elsewhere = as(ca.issue("elsewhere", "127.0.0.9"));
        assertNull(fixture.connect(elsewhere).connection);
        fixture.awaitLog("the peer connects from 127.0.0.1");
        fixture.connect(1, elsewhere).put(1);
    }

    @Test
    void shouldNameAPeerPortToAClientWithoutTlsAndInTheLog() throws IOException {
        context.address(ANY_PORT, PortUse.MEMBERS, List.of(), security(TlsProvider.JDK, ca.settings(server)));
        fixture = new TlsFixture(context);
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), fixture.link.ports()[0])) {
            socket.getOutputStream().write("GET /health HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
            fixture.awaitLog("this is a peer port");
            assertTrue(new String(socket.getInputStream().readAllBytes(), US_ASCII).contains(PeerPortRefusal.TEXT));
        }
    }

    @Test
    void shouldExplainTlsOnAPlaintextPort() {
        fixture = new TlsFixture(context.address(ANY_PORT));
        assertRejected(as(alice), "does not use TLS", "TLS on a plaintext port");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldServeTlsAndPlaintextOnAUnixSocket(boolean useEpoll) throws IOException {
        Path path = Files.writeString(directory.resolve("s"), "precious");
        TlsContext tls = security(TlsProvider.NATIVE, ca.settings(server).clientCertAuth(true))
                .tls();
        context.useEpoll(useEpoll)
                .address(UnixDomainSocketAddress.of(path), PortUse.CLIENTS, List.of(), new PortSecurity(tls, true));
        assertThrows(UncheckedIOException.class, () -> new TlsFixture(context));
        assertEquals("precious", Files.readString(path));
        Files.delete(path);
        try (var killed = java.nio.channels.ServerSocketChannel.open(java.net.StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(path));
            assertThrows(UncheckedIOException.class, () -> new TlsFixture(context));
        }
        fixture = new TlsFixture(context);
        for (String name : List.of("alice", "")) {
            TlsFixture.Client client = fixture.new Client();
            fixture.dialer.open(path.toString(), -1, Dialer.Security.of(name.isEmpty() ? null : as(alice)), client);
            assertEquals(
                    new Caller("first", name, "unix", false), client.settle().put(1));
        }
    }
}
