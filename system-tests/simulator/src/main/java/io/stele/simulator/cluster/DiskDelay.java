package io.stele.simulator.cluster;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/** Makes some kinds of calls to one member's disk slow, or makes them hang. */
final class DiskDelay {
    /** The duration of a call that hangs until the delay ends. */
    static final long HANG_NS = Long.MAX_VALUE / 2;

    /** The threads that wait for the disk. Each has one call in progress at a time. */
    enum Calls {
        READS,
        WAL_SYNCS,
        VALUE_WRITES,
        CHECKPOINTS
    }

    private final long[] dueNs = new long[Calls.values().length];
    private Set<Calls> delayed = EnumSet.noneOf(Calls.class);
    private long callNs;
    private long untilNs;

    void begin(Set<Calls> calls, long durationOfCallNs, long endNs) {
        delayed = EnumSet.copyOf(calls);
        callNs = durationOfCallNs;
        untilNs = endNs;
        Arrays.fill(dueNs, 0);
    }

    void end() {
        untilNs = 0;
    }

    boolean isActive(long nowNs) {
        return nowNs < untilNs;
    }

    boolean delays(Calls calls, long nowNs) {
        return isActive(nowNs) && delayed.contains(calls);
    }

    /** When the call that a thread wants to make ends. Once that is {@code nowNs}, the next call is a new one. */
    @SuppressWarnings("EnumOrdinal") // never stored
    long endOfCallNs(Calls calls, long nowNs) {
        int at = calls.ordinal();
        if (dueNs[at] == 0) {
            dueNs[at] = nowNs + callNs;
        }
        if (delays(calls, nowNs) && nowNs < dueNs[at]) {
            return Math.min(dueNs[at], untilNs);
        }
        dueNs[at] = 0;
        return nowNs;
    }

    @Override
    public String toString() {
        return delayed + (callNs == HANG_NS ? " hang" : " take " + callNs / 1_000_000 + " ms");
    }
}
