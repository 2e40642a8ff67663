package io.stele.node.recovery;

import io.stele.consensus.RaftStatus;
import io.stele.membership.Membership;
import io.stele.node.peer.AddressChange;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.state.StateView;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.LongHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Knows which peers have saved this process's incarnation number, and whether they are enough for it to vote. */
final class AcknowledgingPeers {
    private static final Logger LOG = LoggerFactory.getLogger(AcknowledgingPeers.class);
    private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(8);
    private static final long NEVER = Long.MIN_VALUE;

    private final RaftStatus raft;
    private final StateView state;
    private final PeerRegistry peers;
    private final AddressChange address;
    private final LongHashSet acknowledgedBy;
    private final PeerConfigurations configurations = new PeerConfigurations();
    private long unacknowledgedSinceNs = NEVER;
    private boolean isAcknowledged;

    AcknowledgingPeers(RaftStatus raft, StateView state, PeerRegistry peers, AddressChange address) {
        this.raft = raft;
        this.state = state;
        this.peers = peers;
        this.address = address;
        acknowledgedBy = peers.acknowledgedBy();
    }

    /** Whether a quorum has saved the number. That stays true until the process ends or finds a rollback. */
    boolean isAcknowledged() {
        return isAcknowledged;
    }

    PeerConfigurations configurations() {
        return configurations;
    }

    /** Call from time to time, because a change of membership can complete the quorum. */
    void count() {
        isAcknowledged = isAcknowledged || raft.membership().isSoleVoter(raft.memberId()) || areQuorum(acknowledgedBy);
    }

    void add(long memberId) {
        acknowledgedBy.add(memberId);
        count();
    }

    void remove(long memberId) {
        acknowledgedBy.remove(memberId);
    }

    /** Whether the peers that have saved the number, and still send to this process, are a quorum with it. */
    boolean areHeard() {
        LongHashSet heard = new LongHashSet();
        acknowledgedBy.stream().filter(peers::isHeard).forEach(heard::add);
        return areQuorum(heard);
    }

    void clear() {
        isAcknowledged = false;
        acknowledgedBy.clear();
    }

    /** Whether the peer's answers count for this member. */
    boolean isVoter(long memberId) {
        Membership membership = raft.membership();
        return membership.isEmpty()
                ? Arrays.stream(peers.seedVoterIds()).anyMatch(id -> id == memberId)
                : membership.isVoter(memberId);
    }

    /** Whether these peers and this member are a quorum. A member is never a quorum by itself. */
    boolean areQuorum(LongHashSet peerIds) {
        if (peerIds.isEmpty()) {
            return false;
        }
        if (address.isUnlisted()) {
            return address.isInEveryQuorum(peerIds::contains);
        }
        // A member without a state may have lost it, so it counts its seed members, without replicas, as the voters.
        Membership membership = raft.membership();
        long[] voters = membership.isEmpty() ? peers.seedVoterIds() : membership.voters();
        int count = 0;
        for (long memberId : voters) {
            count += peerIds.contains(memberId) ? 1 : 0;
        }
        return count >= voters.length / 2
                || configurations.isAcknowledgedByQuorum(
                        peerIds, state.machine().appliedIndex());
    }

    /**
     * A member whose peers neither answer nor acknowledge it is unreachable, or has a duplicate.
     *
     * @param isProgress whether the peer's handshake answers a member that has no number to acknowledge yet
     * @param knowsProcess whether the peer remembers any process of this member
     */
    void warnIfUnheard(long memberId, boolean isProgress, boolean knowsProcess, long nowNs) {
        if (!acknowledgedBy.isEmpty() || isProgress) {
            unacknowledgedSinceNs = NEVER;
        } else if (unacknowledgedSinceNs == NEVER) {
            unacknowledgedSinceNs = nowNs;
        } else if (knowsProcess && nowNs - unacknowledgedSinceNs >= WARNING_INTERVAL_NS) {
            unacknowledgedSinceNs = nowNs;
            LOG.error(
                    "member {} does not acknowledge this member, {}; check for a second process with the"
                            + " same member ID, or for UDP that is blocked in one direction",
                    peers.describe(memberId),
                    peers.describe(raft.memberId()));
        }
    }
}
