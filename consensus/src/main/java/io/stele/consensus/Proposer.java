package io.stele.consensus;

import io.stele.consensus.membership.MembershipChange;
import org.agrona.DirectBuffer;

/** The Raft operations that carry out client requests. */
public interface Proposer extends RaftStatus {
    /** Appends an entry on the leader; the payload is copied. Returns its index, or one of {@link ProposeResult}. */
    long propose(byte type, DirectBuffer payload, int offset, int length);

    /** Proposes a membership change; it becomes active when its entry is committed. Returns like {@link #propose}. */
    long proposeMembership(MembershipChange change);

    /** Asks for a linearizable read; the answer comes with a later batch, as a read index or as a dropped read. */
    void requestRead(long requestId);
}
