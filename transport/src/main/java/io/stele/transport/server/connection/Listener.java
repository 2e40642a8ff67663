package io.stele.transport.server.connection;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.platform.EarlySocket;
import io.stele.transport.server.limit.AcceptedSocket;
import io.stele.transport.server.limit.ConnectionLimit;
import io.stele.transport.server.port.ListenPoint;
import io.stele.transport.socket.NetworkThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;

/** One listening socket. It closes excess connections as it accepts them, so they cannot use up file descriptors. */
@SuppressWarnings("FutureReturnValueIgnored") // the result of a write or a close arrives as an event
final class Listener extends ChannelInboundHandlerAdapter {
    /** The kernel lowers this to {@code net.core.somaxconn}. */
    static final int BACKLOG = 65_535;

    private static final int KEEPALIVE_IDLE_SECONDS = 30;
    private static final int KEEPALIVE_INTERVAL_SECONDS = 15;
    private static final long ACCEPT_PAUSE_MS = 200;
    private static final int FILE_TYPE_MASK = 0xF000;
    private static final int FILE_TYPE_SOCKET = 0xC000;

    private final NettyClientLink link;
    private final ConnectionLimit limit;
    private final ConnectionLimit.Share share;

    private Listener(NettyClientLink link, ConnectionLimit limit, boolean hasTls) {
        this.link = link;
        this.limit = limit;
        share = limit.addListener(hasTls);
    }

    /** Listens, or throws {@link UncheckedIOException}. {@code onAccepted} runs on one of {@code children}. */
    static Channel bind(
            NettyClientLink link,
            ListenPoint point,
            NetworkThreads threads,
            EventLoopGroup children,
            Consumer<Channel> onAccepted) {
        ConnectionLimit limit = link.ports.limit(point);
        SocketAddress address = point.address();
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(threads.group(), children)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new SocketReadAllocator())
                .handler(new Listener(link, limit, point.security().tls() != null))
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        onAccepted.accept(channel);
                    }
                });
        try {
            if (address instanceof UnixDomainSocketAddress unix) {
                removeStaleSocket(unix);
            } else if (((InetSocketAddress) address).isUnresolved()) {
                throw new IOException("unknown host");
            } else {
                bootstrap
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true);
                enableTcpKeepAlive(bootstrap, threads.isEpoll());
            }
            EarlySocket early = link.context().earlySockets.remove(address);
            ChannelFuture bound;
            if (early == null) {
                bound = bootstrap.channel(threads.serverChannelType(address)).bind(threads.nettyAddress(address));
            } else {
                ChannelFactory<ServerChannel> adopting = () -> early.handOver(threads.isEpoll());
                bound = bootstrap.channelFactory(adopting).register();
            }
            if (!bound.awaitUninterruptibly().isSuccess()) {
                throw new IOException(bound.cause().getMessage(), bound.cause());
            }
            return bound.channel();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot listen on " + NetworkThreads.describe(address) + ": " + e.getMessage(), e);
        }
    }

    /** As in etcd, a client that has vanished is noticed after three minutes, not the kernel's two hours. */
    private static void enableTcpKeepAlive(ServerBootstrap bootstrap, boolean isEpoll) {
        bootstrap
                .childOption(
                        isEpoll
                                ? EpollChannelOption.TCP_KEEPIDLE
                                : NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
                        KEEPALIVE_IDLE_SECONDS)
                .childOption(
                        isEpoll
                                ? EpollChannelOption.TCP_KEEPINTVL
                                : NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                        KEEPALIVE_INTERVAL_SECONDS);
    }

    /** A killed process leaves its socket file behind. Anything else at that path is kept. */
    private static void removeStaleSocket(UnixDomainSocketAddress address) throws IOException {
        Path path = address.getPath();
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            if (!Files.isDirectory(path.toAbsolutePath().getParent())) {
                throw new IOException("its directory does not exist");
            }
            return;
        }
        int mode = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
        if ((mode & FILE_TYPE_MASK) != FILE_TYPE_SOCKET) {
            throw new IOException("the file exists and is not a socket");
        }
        try {
            SocketChannel.open(address).close();
        } catch (ConnectException stale) {
            Files.delete(path);
            return;
        }
        throw new IOException("another process listens there");
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel accepted = (Channel) message;
        AcceptedSocket slot = limit.admit(share, accepted, this::evict);
        if (slot != null) {
            accepted.closeFuture().addListener(closed -> limit.leave(slot));
            context.fireChannelRead(accepted);
            limit.onRegistered(slot);
        } else {
            link.goodbye(GoodbyeReason.TOO_MANY_CONNECTIONS, accepted, limit.refusal());
            accepted.unsafe().closeForcibly(); // it has no event loop yet
        }
    }

    private void evict(AcceptedSocket slot) {
        link.goodbye(
                GoodbyeReason.TOO_MANY_CONNECTIONS, slot.channel, slot.refusal + " and this one has not authenticated");
        slot.channel.eventLoop().execute(() -> closeNow(slot.channel));
    }

    /** Bypasses the protocol's handlers, which would let open calls finish. */
    private static void closeNow(Channel channel) {
        if (channel.eventLoop().inEventLoop()) {
            channel.unsafe().close(channel.voidPromise());
        } else { // it has moved to another thread meanwhile
            channel.eventLoop().execute(() -> closeNow(channel));
        }
    }

    /** Accepting fails when the process or the host has no descriptors left. New clients then wait in the backlog. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Channel channel = context.channel();
        link.goodbye(GoodbyeReason.OVERLOADED, channel, "cannot accept connections: " + cause.getMessage());
        channel.config().setAutoRead(false);
        context.executor().schedule(() -> channel.config().setAutoRead(true), ACCEPT_PAUSE_MS, TimeUnit.MILLISECONDS);
    }
}
