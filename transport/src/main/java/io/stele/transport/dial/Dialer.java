package io.stele.transport.dial;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.stele.transport.socket.NetworkThreads;
import io.stele.transport.tls.TlsContext;
import java.io.FileNotFoundException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;

/** Connects to servers; runs their handlers and timers on the client's network threads. */
@SuppressWarnings("FutureReturnValueIgnored") // tasks report their results to the handler
public final class Dialer implements AutoCloseable {
    private static final long FAREWELL_MS = 1000;
    private static final int ARENA_COUNT = Math.min(4, Runtime.getRuntime().availableProcessors());

    /**
     * One pool for all threads, in chunks of 1 MiB. Netty's default keeps more than that for each thread, however
     * little it does, and a JVM may have thousands of clients. A connection reuses its buffers, so it seldom takes the
     * pool's lock.
     */
    private static final ByteBufAllocator BUFFERS =
            new PooledByteBufAllocator(true, ARENA_COUNT, ARENA_COUNT, 8192, 7, 0, 0, false);

    private final DialerThreads pool;
    private final NetworkThreads threads;
    private final EventLoop[] loops;
    private final AtomicInteger turn = new AtomicInteger();
    private final DialerContext context;
    private final SendBatch batch = new SendBatch(this::schedule);

    /** The open channels. An event loop that is told to stop while it runs a task does not close them. */
    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    /** Whether tasks are ignored, although shared threads still run. */
    private volatile boolean hasEnded;

    /** The task that was passed to {@link #execute} last. One that is passed repeatedly then makes no garbage. */
    private Guarded last = new Guarded(null);

    /** A task of this dialer. Netty would only log its error, or keep it in a future that nothing reads. */
    final class Guarded implements Runnable {
        final Runnable task;

        Guarded(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            try {
                if (!hasEnded) {
                    task.run();
                }
            } catch (Error e) {
                fail(e);
                throw e;
            }
        }
    }

    /** Creates the TLS handler of each new connection. */
    public static final class Security {
        private interface Handlers {
            SslHandler create(ByteBufAllocator allocator, String host, int port);
        }

        private final Handlers handlers;

        private Security(Handlers handlers) {
            this.handlers = handlers;
        }

        /** Returns null for null. */
        public static Security of(TlsContext context) {
            return context == null ? null : new Security(context::newClientHandler);
        }

        /** Uses the engines, in client mode, that a function creates for a host and port. */
        public static Security ofEngines(BiFunction<String, Integer, SSLEngine> engines) {
            return new Security((allocator, host, port) -> new SslHandler(engines.apply(host, port)));
        }
    }

    public Dialer(DialerContext context) {
        this.context = context;
        pool = context.threads == null ? new DialerThreads(context) : context.threads;
        threads = pool.network;
        loops = pool.take(context.loopCount);
        pool.add(this);
        if (context.threads == null) {
            pool.close(); // so they end with this dialer
        }
    }

    public SendBatch batch() {
        return batch;
    }

    /**
     * Starts to connect, in plaintext if {@code tls} is null, and returns at once. The handler receives the result. A
     * negative port makes the host the path of a Unix domain socket, whose certificate must be valid for localhost.
     */
    public void open(String host, int port, Security tls, ServerHandler handler) {
        if (port < 0) {
            start(UnixDomainSocketAddress.of(host), "localhost", 0, tls, handler);
        } else {
            start(InetSocketAddress.createUnresolved(host, port), host, port, tls, handler);
        }
    }

