package io.stele.node.recovery;

import io.stele.consensus.Message;
import io.stele.consensus.RaftStatus;
import io.stele.membership.Membership;
import io.stele.node.log.MemberMetadata;
import io.stele.node.recovery.rules.Incarnation;
import io.stele.node.recovery.rules.LocalMember;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.LongHashSet;

/**
 * Owns this member's incarnation number. The number is due to rise after a start, after a change of membership, and
 * once a minute under a leader. It rises when enough peers have answered which number they remember.
 */
final class OwnIncarnation {
    /** An image that is older than this is detected, even if the member has not restarted since. */
    private static final long RISE_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final MemberMetadata metadata;
    private final RaftStatus raft;
    private final LocalMember self;
    private final AcknowledgingPeers acknowledgers;

    /** The peers that have answered since the number became due to rise. */
    private final LongHashSet answeredBy = new LongHashSet();

    /** The membership at the last rise. */
    private Membership membership;

    private long used;
    private long staged;
    private long nextRiseNs;
    private boolean isRiseDue = true;
    private boolean knowsLeader;

    OwnIncarnation(
            MemberMetadata metadata, RaftStatus raft, LocalMember self, AcknowledgingPeers acknowledgers, long nowNs) {
        this.metadata = metadata;
        this.raft = raft;
        this.self = self;
        this.acknowledgers = acknowledgers;
        used = metadata.incarnation();
        nextRiseNs = nowNs + RISE_INTERVAL_NS;
    }

    Incarnation current() {
        return new Incarnation(metadata.incarnation(), used);
    }

    /** The term of this member's unbounded vote floor, while it waits for a leader; else 0. */
    long lostTerm() {
        return isRiseDue && metadata.hasUnboundedVoteFloor() ? metadata.voteFloorTerm() : 0;
    }

    boolean awaitsAnswerFrom(long memberId) {
        return isRiseDue && !answeredBy.contains(memberId);
    }

    void onAnswer(long memberId, long peerLostTerm) {
        if (Incarnation.countsAnswer(self.lastTerm(), peerLostTerm)) {
            answeredBy.add(memberId);
        }
    }

    /** Whether the peer has answered, so that its messages can show that the cluster has a leader. */
    boolean awaitsLeaderFrom(long memberId) {
        return isRiseDue && answeredBy.contains(memberId);
    }

    void onMessage(Message message) {
        knowsLeader |= Incarnation.showsLeader(message, raft.term(), metadata.voteFloorTerm());
    }

    void riseIfAnswered(long nowNs) {
        if (isRiseDue
                && Incarnation.mayRise(
                        acknowledgers.areQuorum(answeredBy), knowsLeader, metadata.hasUnboundedVoteFloor())) {
            staged = Math.max(current().next(), staged + 1);
            metadata.stageIncarnation(staged);
            isRiseDue = false;
            membership = raft.membership();
            nextRiseNs = nowNs + RISE_INTERVAL_NS;
        }
    }

    /** Returns whether a rise has just become due, so that the peers have to be asked. */
    @SuppressWarnings("ReferenceEquality") // a membership is immutable, so a change creates a new object
    boolean scheduleRise(long nowNs) {
        if (isRiseDue || metadata.incarnation() < staged) {
            return false;
        }
        // Time without a leader does not count, because the only peers that answer then may have even older disks.
        boolean hasServed = nowNs - nextRiseNs >= 0 && raft.isLed();
        if (hasServed || raft.membership() != membership) {
            askAgain();
        }
        return isRiseDue;
    }

    /** A peer remembers this number of another disk. Call once the member has its vote floor. */
    void onRollback(long remembered) {
        metadata.resetIncarnation();
        used = remembered;
        staged = 0;
        askAgain();
    }

    private void askAgain() {
        isRiseDue = true;
        knowsLeader = false;
        answeredBy.clear();
    }
}
