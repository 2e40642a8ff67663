package io.stele.server.node.integrity;

/**
 * When the leader may begin a round of the {@link CorruptionCheck}: about once per interval, and in a cycle that has
 * applied an entry, because the request then leaves with the commit index. No entry waits longer than an interval.
 */
final class DigestPace {
    private final long intervalNs;
    private long seenIndex = -1;
    private long pacedNs;

    /** The last time at which every applied entry was covered by a round. */
    private long coveredNs;

    /** Whether an entry from an earlier cycle is covered by no round. */
    private boolean isWaiting;

    DigestPace(long intervalNs, long nowNs) {
        this.intervalNs = intervalNs;
        pacedNs = nowNs;
        coveredNs = nowNs;
    }

    /** {@code roundIndex} is the log index of the latest round. */
    void onCycle(long appliedIndex, long roundIndex, long nowNs) {
        coveredNs = seenIndex == roundIndex ? nowNs : coveredNs;
        isWaiting = seenIndex == appliedIndex && appliedIndex != roundIndex;
        seenIndex = appliedIndex;
    }

    boolean mayBegin(long nowNs) {
        return nowNs - pacedNs >= intervalNs && (!isWaiting || nowNs - coveredNs >= intervalNs);
    }

    /** A round that has given up waiting for a commit leaves the next commit free, or all rounds would miss theirs. */
    void onBegun(long nowNs) {
        pacedNs = isWaiting ? pacedNs : nowNs;
    }
}
