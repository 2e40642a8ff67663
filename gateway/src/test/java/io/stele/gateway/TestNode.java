package io.stele.gateway;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.stele.server.Server;
import io.stele.server.config.ServerOptions;
import io.stele.transport.tls.TlsContext;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/** A real node on a free port, and gRPC channels to it. */
final class TestNode implements AutoCloseable {
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final HttpClient client = HttpClient.newHttpClient();
    private final Server server;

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
        server = Server.launch(options.toConfig(), (agent, cause) -> {
            throw new IllegalStateException(agent + " failed", cause);
        });
    }

    int port() {
        return server.clientUrls().get(0).port();
    }

    int tlsPort() {
        return server.clientUrls().stream()
                .filter(url -> url.isTls())
                .findFirst()
                .orElseThrow()
                .port();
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
        HttpRequest page = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + "/metrics"))
                .build();
        return client.send(page, HttpResponse.BodyHandlers.ofString()).body();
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
    }
}
