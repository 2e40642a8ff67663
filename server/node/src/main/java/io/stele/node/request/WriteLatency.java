package io.stele.node.request;

import io.stele.consensus.RaftStatus;
import io.stele.node.settings.NodeConfig;

/**
 * Tells how much of a write's wait comes from the distance between the members and from their disks. Refusing other
 * writes does not save that part. The wait alone does not show it in an overload, because every write then queues: in
 * the leader's backlog, or on a narrow peer link.
 */
final class WriteLatency {
    private final RaftStatus raft;
    private final long tickNs;
    private final long electionTimeoutNs;
    private long leaderId;

    /** The entry whose commit a follower is timing; 0 if there is none. */
    private long timedIndex;

    private long timedSinceNs;
    private long followerCommitNs;

    WriteLatency(RaftStatus raft, NodeConfig config) {
        this.raft = raft;
        tickNs = config.tickNs();
        electionTimeoutNs = config.electionTimeoutNs();
    }

    void onFollowerCycle(long nowNs) {
        if (raft.leaderId() != leaderId) {
            leaderId = raft.leaderId();
            timedIndex = 0;
            followerCommitNs = 0;
        }
        if (timedIndex != 0 && raft.commitIndex() >= timedIndex) {
            followerCommitNs = nowNs - timedSinceNs;
            timedIndex = 0;
        }
        if (timedIndex == 0 && raft.lastIndex() > raft.commitIndex()) {
            timedIndex = raft.lastIndex();
            timedSinceNs = nowNs;
        }
    }

    /** That part of the time that a follower has waited for the reply to a forwarded write. */
    long ofForwardedNs(long waitedNs) {
        return Math.min(waitedNs, measuredByRaftNs() + followerCommitNs);
    }

    /** That part of the time that the leader has waited for a commit. */
    long ofCommitNs(long waitedNs) {
        return Math.min(waitedNs, measuredByRaftNs());
    }

    /** A round trip of the heartbeats, which overtake the entries. On the leader, also two fsyncs of a quorum. */
    private long measuredByRaftNs() {
        return Math.max(0, raft.replyTimeoutTicks(raft.memberId()) * tickNs - electionTimeoutNs) / 2;
    }
}
