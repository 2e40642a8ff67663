package io.stele.gateway.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.ChannelGroupFuture;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.util.concurrent.EventExecutor;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.call.Traffic;
import io.stele.gateway.port.CallerGate;
import io.stele.gateway.port.PartialRequests;
import io.stele.gateway.port.UnreadResponses;
import io.stele.protocol.LimitLog;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.FrontEndSettings;
import java.util.function.Consumer;

/**
 * Serves the method table over gRPC. Netty's HTTP/2 codec does framing, HPACK, stream states, flow control and flood
 * limits; this package adds gRPC's messages, status, deadlines and keepalive, and hands other streams to
 * the HTTP handlers.
 */
public final class GrpcServer implements AutoCloseable {
    /** The window of each stream and of the connection. Growing it would cost a ping per batch. */
    static final int FLOW_CONTROL_WINDOW = 1024 * 1024;

    private static final int METADATA_BYTES_MAX = 16 * 1024;
    private static final int STREAM_TURN_BYTES = 16 * 1024;

    private static final long CLOSE_TIMEOUT_MS = 500;

    /** One connection's accounts in the memory budgets. */
    public record Budgets(PartialRequests partial, UnreadResponses unread, ClientBudget.Holder heap, CallerGate gate) {}

    /**
     * What a connection's port serves.
     *
     * @param http adds the HTTP handlers to the channel of a stream that is not gRPC; null if there are none
     */
    public record Services(boolean grpc, Consumer<Channel> http) {
        public static final Services GRPC_ONLY = new Services(true, null);
    }

    private final FrontEndSettings settings;
    private final Routes routes;
    private final boolean isTracing;
    private final Traffic traffic;
    private final LimitLog limits;
    private final MessageDecoder messages;
    private final ChannelGroup connections;

    /** {@code notifier} completes the futures of {@link #close}. */
    public GrpcServer(MethodTable methods, FrontEndSettings settings, int messageLengthMax, EventExecutor notifier) {
        this.settings = settings;
        routes = new Routes(methods);
        isTracing = methods.isTracing();
        traffic = methods.traffic();
        limits = methods.limits();
        messages = new MessageDecoder(messageLengthMax, traffic, methods.limits());
        connections = new DefaultChannelGroup(notifier, true);
    }

    /** Serves only gRPC. */
    public void serve(Channel channel, Budgets budgets, ByteBuf received) {
        serve(channel, budgets, Services.GRPC_ONLY, received);
    }

    /** Takes over a connection that is not being read, on its thread. {@code received} was read from it before. */
    public void serve(Channel channel, Budgets budgets, Services services, ByteBuf received) {
        channel.pipeline().addLast(budgets.unread(), new Builder(budgets, services).newConnection());
        connections.add(channel);
        channel.config().setAutoRead(true);
        channel.pipeline().fireChannelRead(received).fireChannelReadComplete();
    }

    FrontEndSettings settings() {
        return settings;
    }

    boolean isTracing() {
        return isTracing;
    }

    Routes routes() {
        return routes;
    }

    LimitLog limits() {
        return limits;
    }

    Traffic traffic() {
        return traffic;
    }

    MessageDecoder messages() {
        return messages;
    }

    /** Gives open calls a moment to finish, then closes their connections. Blocks: do not call on a gateway thread. */
    @Override
    public void close() {
        ChannelGroupFuture closed = connections.close();
        if (!closed.awaitUninterruptibly(CLOSE_TIMEOUT_MS)) {
            for (Channel channel : connections) {
                channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
            }
            closed.awaitUninterruptibly(CLOSE_TIMEOUT_MS);
        }
    }

    private final class Builder extends AbstractHttp2ConnectionHandlerBuilder<GrpcConnection, Builder> {
        private final Budgets budgets;
        private final Services services;

        Builder(Budgets budgets, Services services) {
            this.services = services;
            this.budgets = budgets;
        }

        GrpcConnection newConnection() {
            Http2Connection http2 = new DefaultHttp2Connection(true);
            UniformStreamByteDistributor turns = new UniformStreamByteDistributor(http2);
            turns.minAllocationChunk(STREAM_TURN_BYTES);
            http2.remote().flowController(new DefaultHttp2RemoteFlowController(http2, turns));
            // The connection's window is refilled at once, so that a paused stream does not block the others.
            http2.local()
                    .flowController(new DefaultHttp2LocalFlowController(
                            http2, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
            return connection(http2)
                    .initialSettings(new Http2Settings()
                            .initialWindowSize(FLOW_CONTROL_WINDOW)
                            .maxConcurrentStreams(settings.streamsMax())
                            .maxHeaderListSize(METADATA_BYTES_MAX))
                    .autoAckPingFrame(false) // see PingAcks
                    .decoderEnforceMaxRstFramesPerWindow(0, 0) // OpenStreams slows such a client down instead
                    .encoderEnforceMaxRstFramesPerWindow(0, 0)
                    .build();
        }

        @Override
        protected GrpcConnection build(
                Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings initialSettings) {
            return new GrpcConnection(GrpcServer.this, budgets, services, decoder, encoder, initialSettings);
        }
    }
}
