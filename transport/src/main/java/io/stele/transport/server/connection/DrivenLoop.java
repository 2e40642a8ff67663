package io.stele.transport.server.connection;

import io.netty.channel.ManualIoEventLoop;
import io.stele.transport.socket.LastWait;
import java.util.concurrent.TimeUnit;

/** Runs an event loop on the node thread. */
final class DrivenLoop {
    /**
     * The time that is spent on tasks at once. Each new connection is a task, and a burst of them must not starve
     * existing connections or the thread's other work.
     */
    private static final long TASKS_NS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private final ManualIoEventLoop loop;
    private final LastWait lastWait = new LastWait();

    /** Remembers a wake-up, because a poll may consume its task after the duty cycle has already checked for work. */
    private boolean isWoken;

    /** Whether the loop has work for the node that no duty cycle has seen. */
    private boolean hasWork;

    private boolean isOwned;
    private final Runnable wakeTask = this::onWake;

    DrivenLoop(ManualIoEventLoop loop) {
        this.loop = loop;
    }

    void poll() {
        own();
        if (lastWait.replacesPoll()) {
            loop.runNonBlockingTasks(TASKS_NS_MAX);
        } else {
            loop.runNow(TASKS_NS_MAX);
        }
        hasWork = false;
    }

    /**
     * Serves the sockets until there is work for the node, or for at most this long. Hits and probes do not end the
     * wait. It does not begin if there was a {@link #wake} since the last call.
     *
     * @return whether it has asked the kernel for the ready sockets
     */
    boolean await(long timeoutNs) {
        own();
        boolean hasWaited = false;
        long deadlineNs = System.nanoTime() + timeoutNs;
        for (long leftNs = timeoutNs; leftNs > 0 && mayWait(); leftNs = deadlineNs - System.nanoTime()) {
            loop.run(leftNs, TASKS_NS_MAX);
            lastWait.onEnded();
            hasWaited = true;
        }
        isWoken = false;
        hasWork = false;
        return hasWaited;
    }

    private boolean mayWait() {
        return !isWoken
                && !hasWork
                && !loop.isShuttingDown()
                && !Thread.currentThread().isInterrupted();
    }

    /** Ends an {@link #await}, from within the loop. */
    void onWork() {
        hasWork = true;
    }

    /** Any thread. Uses a task, because the loop's own wake-up is lost if it comes just before the wait begins. */
    void wake() {
        loop.execute(wakeTask);
    }

    private void onWake() {
        isWoken = true;
    }

    void runBriefly() {
        own();
        loop.run(TimeUnit.MILLISECONDS.toNanos(1));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it runs the loop to its end
    void close() {
        own();
        loop.shutdownGracefully(0, 0, TimeUnit.NANOSECONDS);
        while (!loop.isTerminated()) {
            runBriefly();
        }
    }

    /** The first thread that runs the loop owns it. */
    private void own() {
        if (!isOwned) {
            isOwned = true;
            loop.setOwningThread(Thread.currentThread());
        }
    }
}
