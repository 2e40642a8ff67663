package io.stele.gateway;

import static io.stele.gateway.Rpc.assertRefused;
import static io.stele.gateway.Rpc.attach;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.stele.admin.cli.Main;
import io.stele.gateway.SecuredNode.Role;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.source.EtcdSourceProvider;
import io.stele.gateway.v3electionpb.ElectionGrpc;
import io.stele.gateway.v3electionpb.LeaderRequest;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which user a request runs as: tokens, passwords and certificates, on shared connections and over TLS. */
final class CallerTest {
    private static final String GET = "key:'k/a'";

    @TempDir
    private static Path directory;

    private static CertificateAuthority ca;
    private static CertificateFiles rootFiles;
    private static TlsContext rootTls;

    @AutoClose
    private static SecuredNode secured;

    private static TestNode node;
    private static HttpClient client;

    @BeforeAll
    static void start() {
        ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles server = ca.issue("server", "127.0.0.1");
        rootFiles = ca.issue("root");
        rootTls = TlsContext.forClient(ca.settings(rootFiles).build());
        client = HttpClient.newBuilder().sslContext(rootTls.jdkClientContext()).build();
        secured = new SecuredNode(
                directory,
                "--listen-client-urls",
                "http://127.0.0.1:0,https://127.0.0.1:0",
                "--listen-metrics-urls=http://127.0.0.1:0",
                "--cert-file=" + server.certFile(),
                "--key-file=" + server.keyFile(),
                "--trusted-ca-file=" + ca.certFile(),
                "--client-cert-auth",
                "--warning-unary-request-duration=1us");
        node = secured.node;
        secured.asRoot("Put", GET);
    }

    @Test
    void shouldKeepConcurrentUsersOfOneConnectionApart() {
        ManagedChannel channel = node.channel();
        List<Role> roles = new Random(1)
                .ints(200, 0, Role.values().length)
                .mapToObj(List.of(Role.values())::get)
                .toList();
        var calls = roles.stream()
                .map(role -> V3Calls.start(channel, V3Calls.header("token", secured.token(role)), "Put", GET))
                .toList();
        assertEquals(
                roles.stream().map(role -> role.compareTo(Role.WRITER) >= 0).toList(),
                calls.stream().map(call -> V3Calls.await(call).isOk()).toList());
    }

    @Test
    void shouldPreferATokenToTheCertificateAndDistrustProxies() {
        ManagedChannel channel = node.channel(rootTls);
        assertEquals(Status.Code.OK, put(channel, "token", ""));
        assertEquals(Status.Code.PERMISSION_DENIED, put(channel, "token", secured.token(Role.READER)));
        assertEquals(
                Status.Code.PERMISSION_DENIED, put(channel, "authorization", "Bearer " + secured.token(Role.READER)));
        assertEquals(Status.Code.UNAUTHENTICATED, put(channel, "token", "wrong.1"));
        assertEquals(Status.Code.UNAUTHENTICATED, put(channel, "token", "x".repeat(12_000)));
        assertEquals(Status.Code.INVALID_ARGUMENT, put(channel, "grpcgateway-accept", "*/*"));
    }

    /** CVE-2018-16886 and CVE-2018-1098. */
    @Test
    @Tag("slow")
    void shouldNotLendTheCertificateToJsonOrCrossOriginRequests() throws Exception {

        HttpRequest.Builder json = https("/v3/auth/user/list").POST(HttpRequest.BodyPublishers.noBody());
        assertTrue(withCertificate(json).body().contains("CommonName of client"));
        assertEquals(
                200,
                withCertificate(json.header("Authorization", secured.token(Role.ROOT)))
                        .statusCode());
        for (String path : List.of("/v2/keys", "/ui/data")) {
            assertEquals(200, withCertificate(https(path)).statusCode());
            assertEquals(
                    403,
                    withCertificate(https(path).header("Origin", "https://other.invalid"))
                            .statusCode());
        }
    }

    @Test
    void shouldListTheMembersBeforeALoginOnlyForAVerifiedCertificate() throws Exception {

        var empty = HttpRequest.BodyPublishers.ofString("{}");

        assertTrue(withCertificate(https("/v3/cluster/member/list").POST(empty))
                .body()
                .contains("peerURLs"));
        assertEquals(
                400,
                withCertificate(https("/v3/maintenance/status").POST(empty)).statusCode());
        assertEquals(
                400,
                secured.http(node.port(), "POST", "/v3/cluster/member/list", "").statusCode());
    }

    @Test
    void shouldReuseALoginOnlyForTheSameValidPassword() throws Exception {
        secured.addUser("rotated", "READ");
        String login = SecuredNode.basic("rotated", SecuredNode.PASSWORD);
        for (String other : List.of("", "Basic !", "Basic eA==", SecuredNode.basic("rotated", "wrong"))) {
            assertEquals(200, v2(login));
            assertEquals(401, v2(other), other);
        }
        secured.asRoot("UserChangePassword", "name:'rotated' password:'new'");
        assertEquals(401, v2(login));
        assertEquals(200, v2(SecuredNode.basic("rotated", "new")));
    }

