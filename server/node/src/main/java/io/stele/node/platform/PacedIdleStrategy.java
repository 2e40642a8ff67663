package io.stele.node.platform;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.IdleStrategy;

/** Rests after each step as a {@link DiskPace} requires; waits for work like a {@link ParkingIdleStrategy}. */
public final class PacedIdleStrategy implements IdleStrategy, Wakeable {
    /** A shorter sleep would cost more than it yields. */
    private static final long REST_NS_MIN = TimeUnit.MICROSECONDS.toNanos(100);

    private final ParkingIdleStrategy waiting;
    private final DiskPace pace;
    private long resumedNs = System.nanoTime();

    public PacedIdleStrategy(ParkingIdleStrategy waiting, DiskPace pace) {
        this.waiting = waiting;
        this.pace = pace;
    }

    @Override
    public void idle(int workCount) {
        waiting.idle(workCount);
        if (workCount > 0) {
            long restNs = pace.restNs(System.nanoTime() - resumedNs);
            if (restNs > REST_NS_MIN) {
                LockSupport.parkNanos(restNs);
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
