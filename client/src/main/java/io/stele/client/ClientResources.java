package io.stele.client;

import io.stele.client.internal.Background;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import io.stele.transport.dial.DialerThreads;
import java.util.HashMap;
import java.util.Map;

/**
 * Network threads that several clients in one JVM share; see {@link ClientContext#resources}. Each client keeps its own
 * connections, limits and order of callbacks.
 *
 * <p>A watch listener that blocks also delays the listeners of the other clients on its thread. Streamed reads and
 * connections to etcd still have threads of their own.
 */
public final class ClientResources implements AutoCloseable {
    private final int threadCount;
    private final Map<String, DialerThreads> pools = new HashMap<>();
    private boolean isClosed;

    private ClientResources(int threadCount) {
        this.threadCount = threadCount;
    }

    /** Returns resources with up to one network thread for each core, and as many for each kind of watch. */
    public static ClientResources create() {
        return create(Runtime.getRuntime().availableProcessors());
    }

    /**
     * Returns resources with up to so many network threads, and as many for each kind of watch. A thread starts when a
     * client first needs it.
     *
     * @throws IllegalArgumentException unless the count is positive
     */
    public static ClientResources create(int threadCount) {
        if (threadCount < 1) {
            throw new IllegalArgumentException("threadCount must be at least 1");
        }
        return new ClientResources(threadCount);
    }

    synchronized void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the ClientResources were closed");
        }
    }

    /** Returns a dialer on the threads for this purpose. After closing, an open client's new dialers get their own. */
    synchronized Dialer newDialer(String purpose, boolean useEpoll, DialerContext sockets) {
        if (!isClosed) {
            sockets.threads(pools.computeIfAbsent(
                    purpose + (useEpoll ? "" : " without epoll"),
                    key -> new DialerThreads(
                            new DialerContext().loopCount(threadCount).useEpoll(useEpoll))));
        }
        return new Dialer(sockets);
    }

    /** Takes no further clients, and returns at once. The threads end when the last client that uses them is closed. */
    @Override
    public synchronized void close() {
        isClosed = true;
        pools.values().forEach(pool -> Background.EXECUTOR.execute(pool::close));
        pools.clear();
    }
}
