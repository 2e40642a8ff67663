package io.stele.admin.lifecycle.rules;

import io.stele.node.recovery.rules.Survivor;
import java.util.List;

/**
 * What one pod's peer port showed.
 *
 * @param clusterId 0 unless a member answered or its disk was read
 * @param memberId likewise
 * @param survivor null unless the member reported its log, or its disk was read
 * @param members the member's list; empty if it has no state yet
 * @param failure why the pod is {@link State#SILENT}, for messages
 * @param volume what the pod reports while it waits; null if it did not answer, or was not asked
 * @param isInviting whether the member began its cluster, and may still add pods to it
 * @param lostWrites {@link LostWrites#NONE} under a leader
 * @param linkedIds the members with which it exchanges frames; empty if it has no list
 */
public record PodStatus(
        String name,
        State state,
        long clusterId,
        long memberId,
        Survivor survivor,
        List<ListedMember> members,
        String failure,
        VolumeReport volume,
        boolean isInviting,
        LostWrites lostWrites,
        List<Long> linkedIds) {
    /** The outcomes of a request for the member list. */
    public enum State {
        /** The name does not resolve: the pod does not exist, or DNS fails. */
        NO_ADDRESS,
        /** Nothing answered, or something other than this pod's member. A quorum may be behind it. */
        SILENT,
        /** The host refused the connection, so no member runs there. Its volume may still hold data. */
        NO_MEMBER,
        /** A member answered, but no quorum confirmed its list. */
        NO_QUORUM,
        /** A member answered with a list that a quorum confirmed. */
        QUORUM
    }

    public PodStatus {
        members = List.copyOf(members);
    }

    /** A pod that refused the connection, with its report if it gave one. */
    public static PodStatus waiting(String name, VolumeReport volume) {
        return new PodStatus(
                name, State.NO_MEMBER, 0, 0, null, List.of(), "", volume, false, LostWrites.NONE, List.of());
    }

    /** A pod in which no member answered. */
    public static PodStatus without(String name, State state, String failure) {
        return new PodStatus(name, state, 0, 0, null, List.of(), failure, null, false, LostWrites.NONE, List.of());
    }

    /** This pod, whose member is stopped, with what its own disk shows. */
    public PodStatus withStored(
            long storedClusterId, long storedId, Survivor stored, boolean hasVoteFloor, List<ListedMember> list) {
        LostWrites lost = new LostWrites(hasVoteFloor, List.of());
        return new PodStatus(
                name, state, storedClusterId, storedId, stored, list, failure, volume, false, lost, List.of());
    }

    /** Such a member reports its log, but no member list. */
    public boolean isDeclaredLost() {
        return survivor != null && survivor.isDeclaredLost();
    }

    public boolean hasMember() {
        return state == State.NO_QUORUM || state == State.QUORUM;
    }

    boolean isEmpty() {
        return VolumeReport.EMPTY.equals(volume);
    }

    /** Null unless the pod waits because its volume's member has another address. */
    VolumeReport misplaced() {
        return isEmpty() ? null : volume;
    }

    /** The member that this list has for a pod, or null. */
    public ListedMember listedAt(int pod) {
        for (ListedMember member : members) {
            if (member.pod() == pod) {
                return member;
            }
        }
        return null;
    }

    public boolean listsReplicaAt(int pod) {
        return listedAt(pod) != null && listedAt(pod).isReplica();
    }

    /** Whether this list has the member. */
    public boolean lists(long otherClusterId, long otherMemberId) {
        for (ListedMember member : members) {
            if (member.id() == otherMemberId) {
                return clusterId == otherClusterId;
            }
        }
        return false;
    }

    boolean isLinkedTo(PodStatus other) {
        return linkedIds.contains(other.memberId);
    }

    public int voterCount() {
        int voterCount = 0;
        for (ListedMember member : members) {
            voterCount += member.isVoter() ? 1 : 0;
        }
        return voterCount;
    }

    /** How many voters of this list form a quorum. */
    int majority() {
        return voterCount() / 2 + 1;
    }
}
