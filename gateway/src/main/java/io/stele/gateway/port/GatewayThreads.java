package io.stele.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** The threads of the gateway: connections move here from the client port's, so that no node waits for protobuf. */
@SuppressWarnings("FutureReturnValueIgnored") // what became of a move comes as an event
public final class GatewayThreads extends MultiThreadIoEventLoopGroup {
    public GatewayThreads(IoHandlerFactory handlers) {
        super(count(), new DefaultThreadFactory("stele-etcd", true), handlers);
    }

    private static int count() {
        int cores = Runtime.getRuntime().availableProcessors();
        return cores <= 4 ? 1 : Math.min(8, cores / 4);
    }

    /** Starts the threads that are not running yet. Throws {@link OutOfMemoryError} at the host's thread limit. */
    public void start() {
        forEach(thread -> thread.execute(() -> {}));
    }

    /** The thread that this runs on. */
    public EventLoop current() {
        for (EventExecutor thread : this) {
            if (thread.inEventLoop()) {
                return (EventLoop) thread;
            }
        }
        throw new IllegalStateException("not a thread of the gateway");
    }

    /** Moves a connection from the thread that this runs on to one of these, and goes on there. */
    public void move(Channel channel, ByteBuf received, BiConsumer<Channel, ByteBuf> then) {
        channel.config().setAutoRead(false);
        channel.deregister()
                .addListener(left -> register(channel).addListener(arrived -> {
                    if (arrived.isSuccess() && channel.isActive()) {
                        then.accept(channel, received);
                    } else {
                        received.release();
                        channel.close();
                    }
                }));
    }

    /** Ends the threads; returns when they are gone. */
    public void end() {
        shutdownGracefully(0, 1, TimeUnit.SECONDS);
        forEach(thread -> thread.terminationFuture().awaitUninterruptibly());
    }
}
