package io.stele.client.internal.request;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Closes a client after an error, such as a full heap, has lost a task of its network threads or cut one short. That
 * may have been a lease's timer or a watch's event, so the client must not seem to work.
 */
final class Breakdown implements Consumer<Throwable> {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * A thread that reports an error tries this often to start the closing. Later reports and close() go on with it.
     */
    private static final int ATTEMPTS_MAX = 200;

    private final ClientCore client;
    private final Runnable closeClient;
    private final Runnable closing = this::close;
    private volatile @Nullable Throwable cause;
    private volatile boolean isUnderWay;

    /** The task closes the whole client without waiting. */
    Breakdown(ClientCore client, Runnable closeClient) {
        this.client = client;
        this.closeClient = closeClient;
    }

    /** The client says that it is closed before anything is allocated. */
    @Override
    public void accept(Throwable error) {
        if (cause == null && client.dispatcher.isClosed) {
            return;
        }
        cause = cause == null ? error : cause;
        client.dispatcher.isClosed = true;
        for (int i = 0; i < ATTEMPTS_MAX && !tryStart(); i++) {
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    private synchronized boolean tryStart() {
        try {
            if (!isUnderWay) {
                Thread thread = new Thread(closing, "stele-client-close");
                thread.setDaemon(true);
                thread.start();
                isUnderWay = true;
            }
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }

    private void close() {
        while (true) {
            try {
                closeClient.run();
                System.getLogger("io.stele.client.SteleClient")
                        .log(
                                System.Logger.Level.ERROR,
                                "the Stele client has closed itself, because an error interrupted the work of its"
                                        + " network threads; its watches have ended and its leases are lost;"
                                        + " connect a new client",
                                cause);
                return;
            } catch (OutOfMemoryError e) {
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }
}
