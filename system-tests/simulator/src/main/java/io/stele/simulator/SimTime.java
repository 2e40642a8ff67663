package io.stele.simulator;

import org.agrona.concurrent.NanoClock;

/** The true time, which only the simulation advances. A cluster's members read it through clocks of their own. */
public final class SimTime implements NanoClock {
    public static final long BEGIN_NS = 1_000_000_000L;
    public static final long SECOND_NS = 1_000_000_000L;
    public static final long MS_NS = 1_000_000L;

    private long nowNs = BEGIN_NS;

    @Override
    public long nanoTime() {
        return nowNs;
    }

    public void advance(long durationNs) {
        assert durationNs >= 0;
        nowNs += durationNs;
    }

    /** Never moves backwards, even for an action that a pause has delayed. */
    public void advanceTo(long timeNs) {
        nowNs = Math.max(nowNs, timeNs);
    }
}
