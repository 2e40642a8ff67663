package io.stele.transport.client;

import io.netty.channel.ManualIoEventLoop;
import java.util.concurrent.TimeUnit;

/** Runs an event loop on the node thread. */
final class DrivenLoop {
    /**
     * The time that is spent on tasks at once. Each new connection is a task, and a burst of them must not starve
     * existing connections or the thread's other work.
     */
    private static final long TASKS_NS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private final ManualIoEventLoop loop;

    /** Remembers a wake-up, because a poll may consume its task after the duty cycle has already checked for work. */
    private boolean isWoken;

    private final Runnable wakeTask = this::onWake;

    DrivenLoop(ManualIoEventLoop loop) {
        this.loop = loop;
    }

    void poll() {
        loop.runNow(TASKS_NS_MAX);
    }

    /** Does not wait if there was a {@link #wake} since the last call. */
    void await(long timeoutNs) {
        if (!isWoken) {
            loop.run(timeoutNs, TASKS_NS_MAX);
        }
        isWoken = false;
    }

    /** Any thread. Uses a task, because the loop's own wake-up is lost if it comes just before the wait begins. */
    void wake() {
        loop.execute(wakeTask);
    }

    private void onWake() {
        isWoken = true;
    }
}
