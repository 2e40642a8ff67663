package io.stele.consensus;

import java.util.function.LongSupplier;

/** The Raft operations that influence which member leads. */
public interface Leadership extends RaftStatus {
    /** Transfers leadership to a voter, or asks the leader to. May fail silently: check the leader afterwards. */
    void transferLeadership(long target);

    /**
     * Sets what a leader calls when it learns of its own removal. That returns the voter to transfer leadership to, or
     * 0 to step down, and may only read this member's state.
     */
    void successorOnRemoval(LongSupplier choice);

    /**
     * On the leader: the {@link WriteDelay} if this voter led, which is at least an fsync of the fastest quorum that
     * answers. Unbounded for a peer that would not campaign, or {@linkplain #isSilent is silent}.
     */
    long writeTicksUnder(long memberId);

    /** Sets what an fsync takes here, and this member's {@link WriteDelay}. Followers tell their leader. */
    void writeDelay(long syncTicks, long delayTicks);

    /** The leader priority of a peer that could be the successor now; otherwise negative. */
    long leaderPriority(long peerId);

    /** Becomes a follower without a leadership transfer. */
    void stepDown();

    /** Sets whether it is safe for this member to campaign. No election priority or transfer overrides that. */
    void mayCampaign(boolean value);

    /** Sets the election priority. It does not end a current leadership. */
    void electionPriority(ElectionPriority value);
}
