package io.stele.client.internal;

/** Runs the events and timers of connections. Tasks are ignored once it has ended. Not part of the API. */
public interface EventLoop {
    /** Runs a task on a network thread. With one thread, tasks run in the order of submission. */
    void execute(Runnable task);

    /** Runs a task on a network thread after a delay. */
    void schedule(Runnable task, long delayNs);

    boolean inNetworkThread();
}
