package io.stele.client.etcd;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.agrona.CloseHelper;

/** A gRPC server that answers the handshake and watch streams' liveness checks, and leaves other calls to the test. */
final class ScriptedEtcd implements AutoCloseable {
    /** One message that the client has sent. */
    record Received<Q, R>(Q request, Metadata metadata, ServerCall<Q, R> call) {
        void answer(R response) {
            call.sendMessage(response);
            fail(Status.OK);
        }

        void fail(Status status) {
            call.close(status, new Metadata());
        }
    }

    private final NettyServerBuilder builder =
            NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    private final Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();

    private Server server;
    private Proxy proxy;
    private SteleClient client;

    static ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(1)
                .setMemberId(2)
                .setRevision(revision)
                .build();
    }

    <Q, R> BlockingQueue<Received<Q, R>> queue(MethodDescriptor<Q, R> method) {
        BlockingQueue<Received<Q, R>> queue = new LinkedBlockingQueue<>();
        on(method, queue::add);
        return queue;
    }

    <Q, R> void on(MethodDescriptor<Q, R> method, Consumer<Received<Q, R>> handler) {
        services.computeIfAbsent(method.getServiceName(), ServerServiceDefinition::builder)
                .addMethod(method, (call, metadata) -> {
                    call.sendHeaders(new Metadata());
                    call.request(Integer.MAX_VALUE);
                    return new ServerCall.Listener<Q>() {
                        @Override
                        public void onMessage(Q request) {
                            if (request instanceof WatchRequest watch
                                    && watch.getCreateRequest().getFiltersCount() == 2) {
                                WatchResponse refusal = WatchResponse.newBuilder()
                                        .setHeader(header(1))
                                        .setCreated(true)
                                        .setCanceled(true)
                                        .build();
                                call.sendMessage(method.parseResponse(
                                        refusal.toByteString().newInput()));
                            } else {
                                handler.accept(new Received<>(request, metadata, call));
                            }
                        }
                    };
                });
    }

    SteleClient start(String version, UnaryOperator<ClientContext> settings) throws IOException {
        StatusResponse status = StatusResponse.newBuilder()
                .setHeader(header(1))
                .setVersion(version)
                .setLeader(2)
                .build();
        on(MaintenanceGrpc.getStatusMethod(), call -> call.answer(status));
        return start(settings);
    }

    /** Leaves the handshake to the test too. */
    SteleClient start(UnaryOperator<ClientContext> settings) throws IOException {
        services.values().forEach(service -> builder.addService(service.build()));
        server = builder.build().start();
        proxy = new Proxy("http://127.0.0.1:" + server.getPort());
        client = SteleClient.connect(settings.apply(proxy.context()));
        return client;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(client, proxy);
        server.shutdownNow();
    }
}
