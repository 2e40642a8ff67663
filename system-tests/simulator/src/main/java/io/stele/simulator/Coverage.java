package io.stele.simulator;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Counts the situations reached and the work done, in one run or many. */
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

    private final long[] counts = new long[Sometimes.values().length];
    private final long[] totals = new long[Total.values().length];

    public void note(Sometimes situation) {
        counts[situation.ordinal()]++;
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
        Arrays.setAll(counts, i -> counts[i] + other.counts[i]);
        Arrays.setAll(totals, i -> totals[i] + other.totals[i]);
    }

    public long count(Total total) {
        return totals[total.ordinal()];
    }

    public long count(Sometimes situation) {
        return counts[situation.ordinal()];
    }

    /** The situations that runs of this scope must reach and did not. */
    public List<Sometimes> never(Sometimes.Scope scope) {
        return Stream.of(Sometimes.values())
                .filter(situation -> situation.isIn(scope) && count(situation) == 0)
                .toList();
    }
}
