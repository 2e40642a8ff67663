package io.stele.simulator.cluster;

import org.agrona.concurrent.NanoClock;

/** The true time, used by the network and the checks. Members read a {@link MemberClock}. */
final class SimTime implements NanoClock {
    static final long BEGIN_NS = 1_000_000_000L;
    static final long SECOND_NS = 1_000_000_000L;
    static final long MS_NS = 1_000_000L;

    private long nowNs = BEGIN_NS;

    @Override
    public long nanoTime() {
        return nowNs;
    }

    /** Never moves backwards, even for an action that a pause has delayed. */
    void advanceTo(long timeNs) {
        nowNs = Math.max(nowNs, timeNs);
    }
}
