package io.stele.node.usage;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Identifies heavy accounts: those that keep the node busy, and use several times as much of it as another active
 * account. A client that has the node to itself is never heavy, nor are clients with similar loads.
 */
public final class Contention {
    private static final long EPOCH_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** For this long after its last request an account is protected from heavy ones. */
    private static final long ACTIVE_NS = TimeUnit.MILLISECONDS.toNanos(1100);

    private static final long HEAVY_LOAD_MIN = EPOCH_NS / 20;
    private static final int HEAVY_FACTOR = 4;

    private final ArrayList<Share> active = new ArrayList<>();
    private long epochBeganNs;
    private long heavyLoad = HEAVY_LOAD_MIN;
    private int heavyCount;

    public Contention(long nowNs) {
        epochBeganNs = nowNs;
    }

    public void onActivity(Share share, long cost, long nowNs) {
        share.activeNs = nowNs;
        share.load += cost;
        if (!share.isActive) {
            share.isActive = true;
            active.add(share);
            heavyLoad = HEAVY_LOAD_MIN;
        }
    }

    public boolean isHeavy(Share share) {
        return active.size() > 1 && Math.max(share.load, share.previousLoad) > heavyLoad;
    }

    /** As of the last epoch, and at least 1. */
    public int heavyCount() {
        return Math.max(1, heavyCount);
    }

    public void onCycle(long nowNs) {
        if (nowNs - epochBeganNs < EPOCH_NS) {
            return;
        }
        epochBeganNs = nowNs;
        long lightest = Long.MAX_VALUE / HEAVY_FACTOR;
        for (int i = active.size() - 1; i >= 0; i--) {
            Share share = active.get(i);
            share.isActive = nowNs - share.activeNs < ACTIVE_NS;
            share.previousLoad = share.isActive ? share.load : 0;
            share.load = 0;
            if (share.isActive) {
                lightest = Math.min(lightest, share.previousLoad);
            } else {
                active.set(i, active.get(active.size() - 1));
                active.remove(active.size() - 1);
            }
        }
        heavyLoad = Math.max(HEAVY_LOAD_MIN, HEAVY_FACTOR * lightest);
        heavyCount = 0;
        for (int i = 0; i < active.size(); i++) {
            heavyCount += isHeavy(active.get(i)) ? 1 : 0;
        }
    }
}