    private void start(SocketAddress target, String host, int port, Security tls, ServerHandler handler) {
        ChannelConnection connection = new ChannelConnection(this, context, handler);
        Bootstrap bootstrap = new Bootstrap()
                .group(nextLoop())
                .channel(threads.channelType(target))
                .option(ChannelOption.ALLOCATOR, BUFFERS)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(256 * 1024, 1024 * 1024))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        TimeUnit.NANOSECONDS.toMillis(context.connectTimeoutNs))
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        connection.attach(channel, (ReplyWait) threads.strategy(channel.eventLoop()));
                        channel.pipeline().addLast(connection.progress);
                        if (tls != null) {
                            SslHandler ssl = tls.handlers.create(channel.alloc(), host, port);
                            ssl.setHandshakeTimeoutMillis(0); // the reader's deadline covers it
                            channel.pipeline().addLast(ssl);
                        }
                        channel.pipeline().addLast(connection.inbound());
                        track(channel);
                    }
                });
        if (target instanceof UnixDomainSocketAddress) {
            execute(() -> connect(bootstrap, connection, threads.nettyAddress(target)));
            return;
        }
        bootstrap.option(ChannelOption.TCP_NODELAY, true).option(ChannelOption.SO_KEEPALIVE, true);
        if (NetUtil.createByteArrayFromIpAddressString(host) != null) {
            execute(() -> connect(bootstrap, connection, new InetSocketAddress(host, port)));
        } else {
            resolve(host, port, bootstrap.disableResolver(), connection, handler);
        }
    }

    private void track(Channel channel) {
        channels.add(channel);
        channel.closeFuture().addListener(closed -> channels.remove(channel));
        if (isClosed) {
            channel.close();
        }
    }

    /** Resolves on a separate thread, so that a slow name server does not delay the reading of replies. */
    private void resolve(
            String host, int port, Bootstrap bootstrap, ChannelConnection connection, ServerHandler handler) {
        Runnable lookUp = () -> {
            List<InetAddress> found = context.resolver.apply(host);
            InetSocketAddress address = found.isEmpty()
                    ? InetSocketAddress.createUnresolved(host, port)
                    : new InetSocketAddress(handler.chooseAddress(found), port);
            execute(() -> connect(bootstrap, connection, address));
        };
        Consumer<Throwable> onFailure = e -> execute(() -> connection.failed(host + ":" + port + ": " + e));
        Thread thread = new Thread(lookUp, "stele-resolve-" + host);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, e) -> onFailure.accept(e));
        try {
            thread.start();
        } catch (OutOfMemoryError e) { // no thread could be started
            onFailure.accept(e);
        }
    }

    /** On a network thread, because a new channel leaves Netty's state in the thread that creates it. */
    private void connect(Bootstrap bootstrap, ChannelConnection connection, SocketAddress address) {
        bootstrap.connect(address).addListener((ChannelFuture future) -> {
            if (!future.isSuccess()) {
                new Guarded(() -> connection.failed(
                                NetworkThreads.describe(address) + ": " + reason(address, future.cause())))
                        .run();
            }
        });
    }

    private static String reason(SocketAddress address, Throwable cause) {
        if (cause instanceof FileNotFoundException) {
            return "no such socket file";
        }
        if (address instanceof InetSocketAddress inet && inet.isUnresolved()) {
            return "unknown host";
        }
        if (cause instanceof io.netty.channel.ConnectTimeoutException) {
            return "no answer in time";
        }
        return cause instanceof java.net.ConnectException ? "connection refused" : String.valueOf(cause.getMessage());
    }

    /**
     * Runs a task on a network thread, unless the threads have ended. With one thread, tasks run in the order of
     * submission from any thread, which {@link #schedule} does not guarantee even without a delay.
     */
    public void execute(Runnable task) {
        try {
            Guarded guarded = last;
            if (!task.equals(guarded.task)) {
                guarded = new Guarded(task);
                last = guarded;
            }
            nextLoop().execute(guarded);
        } catch (RejectedExecutionException e) {
            throwUnlessEnding(e);
        } catch (OutOfMemoryError e) {
            fail(e);
        }
    }

    /** Runs a task on a network thread after a delay, unless the threads have ended. */
    public void schedule(Runnable task, long delayNs) {
        try {
            nextLoop().schedule(new Guarded(task), delayNs, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            throwUnlessEnding(e);
        } catch (OutOfMemoryError e) {
            fail(e);
        }
    }

    private EventLoop nextLoop() {
        return loops.length == 1 ? loops[0] : loops[Math.floorMod(turn.getAndIncrement(), loops.length)];
    }

    void fail(Throwable error) {
        context.onFailure.accept(error);
    }

    private void throwUnlessEnding(RejectedExecutionException e) {
        if (!threads.group().isShuttingDown()) {
            throw e;
        }
    }

    /** Whether the caller is one of the network threads, which must never wait for itself. */
    public boolean inNetworkThread() {
        for (EventExecutor executor : loops) {
            if (executor.inEventLoop()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Closes all connections and ends the threads that no other dialer uses. Queued requests are sent if the sockets
     * accept them at once.
     */
    @Override
    public void close() {
        batch.flush();
        // Lets the tasks that send requests run first.
        for (EventExecutor executor : loops) {
            if (!executor.isShuttingDown()) {
                executor.submit(() -> {}).awaitUninterruptibly(FAREWELL_MS);
            }
        }
        isClosed = true;
        channels.forEach(Channel::close);
        if (context.threads != null && !hasEnded) {
            leaveSharedThreads();
        }
        if (pool.remove(this)) {
            channels.forEach(
                    channel -> channel.unsafe().closeForcibly()); // TLS may still wait to send its close_notify
        }
    }

    /**
     * Returns when the handlers have been told that their connections are closed, and no task of theirs runs any more.
     */
    private void leaveSharedThreads() {
        for (Channel channel : channels) {
            if (!channel.closeFuture().awaitUninterruptibly(FAREWELL_MS)) {
                channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
            }
        }
        awaitQueuedTasks();
        awaitQueuedTasks(); // closing a channel queues its event
        hasEnded = true;
        awaitQueuedTasks();
    }

    private void awaitQueuedTasks() {
        for (EventLoop loop : loops) {
            loop.submit(() -> {}).awaitUninterruptibly();
        }
    }
}
