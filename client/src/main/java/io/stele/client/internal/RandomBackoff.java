package io.stele.client.internal;

/**
 * Delays that double from a first ceiling to a last one. Each is random in the upper half, so that clients spread out.
 */
public record RandomBackoff(long firstNs, long lastNs) {
    /** The delay after so many earlier ones. */
    public long delayNs(int count, Scheduler scheduler) {
        long ceilingNs = Math.min(lastNs, firstNs << Math.min(count, 10));
        return scheduler.random(ceilingNs / 2, ceilingNs + 1);
    }
}
