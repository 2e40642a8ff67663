package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.transport.socket.FrameDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** A node whose clients, HTTP and metrics have ports of their own. */
@TestInstance(Lifecycle.PER_CLASS)
class PortsTest {

    @AutoClose
    private final TestNode node = TestNode.temporary(
            "--listen-client-http-urls",
            "http://127.0.0.1:0",
            "--listen-metrics-urls",
            "http://127.0.0.1:0",
            "--max-concurrent-streams",
            "7",
            "--grpc-keepalive-interval",
            "1m",
            "--metrics",
            "extensive");

    @Test
    void shouldServeGrpcButNoHttpToClients() throws Exception {
        assertTrue(node.put("k", "") > 1);
        String calls = "grpc_server_handling_seconds_count{grpc_method=\"Put\"";
        assertTrue(get(node.metricsPort(), "/metrics").body().contains(calls));
        assertThrows(IOException.class, () -> get(node.port(), "/version"));
    }

    @Test
    void shouldServeOnlyHttpOnTheHttpPort() throws Exception {
        int port = node.httpPort();
        assertEquals(200, get(port, "/version").statusCode());
        assertEquals(200, get(port, "/metrics").statusCode());
        assertEquals(200, postRange(port));
        assertNoGrpc(port);
        assertDisconnected(port, FrameDescriptor.preface().byteArray());
    }

    @Test
    void shouldServeOnlyHealthAndMetricsOnTheMetricsPort() throws Exception {
        int port = node.metricsPort();
        assertTrue(get(port, "/metrics").body().contains("etcd_server_has_leader 1"));
        assertEquals(
                "{\"health\":\"true\",\"reason\":\"\"}", get(port, "/health").body());
        assertEquals("ok\n", get(port, "/readyz").body());
        assertEquals("ok\n", get(port, "/livez/serializable_read").body());
        assertEquals(404, get(port, "/version").statusCode());
        assertEquals(404, get(port, "/v3/kv/range").statusCode());
        assertEquals(404, postRange(port));
        assertNoGrpc(port);
        assertDisconnected(port, FrameDescriptor.preface().byteArray());
    }

    /** The port serves HTTP/2, but no gRPC method. */
    private static void assertNoGrpc(int port) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try {
            StatusRuntimeException refused = assertThrows(
                    StatusRuntimeException.class,
                    () -> KVGrpc.newBlockingStub(channel).range(RangeRequest.getDefaultInstance()));
            assertTrue(refused.getMessage().contains("404"), refused.getMessage());
        } finally {
            channel.shutdownNow();
        }
    }

    /** A client of another protocol gets nothing that it could mistake for a response. */
    private static void assertDisconnected(int port, byte[] preface) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(preface);
            socket.getOutputStream().write(new byte[64]);
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertTrue(answer.contains("is not served on this port"), answer);
        }
    }

    private HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        return node.send(TestNode.request(port, "GET", path, ""));
    }

    private int postRange(int port) throws IOException, InterruptedException {
        return node.send(TestNode.request(port, "POST", "/v3/kv/range", "{\"key\":\"aw==\"}"))
                .statusCode();
    }
}
