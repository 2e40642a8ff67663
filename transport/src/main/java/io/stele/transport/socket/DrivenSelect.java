package io.stele.transport.socket;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when an event loop that the node thread drives asks the kernel for ready sockets. A node that a packet has
 * woken runs a few duty cycles and waits again. That wait reports whatever has arrived meanwhile, so those cycles need
 * not ask. A node that stays busy asks in every cycle.
 */
public final class DrivenSelect implements SelectStrategy {
    static final int SKIPS_MAX = 4;
    static final long SKIP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private final LongSupplier nanoClock;
    private volatile boolean maySkip;
    private int skipsLeft;
    private long wokenNs;

    public DrivenSelect(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Any thread. Not for a node without peers, which must see the requests that arrive during its own fsync. */
    public void allowSkipping() {
        maySkip = true;
    }

    @Override
    public int calculateStrategy(IntSupplier selectNow, boolean mustNotBlock) throws Exception {
        if (!mustNotBlock) {
            skipsLeft = maySkip ? SKIPS_MAX : 0;
            return SELECT;
        }
        if (skipsLeft > 0) {
            long nowNs = nanoClock.getAsLong();
            wokenNs = skipsLeft-- == SKIPS_MAX ? nowNs : wokenNs;
            if (nowNs - wokenNs < SKIP_NS_MAX) {
                return 0;
            }
        }
        return selectNow.get();
    }
}
