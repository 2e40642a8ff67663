package io.stele.backup.agent;

/** Measures for how long a condition has held. */
final class Wait {
    private boolean isWaiting;
    private long sinceNs;

    /** The condition holds now. Returns whether it has for this long. */
    boolean hasLasted(long durationNs, long nowNs) {
        if (!isWaiting) {
            isWaiting = true;
            sinceNs = nowNs;
        }
        return nowNs - sinceNs >= durationNs;
    }

    void reset() {
        isWaiting = false;
    }
}
