package io.stele.simulator.cluster;

import java.util.Arrays;
import java.util.PriorityQueue;

/**
 * The event scheduler. Each recurring actor has a slot with at most one time, and one-off events wait in a queue. Ties
 * are broken by slot order, then by queue order, so the schedule is deterministic.
 */
final class Agenda {
    static final long NEVER = Long.MAX_VALUE;

    /** A scheduled action. */
    @FunctionalInterface
    interface Turn {
        void take();
    }

    private record Once(long timeNs, long number, Turn turn) implements Comparable<Once> {
        @Override
        public int compareTo(Once other) {
            int byTime = Long.compare(timeNs, other.timeNs);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final SimTime time;
    private final PriorityQueue<Once> queue = new PriorityQueue<>();
    private long[] times = new long[32];
    private Turn[] turns = new Turn[32];
    private int placeCount;
    private long onceCount;

    Agenda(SimTime time) {
        this.time = time;
    }

    /** Adds a slot for a recurring action. The caller sets its first time. */
    int add(Turn turn) {
        if (placeCount == times.length) {
            times = Arrays.copyOf(times, 2 * placeCount);
            turns = Arrays.copyOf(turns, 2 * placeCount);
        }
        times[placeCount] = NEVER;
        turns[placeCount] = turn;
        return placeCount++;
    }

    void set(int place, long timeNs) {
        times[place] = timeNs;
    }

    /** Moves a slot's time forward to {@code timeNs} if it is later. */
    void sooner(int place, long timeNs) {
        times[place] = Math.min(times[place], timeNs);
    }

    long timeOf(int place) {
        return times[place];
    }

    void once(long timeNs, Turn turn) {
        queue.add(new Once(timeNs, ++onceCount, turn));
    }

    /** Advances the time to the next action and runs it. */
    void takeNext() {
        int earliest = 0;
        for (int place = 1; place < placeCount; place++) {
            if (times[place] < times[earliest]) {
                earliest = place;
            }
        }
        if (!queue.isEmpty() && queue.peek().timeNs < times[earliest]) {
            Once once = queue.poll();
            time.advanceTo(once.timeNs);
            once.turn.take();
            return;
        }
        assert times[earliest] != NEVER : "nobody will ever move again";
        time.advanceTo(times[earliest]);
        times[earliest] = NEVER;
        turns[earliest].take();
    }
}
