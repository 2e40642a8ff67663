package io.stele.client.etcd;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.PreferHeapByteBufAllocator;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.stele.client.internal.EtcdTransport;
import io.stele.client.internal.EventLoop;
import io.stele.protocol.PrintableText;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/**
 * A gRPC channel that has one socket in its life. gRPC must neither reconnect nor retry: the next server at the address
 * may be another member, another cluster or Stele, and only the client knows which requests are safe to repeat.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the socket's listener reports its end
final class GrpcConnection implements Connection {
    /** The bytes that etcd may send on one stream before the client has processed them. */
    private static final int WINDOW_BYTES = 4 * 1024 * 1024;

    /** Each time that this much of a response has arrived, its timeout starts again. */
    private static final int CHUNK_LENGTH = 32 * 1024;

    private final EventLoop loop;
    private final EtcdTransport.Target target;
    private final ManagedChannel channel;
    private final SSLEngine engine;
    private volatile Channel socket;
    private volatile SslHandler tls;

    /** {@code isDirect}: whether the loop is the socket's own thread. */
    GrpcConnection(EtcdTransport.Target target, EventLoopGroup thread, EventLoop loop, boolean isDirect) {
        this.target = target;
        this.loop = loop;
        engine = target.tls() == null ? null : target.tls().get();
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(withoutName(target.address()));
        InternalNettyChannelBuilder.disableCheckAuthority(builder);
        builder.overrideAuthority(target.authority())
                .eventLoopGroup(thread)
                .channelFactory(this::newSocket)
                .usePlaintext() // the socket has the TLS handler, with the client's own engine
                .offloadExecutor(thread)
                .disableRetry()
                .idleTimeout(Long.MAX_VALUE, TimeUnit.DAYS)
                .flowControlWindow(WINDOW_BYTES)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .userAgent("stele-java");
        if (isUnix()) {
            builder.withOption(ChannelOption.SO_KEEPALIVE, null);
        }
        if (!isDirect) { // responses may be left unread when the loop ends, so their buffers must need no release
            builder.withOption(
                    ChannelOption.ALLOCATOR, new PreferHeapByteBufAllocator(new UnpooledByteBufAllocator(false, true)));
        }
        channel = (isDirect ? builder.directExecutor() : builder.executor(loop::execute)).build();
    }

    /** gRPC checks names with {@link java.net.URI}, which rejects some that resolve, such as with an underscore. */
    private static SocketAddress withoutName(SocketAddress address) {
        return address instanceof InetSocketAddress inet && !inet.isUnresolved()
                ? new InetSocketAddress(inet.getAddress().getHostAddress(), inet.getPort())
                : address;
    }

    private boolean isUnix() {
        return target.address() instanceof UnixDomainSocketAddress;
    }

    private Channel newSocket() {
        if (socket != null) {
            throw new Failure.NoSocketException();
        }
        socket = isUnix() ? new NioDomainSocketChannel() : new NioSocketChannel();
        if (engine != null) {

            SSLParameters parameters = engine.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            engine.setSSLParameters(parameters);
            tls = new SslHandler(engine);
            tls.setHandshakeTimeoutMillis(0); // the link's deadline covers it
            socket.pipeline().addLast(tls);
        }
        return socket;
    }

    @Override
    public void observe(Runnable onDraining, Runnable onClosed) {
        socket.closeFuture().addListener(closed -> loop.execute(onClosed));
        channel.notifyWhenStateChanged(
                ConnectivityState.READY, () -> loop.execute(socket.isActive() ? onDraining : onClosed));
    }

    /** gRPC knows only that the socket was closed if TLS has failed. */
    @Override
    public String explain(Failure failure) {
        Throwable cause = tls == null ? null : tls.handshakeFuture().cause();
        return cause instanceof SSLException
                ? "TLS handshake failed: " + PrintableText.of(String.valueOf(cause.getMessage()))
                : failure.text();
    }

    @Override
    public boolean isReady() {
        return channel.getState(false) == ConnectivityState.READY;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, Runnable onReceiving) {
        ClientStreamTracer tracer = new ClientStreamTracer() {
            private long length;

            @Override
            public void inboundWireSize(long bytes) {
                length += bytes;
                if (length >= CHUNK_LENGTH) {
                    length = 0;
                    loop.execute(onReceiving);
                }
            }
        };
        return channel.newCall(method, CallOptions.DEFAULT.withStreamTracerFactory(new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return tracer;
            }
        }));
    }

    @Override
    public void close() {
        channel.shutdownNow();
        Channel open = socket;
        if (open != null && open.isRegistered()) { // an orderly close would wait for a server that reads nothing
            open.eventLoop().execute(() -> open.unsafe().close(open.unsafe().voidPromise()));
        }
    }
}
