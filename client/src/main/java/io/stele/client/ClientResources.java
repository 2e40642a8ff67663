package io.stele.client;

import io.stele.client.internal.settings.SharedThreads;

/**
 * Network threads that several clients in one JVM share; see {@link ClientContext#resources}. Each client keeps its own
 * connections, limits and order of callbacks.
 *
 * <p>A watch listener that blocks also delays the listeners of the other clients on its thread. Streamed reads and
 * connections to etcd still have threads of their own.
 */
public final class ClientResources implements AutoCloseable {

    final SharedThreads threads;

    private ClientResources(int threadCount) {
        threads = new SharedThreads(threadCount);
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

    /** Takes no further clients, and returns at once. The threads end when the last client that uses them is closed. */
    @Override
    public void close() {
        threads.close();
    }
}
