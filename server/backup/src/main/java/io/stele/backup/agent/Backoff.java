package io.stele.backup.agent;

/** Doubles the pause after each attempt, until the work is known to have succeeded. */
final class Backoff {
    private final long firstNs;
    private final long pauseNsMax;
    private long pauseNs;
    private long attemptNs;

    Backoff(long firstNs, long pauseNsMax) {
        this.firstNs = firstNs;
        this.pauseNsMax = Math.max(firstNs, pauseNsMax);
    }

    boolean allows(long nowNs) {
        return pauseNs == 0 || nowNs - attemptNs >= pauseNs;
    }

    void onAttempt(long nowNs) {
        onAttempt(nowNs, 0);
    }

    /** {@code pauseNsMin}: for an attempt that was expensive. */
    void onAttempt(long nowNs, long pauseNsMin) {
        attemptNs = nowNs;
        pauseNs = Math.min(pauseNsMax, Math.max(Math.max(firstNs, pauseNsMin), 2 * pauseNs));
    }

    void reset() {
        pauseNs = 0;
    }
}
