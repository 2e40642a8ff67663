package io.stele.node.diagnostics;

import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import java.util.Arrays;
import java.util.Locale;

/** The time that the duty cycles which found work have spent in each phase. */
public final class PhaseTimes {
    /** The phases of the node's duty cycle, in order. */
    public enum Phase {
        RECEIVE,
        REPLICATE,
        APPLY,
        SUPERVISE,
        RESPOND,
        CONTINUE,
        MAINTAIN;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Phase[] PHASES = Phase.values();

    private final long[] cycleNs = new long[PHASES.length];
    private final long[] busyNs = new long[PHASES.length];
    private long lastEndNs;
    private boolean hasWorked;

    /** Adds up the previous cycle. */
    void onCycle(long nowNs) {
        for (int i = 0; hasWorked && i < cycleNs.length; i++) {
            busyNs[i] += cycleNs[i];
        }
        Arrays.fill(cycleNs, 0);
        hasWorked = false;
        lastEndNs = nowNs;
    }

    @SuppressWarnings("EnumOrdinal") // an EnumMap would box on the node's thread
    public void onEnded(Phase phase, int workCount, long nowNs) {
        cycleNs[phase.ordinal()] = nowNs - lastEndNs;
        lastEndNs = nowNs;
        hasWorked |= workCount > 0;
    }

    /** Where the node thread spent most of the time since the previous cycle began. Call it before {@link #onCycle}. */
    String longestPart(long nowNs) {
        int longest = 0;
        for (int i = 1; i < cycleNs.length; i++) {
            longest = cycleNs[i] > cycleNs[longest] ? i : longest;
        }
        return nowNs - lastEndNs > cycleNs[longest]
                ? "between duty cycles"
                : "in the " + PHASES[longest].label() + " phase";
    }

    void write(MetricsWriter page) {
        page.family(
                "stele_cycle_busy_seconds_total",
                "Time of the node thread in duty cycles with work.",
                MetricType.COUNTER);
        for (int i = 0; i < PHASES.length; i++) {
            page.label("phase", PHASES[i].label()).seconds(busyNs[i]);
        }
    }
}
