package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.CertificateSigner;
import io.stele.transport.tls.CertificateSigner.Use;
import io.stele.transport.tls.Pem;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the key browser may read with a certificate, and on a metrics port. */
@Tag("slow")
final class BrowserCertificateTest {
    private static final KeyPair CA_KEYS = CertificateSigner.newKeys();
    private static final String OWN_PAGE = "same-origin";
    private static final String IGNORED = "CommonName of client";

    @TempDir
    private static Path directory;

    @AutoClose
    private static SecuredNode secured;

    private static Path caFile;

    @BeforeAll
    static void start() throws Exception {
        caFile = issue(Use.AUTHORITY, "ca").certFile();
        CertificateFiles server = issue(Use.SERVER_AND_CLIENT, "server");
        secured = new SecuredNode(
                directory,
                "--listen-client-urls",
                "http://127.0.0.1:0,https://127.0.0.1:0",
                "--listen-metrics-urls=http://127.0.0.1:0",
                "--cert-file=" + server.certFile(),
                "--key-file=" + server.keyFile(),
                "--trusted-ca-file=" + caFile,
                "--client-cert-auth");
    }

    @Test
    void shouldReadWithTheUsersPermissions() throws Exception {
        assertContains("revision", post(client(Use.BROWSER, "reader"), OWN_PAGE, "kv/range"));
        assertContains("permission denied", post(client(Use.BROWSER, "no_role"), OWN_PAGE, "kv/range"));
    }

    @Test
    void shouldIgnoreTheCertificateOfAProxy() throws Exception {
        assertContains(IGNORED, post(client(Use.CLIENT, "root"), OWN_PAGE, "kv/range"));
    }

    @Test
    void shouldIgnoreTheCertificateForOtherSitesAndForWrites() throws Exception {
        HttpClient browser = client(Use.BROWSER, "root");
        assertContains("revision", post(browser, OWN_PAGE, "kv/range"));
        for (String site : List.of("cross-site", "same-site", "")) {
            assertContains("the page of another site", post(browser, site, "kv/range"));
        }
        assertContains(IGNORED, post(browser, "none", "kv/range"));
        for (String route : List.of("kv/put", "kv/deleterange", "kv/txn", "auth/disable", "maintenance/snapshot")) {
            assertContains(IGNORED, post(browser, OWN_PAGE, route));
        }
    }

    @Test
    void shouldServeNoKeysOnTheMetricsPort() throws Exception {
        int port = secured.node.metricsPort();
        String root = secured.token(SecuredNode.Role.ROOT);
        assertContains(
                "\"servesKeys\":false",
                secured.http(port, "GET", "/ui/session", root).body());
        for (String path : List.of("/v3/kv/range", "/v3/watch", "/v3/lease/leases", "/ui/missing.js")) {
            assertEquals(404, secured.http(port, "POST", path, root).statusCode(), path);
        }
    }

    private static void assertContains(String wanted, String body) {
        assertTrue(body.contains(wanted), body);
    }

    /** Sends the key k/a. */
    private static String post(HttpClient client, String site, String route) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("https://127.0.0.1:" + secured.node.tlsPort() + "/v3/" + route))
                .header("Sec-Fetch-Site", site)
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"ay9h\"}"))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private static HttpClient client(Use use, String user) throws Exception {
        CertificateFiles files = issue(use, user);
        TlsSettings settings = TlsSettings.builder()
                .certificate(files.certFile(), files.keyFile())
                .trustedCaFile(caFile)
                .build();
        return HttpClient.newBuilder()
                .sslContext(TlsContext.forClient(settings).jdkClientContext())
                .build();
    }

    private static CertificateFiles issue(Use use, String name) throws Exception {
        KeyPair keys = use == Use.AUTHORITY ? CA_KEYS : CertificateSigner.newKeys();
        Instant now = Instant.now();
        var certificate = new CertificateSigner("ca", CA_KEYS)
                .sign(use, name, List.of("127.0.0.1"), keys.getPublic(), now, now.plusSeconds(3600));
        CertificateFiles files = CertificateFiles.named(directory, use + "-" + name);
        Files.writeString(files.certFile(), Pem.text("CERTIFICATE", certificate.getEncoded()));
        Files.writeString(
                files.keyFile(), Pem.text("PRIVATE KEY", keys.getPrivate().getEncoded()));
        return files;
    }
}
