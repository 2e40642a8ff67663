package io.stele.transport.peer;

/**
 * The sender's identity, which every frame carries.
 *
 * @param clusterId the same for all members of a cluster; frames of other clusters are refused
 * @param memberId unique within the cluster
 * @param bootId random for each run of a member, so that a clone or an old image running beside it is detected
 */
public record PeerIdentity(long clusterId, long memberId, long bootId) {
    public PeerIdentity {
        if (memberId == 0 || bootId == 0) {
            throw new IllegalArgumentException("member ID and boot ID must not be 0");
        }
    }
}
