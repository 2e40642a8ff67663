package io.stele.transport.peer;

/**
 * Decides when the media driver is worth a {@link DriverThread}. Each message then crosses two threads, which delays a
 * lone request and saves nothing. So only traffic that comes in batches starts the thread.
 */
final class LinkLoad {
    /** The least bytes of one duty cycle that are a batch. */
    static final int BATCH_BYTES_MIN = 16 * 1024;

    /** The least bytes of a busy tick: 2.5 MiB/s. */
    static final int TICK_BYTES_MIN = 256 * 1024;

    /** The thread ends after two seconds without a busy tick. */
    static final int QUIET_TICKS_MAX = 20;

    private long cycleBytes;
    private long tickBytes;
    private int ticksLeft;

    /** Counts a frame that was sent or received. */
    void add(int length) {
        cycleBytes += length;
    }

    /** Beside the thread, duty cycles are shorter, so all of them count. */
    void onCycle() {
        if (ticksLeft > 0 || cycleBytes >= BATCH_BYTES_MIN) {
            tickBytes += cycleBytes;
        }
        cycleBytes = 0;
    }

    /** Ends a tick of 100 ms, and returns whether the thread should run in the next. */
    boolean onTick() {
        ticksLeft = tickBytes >= TICK_BYTES_MIN ? QUIET_TICKS_MAX : Math.max(0, ticksLeft - 1);
        tickBytes = 0;
        return ticksLeft > 0;
    }
}
