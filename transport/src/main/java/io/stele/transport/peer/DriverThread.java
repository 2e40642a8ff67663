package io.stele.transport.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Runs the media driver in place of the polling thread, from {@link #start} to {@link #close}. It sleeps on the
 * driver's sockets until a packet arrives or the polling thread has work for it, and wakes that thread in turn.
 *
 * <p>The driver and the {@link DatagramLayer}, with the counters of the nonces, have one owner at a time: the polling
 * thread does not use them in between, and both calls order the memory accesses of the two threads.
 *
 * <p>No wake-up is lost: each side writes its own flag before it reads the other's, and a flag is cleared before the
 * work that it announces is looked for.
 */
final class DriverThread implements AutoCloseable {
    static final String NAME = "stele-peers";

    /** For Aeron's timers, and for a socket that was full. */
    private static final long SLEEP_MS_MAX = 5;

    private final BooleanSupplier cycle;
    private final Runnable wakePoller;
    private final Selector selector;

    private final Semaphore ended = new Semaphore(0);
    private boolean isStarted;
    private volatile boolean isAsleep;
    private volatile boolean hasWork;
    private volatile boolean isClosing;
    private volatile Throwable failure;

    /** @param cycle runs one duty cycle, and returns whether another should follow at once */
    DriverThread(BooleanSupplier cycle, Runnable wakePoller) throws IOException {
        this.cycle = cycle;
        this.wakePoller = wakePoller;
        selector = Selector.open();
    }

    /** For the driver's current owner; see {@link SocketWatcher#watch}. */
    Runnable watch(DatagramChannel socket, Runnable onPacket) {
        try {
            return socket.register(selector, SelectionKey.OP_READ, onPacket)::cancel;
        } catch (ClosedChannelException e) {
            throw new UncheckedIOException(e);
        }
    }

    void start() {
        Thread thread = new Thread(this::run, NAME);
        thread.setDaemon(true);
        thread.start();
        isStarted = true;
    }

    void wake() {
        hasWork = true;
        if (isAsleep) {
            selector.wakeup();
        }
    }

    /** What has ended the thread early, or null. */
    Throwable failure() {
        return failure;
    }

    /** Waits for the end of the current duty cycle. */
    @Override
    public void close() throws IOException {
        isClosing = true;
        selector.wakeup();
        if (isStarted) {
            ended.acquireUninterruptibly();
        }
        selector.close();
    }

    private static void onReadable(SelectionKey key) {
        ((Runnable) key.attachment()).run();
    }

    private void run() {
        try {
            boolean hasArrivals = true;
            while (!isClosing) {
                hasWork = false;
                boolean isBusy = cycle.getAsBoolean();
                if (hasArrivals) {
                    wakePoller.run();
                }
                isAsleep = !isBusy;
                hasArrivals = (isBusy || hasWork
                                ? selector.selectNow(DriverThread::onReadable)
                                : selector.select(DriverThread::onReadable, SLEEP_MS_MAX))
                        > 0;
                isAsleep = false;
            }
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
        } finally {
            ended.release();
        }
    }
}
