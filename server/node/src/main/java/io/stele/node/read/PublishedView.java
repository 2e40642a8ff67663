package io.stele.node.read;

import io.stele.membership.Membership;
import io.stele.transport.server.port.Caller;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the I/O threads know of the node. Only the node thread writes it.
 *
 * <p>Three numbers rise within a view. Any other change replaces the view, and the old one then stands still. So what a
 * reader loads from one view belongs together, and no permit outlives a change of permissions.
 */
final class PublishedView {
    /**
     * The member's place in the cluster.
     *
     * @param timelineId the ID of its timeline; 0 for the legacy timeline ID
     * @param confirms whether its term counts for a client's quorum
     * @param voters null unless it is a leader on whose commit index a client may rely
     * @param refusesReadIndex whether it is an ordinary learner, or a read replica that is behind
     */
    record Standing(long term, long timelineId, boolean confirms, Membership voters, boolean refusesReadIndex) {
        /** Whether this member's answer to a probe would alone confirm a read. */
        boolean isOwnQuorum(long memberId) {
            return confirms && voters != null && voters.isSoleVoter(memberId);
        }
    }

    final Standing standing;
    final byte[] encodedVoters;
    final StateReaders index;
    final Map<Caller, ReadPermit> permits = new ConcurrentHashMap<>();

    private final AtomicLong commitIndex = new AtomicLong();
    private final AtomicLong appliedIndex = new AtomicLong();
    private final AtomicLong revision = new AtomicLong();

    PublishedView(Standing standing, StateReaders index) {
        this.standing = standing;
        this.index = index;
        long[] ids = standing.voters == null ? new long[0] : standing.voters.voters();
        encodedVoters = new byte[ids.length * Long.BYTES];
        ByteBuffer.wrap(encodedVoters)
                .order(ByteOrder.LITTLE_ENDIAN)
                .asLongBuffer()
                .put(ids);
    }

    long commitIndex() {
        return commitIndex.get();
    }

    /** A {@link #revision} that is loaded afterwards includes this entry. */
    long appliedIndex() {
        return appliedIndex.get();
    }

    /** The newest revision whose entry is wholly applied. */
    long revision() {
        return revision.get();
    }

    void onCommitted(long logIndex) {
        if (commitIndex.getPlain() != logIndex) {
            commitIndex.set(logIndex);
        }
    }

    void onApplied(long logIndex, long newRevision) {
        if (appliedIndex.getPlain() != logIndex || revision.getPlain() != newRevision) {
            revision.setRelease(newRevision);
            appliedIndex.set(logIndex);
        }
    }
}
