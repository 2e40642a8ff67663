package io.stele.systemtests.bench;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.UnaryOperator;

/** A gRPC proxy that plants a fault: each request and response passes through a function that may change it. */
final class TamperingProxy implements AutoCloseable {
    private final ManagedChannel member;
    private final UnaryOperator<Message> tamper;
    private final Server server;

    TamperingProxy(String memberAddress, UnaryOperator<Message> tamper) throws IOException {
        this.tamper = tamper;
        member = NettyChannelBuilder.forTarget(memberAddress).usePlaintext().build();
        var builder = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        for (ServiceDescriptor service : List.of(
                AuthGrpc.getServiceDescriptor(),
                KVGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor())) {
            var definition = ServerServiceDefinition.builder(service);
            service.getMethods().forEach(method -> forward(method, definition));
            builder.addService(definition.build());
        }
        server = builder.build().start();
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    private <Q, R> void forward(MethodDescriptor<Q, R> method, ServerServiceDefinition.Builder definition) {
        definition.addMethod(method, (downstream, headers) -> {
            ClientCall<Q, R> upstream = member.newCall(method, CallOptions.DEFAULT);
            downstream.sendHeaders(new Metadata());
            upstream.start(responsesTo(downstream), headers);
            upstream.request(Integer.MAX_VALUE);
            downstream.request(Integer.MAX_VALUE);
            return requestsTo(upstream);
        });
    }

    private <Q> ServerCall.Listener<Q> requestsTo(ClientCall<Q, ?> upstream) {
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q request) {
                upstream.sendMessage(tampered(request));
            }

            @Override
            public void onHalfClose() {
                upstream.halfClose();
            }

            @Override
            public void onCancel() {
                upstream.cancel("the client has left", null);
            }
        };
    }

    private <R> ClientCall.Listener<R> responsesTo(ServerCall<?, R> downstream) {
        return new ClientCall.Listener<>() {
            @Override
            public void onMessage(R response) {
                downstream.sendMessage(tampered(response));
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                downstream.close(status, trailers);
            }
        };
    }

    @SuppressWarnings("unchecked") // the function returns a message of the type that it got
    private <M> M tampered(M message) {
        return (M) tamper.apply((Message) message);
    }

    @Override
    public void close() {
        server.shutdownNow();
        member.shutdownNow();
    }
}
