package io.stele.server.node.agent;

import org.agrona.concurrent.NanoClock;

/**
 * The time of the current duty cycle, for callbacks that cannot take it as an argument. It advances at the beginning of
 * a cycle and during a long apply.
 *
 * <p>Timeouts are checked once per Raft tick.
 */
public final class CycleTime implements NanoClock {
    private final NanoClock source;
    private final CycleQuota quota;
    private long nowNs;

    public CycleTime(NanoClock source, CycleQuota quota) {
        this.quota = quota;
        this.source = source;
        nowNs = source.nanoTime();
    }

    @Override
    public long nanoTime() {
        return nowNs;
    }

    /** The underlying clock, for measuring work within a cycle. */
    public NanoClock source() {
        return source;
    }

    public CycleQuota quota() {
        return quota;
    }

    /** Reads the clock. Only the node's agent calls this. */
    public long advance() {
        nowNs = source.nanoTime();
        return nowNs;
    }
}
