package io.stele.gateway;

import io.grpc.Server;
import io.grpc.netty.InternalNettyServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.http.HttpServer;
import io.stele.gateway.http.HttpSite;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.port.GatewayThreads;
import io.stele.gateway.port.GrpcLog;
import io.stele.gateway.port.HandedServerChannel;
import io.stele.gateway.port.HeaderBudget;
import io.stele.gateway.port.OpenCalls;
import io.stele.gateway.port.PartialBudget;
import io.stele.gateway.port.PartialMessages;
import io.stele.gateway.port.PartialRequests;
import io.stele.gateway.port.UnreadBudget;
import io.stele.gateway.service.AuthService;
import io.stele.gateway.service.ClusterService;
import io.stele.gateway.service.ElectionService;
import io.stele.gateway.service.HealthService;
import io.stele.gateway.service.IndexService;
import io.stele.gateway.service.KvService;
import io.stele.gateway.service.LeaderGate;
import io.stele.gateway.service.LeaderMonitor;
import io.stele.gateway.service.LeaseService;
import io.stele.gateway.service.LockService;
import io.stele.gateway.service.MaintenanceService;
import io.stele.gateway.service.PasswordHashing;
import io.stele.gateway.service.WatchService;
import io.stele.gateway.v2.VersionTwo;
import io.stele.transport.client.DirectMemory;
import io.stele.transport.client.FaceContext;
import io.stele.transport.client.FaceSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The running gateway: the gRPC server and the HTTP one. */
final class Gateway implements AutoCloseable {
    /** What gRPC takes beyond the longest request, so that the refusal is an answer. */
    private static final int MESSAGE_SLACK_BYTES = 512 * 1024;

    /** Of requests that have come in part, over all connections. */
    private static final long PARTIAL_BYTES_MAX = DirectMemory.budget(64 * 1024 * 1024);

    /** Of answers that their callers have not taken, over all connections. */
    private static final long UNREAD_BYTES_MAX = DirectMemory.budget(64 * 1024 * 1024);
    /** No thread has less: the longest answer to a transaction is 20 MB. */
    private static final long UNREAD_BYTES_MIN = 16 * 1024 * 1024;

    /** Open calls and their headers may take one part in so many of the heap. */
    private static final int HEADER_HEAP_SHARE = 4;

    private static final int METADATA_BYTES_MAX = 16 * 1024;
    private static final int FLOW_CONTROL_WINDOW = 1024 * 1024;
    /** Ordinary clients reset, too: what took too long, and in Go each renewal of a lease by itself. */
    private static final int RESETS_MAX = 10_000;

    private static final int RESETS_WINDOW_SECONDS = 10;
    private static final long CLOSE_TIMEOUT_MS = 500;

    private final FaceContext context;
    private final MethodTable methods;
    private final GatewayThreads threads;
    private final HandedServerChannel acceptor = new HandedServerChannel();
    private final Server server;
    private final HttpServer http;
    private final PasswordHashing hashing;
    private final GrpcLog log;

    private final FastThreadLocal<NodeCalls> calls = new FastThreadLocal<>() {
        @Override
        protected NodeCalls initialValue() {
            return new NodeCalls(context, threads.current(), threads.executorCount());
        }
    };

    private final FastThreadLocal<LeaderMonitor> monitors = new FastThreadLocal<>() {
        @Override
        protected LeaderMonitor initialValue() {
            return new LeaderMonitor(calls.get(), context.electionTimeoutMs());
        }
    };

    private final FastThreadLocal<PartialBudget> partial = new FastThreadLocal<>() {
        @Override
        protected PartialBudget initialValue() {
            // As JSON, in which four bytes stand for three.
            int lengthMax = context.requestBytesMax() / 3 * 4 + MESSAGE_SLACK_BYTES;
            return new PartialBudget(PARTIAL_BYTES_MAX / threads.executorCount(), lengthMax, System::nanoTime);
        }
    };

    private final FastThreadLocal<UnreadBudget> unread = new FastThreadLocal<>() {
        @Override
        protected UnreadBudget initialValue() {
            return new UnreadBudget(Math.max(UNREAD_BYTES_MIN, UNREAD_BYTES_MAX / threads.executorCount()));
        }
    };

    private final FastThreadLocal<HeaderBudget> headers = new FastThreadLocal<>() {
        @Override
        protected HeaderBudget initialValue() {
            return new HeaderBudget(Runtime.getRuntime().maxMemory() / HEADER_HEAP_SHARE / threads.executorCount());
        }
    };

