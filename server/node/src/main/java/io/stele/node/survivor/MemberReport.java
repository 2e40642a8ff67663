package io.stele.node.survivor;

import io.stele.membership.Membership;
import java.util.Arrays;
import org.agrona.collections.Hashing;

/**
 * What a member tells a peer that has no leader.
 *
 * @param term its current term
 * @param floor its vote floor; {@link LogEnd#EMPTY} if it has lost nothing
 * @param mayLead whether it is a voter with an intact state
 * @param mayRecover whether it has intact data, from which {@code stele recover} can begin a cluster
 * @param hasLeader whether it leads, or has recently heard a leader
 * @param membersHash of its membership; 0 if it has none
 */
public record MemberReport(
        long memberId,
        long term,
        LogEnd log,
        LogEnd floor,
        boolean mayLead,
        boolean mayRecover,
        boolean hasLeader,
        long membersHash) {
    /** The {@code membersHash} of a member that has this membership. */
    public static long hashOf(Membership membership) {
        return hashOf(membership.voters()) + hashOf(membership.memberIds());
    }

    private static long hashOf(long[] memberIds) {
        return Arrays.stream(memberIds)
                .map(id -> Hashing.hash(id) * (2 * id + 1))
                .sum();
    }

    public boolean hasLostEntries() {
        return !floor.equals(LogEnd.EMPTY);
    }

    /** Whether it is a sole voter that counts as rolled back: it has data, but its log counts as empty. */
    boolean isForked() {
        return mayRecover && log.equals(LogEnd.EMPTY);
    }

    /** Whether both memberships are known, and differ. */
    boolean listsOtherMembers(long otherHash) {
        return membersHash != 0 && otherHash != 0 && membersHash != otherHash;
    }

    boolean wouldVoteFor(MemberReport candidate) {
        return !isForked() && !log.isNewerThan(candidate.log) && !floor.isNewerThan(candidate.log);
    }
}
