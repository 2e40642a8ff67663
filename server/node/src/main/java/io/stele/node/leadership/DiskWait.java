package io.stele.node.leadership;

import io.stele.node.queue.Envelope;
import java.util.concurrent.TimeUnit;

/**
 * How long one step on a write's path waits for this member's disk. The step works in rounds, such as one fsync, or
 * applying what was committed when the round began.
 *
 * <pre>
 *   slow      rounds have each waited 500 ms or more for 3 s, and no faster one has followed
 *   stalled   the step has waited without any progress for twice its usual time: at least 3 s, and at most 7 s
 *   hung      likewise, for a minute
 * </pre>
 */
final class DiskWait {
    static final long ROUND_SLOW_NS = TimeUnit.MILLISECONDS.toNanos(SuccessorRule.SLOW_MS);
    static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(3);

    /** An idle disk stops counting as slow after this time. */
    private static final long CALM_NS = TimeUnit.SECONDS.toNanos(10);

    /** Linux retries a command that a disk has not answered for 30 s. */
    private static final long HUNG_NS = TimeUnit.MINUTES.toNanos(1);

    /** The longest of the last rounds; each later round halves it. */
    private long usualNs;

    private boolean isWaiting;
    private long roundNs;
    private long sinceProgressNs;

    /** Since the first of the consecutive slow rounds began to wait, and since the last of them did so; or 0. */
    private long sinceFirstSlowNs;

    private long sinceLastSlowNs;

    /** Time has passed in the state that was set last. */
    void onElapsed(long elapsedNs) {
        if (sinceFirstSlowNs > 0) {
            sinceFirstSlowNs += elapsedNs;
            sinceLastSlowNs += elapsedNs;
        }
        if (isWaiting) {
            roundNs += elapsedNs;
            sinceProgressNs += elapsedNs;
            if (roundNs >= ROUND_SLOW_NS) {
                sinceFirstSlowNs = Math.max(sinceFirstSlowNs, roundNs);
                sinceLastSlowNs = 0;
            }
        } else if (sinceLastSlowNs >= CALM_NS) {
            forgetSlowRounds();
        }
    }

    void waiting(boolean value) {
        isWaiting = value;
    }

    void onProgress() {
        sinceProgressNs = 0;
    }

    /** A round that did not wait at all says nothing about the disk. */
    void onRoundEnded() {
        if (roundNs > 0) {
            usualNs = Math.max(roundNs, usualNs / 2);
        }
        if (roundNs > 0 && roundNs < ROUND_SLOW_NS) {
            forgetSlowRounds();
        }
        roundNs = 0;
        sinceProgressNs = 0;
    }

    /** Another step has shown that a round would take at least this long. */
    void expectAtLeast(long durationNs) {
        usualNs = Math.max(usualNs, durationNs);
    }

    private void forgetSlowRounds() {
        sinceFirstSlowNs = 0;
        sinceLastSlowNs = 0;
    }

    boolean isSlow() {
        return sinceFirstSlowNs - sinceLastSlowNs >= LIMIT_NS;
    }

    /** How long the current round has waited. */
    long roundNs() {
        return roundNs;
    }

    boolean isStalled() {
        return isWaiting && sinceProgressNs >= Math.max(LIMIT_NS, Math.min(2 * usualNs, Envelope.TIMEOUT_NS));
    }

    boolean isHung() {
        return isWaiting && sinceProgressNs >= HUNG_NS;
    }

    /** What a round takes, by the current one and the last few. */
    long expectedNs() {
        return Math.max(roundNs, usualNs);
    }

    /** Likewise for a step whose rounds do not all wait, so that its last wait may be long ago. */
    long lastingNs() {
        return isSlow() ? expectedNs() : roundNs;
    }

    /** Whether the current round has waited this long, and much longer than usual. */
    boolean isHeldUp(long atLeastNs) {
        return roundNs >= Math.max(atLeastNs, 2 * usualNs);
    }

    long stalledSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(sinceProgressNs);
    }
}
