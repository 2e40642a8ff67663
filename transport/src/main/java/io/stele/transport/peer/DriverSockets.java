package io.stele.transport.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;

/**
 * The sockets of one media driver. Aeron would read each of them in each of its duty cycles, mostly in vain. Here a
 * socket is read once the kernel has reported it readable, and until it is empty.
 */
final class DriverSockets implements AutoCloseable {
    private final Selector selector;
    private final SocketWatcher watcher;
    private boolean wasReported;

    /** One endpoint's socket. */
    static final class Socket {
        private volatile boolean isReadable;
        private Runnable endWatch;
        private long emptyNs = System.nanoTime();

        /** When a read last found nothing. A datagram that was read later may have been waiting since that time. */
        long emptyNs() {
            return emptyNs;
        }

        boolean mayRead() {
            return isReadable;
        }

        void onRead(boolean wasEmpty) {
            if (wasEmpty) {
                emptyNs = System.nanoTime();
                isReadable = false; // a datagram that has arrived meanwhile is reported again
            }
        }

        /** Call before closing the channel. Closing the driver closes every endpoint a second time. */
        void end() {
            if (endWatch != null) {
                endWatch.run();
                endWatch = null;
            }
        }
    }

    /** @param watcher wakes the driver's thread, if that sleeps elsewhere than in {@link #await} */
    DriverSockets(SocketWatcher watcher) throws IOException {
        this.watcher = watcher;
        selector = Selector.open();
    }

    void add(DatagramChannel channel, Socket socket) {
        try {
            channel.register(selector, SelectionKey.OP_READ, socket);
        } catch (ClosedChannelException e) {
            throw new UncheckedIOException(e);
        }
        socket.endWatch = watcher.watch(channel, () -> {
            socket.isReadable = true;
            wasReported = true;
        });
    }

    /** Returns whether a socket may be readable. Only for a driver that runs on the polling thread. */
    boolean poll(boolean mayRelyOnWait) {
        boolean mayRead = (watcher.replacesPoll() && mayRelyOnWait) ? wasReported : await(0);
        wasReported = false;
        return mayRead;
    }

    /** Returns whether a socket is readable, after waiting for that, for a {@link #wake} or for the timeout. */
    boolean await(long timeoutNs) {
        try {
            return (timeoutNs <= 0
                            ? selector.selectNow(DriverSockets::onReadable)
                            : selector.select(
                                    DriverSockets::onReadable, TimeUnit.NANOSECONDS.toMillis(timeoutNs - 1) + 1))
                    > 0;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot poll the peer sockets", e);
        }
    }

    private static void onReadable(SelectionKey key) {
        ((Socket) key.attachment()).isReadable = true;
    }

    /** Any thread. Ends the current or the next {@link #await}. */
    void wake() {
        selector.wakeup();
    }

    @Override
    public void close() throws IOException {
        selector.close();
    }
}
