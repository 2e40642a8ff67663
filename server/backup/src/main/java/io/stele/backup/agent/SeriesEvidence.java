package io.stele.backup.agent;

import io.stele.backup.OwnerMark;
import java.util.Objects;

/**
 * What a quorum has proven about one series. A deposed leader, or a follower that is cut off, finds its own cluster's
 * series ahead of its log, and taken by a process that it has never met. So neither sight counts until a {@link
 * Confirmation} has followed it.
 */
final class SeriesEvidence {
    private static final long NONE = -1;

    private final QuorumWait sinceAhead = new QuorumWait();
    private final QuorumWait sinceOwnerMark = new QuorumWait();
    private final QuorumWait sinceRenewed = new QuorumWait();
    private long aheadIndex = NONE;
    private boolean isDiverged;
    private OwnerMark ownerMark;
    private boolean isOwnerMarkConfirmed;
    private long term = NONE;
    private long earlierRenewals = NONE;
    private boolean isHolderForeign;

    /** Call it with each view that follows a refresh of the series. */
    void update(SeriesTail tail, Relation relation, NodeView view) {
        updateLog(tail.tip().index(), relation, view);
        updateHolder(tail.ownerWatch, view);
        if (!Objects.equals(ownerMark, tail.ownerWatch.ownerMark())) {
            ownerMark = tail.ownerWatch.ownerMark();
            sinceOwnerMark.reset();
        }
        isOwnerMarkConfirmed = sinceOwnerMark.isConfirmed(view);
    }

    /** Whether the series is ahead with entries that this cluster has not committed. */
    boolean isDiverged() {
        return isDiverged;
    }

    /** Whether a quorum has confirmed the leader since this member first read the present owner mark, or found none. */
    boolean isOwnerMarkConfirmed() {
        return isOwnerMarkConfirmed;
    }

    /** Whether the holder of the owner mark, if this process has not met it, is proven to run in another cluster. */
    boolean isHolderForeign() {
        return isHolderForeign;
    }

    /** A series has only committed entries, so a later read index of its own cluster is at or after its end. */
    private void updateLog(long tipIndex, Relation relation, NodeView view) {
        if (relation != Relation.AHEAD) {
            isDiverged = false;
            aheadIndex = NONE;
            sinceAhead.reset();
            return;
        }
        if (aheadIndex != NONE && sinceAhead.isConfirmed(view)) {
            isDiverged |= view.confirmation().readIndex() < aheadIndex;
            aheadIndex = NONE;
            sinceAhead.reset();
        }
        if (aheadIndex == NONE) {
            aheadIndex = tipIndex;
            isDiverged |= sinceAhead.isConfirmed(view) && view.confirmation().readIndex() < aheadIndex;
        }
    }

    /**
     * A holder needs a confirmation between two renewals. If they fall within one term of this cluster, a holder in
     * this cluster has got it from that term's leader. The leader has then met the holder. A follower has met only the
     * leader for certain, so it cannot judge the owner mark of a third member.
     */
    private void updateHolder(OwnerWatch watch, NodeView view) {
        OwnerMark found = watch.ownerMark();
        boolean isSameHolder =
                found != null && ownerMark != null && found.bootId() == ownerMark.bootId() && found.leaseMs() > 0;
        isHolderForeign &= isSameHolder;
        if (!isSameHolder || !view.isCurrent() || view.term() != term) {
            term = view.isCurrent() ? view.term() : NONE;
            earlierRenewals = NONE;
            sinceRenewed.reset();
        } else if (earlierRenewals == NONE) {
            earlierRenewals = watch.renewalCount(); // the first reading that is certain to be from this term
        } else if (watch.renewalCount() - earlierRenewals >= OwnerWatch.RENEWALS_AS_PROOF
                && (view.isLeader() || found.memberId() == view.leaderId())) {
            isHolderForeign |= sinceRenewed.isConfirmed(view);
        }
    }
}
