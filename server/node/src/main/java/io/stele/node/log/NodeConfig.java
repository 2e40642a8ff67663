package io.stele.node.log;

import io.stele.machine.FeatureLevel;
import io.stele.machine.MachineView;
import io.stele.machine.RequestLevel;
import io.stele.machine.record.MemberRecord;
import io.stele.node.watch.WatchLimits;
import io.stele.settings.ListenUrl;
import io.stele.settings.MemberRules;
import io.stele.settings.ServerConfig;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The settings of a running node.
 *
 * @param bootId identifies this run of the process
 * @param checkpointBytes WAL bytes between two checkpoints
 * @param walRetainedBytes checkpointed WAL bytes kept for lagging followers
 * @param leaseCheckpointMs interval at which the remaining TTL of long leases is replicated
 * @param leaderPriority {@code --leader-priority}
 * @param hasClusterKeys false on the host of a plain replica, which must not become a voter
 * @param inviting whether this member may still add pods to the cluster that it began
 */
public record NodeConfig(
        ServerConfig server,
        NodeIdentity identity,
        long bootId,
        long checkpointBytes,
        long walRetainedBytes,
        long leaseCheckpointMs,
        int leaderPriority,
        boolean hasClusterKeys,
        BooleanSupplier inviting,
        WatchLimits watchLimits) {
    /** More than one, so that the members' election timeouts can differ by less than a heartbeat. */
    public static final int TICKS_PER_HEARTBEAT = 2;

    /** Election timeouts without a leader after which watches that require one are cancelled, as in etcd. */
    private static final int LEADERLESS_ELECTIONS = 3;

    /** What etcd waits with its default election timeout. Kubernetes lists everything again when its watches end. */
    private static final long LEADERLESS_NS_MIN = TimeUnit.SECONDS.toNanos(3);

    /** How much longer than the longest request a frame may be. */
    private static final int FRAME_SLACK_BYTES = 512 * 1024;

    public long memberId() {
        return identity.memberId();
    }

    /** Whether this member should lead only until another can. */
    public boolean isTieBreaker() {
        return leaderPriority == 0;
    }

    public String name() {
        return server.name();
    }

    public List<String> clientUrls() {
        return server.advertiseClientUrls().stream().map(ListenUrl::toString).toList();
    }

    /** Whether the member list has this member with its name and client URLs, and as a standby if it is one. */
    public boolean isListedIn(MachineView machine) {
        MemberRecord known = machine.members().member(memberId());
        return known != null
                && known.name().equals(name())
                && known.clientUrls().equals(clientUrls())
                && known.isStandby() == isStandbyIn(machine);
    }

    /** Whether the member list should have this member as a standby. */
    public boolean isStandbyIn(MachineView machine) {
        return hasClusterKeys
                && machine.featureLevel() >= FeatureLevel.STANDBYS
                && machine.members().isReplica(memberId());
    }

    public MemberRules memberRules() {
        return server.cluster().rules();
    }

    public boolean listensForPeers() {
        return server.cluster().isListening();
    }

    /** Longer replies are split, and a longer request is proposed alone. */
    public int frameLengthMax() {
        return Math.min(server.maxRequestBytes(), RequestLevel.BASE_LENGTH_MAX) + FRAME_SLACK_BYTES;
    }

    public long heartbeatNs() {
        return TimeUnit.MILLISECONDS.toNanos(server.heartbeatIntervalMs());
    }

    public long tickNs() {
        return heartbeatNs() / TICKS_PER_HEARTBEAT;
    }

    public long electionTimeoutNs() {
        return TimeUnit.MILLISECONDS.toNanos(server.electionTimeoutMs());
    }

    public long leaderlessNs() {
        return Math.max(LEADERLESS_NS_MIN, LEADERLESS_ELECTIONS * electionTimeoutNs());
    }
}
