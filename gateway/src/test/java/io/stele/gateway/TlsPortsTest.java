package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.server.Server;
import io.stele.server.config.ListenUrl;
import io.stele.server.config.ServerOptions;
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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The gateway's protocols on TLS listeners, where a connection changes threads twice with bytes in flight. */
@Timeout(120)
class TlsPortsTest {
    @Test
    void shouldServeGrpcHttpAndMetricsOverMutualTls(@TempDir Path directory) throws Exception {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles files = ca.issue("member", "127.0.0.1");
        TlsContext tls = TlsContext.forClient(ca.settings(files).build());
        ServerOptions options = CommandLine.populateCommand(
                new ServerOptions(),
                "--data-dir=" + directory.resolve("data"),
                "--wal-segment-bytes=4194304",
                "--listen-client-urls=https://127.0.0.1:0",
                "--listen-metrics-urls=https://127.0.0.1:0",
                "--cert-file=" + files.certFile(),
                "--key-file=" + files.keyFile(),
                "--trusted-ca-file=" + ca.certFile());
        try (Server server = Server.launch(options.toConfig(), (agent, cause) -> {
            throw new IllegalStateException(agent + " failed", cause);
        })) {
            ListenUrl url = server.clientUrls().get(0);
            byte[] value = new byte[300_000];
            new Random(1).nextBytes(value);
            String body = "{\"key\":\"aw==\",\"value\":\"" + Base64.getEncoder().encodeToString(value) + "\"}";
            HttpClient http =
                    HttpClient.newBuilder().sslContext(tls.jdkClientContext()).build();
            HttpRequest put = HttpRequest.newBuilder(URI.create(url + "/v3/kv/put"))
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            assertEquals(
                    200, http.send(put, HttpResponse.BodyHandlers.discarding()).statusCode());

            ManagedChannel channel = NettyChannelBuilder.forAddress(url.host(), url.port())
                    .sslContext(tls.http2ClientContext())
                    .build();
            try {
                RangeRequest get = RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .build();
                assertArrayEquals(
                        value,
                        KVGrpc.newBlockingStub(channel)
                                .range(get)
                                .getKvs(0)
                                .getValue()
                                .toByteArray());
            } finally {
                channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
            }

            HttpRequest metrics = HttpRequest.newBuilder(
                            URI.create(server.metricsUrls().get(0) + "/metrics"))
                    .build();
            assertTrue(http.send(metrics, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .contains("CN=member"));
        }
    }
}
