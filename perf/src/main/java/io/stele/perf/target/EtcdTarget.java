package io.stele.perf.target;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.FleetDialer;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.ScrapedMetrics;
import io.stele.perf.load.Store;
import io.stele.perf.load.Target;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Any server through gRPC. Each client has one channel, and so one TCP connection. */
final class EtcdTarget implements Target {

    private static final long ANSWER_MAX_SECONDS = 5;
    private static final Pattern VERSION = Pattern.compile("etcd_server_version\\{server_version=\"(.*)\"}");

    private final List<String> endpoints;
    private final Access access;
    private final EventLoopGroup eventLoops;
    private final ServerInfo server;
    private final EtcdStore store;
    private final int connections;
    private int connectionCount;

    EtcdTarget(List<String> endpoints, Access access, ServerInfo server, int connections, int ioThreads) {
        this.server = server;
        this.connections = connections;
        store = new EtcdStore(endpoints, this::channel);
        this.endpoints = endpoints;
        this.access = access;
        this.eventLoops = new MultiThreadIoEventLoopGroup(
                ioThreads, Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    @Override
    public String describe() {
        return server.stele().orElseGet(() -> "etcd " + version());
    }

    private String version() {
        try {
            return store.status().getVersion();
        } catch (BenchException e) {
            if (Status.fromThrowable(e).getCode() != Status.Code.PERMISSION_DENIED
                    && ErrorTexts.etcdError(Status.fromThrowable(e).getDescription()) != ApiError.PERMISSION_DENIED) {
                throw new BenchException(
                        "cannot use the server at " + String.join(",", endpoints) + ": " + e.getMessage(), e);
            }
            return metrics().values().stream()
                    .flatMap(page -> page.values().keySet().stream())
                    .map(VERSION::matcher)
                    .filter(Matcher::matches)
                    .map(name -> name.group(1))
                    .findFirst()
                    .orElse("(only root may read its version)");
        }
    }

    @Override
    public String protocol() {
        return "etcd";
    }

    @Override
    public int connections() {
        return connections;
    }

    @Override
    public Store store() {
        return store;
    }

    @Override
    public boolean countsFreePages() {
        return server.stele().isEmpty();
    }

    @Override
    public LoadClient connect() {
        return connect(Duration.ZERO);
    }

    @Override
    public LoadClient connect(Duration timeout) {
        return new EtcdLoadClient(channel(endpoints.get(connectionCount++ % endpoints.size())), timeout);
    }

    /** Each channel resolves its name on the caller's thread, or a burst of dials would start a thread for each. */
    @Override
    public FleetDialer fleet() {
        return new EtcdFleet(
                endpoints,
                endpoints.stream()
                        .map(endpoint -> builder(endpoint).offloadExecutor(Runnable::run))
                        .toList());
    }

    @Override
    public Map<String, ScrapedMetrics> metrics() {
        return server.metrics();
    }

    private ManagedChannel channel(String endpoint) {
        return builder(endpoint).build();
    }

    private NettyChannelBuilder builder(String endpoint) {
        return access.loadChannel(endpoint)
                .eventLoopGroup(eventLoops)
                .channelType(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class);
    }

    @Override
    public void close() {
        store.close();
        eventLoops
                .shutdownGracefully(0, ANSWER_MAX_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(ANSWER_MAX_SECONDS * 1000);
    }
}
