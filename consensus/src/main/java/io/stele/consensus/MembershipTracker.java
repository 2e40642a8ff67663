package io.stele.consensus;

import io.stele.consensus.log.Entry;
import io.stele.consensus.log.RaftLog;
import io.stele.membership.Membership;
import io.stele.membership.MembershipChange;
import io.stele.membership.MembershipEdit;

/**
 * Tracks the active configuration: that of the last change known to be committed.
 *
 * <p>The paper (§6) activates a change when it is appended. Activating it on commit means that it never has to be
 * rolled back. This is safe because:
 *
 * <ol>
 *   <li>a leader proposes a change only when all earlier ones are committed, and thus active on that leader;
 *   <li>a member that holds a change knows that the earlier ones are committed ({@link RaftLog}), so it is at most one
 *       configuration behind its own log;
 *   <li>any two quorums of consecutive configurations intersect ({@link MembershipEdit}).
 * </ol>
 *
 * <p>Suppose a member at configuration i campaigns while change i + 2 is committed. A quorum of i + 1 holds that change
 * and shares a voter with any quorum of i. That voter supports only a candidate whose log also holds change i + 2, and
 * such a candidate would be at i + 1. So a new leader is at most one configuration away from any leader that can
 * commit.
 */
final class MembershipTracker {
    private final RaftState raft;
    private final RaftLog log;
    private Membership active;
    private long activeSince;
    private boolean changed;

    MembershipTracker(RaftState raft, Membership initial) {
        this.raft = raft;
        this.log = raft.log();
        this.active = initial;
    }

    Membership active() {
        return active;
    }

    void clearChanged() {
        changed = false;
    }

    /** Whether another configuration has become active since the last {@link Ready}. */
    boolean hasChanged() {
        return changed;
    }

    /**
     * Returns 0 if the leader may propose the change, else a {@link ProposeResult}. Callers validate a change against
     * the applied state, so all earlier changes must be applied.
     */
    long refusal(MembershipChange change) {
        if (isChangePending()) {
            return ProposeResult.MEMBERSHIP_PENDING;
        }
        MembershipEdit edit = MembershipEdit.of(active, change);
        boolean fits =
                edit.refusal() == MembershipEdit.Refusal.NONE && edit.result().memberIds().length <= Limits.MEMBERS_MAX;
        return fits ? 0 : ProposeResult.MEMBERSHIP_INVALID;
    }

    /** Whether it is time to propose leaving a joint configuration. */
    boolean isDueToLeave() {
        return active.isJoint() && active.autoLeave() && !log.hasMembership();
    }

    /** Activates all committed changes. Does nothing on a member that has no configuration yet. */
    void activate() {
        if (active.isEmpty()) {
            return;
        }
        long at = log.nextMembership();
        while (at != 0 && at <= log.committed()) {
            Entry entry = log.entry(at);
            MembershipChange change = MembershipChange.decode(entry.buffer(), entry.offset(), entry.length());
            log.takeMembership();
            MembershipEdit edit = MembershipEdit.of(active, change);
            if (edit.refusal() != MembershipEdit.Refusal.NONE) {
                throw new IllegalStateException(
                        "committed change " + at + " does not fit " + active + ": " + edit.refusal());
            }
            become(edit.result(), at);
            at = log.nextMembership();
        }
    }

    /** Adopts the configuration of a snapshot. */
    void restore(Membership restored) {
        become(restored, log.committed());
    }

    /** Gives a member without a configuration the one that was active at an index. */
    void begin(long logIndex, Membership then) {
        log.skipMembershipsTo(logIndex);
        become(then, logIndex);
    }

    private void become(Membership next, long at) {
        active = next;
        activeSince = at;
        changed = true;
        raft.trace().onMembership(raft.memberId(), at, active);
        raft.onMembership();
    }

    boolean isChangePending() {
        return log.hasMembership() || activeSince > log.applied();
    }
}
