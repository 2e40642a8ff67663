package io.stele.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.stele.transport.server.connection.LocalLink;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** The gateway's event loops. Connections move here from the client port, so that protobuf never delays the node. */
@SuppressWarnings("FutureReturnValueIgnored") // a listener handles the result of each move
public final class GatewayThreads extends MultiThreadIoEventLoopGroup {
    public GatewayThreads(LocalLink link) {
        super(
                link.memory().gatewayThreadCount(Runtime.getRuntime().availableProcessors()),
                new DefaultThreadFactory("stele-etcd", true),
                link.ioHandlers());
    }

    /** Starts the threads that are not running yet. Throws {@link OutOfMemoryError} at the host's thread limit. */
    public void start() {
        forEach(thread -> thread.execute(() -> {}));
    }

    /** The event loop of the calling thread. */
    public EventLoop current() {
        for (EventExecutor thread : this) {
            if (thread.inEventLoop()) {
                return (EventLoop) thread;
            }
        }
        throw new IllegalStateException("not a thread of the gateway");
    }

    /** Moves a connection from the calling thread to a gateway thread, and runs {@code then} there. */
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

    /** Stops the threads and waits for them. */
    public void end() {
        shutdownGracefully(0, 1, TimeUnit.SECONDS);
        forEach(thread -> thread.terminationFuture().awaitUninterruptibly());
    }
}
