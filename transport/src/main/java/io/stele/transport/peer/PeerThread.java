package io.stele.transport.peer;

import java.lang.invoke.VarHandle;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentInvoker;

/**
 * Runs the media driver beside the polling thread: it makes the system calls, and encrypts and decrypts the datagrams.
 * It sleeps until a socket is readable, the polling thread has work for it, or the driver's deadline has come.
 *
 * <p>No wake-up is lost: each side writes its own flag before it reads the other's, and it clears a flag before it
 * checks for the work that the flag announces.
 *
 * <p>It frees the node thread, but costs a wake-up for each message under a light load.
 */
final class PeerThread implements DriverRunner {
    static final String NAME = "stele-peers";

    private final AgentInvoker driver;
    private final DatagramLayer layer;
    private final DriverSockets sockets;
    private final SocketWatcher poller;
    private final boolean spins;
    private final Semaphore ended = new Semaphore(0);

    /** Guards the driver and the layer, with the counters of the nonces. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private volatile boolean isAsleep;
    private volatile boolean hasWork;
    private volatile boolean awaitsCapacity;
    private volatile boolean isClosing;
    private volatile Throwable failure;

    private PeerThread(AgentInvoker driver, DatagramLayer layer, DriverSockets sockets, PeerLinkContext context) {
        this.driver = driver;
        this.layer = layer;
        this.sockets = sockets;
        poller = context.sockets;
        spins = context.dedicated;
    }

    static PeerThread start(AgentInvoker driver, DatagramLayer layer, DriverSockets sockets, PeerLinkContext context) {
        PeerThread runner = new PeerThread(driver, layer, sockets, context);
        Thread thread = new Thread(runner::run, NAME);
        thread.setDaemon(true);
        thread.start();
        return runner;
    }

    /** Rethrows the failure that has ended the thread, if any. */
    @Override
    public void poll(boolean mayRelyOnWait) {
        if (failure != null) {
            LangUtil.rethrowUnchecked(failure);
        }
    }

    @Override
    public void flush() {
        VarHandle.fullFence(); // Aeron publishes a frame with a release store
        hasWork = true;
        if (isAsleep) {
            sockets.wake();
        }
    }

    /** The caller runs the driver itself, so that it gets its answer even after the thread has ended. */
    @Override
    public void runCommand() {
        lock.lock();
        try {
            driver.invoke();
        } finally {
            lock.unlock();
        }
        flush();
    }

    @Override
    public void awaitsCapacity(boolean value) {
        if (awaitsCapacity != value) {
            awaitsCapacity = value;
        }
    }

    @Override
    public long sleepNs() {
        return Long.MAX_VALUE;
    }

    /** Waits for the end of the current run. */
    @Override
    public void close() {
        isClosing = true;
        sockets.wake();
        ended.acquireUninterruptibly();
    }

    private void run() {
        try {
            while (!isClosing) {
                hasWork = false;
                long sleepNs = runDriver();
                isAsleep = !spins;
                sockets.await(spins || hasWork ? 0 : sleepNs);
                isAsleep = false;
            }
        } catch (RuntimeException | Error e) {
            failure = e;
            poller.wake();
        } finally {
            ended.release();
        }
    }

    /** One duty cycle at a time, so that the polling thread works on the first frames while more arrive. */
    private long runDriver() {
        boolean isBusy;
        boolean hasNews;
        long sleepNs;
        lock.lock();
        try {
            isBusy = layer.runCycle(driver);
            hasNews = layer.takeHasNews();
            sleepNs = layer.sleepNs();
        } finally {
            lock.unlock();
        }
        if (hasNews || (isBusy && awaitsCapacity)) {
            poller.wake();
        }
        return sleepNs;
    }
}
