package io.stele.node.log;

import java.util.ArrayDeque;

/**
 * Tells how long ago this member applied a log index, from samples of its own monotonic clock, so that the lifetimes of
 * tokens and sessions need no agreement on the time of day. Entries from before a restart count as applied at the
 * restart.
 */
public final class IndexAges {
    private static final int SAMPLES_PER_AGE = 32;

    private final long ageNs;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long oldIndex;
    private long sampledIndex;

    public IndexAges(long ageNs) {
        this.ageNs = ageNs;
    }

    /** Entries up to this one were applied at least the given age ago. */
    public long oldIndex() {
        return oldIndex;
    }

    public void onTick(long appliedIndex, long nowNs) {
        while (!samples.isEmpty() && nowNs - samples.peek().timeNs >= ageNs) {
            oldIndex = samples.poll().logIndex;
        }
        boolean isDue = samples.isEmpty() || nowNs - samples.peekLast().timeNs >= ageNs / SAMPLES_PER_AGE;
        if (isDue && appliedIndex > sampledIndex) {
            sampledIndex = appliedIndex;
            samples.add(new Sample(appliedIndex, nowNs));
        }
    }

    private record Sample(long logIndex, long timeNs) {}
}
