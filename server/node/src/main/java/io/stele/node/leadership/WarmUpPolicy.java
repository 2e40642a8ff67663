package io.stele.node.leadership;

import io.stele.consensus.RaftStatus;
import io.stele.node.diagnostics.SnapshotTransfers;
import io.stele.node.peer.Peers;
import java.util.concurrent.TimeUnit;

/**
 * The node's side of the warm-up: a member that is warming up has low election priority, and ends the warm-up when
 * its cluster needs it.
 */
public final class WarmUpPolicy {
    /** A snapshot of this size needs the CPU, and the cluster is a member short until it is installed. */
    static final long SNAPSHOT_BYTES_MAX = 16L * 1024 * 1024;

    /** Running peers have connected within this time. */
    static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(1);

    /** The revision of a cluster that has never had a write. */
    private static final long FIRST_REVISION = 1;

    /** Whether the cluster has ever had a write. */
    public enum ClusterUse {
        /** This member has seen none, but has not caught up with the leader. */
        UNKNOWN,
        UNUSED,
        IN_USE
    }

    private final RaftStatus raft;
    private final Peers peers;
    private final LeaderHealth health;
    private final SnapshotTransfers snapshots;

    private volatile boolean isWarmingUp;
    private volatile String need;
    private volatile ClusterUse clusterUse = ClusterUse.UNKNOWN;
    private long dispensableNs;

    public WarmUpPolicy(RaftStatus raft, Peers peers, LeaderHealth health, SnapshotTransfers snapshots, long nowNs) {
        this.raft = raft;
        this.peers = peers;
        this.health = health;
        this.snapshots = snapshots;

        dispensableNs = nowNs;
    }

    /** Any thread. */
    public void warmingUp(boolean value) {
        isWarmingUp = value;
    }

    /** Why the warm-up should end now, or null; any thread. */
    public String need() {
        return need;
    }

    /** Any thread. */
    public ClusterUse clusterUse() {
        return clusterUse;
    }

    public void onApplied(long revision, boolean hasCaughtUp) {
        if (revision > FIRST_REVISION) {
            clusterUse = ClusterUse.IN_USE;
        } else if (hasCaughtUp) {
            clusterUse = ClusterUse.UNUSED;
        }
    }

    public void onTick(long nowNs) {
        health.warmingUp(isWarmingUp);
        if (isWarmingUp && need == null) {
            need = findNeed(nowNs);
        }
    }

    private String findNeed(long nowNs) {
        if (snapshots.receivedBytes() >= SNAPSHOT_BYTES_MAX) {
            return "this member is receiving a large snapshot";
        }
        if (raft.isLeader()) {
            return "this member is the leader";
        }
        if (raft.leaderId() == 0 || haveOthersQuorum()) {
            dispensableNs = nowNs;
        }
        if (nowNs - dispensableNs < CONNECT_NS) {
            return null;
        }
        return raft.membership().isEmpty()
                ? "this member is still waiting for the leader's state"
                : "the other members have no quorum without this one";
    }

    private boolean haveOthersQuorum() {
        int connected = 0;
        for (long voter : raft.membership().voters()) {
            connected += voter != raft.memberId() && peers.isConnected(voter) ? 1 : 0;
        }
        return connected > raft.membership().voterCount() / 2;
    }
}
