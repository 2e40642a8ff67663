package io.stele.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseGrantResponse;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseRevokeRequest;
import io.stele.gateway.etcdserverpb.LeaseRevokeResponse;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.server.Server;
import io.stele.server.config.ServerOptions;
import io.stele.server.node.agent.FailStop;
import io.stele.transport.tls.TlsContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import picocli.CommandLine;

/** A real node on a free port, and gRPC, HTTP and socket connections to it. */
final class TestNode implements AutoCloseable {
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Server server;
    private ManagedChannel shared;
    private Path temporaryDirectory;

    TestNode(Path directory, String... flags) {
        List<String> arguments = new ArrayList<>(List.of(
                "--data-dir",
                directory.resolve("data").toString(),
                "--wal-segment-bytes",
                "8388608",
                "--log-level",
                "error"));
        arguments.addAll(List.of(flags));
        if (!arguments.contains("--listen-client-urls")) {
            arguments.addAll(List.of("--listen-client-urls", "http://127.0.0.1:0"));
        }
        ServerOptions options = new ServerOptions();
        new CommandLine(options)
                .setOverwrittenOptionsAllowed(true)
                .setDefaultValueProvider(ServerOptions.defaults(Map.of(), new String[0]))
                .parseArgs(arguments.toArray(String[]::new));
        FailStop failStop = (agent, cause) -> {
            throw new IllegalStateException(agent + " failed", cause);
        };
        server = Server.launch(options.toConfig(), failStop);
    }

    /** A node in a directory of its own, which {@link #close} deletes. */
    static TestNode temporary(String... flags) {
        Path directory = assertDoesNotThrow(() -> Files.createTempDirectory("stele-gateway"));
        TestNode node = new TestNode(directory, flags);
        node.temporaryDirectory = directory;
        return node;
    }

    /** A member of a cluster, in a subdirectory of its name. {@code state} is "new" or "existing". */
    static TestNode member(Path parent, String name, int peerPort, String cluster, String state) {
        String url = "http://127.0.0.1:" + peerPort;
        return new TestNode(
                parent.resolve(name),
                "--name=" + name,
                "--listen-peer-urls=" + url,
                "--initial-advertise-peer-urls=" + url,
                "--initial-cluster=" + cluster,
                "--initial-cluster-state=" + state);
    }

    int port() {
        return URI.create(server.clientUrls().get(0)).getPort();
    }

    int tlsPort() {
        return server.clientUrls().stream()
                .filter(url -> url.startsWith("https:"))
                .map(url -> URI.create(url).getPort())
                .findFirst()
                .orElseThrow();
    }

    ManagedChannel channel(TlsContext tls) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", tlsPort())
                .sslContext(tls.http2ClientContext())
                .build();
        channels.add(channel);
        return channel;
    }

    int httpPort() {
        return server.httpUrls().get(0).port();
    }

    int metricsPort() {
        return server.metricsUrls().get(0).port();
    }

    ManagedChannel channel() {
        return channel(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW);
    }

    /** {@code window}: the flow control window, which bounds the unread responses in flight. */
    ManagedChannel channel(int window) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port())
                .usePlaintext()
                .flowControlWindow(window)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        channels.add(channel);
        return channel;
    }

    /** The stubs of a node share one connection. */
    private synchronized ManagedChannel shared() {
        if (shared == null) {
            shared = channel();
        }
        return shared;
    }

    KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(shared());
    }

    LeaseGrpc.LeaseBlockingStub leases() {
        return LeaseGrpc.newBlockingStub(shared());
    }

    ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(shared());
    }

    MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(shared());
    }

    /** Returns the revision of the put. */
    long put(String key, String value) {
        return kv().put(Rpc.put(key, value)).getHeader().getRevision();
    }

    LeaseGrantResponse grant(long ttl) {
        return grant(0, ttl);
    }

    LeaseGrantResponse grant(long id, long ttl) {
        return leases().leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    }

    LeaseRevokeResponse revoke(long id) {
        return leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    byte[] snapshot() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        maintenance()
                .snapshot(SnapshotRequest.getDefaultInstance())
                .forEachRemaining(piece -> bytes.writeBytes(piece.getBlob().toByteArray()));
        return bytes.toByteArray();
    }

    /** A put and a get succeed, whatever other clients are doing. */
    void assertServes() {
        put("k", "");
        assertEquals(1, kv().range(Rpc.get("k")).getCount());
    }

    /** Waits until the node has no watches, and returns whether that happened. */
    boolean endsWatches() throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (System.nanoTime() < deadlineNs) {
            if (metrics().contains("\netcd_debugging_mvcc_watcher_total 0\n")) {
                return true;
            }
        }
        return false;
    }

    String metrics() throws IOException, InterruptedException {
        return get("/metrics").body();
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(request(port(), "GET", path, ""));
    }

    HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return send(request(port(), "POST", path, body));
    }

    /** Posts to a route that streams its responses, one a line. */
    Stream<String> lines(String path, String body) throws IOException, InterruptedException {
        return client.send(request(port(), "POST", path, body).build(), BodyHandlers.ofLines())
                .body();
    }

    /** Consecutive requests to a port share one connection. */
    HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }

    static HttpRequest.Builder request(int port, String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    }

    Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port());
    }

    /** Sends text on a new connection, and returns all that arrives until the node closes it. */
    String exchange(String requests) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(requests.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Override
    public void close() {
        for (ManagedChannel channel : channels) {
            channel.shutdownNow();
        }
        for (ManagedChannel channel : channels) {
            try {
                channel.awaitTermination(5, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        server.close();
        if (temporaryDirectory != null) {
            IoUtil.delete(temporaryDirectory.toFile(), false);
        }
    }
}
