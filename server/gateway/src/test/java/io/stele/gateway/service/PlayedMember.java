package io.stele.gateway.service;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.RevisionBudget;
import io.stele.gateway.port.Budgets;
import io.stele.transport.frontend.FrontEndContext;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.connection.NettyClientLink;
import io.stele.transport.server.port.FrontEndSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;

/** A link and one gateway thread on it. A test plays the member by answering requests. */
public abstract class PlayedMember implements ClientHandler {
    protected final NettyClientLink link;
    protected final EventLoop thread = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
    final NodeCalls calls;

    /** The budget for watch revisions is 128 MiB divided by {@code divisor}. */
    protected PlayedMember(ClientLinkContext context, int divisor) {
        link = new NettyClientLink(context.address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
        calls = new NodeCalls(
                new FrontEndContext(
                        link,
                        1,
                        1,
                        "m",
                        "3.7.0",
                        1 << 20,
                        1_000,
                        FrontEndSettings.DEFAULT,
                        line -> {},
                        List::of,
                        List.of(),
                        () -> false,
                        () -> false),
                thread,
                new RevisionBudget(Budgets.account(), (128 << 20) / divisor),
                Budgets.unlogged());
    }

    @AfterEach
    protected void close() {
        thread.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        link.close();
    }

    @Override
    public void onConnected(long connectionId) {
        // only requests matter
    }

    @Override
    public void onDisconnected(long connectionId) {
        // only requests matter
    }
}
