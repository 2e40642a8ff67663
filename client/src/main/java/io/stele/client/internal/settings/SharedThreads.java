package io.stele.client.internal.settings;

import io.stele.client.internal.Background;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import io.stele.transport.dial.DialerThreads;
import java.util.HashMap;
import java.util.Map;

/** The network threads of a {@code ClientResources}, with a pool for each purpose. */
public final class SharedThreads {
    private final int threadCount;
    private final Map<String, DialerThreads> pools = new HashMap<>();
    private boolean isClosed;

    public SharedThreads(int threadCount) {
        this.threadCount = threadCount;
    }

    synchronized void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the ClientResources were closed");
        }
    }

    /** Returns a dialer on the threads for this purpose. After closing, an open client's new dialers get their own. */
    public synchronized Dialer newDialer(String purpose, boolean useEpoll, DialerContext sockets) {
        if (!isClosed) {
            sockets.threads(pools.computeIfAbsent(
                    purpose + (useEpoll ? "" : " without epoll"),
                    key -> new DialerThreads(
                            new DialerContext().loopCount(threadCount).useEpoll(useEpoll))));
        }
        return new Dialer(sockets);
    }

    public synchronized void close() {
        isClosed = true;
        pools.values().forEach(pool -> Background.EXECUTOR.execute(pool::close));
        pools.clear();
    }
}
