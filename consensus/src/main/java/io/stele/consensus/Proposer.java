package io.stele.consensus;

import io.stele.membership.MembershipChange;
import org.agrona.DirectBuffer;

/** The Raft operations that carry out client requests. */
public interface Proposer extends RaftStatus {
    /** Appends an entry on the leader; the payload is copied. Returns its index, or one of {@link ProposeResult}. */
    long propose(byte type, DirectBuffer payload, int offset, int length);

    /** Like {@link #propose}, but also during a transfer. A target that campaigns without the entry may lose. */
    long proposeDespiteTransfer(byte type, DirectBuffer payload, int offset, int length);

    /** Proposes a membership change; it becomes active when its entry is committed. Returns like {@link #propose}. */
    long proposeMembership(MembershipChange change);

    /** Requests a linearizable read. A later batch reports its read index, or that it was dropped. */
    void requestRead(long requestId);
}
