package io.stele.transport.platform;

import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandle;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.ManualIoEventLoop;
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
 * Lets a client event loop notice datagrams on a socket that another component reads, so that a thread that serves both
 * can sleep in one place. It never reads the socket. If the registration fails, the thread wakes only at its timeout.
 */
public final class SocketWatch {
    private SocketWatch() {}

    /** Calls back on the loop when the socket becomes readable, if that is supported. Returns a task that stops it. */
    public static Runnable begin(ManualIoEventLoop loop, DatagramChannel channel, Runnable onReadable) {
        if (loop.isCompatible(NioWatch.class)) {
            return register(loop, channel, new NioWatch(channel, onReadable), NioIoOps.READ);
        }
        int descriptor = descriptor(channel);
        if (descriptor < 0 || !loop.isCompatible(EpollWatch.class)) {
            return () -> {};
        }
        return register(loop, channel, new EpollWatch(descriptor, onReadable), EpollIoOps.EPOLLIN);
    }

    private static Runnable register(IoEventLoop loop, DatagramChannel channel, IoHandle handle, IoOps interest) {
        Future<IoRegistration> watching = loop.submit(() -> {
            // The descriptor's number is reused once the socket is closed.
            IoRegistration registration =
                    channel.isOpen() ? loop.register(handle).getNow() : null;
            if (registration != null) {
                registration.submit(interest);
            }
            return registration;
        });
        return () -> {
            watching.cancel(false); // in case it has not started yet
            IoRegistration registration = watching.getNow();
            if (registration != null && !loop.isShuttingDown()) {
                registration.cancel();
            }
        };
    }

    /**
     * The socket's file descriptor, or -1 if it is not accessible. The JDK has no public way to get it, so the JVM is
     * started with this package opened.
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

        /** The socket's owner closes it. */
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

        /** The socket's owner closes it. */
        @Override
        public void close() {}
    }
}
