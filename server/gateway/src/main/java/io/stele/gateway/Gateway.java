package io.stele.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.grpc.GrpcServer;
import io.stele.gateway.http.HttpServer;
import io.stele.gateway.http.HttpSite;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.RevisionBudget;
import io.stele.gateway.port.GatewayThreads;
import io.stele.gateway.port.PartialRequests;
import io.stele.gateway.port.UnreadBudget;
import io.stele.gateway.service.AuthService;
import io.stele.gateway.service.ClusterService;
import io.stele.gateway.service.ElectionService;
import io.stele.gateway.service.HealthService;
import io.stele.gateway.service.IndexService;
import io.stele.gateway.service.KvService;
import io.stele.gateway.service.LeaderGate;
import io.stele.gateway.service.LeaseService;
import io.stele.gateway.service.LockService;
import io.stele.gateway.service.MaintenanceService;
import io.stele.gateway.service.PasswordHashing;
import io.stele.gateway.service.RequireLeaderMonitor;
import io.stele.gateway.service.WatchService;
import io.stele.gateway.v2.VersionTwo;
import io.stele.protocol.LimitLog;
import io.stele.transport.frontend.FrontEndContext;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.limit.MemoryBudget;
import io.stele.transport.server.limit.PartialBudget;
import io.stele.transport.server.port.PortUse;
import java.util.List;
import java.util.function.Consumer;

/** The running gateway: the gRPC server and the HTTP server. */
final class Gateway implements AutoCloseable {
    /** Accepted beyond the request limit, so that a slightly longer request gets etcd's own error. */
    private static final int MESSAGE_SLACK_BYTES = 512 * 1024;

    private static final long CLOSE_TIMEOUT_MS = 500;

    private final FrontEndContext context;
    private final MethodTable methods;
    private final GatewayThreads threads;
    private final GrpcServer grpc;
    private final HttpServer http;
    private final PasswordHashing hashing;
    private final LimitLog limits;
    private final RevisionBudget revisions;
    private final UnreadBudget unread;
    private final PartialBudget partial;

    private final FastThreadLocal<NodeCalls> calls = new FastThreadLocal<>() {
        @Override
        protected NodeCalls initialValue() {
            return new NodeCalls(context, threads.current(), revisions, limits);
        }
    };

    private final FastThreadLocal<RequireLeaderMonitor> monitors = new FastThreadLocal<>() {
        @Override
        protected RequireLeaderMonitor initialValue() {
            return new RequireLeaderMonitor(calls.get(), context.electionTimeoutMs());
        }
    };

    Gateway(FrontEndContext context, GatewayThreads threads) {
        this.context = context;
        this.threads = threads;
        methods = new MethodTable(
                context.settings().measuresCalls(), context.link().isTracing());
        limits = methods.limits();
        MemoryBudget memory = context.link().memory();
        // Each stream that pauses takes one more frame, so those behind the oldest hold up to twice this budget.
        revisions = new RevisionBudget(memory.account(MemoryBudget.Use.WATCH_REVISIONS), memory.shareBytes() / 2);
        long unreadBytesMax = Math.max(memory.shareBytes(), context.requestBytesMax());
        unread = new UnreadBudget(memory.account(MemoryBudget.Use.UNREAD_RESPONSES), unreadBytesMax, limits);
        // Base64 in JSON takes four bytes for every three.
        int requestLengthMax = context.requestBytesMax() / 3 * 4 + MESSAGE_SLACK_BYTES;
        partial = new PartialBudget(memory.account(MemoryBudget.Use.PARTIAL_REQUESTS), requestLengthMax);

        hashing = new PasswordHashing(context.settings().bcryptCost(), limits);
        LeaderGate gate = new LeaderGate(calls::get, monitors::get);
        methods.addAll(gate.guard(new KvService(calls::get).methods()));
        methods.addAll(gate.guard(new LeaseService(calls::get).methods()));
        methods.addAll(gate.guard(new WatchService(calls::get).methods()));
        methods.addAll(gate.guard(new ClusterService(calls::get).methods()));
        methods.addAll(gate.guard(new MaintenanceService(calls::get, context).methods()));
        AuthService auth = new AuthService(calls::get, hashing);
        methods.addAll(gate.guard(auth.methods()));
        methods.addAll(gate.guard(auth.roleMethods()));
        methods.addAll(gate.guard(new LockService(calls::get).methods()));
        methods.addAll(gate.guard(new ElectionService(calls::get).methods()));
        methods.addAll(gate.guard(new IndexService(calls::get).methods()));
        methods.addAll(new HealthService().methods());
        List<HttpSite> more = context.settings().enableV2()
                ? List.of(new VersionTwo(calls::get, context.memberName(), context.serverVersion()))
                : List.of();
        http = new HttpServer(methods, calls::get, context, more);
        grpc = new GrpcServer(
                methods, context.settings(), context.requestBytesMax() + MESSAGE_SLACK_BYTES, threads.next());
        threads.forEach(thread -> thread.execute(calls::get));
    }

    // ---- connections that have moved to a gateway thread and are not being read yet

    void adoptHttp2(Channel channel, ByteBuf received, PortUse use) {
        PartialRequests requests = openPartial(channel);
        GrpcServer.Budgets budgets = new GrpcServer.Budgets(
                requests,
                unread.open(channel),
                ClientBudget.holderOf(channel),
                calls.get().gate(requests));
        Consumer<Channel> handlers = stream -> http.serveStream(
                stream, openPartial(stream), requests, budgets.unread(), budgets.gate(), use == PortUse.METRICS);
        grpc.serve(
                channel,
                budgets,
                use == PortUse.CLIENTS_WITHOUT_HTTP
                        ? GrpcServer.Services.GRPC_ONLY
                        : new GrpcServer.Services(use == PortUse.CLIENTS, handlers),
                received);
    }

    void adoptHttp(Channel channel, ByteBuf received) {
        http.serve(channel, openPartial(channel), unread.open(channel), received);
    }

    void adoptMetrics(Channel channel, ByteBuf received) {
        http.serveMetrics(channel, openPartial(channel), unread.open(channel), received);
    }

    private PartialRequests openPartial(Channel channel) {
        return new PartialRequests(partial, channel, limits);
    }

    @Override
    public void close() {
        hashing.close();
        grpc.close();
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
