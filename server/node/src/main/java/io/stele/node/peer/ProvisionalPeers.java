package io.stele.node.peer;

import io.stele.consensus.RaftStatus;
import io.stele.machine.record.MemberRecord;
import io.stele.node.state.StateView;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.PrintableText;
import io.stele.settings.ConfigException;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.peer.codec.ProvisionalPeerDecoder;
import io.stele.transport.peer.codec.ProvisionalPeerEncoder;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Members whose addition this member has not applied yet. One of them may be the leader by now, so a lagging member has
 * to accept their messages in order to catch up.
 *
 * <ol>
 *   <li>A member to which this one is silent sends a timeline query with its peer URL ({@code TimelineCheck}).
 *   <li>The handshake carries the applied index and a digest of the membership, and a
 *       peer that has applied more and has another membership sends its member list. That also reveals changed URLs.
 *   <li>This member connects to such peers. Its configuration and quorums still come from its log alone.
 *   <li>A provisional peer is dropped once its addition or removal is applied. Otherwise it is dropped when it is
 *       silent, and no unapplied entry is known to add it.
 * </ol>
 */
public final class ProvisionalPeers {
    private static final Logger LOG = LoggerFactory.getLogger(ProvisionalPeers.class);

    /** The maximum number of provisional peers. */
    private static final int PROVISIONAL_PEERS_MAX = 16;

    static final int URL_LENGTH_MAX = 1024;

    private record ProvisionalPeer(long memberId, String peerUrl, long asOfIndex) {}

    private final RaftStatus raft;
    private final StateView state;
    private final PeerRegistry peers;

