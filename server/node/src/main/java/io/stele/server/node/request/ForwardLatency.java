package io.stele.server.node.request;

import io.stele.consensus.RaftStatus;

/**
 * Tells how long a follower's forwarded write takes at least. The replies alone do not show that in an overload,
 * because every write then waits in the leader's backlog.
 */
final class ForwardLatency {
    private final RaftStatus raft;
    private long leaderId;

    /** The quickest reply of this leader, which shows the distance to it. */
    private long roundTripNs = Long.MAX_VALUE;

    /** The entry whose commit is being timed; 0 if there is none. */
    private long timedIndex;

    private long timedSinceNs;
    private long commitLatencyNs;

    ForwardLatency(RaftStatus raft) {
        this.raft = raft;
    }

    void onCycle(long nowNs) {
        if (raft.leaderId() != leaderId) {
            leaderId = raft.leaderId();
            roundTripNs = Long.MAX_VALUE;
            timedIndex = 0;
            commitLatencyNs = 0;
        }
        if (timedIndex != 0 && raft.commitIndex() >= timedIndex) {
            commitLatencyNs = nowNs - timedSinceNs;
            timedIndex = 0;
        }
        if (timedIndex == 0 && raft.lastIndex() > raft.commitIndex()) {
            timedIndex = raft.lastIndex();
            timedSinceNs = nowNs;
        }
    }

    /** Returns how much of this write's wait no refusal of others would have saved. */
    long onAnswered(long waitedNs) {
        roundTripNs = Math.min(roundTripNs, waitedNs);
        return Math.min(waitedNs, Math.max(roundTripNs, commitLatencyNs));
    }
}
