package io.stele.node.recovery.rules;

import io.stele.consensus.Message;
import io.stele.storage.wal.Superblock;

/**
 * A process's incarnation number, by which peers recognize an old or emptied disk. The number rises only after peers
 * have said which one they remember, so neither starts nor time alone let an old disk catch up.
 *
 * @param stored the number in the superblock
 * @param used the highest number known to belong to an earlier process. At a start, that is the stored one.
 */
public record Incarnation(long stored, long used) {
    /** Far more terms than can have passed unnoticed: with pre-vote, each one takes a real election. */
    private static final long ABSTENTION_TERMS = 1 << 16;

    /** What follows from the number that a peer remembers. */
    public enum Finding {
        /** The peer has saved this process's number. */
        ACKNOWLEDGED,
        /** The peer remembers nothing that this member has forgotten. */
        EARLIER,
        /** Another disk has served as this member. */
        DISK_ROLLED_BACK,
        /** This process has returned to an earlier state, as a restored VM does. */
        PROCESS_ROLLED_BACK
    }

    /** The number that the process tells its peers; 0 until it has one of its own. */
    public long own() {
        return stored > used ? stored : 0;
    }

    /** {@code isOfThisProcess}: whether the peer remembers the number under this process's boot ID. */
    public Finding compare(long remembered, boolean isOfThisProcess) {
        if (remembered <= used || remembered < stored) {
            return Finding.EARLIER;
        }
        if (!isOfThisProcess) {
            return Finding.DISK_ROLLED_BACK;
        }
        return remembered == stored ? Finding.ACKNOWLEDGED : Finding.PROCESS_ROLLED_BACK;
    }

    /**
     * Whether the number may rise. A rolled-back member waits until a leader was elected without it. Until then it has
     * promised nothing, so its real disk, if that was only not mounted, may return as if nothing had happened.
     *
     * @param knowsLeader see {@link #showsLeader}
     */
    public static boolean mayRise(boolean hasQuorumAnswered, boolean knowsLeader, boolean hasUnboundedVoteFloor) {
        return knowsLeader || (hasQuorumAnswered && !hasUnboundedVoteFloor);
    }

    /**
     * Whether a peer's answer counts. One that was rolled back itself has forgotten what it knew, so it counts only for
     * a member that needs its vote and can get it.
     *
     * @param peerLostTerm the term of the peer's unbounded vote floor while it waits for a leader; else 0
     */
    public static boolean countsAnswer(long lastTerm, long peerLostTerm) {
        return peerLostTerm == 0 || lastTerm > peerLostTerm;
    }

    /** Whether a message is from the member's leader, or shows that one was elected above the member's vote floor. */
    public static boolean showsLeader(Message message, long term, long voteFloorTerm) {
        return PeerAdmission.isFromLeader(message.type())
                ? message.term() >= term
                : PeerAdmission.asksForVote(message.type()) && voteFloorTerm != 0 && message.logTerm() > voteFloorTerm;
    }

    /** The number to rise to. One below the voting range stands for a new or rolled-back directory. */
    public long next() {
        return Math.max(Math.max(stored, used), Superblock.FIRST_VOTING_INCARNATION) + 1;
    }

    /**
     * Whether a number that a peer told while it was provisional can show that its new process runs on an old disk. A
     * disk that has joined a timeline since is no older. Its number is lower only if it is from another bootstrap.
     * A peer that knows of its rollback has reset its number, and needs the old one at each start to rise above it.
     *
     * @param peerLostTerm see {@link #countsAnswer}
     */
    public static boolean isComparableWithProvisional(PeerTimeline peer, long peerLostTerm) {
        return peer.timelineId().isProvisional() || peer.isBlank() || peerLostTerm != 0;
    }

    /**
     * The last term in which a rolled-back member may have voted, or acknowledged an entry. No quorum has counted on a
     * read replica, so it forces no election.
     *
     * @param isReplica if so, the member must prove that before it takes part again
     */
    public static long abstentionTerm(long term, long peerTerm, boolean isReplica) {
        return Math.max(term, peerTerm) + (isReplica ? 0 : ABSTENTION_TERMS);
    }

    /** Whether a voter can tell that its log has no promotion of a member that it lists as a read replica. */
    public static boolean mayVouch(LocalMember voter, boolean isChangePending) {
        return voter.isAcknowledged() && !voter.hasLostEntries() && !isChangePending;
    }
}
