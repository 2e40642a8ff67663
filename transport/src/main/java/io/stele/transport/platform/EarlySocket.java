package io.stele.transport.platform;

import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import org.agrona.CloseHelper;

/**
 * A TCP socket that listens before Netty is loaded. Clients wait in its backlog until the server accepts them. If it
 * were refused, a gRPC client would back off for a second or more.
 */
public final class EarlySocket implements AutoCloseable {
    private final int descriptor;
    /** Null once Netty owns the socket, or it is closed. */
    private ServerSocketChannel channel;

    private EarlySocket(ServerSocketChannel channel, int descriptor) {
        this.channel = channel;
        this.descriptor = descriptor;
    }

    /** Null if that fails. The ordinary bind then reports the cause, or works where the JDK hides its descriptors. */
    public static EarlySocket listen(InetSocketAddress address, int backlog) {
        ServerSocketChannel channel = null;
        try {
            channel = ServerSocketChannel.open();
            int descriptor = (Integer)
                    Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal").invoke(channel);
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address, backlog);
            return new EarlySocket(channel, descriptor);
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            CloseHelper.quietClose(channel);
            return null;
        }
    }

    /** Hands the socket to Netty. The JDK never closes a channel that it collects, so the descriptor stays valid. */
    public ServerChannel handOver(boolean isEpoll) {
        ServerChannel adopted =
                isEpoll ? new EpollServerSocketChannel(descriptor) : new NioServerSocketChannel(channel);
        channel = null;
        return adopted;
    }

    /** Does nothing after {@link #handOver}. */
    @Override
    public void close() {
        CloseHelper.close(channel);
        channel = null;
    }
}