    /** Must not be called on one of the threads given, for it waits for them. */
    Gateway(FaceContext context, GatewayThreads threads) {
        this.context = context;
        this.threads = threads;
        log = new GrpcLog(context.log());
        methods = new MethodTable(
                context.settings().measuresCalls(), () -> unread.get().current());
        hashing = new PasswordHashing(context.settings().bcryptCost());
        LeaderGate gate = new LeaderGate(calls::get, monitors::get);
        methods.addAll(gate.guard(new KvService(calls::get).methods()));
        methods.addAll(gate.guard(new LeaseService(calls::get).methods()));
        methods.addAll(new WatchService(calls::get).methods());
        methods.addAll(gate.guard(new ClusterService(calls::get).methods()));
        methods.addAll(gate.guard(new MaintenanceService(calls::get, context).methods()));
        AuthService auth = new AuthService(calls::get, hashing);
        methods.addAll(gate.guard(auth.methods()));
        methods.addAll(gate.guard(auth.roleMethods()));
        methods.addAll(gate.guard(new LockService(calls::get).methods()));
        methods.addAll(gate.guard(new ElectionService(calls::get).methods()));
        IndexService indexes = new IndexService(calls::get);
        methods.addAll(gate.guard(indexes.methods()));
        methods.addAll(indexes.watchMethods());
        methods.addAll(new HealthService().methods());
        List<HttpSite> more = context.settings().enableV2()
                ? List.of(new VersionTwo(calls::get, context.memberName(), context.serverVersion()))
                : List.of();
        http = new HttpServer(methods, calls::get, headers::get, context, more);
        server = open(context.settings());
    }

    private Server open(FaceSettings settings) {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(InetSocketAddress.createUnresolved("handed", 0));
        // Calls are counted here (CallCounts): nobody reads gRPC's own figures, which cost objects for each call.
        InternalNettyServerBuilder.setStatsEnabled(builder, false);
        InternalNettyServerBuilder.setTracingEnabled(builder, false);
        Server built = builder.channelFactory(() -> acceptor)
                .bossEventLoopGroup(threads)
                .workerEventLoopGroup(threads)
                .directExecutor()
                .addStreamTracerFactory(new PartialMessages(partial::get))
                .addStreamTracerFactory(new OpenCalls(
                        () -> headers.get().of(unread.get().current().channel())))
                .addStreamTracerFactory(methods.traffic())
                .maxInboundMessageSize(context.requestBytesMax() + MESSAGE_SLACK_BYTES)
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .maxConcurrentCallsPerConnection(settings.streamsMax())
                .maxRstFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS)
                // As it is, not to grow from: to find out by how much it should, gRPC pings with each batch of data.
                .flowControlWindow(FLOW_CONTROL_WINDOW)
                .permitKeepAliveTime(settings.keepaliveMinMs(), TimeUnit.MILLISECONDS)
                .keepAliveTime(settings.keepaliveIntervalMs(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(settings.keepaliveTimeoutMs(), TimeUnit.MILLISECONDS)
                .fallbackHandlerRegistry(methods.registry())
                .build();
        try {
            return built.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- connections that have moved to one of the gateway's threads, and read nothing yet

    void adoptGrpc(Channel channel, ByteBuf received) {
        PartialRequests requests = partial.get().open(channel);
        channel.pipeline()
                .addLast(new PartialMessages.Marker(partial.get(), requests))
                .addLast(unread.get().open(channel));
        acceptor.hand(channel, received);
    }

    void adoptHttp(Channel channel, ByteBuf received) {
        http.serve(channel, partial.get().open(channel), unread.get().open(channel), received);
    }

    void adoptMetrics(Channel channel, ByteBuf received) {
        http.serveMetrics(channel, partial.get().open(channel), unread.get().open(channel), received);
    }

    @Override
    public void close() {
        hashing.close();
        log.close();
        server.shutdown();
        try {
            if (!server.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                // Not shutdownNow(): it cancels calls, and who hears that does not go on elsewhere.
                acceptor.cutOff();
                server.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (EventExecutor thread : threads) {
            thread.submit(() -> {
                        if (calls.isSet()) {
                            calls.get().connection().close();
                        }
                    })
                    .awaitUninterruptibly(CLOSE_TIMEOUT_MS);
        }
    }
}
