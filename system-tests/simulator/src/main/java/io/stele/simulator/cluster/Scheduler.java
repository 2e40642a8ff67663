package io.stele.simulator.cluster;

import io.stele.simulator.SimTime;
import java.util.Arrays;
import java.util.PriorityQueue;

/**
 * The event scheduler. Each recurring actor has a slot with at most one time, and one-off events wait in a queue. Ties
 * are broken by slot order, then by queue order, so the schedule is deterministic.
 */
final class Scheduler {
    static final long NEVER = Long.MAX_VALUE;

    /** A scheduled action. */
    @FunctionalInterface
    interface Turn {
        void take();
    }

    private record OneOff(long timeNs, long number, Turn turn) implements Comparable<OneOff> {
        @Override
        public int compareTo(OneOff other) {
            int byTime = Long.compare(timeNs, other.timeNs);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final SimTime time;
    private final PriorityQueue<OneOff> queue = new PriorityQueue<>();
    private long[] times = new long[32];
    private Turn[] turns = new Turn[32];
    private int slotCount;
    private long oneOffCount;

    Scheduler(SimTime time) {
        this.time = time;
    }

    /** Adds a slot for a recurring action. The caller sets its first time. */
    int add(Turn turn) {
        if (slotCount == times.length) {
            times = Arrays.copyOf(times, 2 * slotCount);
            turns = Arrays.copyOf(turns, 2 * slotCount);
        }
        times[slotCount] = NEVER;
        turns[slotCount] = turn;
        return slotCount++;
    }

    void set(int slot, long timeNs) {
        times[slot] = timeNs;
    }

    /** Moves a slot's time forward to {@code timeNs} if it is later. */
    void sooner(int slot, long timeNs) {
        times[slot] = Math.min(times[slot], timeNs);
    }

    long timeOf(int slot) {
        return times[slot];
    }

    void once(long timeNs, Turn turn) {
        queue.add(new OneOff(timeNs, ++oneOffCount, turn));
    }

    /** Advances the time to the next action and runs it. */
    void takeNext() {
        int earliest = 0;
        for (int slot = 1; slot < slotCount; slot++) {
            if (times[slot] < times[earliest]) {
                earliest = slot;
            }
        }
        if (!queue.isEmpty() && queue.peek().timeNs < times[earliest]) {
            OneOff once = queue.poll();
            time.advanceTo(once.timeNs);
            once.turn.take();
            return;
        }
        assert times[earliest] != NEVER : "no event is scheduled";
        time.advanceTo(times[earliest]);
        times[earliest] = NEVER;
        turns[earliest].take();
    }
}
