package io.stele.transport.socket;

import io.netty.channel.Channel;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SelectStrategy;
import io.netty.channel.SelectStrategyFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The network threads, on epoll where it is available and otherwise on the JDK's selector. */
public final class NetworkThreads implements AutoCloseable {
    private final boolean isEpoll;
    private final List<SelectStrategy> strategies = new ArrayList<>();
    private final EventLoopGroup group;

    public NetworkThreads(String name, int count, boolean useEpoll) {
        this(name, count, useEpoll, DefaultSelectStrategyFactory.INSTANCE::newSelectStrategy, null);
    }

    /**
     * {@code strategy} is called once per thread, and its result decides when that thread sleeps. With {@code onError},
     * an error that would end a thread is reported on that thread, which then goes on. So its connections can still be
     * closed.
     */
    public NetworkThreads(
            String name, int count, boolean useEpoll, Supplier<SelectStrategy> strategy, Consumer<Throwable> onError) {
        isEpoll = useEpoll && Epoll.isAvailable();
        // The group creates one strategy per thread, in the order of the threads.
        SelectStrategyFactory factory = () -> {
            SelectStrategy made = strategy.get();
            strategies.add(made);
            return made;
        };
        group = new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory(name, true), handlers(factory)) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... args) {
                return onError == null
                        ? super.newChild(executor, handlers, args)
                        : new LastingLoop(this, executor, handlers, onError);
            }
        };
    }

    private static final class LastingLoop extends SingleThreadIoEventLoop {
        private static final long PAUSE_NS = 10_000_000;

        private final Consumer<Throwable> onError;

        LastingLoop(
                IoEventLoopGroup parent, Executor executor, IoHandlerFactory handlers, Consumer<Throwable> onError) {
            super(parent, executor, handlers);
            this.onError = onError;
        }

        @Override
        protected void run() {
            while (true) {
                try {
                    super.run();
                    return;
                } catch (RuntimeException | Error e) {
                    if (isShuttingDown()) {
                        throw e;
                    }
                    onError.accept(e);
                    LockSupport.parkNanos(PAUSE_NS);
                }
            }
        }
    }

    public IoHandlerFactory handlers(SelectStrategyFactory factory) {
        return isEpoll
                ? EpollIoHandler.newFactory(0, factory)
                : NioIoHandler.newFactory(SelectorProvider.provider(), factory);
    }

    public EventLoopGroup group() {
        return group;
    }

    /** The strategy of one of the group's threads. */
    public SelectStrategy strategy(EventLoop eventLoop) {
        int index = 0;
        for (EventExecutor executor : group) {
            if (executor == eventLoop) {
                return strategies.get(index);
            }
            index++;
        }
        throw new IllegalArgumentException("not a thread of this group");
    }

    /** An event loop without a thread, which its owner runs. */
    public ManualIoEventLoop drivenLoop() {
        return new ManualIoEventLoop(null, handlers(DefaultSelectStrategyFactory.INSTANCE));
    }

    /** Starts the threads now, so that a lack of threads fails the start and not a client. */
    public void start() {
        group.forEach(thread -> thread.execute(() -> {}));
    }

    public boolean isEpoll() {
        return isEpoll;
    }

    /** Epoll has an address type of its own for Unix domain sockets. */
    public SocketAddress nettyAddress(SocketAddress address) {
        return isEpoll && address instanceof UnixDomainSocketAddress unix
                ? new DomainSocketAddress(unix.getPath().toString())
                : address;
    }

    public static String describe(SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? NetUtil.toSocketAddressString(inet.getHostString(), inet.getPort())
                : String.valueOf(address);
    }

    public Class<? extends ServerChannel> serverChannelType(SocketAddress address) {
        if (address instanceof UnixDomainSocketAddress) {
            return isEpoll ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class;
        }
        return isEpoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    public Class<? extends Channel> channelType(SocketAddress address) {
        if (address instanceof UnixDomainSocketAddress) {
            return isEpoll ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class;
        }
        return isEpoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    @Override
    public void close() {
        // The group's own future is completed by yet another thread, which may not be able to start.
        var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        group.forEach(thread -> thread.terminationFuture().awaitUninterruptibly());
    }
}
