package io.stele.node.platform;

import java.util.concurrent.TimeUnit;

/**
 * How much of the disk's time a checkpoint, or the filling of a WAL segment, may take. One thread sets that, and the
 * working thread rests after each step until its share holds again.
 */
public final class DiskPace {
    /** A process pause during a step must not suspend the work for long. */
    private static final long REST_NS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    /** The speeds, with their shares of the time. */
    public enum Speed {
        /** On schedule: few syncs of the WAL meet one of its steps. */
        GENTLE(10),
        /** Behind its schedule. It still leaves half of the disk's time to the WAL. */
        BEHIND(50),
        /** Something waits for it, so it takes long steps and no rests. */
        URGENT(100);

        private final int percent;

        Speed(int percent) {
            this.percent = percent;
        }
    }

    private volatile Speed speed = Speed.GENTLE;
    private volatile long usedNs;

    public void speed(Speed value) {
        if (speed != value) { // called often, and a volatile store is not free
            speed = value;
        }
    }

    public Speed speed() {
        return speed;
    }

    /** The share of the time that the work may take now. */
    public int percent() {
        return speed.percent;
    }

    /** The time that the work has taken since the start, without its rests. */
    public long usedNs() {
        return usedNs;
    }

    /** Working thread: accounts for a step, and returns how long to rest after it. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    long restNs(long stepNs) {
        usedNs += stepNs;
        int percent = percent();
        return Math.min(REST_NS_MAX, stepNs * (100 - percent) / percent);
    }
}
