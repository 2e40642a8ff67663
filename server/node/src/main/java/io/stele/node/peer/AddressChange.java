package io.stele.node.peer;

import io.stele.machine.record.MemberRecord;
import io.stele.membership.Membership;
import io.stele.node.log.MemberMetadata;
import io.stele.node.log.NodeConfig;
import io.stele.node.recovery.rules.JoinRule;
import io.stele.node.state.StateView;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconnects a member that was restarted at an address that the member list does not have. It reaches its peers, but
 * they send to its old address, so it announces its advertised peer URLs to them.
 *
 * <p>It could also be a copy whose original runs at the old address, cut off from some peers. Each of the two could
 * then complete a quorum. It therefore takes no part in Raft until so many voters have acknowledged its incarnation
 * that the rest make no quorum with the original.
 *
 * <p>If too many members have moved or are down, nothing that a member can observe rules out such originals. Only the
 * operator can, by naming the new addresses ({@link RequestedMoves}). The member that was told passes them on to the
 * peers that it reaches, and a member at such an address counts as listed.
 */
public final class AddressChange {
    private static final Logger LOG = LoggerFactory.getLogger(AddressChange.class);
    /** A peer at the listed address connects sooner, and so does one that finds this process to be a duplicate. */
    private static final long UNREACHED_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long ANNOUNCE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final long selfId;
    private final List<String> advertised;
    private final MemberMetadata metadata;
    private final StateView state;
    private final PeerRegistry peers;
    private final ProvisionalPeers announcements;
    private long dueNs;
    private long nextRelayNs;
    private boolean hasMoved;
    private boolean hasLoggedWait;

    public AddressChange(
            NodeConfig config,
            MemberMetadata metadata,
            StateView state,
            PeerRegistry peers,
            ProvisionalPeers announcements,
            long nowNs) {
        selfId = config.memberId();
        advertised = ListedAddresses.advertised(config.server().cluster());
        this.metadata = metadata;
        this.state = state;
        this.peers = peers;
        this.announcements = announcements;
        dueNs = nowNs + UNREACHED_NS;
        nextRelayNs = nowNs;
        config.server().cluster().movedMembers().forEach(moved -> request(moved, nowNs));
    }

    private void request(InitialMember moved, long nowNs) {
        List<MemberRecord> named = state.machine().members().members().stream()
                .filter(member -> member.name().equals(moved.name()))
                .toList();
        if (named.size() == 1) {
            peers.onMoveRequested(
                    named.get(0).memberId(),
                    moved.peerUrls().stream().map(ListenUrl::toString).toList(),
                    nowNs);
        } else {
            LOG.warn("--moved-members: ignoring {}, as {} members have that name", moved.name(), named.size());
        }
    }

    /** Announcements go on after the member list has changed, because a peer may not have applied that yet. */
    public void doWork(boolean isAcknowledged, long nowNs) {
        if (!peers.requestedMoves().isEmpty() && nowNs - nextRelayNs >= 0) {
            nextRelayNs = nowNs + ANNOUNCE_INTERVAL_NS;
            peers.requestedMoves().pending(this::isListedAt, nowNs).forEach(this::relay);
        }
        if (!hasMoved && (isAcknowledged || isListed() || !reachesPeersOneWay())) {
            dueNs = nowNs + UNREACHED_NS;
        } else if (nowNs - dueNs >= 0 && (hasMoved || begin())) {
            dueNs = nowNs + ANNOUNCE_INTERVAL_NS;
            peers.others().stream()
                    .filter(this::announcesTo)
                    .forEach(member -> announcements.announceSelf(member.memberId(), advertised));
        }
    }

    /** A restart can cost this member the name that a peer has published, but not the memory of their handshake. */
    private boolean announcesTo(MemberRecord peer) {
        boolean hasStarted = !peer.name().isEmpty() || metadata.peerIncarnation(peer.memberId()) != 0;
        return JoinRule.announcesTo(hasStarted, peers.listedAddresses().admitsMembers());
    }

    private void relay(RequestedMoves.Move move) {
        peers.followMove(move.memberId(), move.peerUrls());
        peers.others().forEach(peer -> announcements.relayMove(peer.memberId(), move.memberId(), move.peerUrls()));
    }

    /** Whether the peers reach this member only because it has announced its address. */
    public boolean isUnlisted() {
        return hasMoved && !isListed();
    }

    /** Whether every quorum of which this member is a part includes one of the given voters. */
    public boolean isInEveryQuorum(LongPredicate isGiven) {
        Membership membership = state.machine().members().membership();
        int rest = 0;
        for (long voter : membership.voters()) {
            rest += voter == selfId || !isGiven.test(voter) ? 1 : 0;
        }
        return !membership.isVoter(selfId) || membership.isSoleVoter(selfId) || rest <= membership.voterCount() / 2;
    }

    private boolean begin() {
        hasMoved = isInEveryQuorum(peers::isConnected);
        if (hasMoved || !hasLoggedWait) {
            hasLoggedWait = true;
            LOG.warn(
                    "no peer connects to this member: the member list has it at {}, but it advertises {}; {}. Run"
                            + " 'stelectl member update {} --peer-urls {}', which also works without a quorum",
                    state.machine().members().member(selfId).peerUrls(),
                    advertised,
                    hasMoved && peers.others().stream().allMatch(this::announcesTo)
                            ? "announcing the new address"
                            : "it reaches too few voters to rule out a duplicate",
                    Long.toHexString(selfId),
                    String.join(",", advertised));
        }
        return hasMoved;
    }

    private boolean isListed() {
        return isListedAt(selfId, advertised) || peers.requestedMoves().confirms(advertised);
    }

    private boolean isListedAt(long memberId, List<String> peerUrls) {
        MemberRecord member = state.machine().members().member(memberId);
        return member == null || member.peerUrls().containsAll(peerUrls);
    }

    private boolean reachesPeersOneWay() {
        return peers.others().stream().anyMatch(member -> peers.isConnected(member.memberId()))
                && peers.others().stream().noneMatch(member -> peers.isHeard(member.memberId()));
    }
}
