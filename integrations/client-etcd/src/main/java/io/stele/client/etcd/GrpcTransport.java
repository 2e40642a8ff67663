package io.stele.client.etcd;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import io.stele.client.internal.EtcdTransport;
import io.stele.client.internal.EventLoop;
import io.stele.client.internal.Network;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The service through which the client reaches etcd. It owns the thread of gRPC's sockets. */
@SuppressWarnings("FutureReturnValueIgnored") // tasks report their results to the receivers
public final class GrpcTransport implements EtcdTransport {
    /** At the debug level it writes every frame, with tokens and passwords. The field keeps its settings alive. */
    private static final Logger FRAME_LOG =
            Logger.getLogger(NettyChannelBuilder.class.getPackageName() + ".NettyClientHandler");

    static {
        // Without an ID, Netty warns on hosts that have only a loopback interface. Shading renames this property.
        System.getProperties().putIfAbsent("io.netty.machineId", "02:00:00:00:00:01");
        // The JDK's flight recorder would keep Netty's listener, and with it the application's class loader.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE); // of this jar's own copy of Netty
        FRAME_LOG.setLevel(Level.INFO);
        FRAME_LOG.setFilter(line -> line.getLevel().intValue() >= Level.INFO.intValue()); // frameworks reset levels
    }

    private final EventLoopGroup thread;
    private final Set<EtcdLink> links = ConcurrentHashMap.newKeySet();

    private volatile Consumer<Throwable> onFailure = error -> {};

    /** For the service loader. */
    public GrpcTransport() {
        thread =
                new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory("stele-client-etcd", true), NioIoHandler.newFactory()) {
                    @Override
                    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... args) {
                        return new LastingLoop(this, executor, handlers);
                    }
                };
    }

    /** Outlives an error, so that the links can still be closed and their requests failed. */
    private final class LastingLoop extends SingleThreadIoEventLoop {
        private static final long PAUSE_NS = 10_000_000;

        LastingLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory handlers) {
            super(parent, executor, handlers);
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
                    onFailure.accept(e);
                    LockSupport.parkNanos(PAUSE_NS);
                }
            }
        }
    }

    @Override
    public void onFailure(Consumer<Throwable> listener) {
        onFailure = listener;
    }

    private void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (Error e) {
            onFailure.accept(e);
            throw e;
        }
    }

    @Override
    public void open(Target target, EventLoop loop, Network.Receiver receiver) {
        loop.execute(() -> {
            EtcdLink link;
            try {
                link = new EtcdLink(
                        () -> new GrpcConnection(target, thread, loop, loop == this),
                        loop,
                        new SplittableRandom()::nextLong,
                        target,
                        receiver,
                        links::remove);
            } catch (RuntimeException | LinkageError e) {
                receiver.onClosed("cannot set up gRPC: " + e);
                return;
            }
            links.add(link);
            link.open();
        });
    }

    @Override
    public void execute(Runnable task) {
        try {
            thread.execute(() -> runGuarded(task));
        } catch (RejectedExecutionException e) {
            throwUnlessEnding(e);
        } catch (OutOfMemoryError e) {
            onFailure.accept(e);
        }
    }

    @Override
    public void schedule(Runnable task, long delayNs) {
        try {
            thread.schedule(() -> runGuarded(task), delayNs, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            throwUnlessEnding(e);
        } catch (OutOfMemoryError e) {
            onFailure.accept(e);
        }
    }

    private void throwUnlessEnding(RejectedExecutionException e) {
        if (!thread.isShuttingDown()) {
            throw e;
        }
    }

    @Override
    public boolean inNetworkThread() {
        return thread.next().inEventLoop();
    }

    @Override
    public void close() {
        execute(() -> {
            try {
                links.forEach(EtcdLink::close);
            } finally {
                thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            }
        });
        thread.next().terminationFuture().awaitUninterruptibly();
    }
}
