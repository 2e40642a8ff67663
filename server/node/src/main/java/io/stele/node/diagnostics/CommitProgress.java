package io.stele.node.diagnostics;

import io.stele.consensus.RaftStatus;
import io.stele.node.log.NodeConfig;
import io.stele.node.queue.Envelope;
import java.util.concurrent.TimeUnit;

/** Collects the signs of whether writes are being committed, for {@link QuorumMonitor}. */
final class CommitProgress {
    private static final long TIMEOUT_NS_MIN = TimeUnit.SECONDS.toNanos(3);

    /** Members of a cluster do not start at the same moment. */
    private static final long START_UP_NS = TimeUnit.SECONDS.toNanos(10);

    private final RaftStatus raft;
    private final long timeoutNs;
    private long commitIndex;
    private long committedNs;
    private long healthyNs;

    /** How long recent commits took. One that is no slower than twice that is not a problem, unless it times out. */
    private long commitTookNs;

    private long timedOutNs;
    private long succeededNs;
    private boolean hasTimedOut;
    private boolean isForwardingLost;
    private boolean isLeaderStuck;

    CommitProgress(RaftStatus raft, NodeConfig config, long nowNs) {
        this.raft = raft;
        timeoutNs = Math.max(TIMEOUT_NS_MIN, config.leaderlessNs());
        commitIndex = raft.commitIndex();
        committedNs = nowNs;
        succeededNs = nowNs;
        healthyNs = nowNs + START_UP_NS;
    }

    /**
     * A follower that receives no entries cannot see that its leader commits nothing, so the heartbeats carry that
     * fact.
     */
    void onHeartbeat(boolean cannotCommit) {
        isLeaderStuck = cannotCommit;
    }

    /** The only sign of forwarded writes that are lost on the way. */
    void onWriteTimedOut(long nowNs) {
        if (nowNs - committedNs >= timeoutNs) {
            hasTimedOut = true;
        } else if (nowNs - succeededNs >= Envelope.TIMEOUT_NS) {
            isForwardingLost = true;
        }
        timedOutNs = nowNs;
    }

    void onWriteSucceeded(long nowNs) {
        succeededNs = nowNs;
        isForwardingLost = false;
    }

    /** A pause of this process does not count as time without commits. */
    void onPause(long pauseNs) {
        healthyNs += pauseNs;
    }

    void onHealthy(long nowNs) {
        healthyNs = nowNs;
    }

    /** Returns whether the cluster has committed since the last tick, or has nothing to commit. */
    boolean onTick(long nowNs) {
        boolean hasCommitted = raft.commitIndex() != commitIndex;
        if (hasCommitted) {
            commitIndex = raft.commitIndex();
            commitTookNs = Math.max(Math.min(nowNs - healthyNs, nowNs - committedNs), commitTookNs / 2);
            committedNs = nowNs;
        }
        hasTimedOut &= !hasCommitted && nowNs - timedOutNs < Envelope.TIMEOUT_NS;
        isLeaderStuck &= !raft.isLeader();
        isForwardingLost &= isFollowing() && nowNs - timedOutNs < Envelope.TIMEOUT_NS;
        return hasCommitted || (raft.isLed() && commitIndex >= raft.lastIndex() && !hasTimedOut && !isLeaderStuck);
    }

    boolean isOverdue(long nowNs) {
        return hasTimedOut || nowNs - healthyNs >= Math.max(timeoutNs, Math.min(2 * commitTookNs, Envelope.TIMEOUT_NS));
    }

    boolean isForwardingLost() {
        return isForwardingLost;
    }

    boolean isFollowing() {
        return raft.isLed() && !raft.isLeader();
    }
}
