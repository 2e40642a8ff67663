package io.stele.simulator;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Counts the faults and situations reached and the work done, in one run or many. */
@SuppressWarnings("EnumOrdinal") // counted at each step, because the counters end with the process
public final class Coverage {
    /** The kinds of work that runs add up. */
    public enum Total {
        RUNS,
        CRASHES,
        FAULTS,
        PORT_CALLS,
        /** Log entries that were compared with the reference model. */
        ENTRIES,
        /** Replies that were compared with the reference model. */
        ANSWERS,
        /** Watch events that were compared with the reference model. */
        EVENTS,
        SIMULATED_NS
    }

    private static final class Tally {
        private long count;
        private long runCount;
    }

    private final Map<Goal, Tally> tallies = new HashMap<>();
    private final long[] totals = new long[Total.values().length];

    /** The run has reached a fault or a situation. */
    public void note(Goal goal) {
        Tally tally = tally(goal);
        tally.count++;
        tally.runCount = 1;
    }

    public void note(Total total) {
        add(total, 1);
    }

    public void add(Total total, long amount) {
        totals[total.ordinal()] += amount;
    }

    public void run(long nanos) {
        note(Total.RUNS);
        add(Total.SIMULATED_NS, nanos);
    }

    public void add(Coverage other) {
        other.tallies.forEach((goal, theirs) -> {
            tally(goal).count += theirs.count;
            tally(goal).runCount += theirs.runCount;
        });
        Arrays.setAll(totals, i -> totals[i] + other.totals[i]);
    }

    public long count(Total total) {
        return totals[total.ordinal()];
    }

    public long count(Goal goal) {
        return tally(goal).count;
    }

    /** The number of runs that have reached the goal. */
    public long runCount(Goal goal) {
        return tally(goal).runCount;
    }

    private Tally tally(Goal goal) {
        return tallies.computeIfAbsent(goal, unused -> new Tally());
    }
}
