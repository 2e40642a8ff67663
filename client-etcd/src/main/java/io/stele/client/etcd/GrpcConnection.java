package io.stele.client.etcd;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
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
import io.stele.transport.PrintableText;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/**
 * A gRPC channel that has one socket in its life. gRPC must neither reconnect nor retry: the next server at the address
 * may be another member, another cluster or Stele, and only the client knows which requests are safe to repeat.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the socket's listener reports its end
final class GrpcConnection {
    /** The bytes that etcd may send on one stream before the client has processed them. */
    private static final int WINDOW_BYTES = 4 * 1024 * 1024;

    final EventLoop loop;
    private final EtcdTransport.Target target;
    private final ManagedChannel channel;
    private volatile Channel socket;
    private volatile SslHandler tls;

    /** {@code isDirect}: whether the loop is the socket's own thread. */
    GrpcConnection(EtcdTransport.Target target, EventLoopGroup thread, EventLoop loop, boolean isDirect) {
        this.target = target;
        this.loop = loop;
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(target.address())
                .overrideAuthority(target.authority())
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

    private boolean isUnix() {
        return target.address() instanceof UnixDomainSocketAddress;
    }

    private Channel newSocket() {
        if (socket != null) {
            throw new IllegalStateException("the server closed the connection");
        }
        socket = isUnix() ? new NioDomainSocketChannel() : new NioSocketChannel();
        if (target.tls() != null) {
            SSLParameters parameters = target.tls().getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            target.tls().setSSLParameters(parameters);
            tls = new SslHandler(target.tls());
            tls.setHandshakeTimeoutMillis(0); // the link's deadline covers it
            socket.pipeline().addLast(tls);
        }
        return socket;
    }

    /** Call after the first response. {@code onDraining}: the server takes no new calls, but may finish old ones. */
    void observe(Runnable onDraining, Runnable onClosed) {
        socket.closeFuture().addListener(closed -> loop.execute(onClosed));
        channel.notifyWhenStateChanged(
                ConnectivityState.READY, () -> loop.execute(socket.isActive() ? onDraining : onClosed));
    }

    /** Why the first call failed. gRPC knows only that the socket was closed if TLS has failed. */
    String explain(Failure failure) {
        Throwable cause = tls == null ? null : tls.handshakeFuture().cause();
        return cause instanceof SSLException
                ? "TLS handshake failed: " + PrintableText.of(String.valueOf(cause.getMessage()))
                : failure.text();
    }

    /** False if a new call would certainly not reach the server. */
    boolean isReady() {
        return channel.getState(false) == ConnectivityState.READY;
    }

    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method) {
        return channel.newCall(method, CallOptions.DEFAULT);
    }

    void close() {
        channel.shutdownNow();
        Channel open = socket;
        if (open != null && open.isRegistered()) { // an orderly close would wait for a server that reads nothing
            open.eventLoop().execute(() -> open.unsafe().close(open.unsafe().voidPromise()));
        }
    }
}