    @Test
    void shouldEndWatchesAndObserversThatLoseTheirPermission() throws Exception {
        secured.addUser("revoked", "READ");
        secured.asRoot("Campaign", "name:'k/e'");
        var channel = ClientInterceptors.intercept(node.channel(), attach("token", secured.login("revoked")));
        var leaders = ElectionGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .observe((LeaderRequest) V3Calls.request("Observe", "name:'k/e'"));
        assertTrue(leaders.next().hasKv());
        var stream = WatchGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .watch();
        stream.write((WatchRequest) V3Calls.request("Watch", "create_request{key:'other'}"));
        assertTrue(stream.read().getCanceled());
        stream.write((WatchRequest) V3Calls.request("Watch", "create_request{key:'k/a'}"));
        assertFalse(stream.read().getCanceled(), "a denial does not end the stream");

        secured.asRoot("RoleDelete", "role:'revoked'");
        secured.asRoot("Put", GET);

        assertEquals(
                "rpc error: code = PermissionDenied desc = etcdserver: permission denied",
                stream.read().getCancelReason());
        assertRefused("PERMISSION_DENIED: etcdserver: permission denied", leaders::next);
    }

    @Test
    @Timeout(60)
    void shouldKeepKeysAndPasswordsOffTheMetricsListener() throws Exception {
        String root = secured.token(Role.ROOT);
        // The node keeps one failed slow request a second, and these are the only ones that fail.
        do {
            assertFalse(
                    secured.calls.grpc(root, "Put", "key:'k/private' lease:404").isOk());
        } while (!secured.http(node.port(), "GET", "/ui/data", root).body().contains("k/private"));
        String redacted =
                secured.http(node.metricsPort(), "GET", "/ui/data", root).body();

        assertTrue(redacted.contains("totalNs") && !redacted.contains("k/"), redacted);
        var denied = secured.http(node.metricsPort(), "GET", "/ui/data", "");
        assertEquals(401, denied.statusCode());
        assertTrue(denied.body().contains("\"acceptsPassword\":false"), "the page would show its password form");
        assertTrue(secured.http(node.port(), "GET", "/ui/data", "").body().contains("\"acceptsPassword\":true"));
        assertEquals(
                403,
                secured.http(node.metricsPort(), "GET", "/ui/data", SecuredNode.basic("root", SecuredNode.PASSWORD))
                        .statusCode());
    }

    @Test
    void shouldExportTheFirstExpiryOfTheClientsCertificatesWithoutTheirNames() throws Exception {
        Instant expiry = Instant.now().plus(Duration.ofDays(5));
        CertificateFiles files = ca.issue(ca.issue("expiring"), "expiring", expiry);
        assertEquals(Status.Code.OK, put(node.channel(rootTls), "token", ""));
        assertEquals(
                Status.Code.PERMISSION_DENIED,
                put(node.channel(TlsContext.forClient(ca.settings(files).build())), "token", ""));

        assertEquals(
                List.of("stele_certificate_expiry_timestamp_seconds{use=\"user\",file=\"\",subject=\"\",serial=\"\"} "
                        + expiry.getEpochSecond()),
                node.metrics()
                        .lines()
                        .filter(line -> line.contains("use=\"user\""))
                        .toList());
    }

    @Test
    void shouldRevokeTheTokenOfASignOut() throws Exception {
        String token = secured.login("reader");
        String get = "key:'k/a' serializable:true";
        assertEquals(
                405,
                secured.http(node.metricsPort(), "DELETE", "/ui/session", token).statusCode());
        assertEquals(401, secured.http(node.port(), "DELETE", "/ui/session", "").statusCode());
        for (int i = 0; i < 3; i++) { // the later ones have a permit of the I/O thread
            assertEquals(Status.Code.OK, secured.calls.grpc(token, "Range", get).getCode());
        }
        assertEquals(
                200, secured.http(node.port(), "DELETE", "/ui/session", token).statusCode());
        assertEquals(
                Status.Code.UNAUTHENTICATED,
                secured.calls.grpc(token, "Range", get).getCode());
        assertEquals(
                401, secured.http(node.port(), "DELETE", "/ui/session", token).statusCode());
    }

    @Test
    void shouldServeMetricsAndPageAssetsWithoutCredentials() throws Exception {
        assertTrue(node.metrics().contains("stele_certificate_expiry_timestamp_seconds{use=\"server\""));
        for (String asset : List.of("status.css", "status.js", "charts.js", "format.js", "uplot.js", "uplot.css")) {
            assertEquals(
                    200, secured.http(node.port(), "GET", "/ui/" + asset, "").statusCode(), asset);
        }
    }

    @Test
    @Tag("slow")
    void shouldImportOverTlsAndNameAWrongCa() {
        String url = "https://127.0.0.1:" + node.tlsPort();
        for (boolean allows : new boolean[] {false, true}) { // the source has authentication enabled
            assertEquals(allows ? 0 : 1, Main.run(new String[] {
                "import-etcd",
                "--endpoint=" + url,
                "--cacert=" + ca.certFile(),
                "--cert=" + rootFiles.certFile(),
                "--key=" + rootFiles.keyFile(),
                "--allow-auth-disabled=" + allows,
                "--data-dir=" + directory.resolve("imported")
            }));
        }
        TlsSettings wrong = CertificateAuthority.create(directory, "other")
                .settings(rootFiles)
                .build();
        String message = assertThrows(
                        KeySourceException.class, () -> new EtcdSourceProvider().open(url, null, 0, wrong))
                .getMessage();
        assertTrue(message.startsWith("TLS handshake with " + url) && message.contains("authority"), message);
    }

    private static Status.Code put(ManagedChannel channel, String header, String value) {
        return V3Calls.await(V3Calls.start(channel, V3Calls.header(header, value), "Put", GET))
                .getCode();
    }

    private static int v2(String authorization) throws Exception {
        return secured.http(node.port(), "GET", "/v2/keys", authorization).statusCode();
    }

    private static HttpResponse<String> withCertificate(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.Builder https(String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + node.tlsPort() + path));
    }
}
