package io.stele.node.log;

import io.stele.machine.record.MemberRecord;
import io.stele.settings.ClusterConfig;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A node's cluster ID and member ID, created with its data directory and kept in the superblock.
 *
 * @param clusterId the same for all members of a cluster
 * @param memberId unique within it
 */
public record NodeIdentity(long clusterId, long memberId) {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /**
     * A member's identity in a new cluster. Members that bootstrap together derive the same IDs from the same flags. A
     * single member draws random IDs: if others join it and it later restarts with an empty disk and its old flags, it
     * must not claim to be their cluster and report them as removed.
     *
     * @param random must differ for each new data directory
     */
    public static NodeIdentity of(ClusterConfig cluster, String memberName, long random) {
        if (!cluster.hasPeers()) {
            String text = cluster.token() + "/alone/" + random;
            return new NodeIdentity(nonZero(hash(text + "/cluster")), nonZero(hash(text + "/member")));
        }
        return new NodeIdentity(clusterId(cluster), memberId(cluster.token(), cluster.member(memberName)));
    }

    /**
     * The identity in a cluster restored from a snapshot. The cluster ID differs from that of the same flags, so that a
     * returning member of the old cluster is not accepted.
     *
     * @param fingerprint that of the snapshot, from which all members are restored
     */
    public NodeIdentity restoredFrom(String fingerprint) {
        return new NodeIdentity(nonZero(hash(clusterId + "/restored/" + fingerprint)), memberId);
    }

    /** The initial members of a new cluster, as the flags name them. */
    public List<MemberRecord> initialMembers(ClusterConfig cluster) {
        List<MemberRecord> initialMembers = new ArrayList<>();
        for (InitialMember member : cluster.members()) {
            long id = cluster.hasPeers() ? memberId(cluster.token(), member) : memberId;
            List<String> urls =
                    member.peerUrls().stream().map(ListenUrl::toString).toList();
            initialMembers.add(new MemberRecord(id, member.name(), urls, List.of()));
        }
        return initialMembers;
    }

    /** The ID of an initial member, derived from its peer URLs so that two members never share one. */
    public static long memberId(String clusterToken, InitialMember member) {
        StringBuilder text = new StringBuilder(clusterToken).append("/member");
        member.peerUrls().stream()
                .map(ListenUrl::toString)
                .sorted()
                .forEach(url -> text.append('/').append(url));
        return nonZero(hash(text.toString()));
    }

    private static long clusterId(ClusterConfig cluster) {
        StringBuilder text = new StringBuilder(cluster.token()).append("/cluster");
        cluster.members().stream()
                .mapToLong(member -> memberId(cluster.token(), member))
                .sorted()
                .forEach(id -> text.append('/').append(id));
        return nonZero(hash(text.toString()));
    }

    private static long nonZero(long value) {
        return value == 0 ? 1 : value;
    }

    /** FNV-1a with a final mix. It must never change, because IDs derive from it. */
    private static long hash(String text) {
        DirectBuffer bytes = new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
        long hash = FNV_OFFSET;
        for (int i = 0; i < bytes.capacity(); i++) {
            hash = (hash ^ (bytes.getByte(i) & 0xFF)) * FNV_PRIME;
        }
        hash ^= hash >>> 32;
        hash *= 0x9E3779B97F4A7C15L;
        return hash ^ hash >>> 29;
    }
}
