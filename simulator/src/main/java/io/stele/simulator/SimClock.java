package io.stele.simulator;

import org.agrona.concurrent.NanoClock;

/** A clock that only the simulation advances. It survives restarts of the node. */
public final class SimClock implements NanoClock {
    private long nowNs = 1_000_000_000L;

    @Override
    public long nanoTime() {
        return nowNs;
    }

    public void advance(long durationNs) {
        assert durationNs >= 0;
        nowNs += durationNs;
    }
}
