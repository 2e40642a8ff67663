package io.stele.gateway;

import static io.stele.gateway.Rpc.get;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.TlsContext;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The gateway's protocols on TLS listeners, where a connection changes threads twice with bytes in flight. */
@Timeout(120)
class TlsPortsTest {
    @Test
    void shouldServeGrpcHttpAndMetricsOverMutualTls(@TempDir Path directory) throws Exception {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles files = ca.issue("member", "127.0.0.1");
        TlsContext tls = TlsContext.forClient(ca.settings(files).build());
        try (TestNode node = new TestNode(
                directory,
                "--listen-client-urls",
                "https://127.0.0.1:0",
                "--listen-metrics-urls=https://127.0.0.1:0",
                "--cert-file=" + files.certFile(),
                "--key-file=" + files.keyFile(),
                "--trusted-ca-file=" + ca.certFile())) {

            byte[] value = new byte[300_000];
            new Random(1).nextBytes(value);
            String body = "{\"key\":\"aw==\",\"value\":\"" + Base64.getEncoder().encodeToString(value) + "\"}";
            HttpClient http =
                    HttpClient.newBuilder().sslContext(tls.jdkClientContext()).build();
            HttpRequest put = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + node.port() + "/v3/kv/put"))
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            assertEquals(
                    200, http.send(put, HttpResponse.BodyHandlers.discarding()).statusCode());

            var stored = KVGrpc.newBlockingStub(node.channel(tls)).range(get("k"));
            assertArrayEquals(value, stored.getKvs(0).getValue().toByteArray());

            HttpRequest metrics = HttpRequest.newBuilder(
                            URI.create("https://127.0.0.1:" + node.metricsPort() + "/metrics"))
                    .build();
            assertTrue(http.send(metrics, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .contains("CN=member"));
        }
    }
}
