package io.stele.transport.client;

import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandle;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.nio.NioIoHandle;
import io.netty.channel.nio.NioIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.concurrent.Future;
import java.lang.reflect.Method;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;

/**
 * Lets a loop that serves clients notice packets on a socket that somebody else reads: a thread that serves both can
 * then sleep in one place. Only noticing is done here; reading stays with the socket's owner. A registration that fails
 * leaves the sleep as long as it would be.
 */
final class SocketWatch {
    private SocketWatch() {}

    /** Calls back on the loop when there is something to be read, where that can be done; returns what ends it. */
    static Runnable begin(IoEventLoop loop, DatagramChannel channel, Runnable onReadable) {
        if (loop.isCompatible(NioWatch.class)) {
            return register(loop, channel, new NioWatch(channel, onReadable), NioIoOps.READ);
        }
        int descriptor = descriptor(channel);
        if (descriptor < 0 || !loop.isCompatible(EpollWatch.class)) {
            return () -> {};
        }
        // Once for each packet that comes, not as long as there are some: their owner may leave them for a while.
        EpollIoOps interest = EpollIoOps.EPOLLIN.with(EpollIoOps.EPOLLET);
        return register(loop, channel, new EpollWatch(descriptor, onReadable), interest);
    }

    private static Runnable register(IoEventLoop loop, DatagramChannel channel, IoHandle handle, IoOps interest) {
        Future<IoRegistration> watching = loop.submit(() -> {
            // Its number is another's once it is closed.
            IoRegistration registration =
                    channel.isOpen() ? loop.register(handle).getNow() : null;
            if (registration != null) {
                registration.submit(interest);
            }
            return registration;
        });
        return () -> {
            watching.cancel(false); // if it has not begun yet
            IoRegistration registration = watching.getNow();
            if (registration != null && !loop.isShuttingDown()) {
                registration.cancel();
            }
        };
    }

    /**
     * The number under which the system knows a socket; -1 if the JDK does not tell. There is no other way to it: the
     * JVM is started with this package opened.
     */
    static int descriptor(DatagramChannel channel) {
        try {
            Method method = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal");
            method.setAccessible(true);
            return (int) method.invoke(channel);
        } catch (ReflectiveOperationException | RuntimeException e) {
            return -1;
        }
    }

    private static final class EpollWatch implements EpollIoHandle {
        private final FileDescriptor descriptor;
        private final Runnable onReadable;

        EpollWatch(int descriptor, Runnable onReadable) {
            this.descriptor = new FileDescriptor(descriptor);
            this.onReadable = onReadable;
        }

        @Override
        public FileDescriptor fd() {
            return descriptor;
        }

        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            onReadable.run();
        }

        /** The socket is its owner's to close. */
        @Override
        public void close() {}
    }

    private static final class NioWatch implements NioIoHandle {
        private final DatagramChannel channel;
        private final Runnable onReadable;

        NioWatch(DatagramChannel channel, Runnable onReadable) {
            this.channel = channel;
            this.onReadable = onReadable;
        }

        @Override
        public SelectableChannel selectableChannel() {
            return channel;
        }

        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            onReadable.run();
        }

        /** The socket is its owner's to close. */
        @Override
        public void close() {}
    }
}
