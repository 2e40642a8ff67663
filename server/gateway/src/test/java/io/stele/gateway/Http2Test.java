package io.stele.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP routes over HTTP/2, which a client that offers both protocols gets. */
@Timeout(120)
class Http2Test {
    @AutoClose
    private static TestNode node;

    private static HttpClient client;

    @BeforeAll
    static void start(@TempDir Path directory) {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles server = ca.issue("server", "127.0.0.1");
        node = new TestNode(
                directory.resolve("data"),
                "--listen-client-urls",
                "http://127.0.0.1:0,https://127.0.0.1:0",
                "--listen-metrics-urls=https://127.0.0.1:0",
                "--cert-file=" + server.certFile(),
                "--key-file=" + server.keyFile(),
                "--enable-v2");
        TlsContext tls = TlsContext.forClient(
                TlsSettings.builder().trustedCaFile(ca.certFile()).build());
        client = HttpClient.newBuilder().sslContext(tls.jdkClientContext()).build();
    }

    private static HttpRequest.Builder to(int port, String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path));
    }

    private static HttpRequest.Builder post(String path, String body) {
        return to(node.tlsPort(), path).POST(BodyPublishers.ofString(body));
    }

    private static String send(HttpRequest.Builder request, int status) throws Exception {
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        assertEquals(HttpClient.Version.HTTP_2, response.version());
        assertEquals(status, response.statusCode(), response.body());
        return response.body();
    }

    @Test
    void shouldServePages() throws Exception {
        assertTrue(send(to(node.tlsPort(), "/health"), 200).contains("true"));
        assertTrue(send(to(node.tlsPort(), "/v2/keys/"), 200).contains("node"));
        assertTrue(send(to(node.metricsPort(), "/metrics"), 200).contains("grpc_code=\"Unavailable\""));
        assertEquals("", send(to(node.tlsPort(), "/none").method("HEAD", BodyPublishers.noBody()), 404));
        send(to(node.metricsPort(), "/v3/kv/range").POST(BodyPublishers.ofString("{}")), 404);
    }

    @Test
    void shouldCarryBodiesThatExceedTheFlowControlWindow() throws Exception {
        String value = Base64.getEncoder().encodeToString(new byte[1_200_000]);
        send(
                post("/v3/kv/put", "{\"key\":\"Ymln\",\"value\":\"" + value + "\"}")
                        .expectContinue(true),
                200);
        assertTrue(send(post("/v3/kv/range", "{\"key\":\"Ymln\"}"), 200).contains(value));
    }

    @Test
    void shouldServeRequestsBesideAWatchAndEndItWithItsStream() throws Exception {
        HttpResponse<InputStream> watch = client.send(
                post("/v3/watch", "{\"create_request\":{\"key\":\"dw==\"}}").build(), BodyHandlers.ofInputStream());
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(watch.body(), UTF_8))) {
            assertTrue(lines.readLine().contains("created"));
            send(post("/v3/kv/put", "{\"key\":\"dw==\"}"), 200);
            assertTrue(lines.readLine().contains("events"));
        }
        assertTrue(node.endsWatches());
    }
}
