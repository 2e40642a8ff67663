package io.stele.server.node.agent;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * Rests after each step of work for as long as the step took, so that an agent that does much at a time takes half of
 * the disk's time at most; waits for work like a {@link ParkingIdleStrategy}.
 */
public final class PacedIdleStrategy implements IdleStrategy, Wakeable {
    private static final long REST_NS_MIN = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long REST_NS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    private final ParkingIdleStrategy waiting;
    private final BooleanSupplier isUrgent;
    private long resumedNs = System.nanoTime();

    /** It does not rest while {@code isUrgent} says so. */
    public PacedIdleStrategy(ParkingIdleStrategy waiting, BooleanSupplier isUrgent) {
        this.isUrgent = isUrgent;
        this.waiting = waiting;
    }

    @Override
    public void idle(int workCount) {
        waiting.idle(workCount);
        if (workCount > 0 && !isUrgent.getAsBoolean()) {
            long tookNs = System.nanoTime() - resumedNs;
            if (tookNs > REST_NS_MIN) {
                LockSupport.parkNanos(Math.min(tookNs, REST_NS_MAX));
            }
        }
        resumedNs = System.nanoTime();
    }

    @Override
    public void idle() {
        idle(0);
    }

    @Override
    public void reset() {
        waiting.reset();
    }

    @Override
    public void wake() {
        waiting.wake();
    }
}
