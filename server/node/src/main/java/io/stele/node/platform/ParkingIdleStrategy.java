package io.stele.node.platform;

import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Yields while work may come any moment, sleeps when none has come for a while, and can be woken.
 *
 * <p>Yielding saves a wake-up only if work comes within the yield time, and otherwise burns that time. So the agent
 * yields only while its recent waits were that short on average. A lightly loaded or idle agent sleeps at once.
 *
 * <p>No wake-up is lost: a producer sets {@link #wasWoken} before it reads {@link #asleep}, the agent does the reverse,
 * and it clears the first flag only before a duty cycle. Waking an agent that is awake costs no system call.
 */
@SuppressWarnings("ThreadPriorityCheck") // yielding is what a waiting agent is meant to do
public final class ParkingIdleStrategy implements IdleStrategy, Wakeable {
    /** Each wait moves the average by the difference divided by this. */
    private static final int AVERAGE_WEIGHT = 8;

    /** A wait counts as at most this many yield times, so that the average recovers quickly after an idle period. */
    private static final int WAIT_CAP = 4;

    private final long yieldNs;
    private final NanoClock clock;
    private final long sleepNsMax;
    private final LongConsumer sleep;
    private final Runnable wakeUp;
    private long idleSinceNs;
    private boolean idle;
    private long averageWaitNs;
    private long nextSleepNs;
    private volatile Thread thread;
    private volatile boolean asleep;
    private volatile boolean wasWoken;

    /**
     * Sleeps by parking the agent's thread.
     *
     * @param yieldNs how long to stay awake without work
     * @param sleepNsMax longest sleep without a wake-up
     */
    public ParkingIdleStrategy(long yieldNs, long sleepNsMax) {
        this.yieldNs = yieldNs;
        clock = SystemNanoClock.INSTANCE;
        this.sleepNsMax = sleepNsMax;
        nextSleepNs = sleepNsMax;
        sleep = LockSupport::parkNanos;
        wakeUp = () -> LockSupport.unpark(thread);
    }

    /**
     * Sleeps with a custom wait.
     *
     * @param sleep waits at most the given nanoseconds, and not at all if {@code wakeUp} was called before it
     * @param wakeUp ends the sleep; called from any thread
     */
    public ParkingIdleStrategy(long yieldNs, long sleepNsMax, LongConsumer sleep, Runnable wakeUp) {
        this(yieldNs, sleepNsMax, sleep, wakeUp, SystemNanoClock.INSTANCE);
    }

    ParkingIdleStrategy(long yieldNs, long sleepNsMax, LongConsumer sleep, Runnable wakeUp, NanoClock clock) {
        this.yieldNs = yieldNs;
        this.clock = clock;
        this.sleepNsMax = sleepNsMax;
        nextSleepNs = sleepNsMax;
        this.sleep = sleep;
        this.wakeUp = wakeUp;
    }

    @Override
    public void idle(int workCount) {
        if (workCount > 0) {
            reset();
        } else if (nextSleepNs > 0) {
            await();
        }
        nextSleepNs = sleepNsMax;
        if (wasWoken) {
            wasWoken = false;
        }
    }

    @Override
    public void idle() {
        idle(0);
    }

    private void await() {
        long nowNs = clock.nanoTime();
        if (!idle) {
            idle = true;
            idleSinceNs = nowNs;
            thread = Thread.currentThread();
        }
        if (nowNs - idleSinceNs < yieldNs && averageWaitNs < yieldNs) {
            Thread.yield();
            return;
        }
        asleep = true;
        if (!wasWoken) {
            sleep.accept(nextSleepNs);
        }
        asleep = false; // the wait continues until a cycle finds work
    }

    @Override
    public void reset() {
        if (idle) {
            idle = false;
            long waitNs = clock.nanoTime() - idleSinceNs;
            long countedNs = waitNs / WAIT_CAP < yieldNs ? waitNs : WAIT_CAP * yieldNs;
            averageWaitNs += (countedNs - averageWaitNs) / AVERAGE_WEIGHT;
        }
    }

    @Override
    public void sleepAtMost(long ns) {
        nextSleepNs = Math.min(nextSleepNs, ns);
    }

    @Override
    public void wake() {
        // Queues publish with a release store, which a processor may still hold back while it reads the flags.
        VarHandle.fullFence();
        if (!wasWoken) {
            wasWoken = true;
            if (asleep) {
                wakeUp.run();
            }
        }
    }
}
