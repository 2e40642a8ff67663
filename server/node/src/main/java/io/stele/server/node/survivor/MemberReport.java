package io.stele.server.node.survivor;

/**
 * What a member tells a peer that has no leader.
 *
 * @param term its current term
 * @param floor its vote floor; {@link LogEnd#EMPTY} if it has lost nothing
 * @param mayLead whether it is a voter with an intact state
 * @param mayRecover whether it has intact data, from which {@code stele recover} can begin a cluster
 * @param hasLeader whether it leads, or has recently heard a leader
 */
public record MemberReport(
        long memberId, long term, LogEnd log, LogEnd floor, boolean mayLead, boolean mayRecover, boolean hasLeader) {
    public boolean hasLostEntries() {
        return !floor.equals(LogEnd.EMPTY);
    }

    /** Whether it is a sole voter on an old disk: it has data, but its log counts as empty. */
    boolean isForked() {
        return mayRecover && log.equals(LogEnd.EMPTY);
    }

    boolean wouldVoteFor(MemberReport candidate) {
        return !log.isNewerThan(candidate.log) && !floor.isNewerThan(candidate.log);
    }
}
