package io.stele.node.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MemberRecord;
import io.stele.node.log.NodeConfig;
import io.stele.node.recovery.rules.Relation;
import io.stele.node.state.StateView;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.SendResult;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerCounters;
import io.stele.transport.peer.PeerHandler;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.peer.StreamKind;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the peer link and what is known about each peer, and keeps both in step with the applied membership. */
public final class PeerRegistry implements Peers, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRegistry.class);

    /** How long a removed member stays connected. */
    private static final long REMOVAL_GRACE_NS = TimeUnit.SECONDS.toNanos(10);

    /** A member's new peer URL, reported by a peer that has applied more. */
    private record Moved(String peerUrl, long asOfIndex) {}

    private final long selfId;
    private final PeerLink link;
    private final StateView state;
    private final List<MemberRecord> seedMembers;
    private final long[] seedIds;
    private final LongArrayList connected = new LongArrayList();
    private final Long2ObjectHashMap<Moved> moved = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<String> names = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<PeerVersion> versions = new Long2ObjectHashMap<>();
    private final LongHashSet acknowledgedBy = new LongHashSet();
    private final LongHashSet refused = new LongHashSet();
    private final ForeignMembers foreign = new ForeignMembers();
    private final UnlistedMembers unlisted;
    private final ListedAddresses listedAddresses;
    private final Long2LongHashMap appliedIndexes = new Long2LongHashMap(-1);
    private final Long2LongHashMap bootIds = new Long2LongHashMap(0);
    private final RequestedMoves requestedMoves = new RequestedMoves();

    /** Removed members that stay connected for a while, so that they learn of their removal. */
    private final LongArrayList removed = new LongArrayList();

    private volatile List<MemberRecord> others = List.of();
    private MemberTable seen;
    private long graceEndNs;
    private long changesSeen;
    private boolean isIsolated;
    private boolean hasAnyAnswered;

    /** Connects to the members. {@code seedMembers} stand in for them until a joining member has a state. */
    public PeerRegistry(NodeConfig config, PeerLink link, StateView state, List<MemberRecord> seedMembers, long nowNs) {
        selfId = config.memberId();
        listedAddresses = new ListedAddresses(config, state, this);
        this.link = link;
        this.state = state;
        this.seedMembers = seedMembers;
        unlisted = new UnlistedMembers(nowNs);
        seedIds = seedMembers.stream().mapToLong(MemberRecord::memberId).toArray();
        doWork(nowNs);
    }

    public int doWork(long nowNs) {
        MemberTable members = state.machine().members();
        if (isSeen(members)) {
            return endRemovalGrace(nowNs);
        }
        List<MemberRecord> known = members.membership().isEmpty() ? seedMembers : members.members();
        known.forEach(member -> names.put(member.memberId(), member.name()));
        others = known.stream().filter(member -> member.memberId() != selfId).toList();
        known.stream()
                .filter(member -> member.memberId() == selfId)
                .forEach(self -> link.ownAddresses(addresses(self.peerUrls())));
        others.forEach(this::connect);
        for (int i = connected.size() - 1; i >= 0; i--) {
            long memberId = connected.getLong(i);
            if (!members.membership().isEmpty() && members.member(memberId) == null) {
                LOG.info("member {} was removed from the cluster", describe(memberId));
                connected.fastUnorderedRemove(i);
                removed.addLong(memberId);
                graceEndNs = nowNs + REMOVAL_GRACE_NS;
            }
        }
        seen = members;
        changesSeen = members.changeCount();
        return 1;
    }

    /** Of the peer's process whose handshake this process last admitted; 0 if there is none. */
    public long bootId(long memberId) {
        return bootIds.get(memberId);
    }

    public void onBootId(long memberId, long bootId) {
        if (bootId != 0) {
            bootIds.put(memberId, bootId);
        }
    }

    /** The other members as last seen; any thread. */
    public List<MemberRecord> others() {
        return others;
    }

    /** Disconnects removed members once they have had time to learn of their removal. */
    private int endRemovalGrace(long nowNs) {
        if (removed.isEmpty() || nowNs - graceEndNs < 0) {
            return 0;
        }
        for (int i = 0; i < removed.size(); i++) {
            disconnect(removed.getLong(i));
        }
        removed.clear();
        return 1;
    }

    /** Whether it is one of the other members as of the applied index, or a seed member. */
    public boolean knows(long memberId) {
        return connected.containsLong(memberId);
    }

    /** Uses a peer URL from an entry that is not applied yet: this member may need that peer to catch up. */
    void onMoved(long memberId, String peerUrl, long asOfIndex) {
        Moved before = moved.get(memberId);
        if (before != null && before.asOfIndex >= asOfIndex) {
            return;
        }
        moved.put(memberId, new Moved(peerUrl, asOfIndex));
        if (before == null || !before.peerUrl.equals(peerUrl)) {
            connect(memberId, List.of(peerUrl));
        }
    }

    /** A member reports that it listens elsewhere than the member list says. */
    void onAnnounced(long memberId, List<String> peerUrls) {
        try {
            link.onAnnounced(memberId, addresses(peerUrls));
        } catch (ConfigException | IllegalArgumentException e) {
            throw new MalformedMessageException("a member announcement has an invalid URL");
        }
    }

    @Override
    public void onMoveRequested(long memberId, List<String> peerUrls, long nowNs) {
        if (String.join(",", peerUrls).getBytes(UTF_8).length <= ProvisionalPeers.URL_LENGTH_MAX
                && requestedMoves.add(memberId, peerUrls, nowNs)) {
            LOG.info("looking for member {} at {}, as the operator requests", describe(memberId), peerUrls);
        }
    }

    /** Acts on the operator's new URLs for a member, which may be this one. */
    void followMove(long memberId, List<String> peerUrls) {
        if (memberId == selfId) {
            requestedMoves.onOwnUrls(peerUrls);
        } else if (knows(memberId)) {
            onAnnounced(memberId, peerUrls);
        }
    }

    /** From now on no frame is sent or delivered, so this member is part of no quorum and its data stays as it is. */
    public void isolate() {
        isIsolated = true;
    }

    @Override
    public ListedAddresses listedAddresses() {
        return listedAddresses;
    }

    boolean usesAnnouncedAddress(long memberId) {
        return link.usesAnnouncedAddress(memberId);
    }

    public ForeignMembers foreign() {
        return foreign;
    }

    public UnlistedMembers unlisted() {
        return unlisted;
    }

    /** See {@link UnlistedMembers}. */
    public LongStream unlistedIds() {
        return unlisted.ids().filter(this::isUnknown);
    }

    /** The members whose streams are connected in both directions, and whose present process was admitted. */
    public List<Long> linkedIds() {
        return others.stream()
                .map(MemberRecord::memberId)
                .filter(id -> isConnected(id) && isHeard(id) && versions.containsKey(id) && !isIsolated)
                .toList();
    }

    public boolean hasUnlisted() {
        return !unlisted.isEmpty() && unlistedIds().findAny().isPresent();
    }

    /** Whether the applied state has no record of the member, so that an entry which it lacks has added that member. */
    public boolean isUnknown(long memberId) {
        return memberId != 0
                && memberId != selfId
                && !knows(memberId)
                && !isInRemovalGrace(memberId)
                && (state.isFenced() || !state.machine().members().wasRemoved(memberId));
    }

    /** A peer has told this process which incarnation it remembers. */
    public void onAnswer() {
        hasAnyAnswered = true;
    }

    /** Stops all Raft messages until the next answer. */
    public void forgetAnswers() {
        hasAnyAnswered = false;
    }

    public boolean hasAnyAnswered() {
        return hasAnyAnswered;
    }

    RequestedMoves requestedMoves() {
        return requestedMoves;
    }

    void onApplied(long memberId, long appliedIndex) {
        appliedIndexes.put(memberId, Math.max(0, appliedIndex));
    }

    /** As the member last reported it; -1 if it has not. */
    public long appliedIndex(long memberId) {
        return appliedIndexes.get(memberId);
    }

    @SuppressWarnings("ReferenceEquality") // a snapshot brings another table
    private boolean isSeen(MemberTable members) {
        return members == seen && members.changeCount() == changesSeen;
    }

    private void connect(MemberRecord member) {
        if (member.peerUrls().isEmpty()) {
            return;
        }
        Moved later = moved.get(member.memberId());
        if (later != null && later.asOfIndex > state.machine().appliedIndex()) {
            connect(member.memberId(), List.of(later.peerUrl));
            return;
        }
        moved.remove(member.memberId());
        connect(member.memberId(), member.peerUrls());
    }

    private void connect(long memberId, List<String> peerUrls) {
        try {
            addPeer(memberId, peerUrls);
        } catch (ConfigException | IllegalStateException e) {
            if (seen == null) {
                throw e; // at start-up, where the operator sees it
            }
            LOG.error("cannot connect to member {}: {}", describe(memberId), e.getMessage());
            if (e instanceof ConfigException) {
                return;
            } // otherwise the link has the peer and retries by itself
        }
        if (!connected.containsLong(memberId)) {
            connected.addLong(memberId);
        }
    }

    @Override
    public int send(long memberId, StreamKind streamKind, DirectBuffer buffer, int offset, int length) {
        return isIsolated ? SendResult.NOT_CONNECTED : link.send(memberId, streamKind, buffer, offset, length);
    }

    @Override
    public boolean isBackPressured(long memberId) {
        return link.isBackPressured(memberId);
    }

    @Override
    public boolean isConnected(long memberId) {
        return link.isConnected(memberId);
    }

    @Override
    public boolean isHeard(long memberId) {
        return link.isHeard(memberId);
    }

    @Override
    public boolean hasAcknowledged(long memberId) {
        return acknowledgedBy.contains(memberId);
    }

    @Override
    public int frameLengthMax() {
        return link.frameLengthMax();
    }

    @Override
    public PeerCounters counters() {
        return link.counters();
    }

    @Override
    public String describe(long memberId) {
        return MemberNames.describe(memberId, names.get(memberId));
    }

    /** The member as the operator's commands take it. */
    public String nameOrId(long memberId) {
        return MemberNames.nameOrId(memberId, names.get(memberId));
    }

    @Override
    public PeerVersion version(long memberId) {
        return versions.get(memberId);
    }

    /** The new process may be another release. */
    public void onPeerRestarted(long memberId) {
        versions.remove(memberId);
    }

    /** Nothing that a refused peer has reported counts. */
    public void onRelation(long memberId, Relation relation) {
        if (!relation.isAdmitted()) {
            versions.remove(memberId);
            acknowledgedBy.remove(memberId);
        }
    }

    @Override
    public boolean maySend(long memberId) {
        return hasAnyAnswered && versions.containsKey(memberId);
    }

    @Override
    public int refusedCount() {
        return isIsolated ? Math.max(1, others.size()) : refused.size() + foreign.countWithout(this::isRefused);
    }

    @Override
    public boolean isRefused(long memberId) {
        return refused.contains(memberId);
    }

    /** Maintained by the {@code PeerTimelines}. */
    public LongHashSet refused() {
        return refused;
    }

    public void onVersion(long memberId, PeerVersion version) {
        versions.put(memberId, version);
    }

    public boolean isInRemovalGrace(long memberId) {
        return removed.containsLong(memberId);
    }

    public int poll(PeerHandler handler, int limit) {
        return link.poll(isIsolated ? DroppedFrames.INSTANCE : handler, limit);
    }

    public int pollUrgent(PeerHandler handler, int limit) {
        return link.pollUrgent(isIsolated ? DroppedFrames.INSTANCE : handler, limit);
    }

    public long sleepNs() {
        return link.sleepNs();
    }

    public void flush() {
        link.flush();
    }

    @Override
    public void close() {
        link.close();
    }

    /** The seed members that count as voters for a member without a state. */
    public long[] seedVoterIds() {
        return seedMembers.stream()
                .filter(member -> !member.isReplica())
                .mapToLong(MemberRecord::memberId)
                .toArray();
    }

    /** The read replicas as of the applied state, or among the seed members. This member may be one. */
    public List<Long> replicaIds() {
        MemberTable members = state.machine().members();
        return (members.membership().isEmpty() ? seedMembers : members.members())
                .stream()
                        .filter(MemberRecord::isReplica)
                        .map(MemberRecord::memberId)
                        .toList();
    }

    public long[] seedIds() {
        return seedIds.clone();
    }

    /** Maintained by the {@code AcknowledgingPeers}. */
    public LongHashSet acknowledgedBy() {
        return acknowledgedBy;
    }

    void addPeer(long memberId, List<String> peerUrls) {
        link.addPeer(memberId, names.getOrDefault(memberId, ""), addresses(peerUrls));
    }

    private static List<PeerAddress> addresses(List<String> peerUrls) {
        return peerUrls.stream()
                .map(text -> ListenUrl.parse("member", text))
                .map(url -> new PeerAddress(url.host(), url.port(), url.isTls()))
                .toList();
    }

    void disconnect(long memberId) {
        link.removePeer(memberId);
        names.remove(memberId);
        appliedIndexes.remove(memberId);
        versions.remove(memberId);
    }
}