    private final List<ProvisionalPeer> provisionalPeers = new ArrayList<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final ProvisionalPeerDecoder decoder = new ProvisionalPeerDecoder();
    private final ProvisionalPeerEncoder encoder = new ProvisionalPeerEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);

    private volatile List<MemberRecord> published = List.of();

    public ProvisionalPeers(RaftStatus raft, StateView state, PeerRegistry peers) {
        this.raft = raft;
        this.state = state;
        this.peers = peers;
    }

    /** As of the last {@link #doWork}, and without names; any thread. */
    public List<MemberRecord> members() {
        return published;
    }

    public int count() {
        return provisionalPeers.size();
    }

    public long memberId(int index) {
        return provisionalPeers.get(index).memberId;
    }

    /** Sends the member list to a peer that has applied less and has another membership. */
    public void onState(long memberId, long appliedIndex, long memberDigest) {
        peers.onApplied(memberId, appliedIndex);
        if (peers.isUnknown(memberId)) {
            peers.unlisted().onHeard(memberId, null);
        }
        if (appliedIndex >= state.machine().appliedIndex()
                || memberDigest == state.machine().members().digestLow()
                || state.isFenced()) {
            return;
        }
        for (MemberRecord member : state.machine().members().members()) {
            if (member.memberId() != memberId
                    && member.memberId() != raft.memberId()
                    && !member.peerUrls().isEmpty()) {
                announce(member, memberId);
            }
        }
    }

    private void announce(MemberRecord member, long to) {
        String peerUrl = member.peerUrls().stream()
                .filter(url -> url.startsWith("https:"))
                .findFirst()
                .orElse(member.peerUrls().get(0));
        send(to, member.memberId(), peerUrl, state.machine().appliedIndex());
    }

    /** Tells a peer where this member listens; see {@link AddressChange}. */
    void announceSelf(long to, List<String> peerUrls) {
        send(to, raft.memberId(), String.join(",", peerUrls), 0);
    }

    /** Passes on the operator's new URLs for a member. */
    void relayMove(long to, long memberId, List<String> peerUrls) {
        send(to, memberId, String.join(",", peerUrls), 0);
    }

    private void send(long to, long memberId, String urlText, long asOfIndex) {
        byte[] peerUrl = urlText.getBytes(StandardCharsets.UTF_8);
        encoder.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .asOfIndex(asOfIndex)
                .memberId(memberId)
                .putPeerUrl(peerUrl, 0, peerUrl.length);
        peers.send(to, StreamKind.URGENT, buffer, 0, encoder.limit());
    }

    /** Handles a peer's report of another member, or of its own new address. */
    public void onAnnouncement(long from, DirectBuffer source, int offset, int length) {
        ProvisionalPeer peer = decode(source, offset, length);
        long memberId = peer.memberId;
        if (memberId == from && peers.knows(from)) {
            peers.onAnnounced(from, List.of(peer.peerUrl.split(",", -1)));
            return;
        }
        if (peer.asOfIndex == 0 && peers.knows(from)) {
            peers.followMove(memberId, List.of(peer.peerUrl.split(",", -1)));
            return;
        }
        boolean isPeer = peers.knows(from) || (peers.isUnknown(from) && peers.version(from) != null);
        if (!isPeer || peer.asOfIndex <= state.machine().appliedIndex()) {
            return;
        }
        if (peers.knows(memberId)) {
            peers.onMoved(memberId, peer.peerUrl, peer.asOfIndex);
        } else if (peers.isUnknown(memberId)) {
            peers.unlisted().onHeard(memberId, null);
            connect(peer, from);
        }
    }

    /** Of two reports of a member's URL, that of the later index counts. A member's own report has index 0. */
    private void connect(ProvisionalPeer peer, long from) {
        int place = place(peer.memberId);
        if (place < 0 && provisionalPeers.size() < PROVISIONAL_PEERS_MAX) {
            if (addProvisional(peer, from)) {
                provisionalPeers.add(peer);
            } else {
                peers.disconnect(peer.memberId);
            }
        } else if (place >= 0 && peer.asOfIndex > provisionalPeers.get(place).asOfIndex) {
            boolean moved = !peer.peerUrl.equals(provisionalPeers.get(place).peerUrl);
            if (!moved || addProvisional(peer, from)) {
                provisionalPeers.set(place, peer);
            }
        }
    }

    private ProvisionalPeer decode(DirectBuffer source, int offset, int length) {
        header.wrap(source, offset);
        int blockAt = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        int left = length - MessageHeaderDecoder.ENCODED_LENGTH - header.blockLength();
        if (header.blockLength() < ProvisionalPeerDecoder.BLOCK_LENGTH
                || left < ProvisionalPeerDecoder.peerUrlHeaderLength()) {
            throw new MalformedMessageException("a member announcement is truncated");
        }
        int urlLength = source.getInt(blockAt + header.blockLength(), ByteOrder.LITTLE_ENDIAN);
        if (urlLength < 0
                || urlLength > Math.min(URL_LENGTH_MAX, left - ProvisionalPeerDecoder.peerUrlHeaderLength())) {
            throw new MalformedMessageException("a member announcement has an invalid URL length");
        }
        decoder.wrap(source, blockAt, header.blockLength(), header.version());
        byte[] peerUrl = new byte[urlLength];
        decoder.getPeerUrl(peerUrl, 0, urlLength);
        return new ProvisionalPeer(
                decoder.memberId(), new String(peerUrl, StandardCharsets.UTF_8), decoder.asOfIndex());
    }

    private int place(long memberId) {
        for (int i = 0; i < provisionalPeers.size(); i++) {
            if (provisionalPeers.get(i).memberId == memberId) {
                return i;
            }
        }
        return -1;
    }

    private boolean addProvisional(ProvisionalPeer peer, long from) {
        try {
            peers.addPeer(peer.memberId, List.of(peer.peerUrl));
        } catch (ConfigException | IllegalStateException | IllegalArgumentException e) {
            LOG.warn(
                    "cannot connect to member {}: {}", peers.describe(peer.memberId), PrintableText.of(e.getMessage()));
            return false;
        }
        LOG.info(
                "connecting to new member {}, reported by member {}",
                peers.describe(peer.memberId),
                peers.describe(from));
        return true;
    }

    /** Connects to the members that have given their own URL, and drops the peers that are provisional no longer. */
    public int doWork() {
        int workCount = 0;
        for (var next = peers.unlisted().takeAddress();
                next != null;
                next = peers.unlisted().takeAddress()) {
            if (peers.isUnknown(next.getKey())) {
                connect(new ProvisionalPeer(next.getKey(), next.getValue(), 0), next.getKey());
                workCount++;
            }
        }
        for (int i = provisionalPeers.size() - 1; i >= 0; i--) {
            ProvisionalPeer peer = provisionalPeers.get(i);
            boolean isRunning =
                    peers.isUnknown(peer.memberId) && peers.unlisted().contains(peer.memberId);
            if (peer.asOfIndex <= state.machine().appliedIndex() && !isRunning) {
                provisionalPeers.remove(i);
                workCount++;
                if (!peers.knows(peer.memberId) && !peers.isInRemovalGrace(peer.memberId)) {
                    peers.disconnect(peer.memberId);
                }
            }
        }
        if (!provisionalPeers.isEmpty() || !published.isEmpty()) {
            published = provisionalPeers.stream()
                    .map(peer -> new MemberRecord(peer.memberId, "", List.of(peer.peerUrl), List.of()))
                    .toList();
        }
        return workCount;
    }
}
