package io.stele.server.node.member;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.RaftStatus;
import io.stele.machine.FeatureLevel;
import io.stele.membership.Membership;
import io.stele.server.config.Version;
import io.stele.server.node.log.ReplicatedLog;
import io.stele.server.node.metadata.MemberMetadata;
import io.stele.server.node.settings.NodeConfig;
import io.stele.server.node.state.StateView;
import io.stele.storage.wal.ClusterOrigin;
import io.stele.storage.wal.Superblock;
import io.stele.transport.MalformedMessageException;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.IntroductionEncoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a member that was started from an old copy of its data directory, and so has forgotten votes and acknowledged
 * entries. The message schema calls the handshake {@code Introduction}.
 *
 * <ol>
 *   <li>A member persists an incarnation number and sends it to all peers, which persist it before they acknowledge it.
 *   <li>A member neither votes nor campaigns until a quorum has acknowledged its incarnation. A lagging member may use
 *       the newest configuration that its peers report ({@link PeerConfigurations}).
 *   <li>A new directory has small numbers, and its first handshake raises them above all of those. Peers therefore
 *       recognise an emptied directory, however often it was started before they hear from it.
 *   <li>A member whose incarnation, or a later one, is known under another boot ID was rolled back. It gives up voting
 *       in far more terms than can have passed, sets an unbounded vote floor and returns to a small number.
 *   <li>It takes a new incarnation only when it learns that a leader was elected without it. Until then it can neither
 *       vote nor acknowledge an entry, so its real disk, if that was only not mounted, may return as if nothing had
 *       happened. The directory beneath the mount keeps its small number, and so never passes for that disk.
 *   <li>A member that peers keep refusing is unreachable or has a duplicate. It logs that and stays out of elections.
 * </ol>
 */
public final class IncarnationHandshake {
    private static final Logger LOG = LoggerFactory.getLogger(IncarnationHandshake.class);
    private static final long SEND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long REPEAT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    /** The incarnation number rises at this interval, so a restored VM image that is older than this is detected. */
    private static final long INCARNATION_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long UNACKNOWLEDGED_WARNING_NS = TimeUnit.SECONDS.toNanos(8);
    private static final long NEVER = Long.MIN_VALUE;

    /** Far more terms than can have passed unnoticed: with pre-vote, each one takes a real election. */
    private static final long ABSTENTION_TERMS = 1 << 16;

    private static final int BLOCK_LENGTH_MIN = IntroductionDecoder.appliedIndexEncodingOffset();
    private static final int BLOCK_LENGTH_WITH_STATE = IntroductionDecoder.voterCountEncodingOffset();
    private static final int BLOCK_LENGTH_WITH_VOTERS = IntroductionDecoder.offeredLevelEncodingOffset();
    private static final int BLOCK_LENGTH_WITH_LEVELS = IntroductionDecoder.originIdEncodingOffset();
    private static final int BLOCK_LENGTH_WITH_ORIGIN =
            IntroductionDecoder.hasHistoryEncodingOffset() + IntroductionDecoder.hasHistoryEncodingLength();

    private final NodeConfig config;
    private final MemberMetadata metadata;
    private final ReplicatedLog log;
    private final StateView state;
    private final PeerRegistry peers;
    private final RaftStatus raft;
    private final LongHashSet acknowledgedBy;
    private final ProvisionalPeers provisionalPeers;
    private final AddressChange address;
    private final OriginCheck origins;
    private final PeerConfigurations configurations = new PeerConfigurations();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final IntroductionDecoder introduction = new IntroductionDecoder();
    private final IntroductionEncoder encoder = new IntroductionEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);
    private long nextSendNs;
    private long nextRepeatNs;
    private long nextIncarnationNs;
    private long unacknowledgedSinceNs = NEVER;
    private long lastStaleBootId;
    private int announcedLevel;
    private boolean isComplete;
    private boolean knowsLaterLeader;

    /** After a rollback, the highest incarnation that a peer remembers. 0 once this member has a later one. */
    private long lostIncarnation;

    public IncarnationHandshake(
            NodeConfig config,
            MemberMetadata metadata,
            ReplicatedLog log,
            StateView state,
            PeerRegistry peers,
            ProvisionalPeers provisionalPeers,
            long nowNs) {
        this.config = config;
        this.metadata = metadata;
        this.log = log;
        this.state = state;
        this.peers = peers;
        raft = log.status();
        acknowledgedBy = peers.acknowledgedBy();
        this.provisionalPeers = provisionalPeers;
        address = new AddressChange(config, state, peers, provisionalPeers, nowNs);
        origins = new OriginCheck(metadata, log, peers);
        nextSendNs = nowNs;
        nextRepeatNs = nowNs;
        nextIncarnationNs = nowNs + INCARNATION_INTERVAL_NS;
    }

    public OriginCheck origins() {
        return origins;
    }

    /** Whether this member may take part in elections. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Whether a message of the core may be stepped now. */
    public boolean mayStep(Message message) {
        MessageType type = message.type();
        if (withholdsIncarnation() && origins.sharesOrigin(message.from())) {
            knowsLaterLeader = switch (type) {
                case APPEND, HEARTBEAT -> message.term() >= raft.term();
                case PRE_VOTE, VOTE -> message.logTerm() > metadata.voteFloorTerm();
                default -> false;
            };
            replaceLostIncarnation();
        }
        return isComplete || (!address.isUnlisted() && type != MessageType.VOTE && type != MessageType.PRE_VOTE);
    }

    private boolean withholdsIncarnation() {
        return !knowsLaterLeader && metadata.hasUnboundedVoteFloor() && knowsOrigins();
    }

    private void replaceLostIncarnation() {
        if (lostIncarnation != 0 && !withholdsIncarnation()) {
            metadata.beginIncarnationAfter(lostIncarnation);
            lostIncarnation = 0;
        }
    }

    public int doWork(long nowNs) {
        replaceLostIncarnation();
        if (origins.advance()) {
            nextSendNs = nowNs;
            nextRepeatNs = nowNs;
        }
        if (metadata.publishStaged()) {
            nextRepeatNs = nowNs; // this member's incarnation number may have risen, or a peer waits for its own
        } else if (nowNs - nextSendNs < 0) {
            return 0;
        }
        nextSendNs = nowNs + SEND_INTERVAL_NS;
        checkComplete(nowNs);
        address.doWork(isComplete, nowNs);
        origins.expire(nowNs);
        advanceIncarnation(nowNs);
        boolean repeats =
                nowNs - nextRepeatNs >= 0 || announcedLevel != log.level().onDisk();
        announcedLevel = log.level().onDisk();
        if (repeats) {
            nextRepeatNs = nowNs + REPEAT_INTERVAL_NS;
        }
        for (long memberId : knownIds()) {
            if (memberId != raft.memberId() && (repeats || isUnfinished(memberId))) {
                sendHandshake(memberId, true);
            }
        }
        // Until it hears from this process, a provisional peer encrypts its frames with the previous one's keys.
        for (int i = 0; i < provisionalPeers.count(); i++) {
            long memberId = provisionalPeers.memberId(i);
            if (repeats || peers.version(memberId) == null) {
                sendHandshake(memberId, true);
            }
        }
        return 0;
    }

    private boolean isUnfinished(long memberId) {
        return origins.isAdmitted(memberId)
                ? !acknowledgedBy.contains(memberId) || origins.isProvisional(memberId)
                : !origins.isRefused(memberId);
    }

    /** The number also rises while the process runs, so that a restored VM image is detected too. */
    private void advanceIncarnation(long nowNs) {
        if (isComplete && knownIds().length > 1 && origins.needsTag() && !metadata.hasStaged()) {
            nextIncarnationNs = nowNs + INCARNATION_INTERVAL_NS;
            metadata.stageTaggedIncarnation();
        }
        if (isComplete && nowNs - nextIncarnationNs >= 0 && knownIds().length > 1) {
            nextIncarnationNs = nowNs + INCARNATION_INTERVAL_NS;
            metadata.stageNextIncarnation();
        }
    }

    /** All member IDs; for a member without state, those of its seed members. */
    private long[] knownIds() {
        Membership membership = raft.membership();
        return membership.isEmpty() ? peers.seedIds() : membership.memberIds();
    }

    /** If a silent leader's process has ended, its host rejects this datagram and the election starts early. */
    public void probeSilentLeader() {
        if (raft.leaderSilentTicks() > NodeConfig.TICKS_PER_HEARTBEAT) {
            sendHandshake(raft.leaderId(), false);
        }
    }

    /** For a peer that has not accepted this boot ID yet. */
    public void resendHandshakes(long memberId) {
        sendHandshake(memberId, true);
    }

    private void checkComplete(long nowNs) {
        if (isComplete || lostIncarnation != 0 || !isAcknowledgedByQuorum(raft.membership())) {
            return;
        }
        if (metadata.beginVotingIncarnation()) {
            acknowledgedBy.clear();
            nextSendNs = nowNs;
        }
        isComplete = isAcknowledgedByQuorum(raft.membership());
    }

    private boolean isAcknowledgedByQuorum(Membership membership) {
        if (address.isUnlisted()) {
            return address.isInEveryQuorum(acknowledgedBy::contains);
        }
        // A member without a state may have lost it, and must not vote before its peers have checked.
        long[] voters = membership.isEmpty() ? knownIds() : membership.voters();
        int acknowledged = 0;
        for (long memberId : voters) {
            acknowledged += acknowledgedBy.contains(memberId) ? 1 : 0;
        }
        return acknowledged >= voters.length / 2
                || configurations.isAcknowledgedByQuorum(
                        acknowledgedBy, state.machine().appliedIndex());
    }

    /** Of this member's configuration, if it is a voter in it. */
    private int voterCount() {
        Membership membership = state.machine().members().membership();
        return membership.isVoter(raft.memberId()) ? membership.voterCount() : 0;
    }

    private void sendHandshake(long memberId, boolean asks) {
        boolean tells = origins.mayTellIncarnation(memberId);
        encoder.wrapAndApplyHeader(buffer, 0, headerEncoder)
                .incarnation(tells && !withholdsIncarnation() ? metadata.incarnation() : 0)
                .bootId(config.bootId())
                .knownIncarnation(tells ? metadata.peerIncarnation(memberId) : 0)
                .knownBootId(tells ? metadata.peerBootId(memberId) : 0)
                .term(raft.term())
                .asks((byte) (asks ? 1 : 0))
                .appliedIndex(state.machine().appliedIndex())
                .memberDigest(state.machine().members().digestLow())
                .voterCount(voterCount())
                .offeredLevel(log.level().offered())
                .diskLevel(log.level().onDisk())
                .clusterLevel(state.machine().featureLevel())
                .release(Version.NUMBER)
                .originId(metadata.origin().id())
                .originStatus((short) metadata.origin().status().code())
                .leads((byte) (raft.isLeader() ? 1 : 0))
                .hasHistory((byte) (origins.hasHistory() ? 1 : 0));
        int blockLength = knowsOrigins() ? IntroductionEncoder.BLOCK_LENGTH : BLOCK_LENGTH_WITH_LEVELS;
        headerEncoder.blockLength(blockLength);
        int length = MessageHeaderEncoder.ENCODED_LENGTH + blockLength;
        peers.send(memberId, StreamKind.URGENT, buffer, 0, length);
    }

    public void onHandshake(long memberId, DirectBuffer source, int offset, int length, long nowNs) {
        header.wrap(source, offset);
        if (header.blockLength() < BLOCK_LENGTH_MIN
                || header.blockLength() > length - MessageHeaderDecoder.ENCODED_LENGTH) {
            throw new MalformedMessageException("a handshake message is truncated");
        }
        introduction.wrap(source, offset + MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
        if (!origins.onReport(memberId, readOrigin(), nowNs)) {
            if (introduction.asks() == 1) {
                sendHandshake(memberId, false); // so that the peer can report the mismatch too
            }
            return;
        }
        peers.onVersion(memberId, readVersion(nowNs));
        recordPeer(memberId, introduction.incarnation(), introduction.bootId());
        if (header.blockLength() >= BLOCK_LENGTH_WITH_VOTERS) {
            configurations.put(
                    memberId, introduction.appliedIndex(), introduction.memberDigest(), introduction.voterCount());
        }
        checkOwnIncarnation(
                memberId, introduction.knownIncarnation(), introduction.knownBootId(), introduction.term(), nowNs);
        if (introduction.asks() == 1) {
            sendHandshake(memberId, false);
        }
        if (header.blockLength() >= BLOCK_LENGTH_WITH_STATE) {
            provisionalPeers.onState(memberId, introduction.appliedIndex(), introduction.memberDigest());
        }
    }

    /** False only where the simulator runs this code as an older release. */
    private boolean knowsOrigins() {
        return log.level().supports(FeatureLevel.CLUSTER_ORIGIN);
    }

    private OriginCheck.Report readOrigin() {
        long bootId = introduction.bootId();
        if (header.blockLength() < BLOCK_LENGTH_WITH_ORIGIN || !knowsOrigins()) {
            boolean isBlank = header.blockLength() >= BLOCK_LENGTH_WITH_STATE
                    && introduction.appliedIndex() == 0
                    && introduction.incarnation() < Superblock.FIRST_VOTING_INCARNATION;
            return new OriginCheck.Report(bootId, ClusterOrigin.LEGACY, 0, isBlank, introduction.incarnation());
        }
        try {
            ClusterOrigin origin =
                    new ClusterOrigin(introduction.originId(), ClusterOrigin.Status.of(introduction.originStatus()));
            return new OriginCheck.Report(
                    bootId,
                    origin,
                    introduction.leads() == 1 ? introduction.term() : 0,
                    introduction.hasHistory() == 0,
                    0);
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException(e.getMessage());
        }
    }

    /** Comes first: a member that is too old for its cluster stops before it writes anything. */
    private PeerVersion readVersion(long nowNs) {
        if (header.blockLength() < BLOCK_LENGTH_WITH_LEVELS) {
            return new PeerVersion("", FeatureLevel.BASE, FeatureLevel.BASE, nowNs);
        }
        log.level().adopt("the cluster", introduction.clusterLevel());
        return new PeerVersion(introduction.release(), introduction.offeredLevel(), introduction.diskLevel(), nowNs);
    }

    private void recordPeer(long memberId, long incarnation, long bootId) {
        if (incarnation != 0
                && !metadata.recordPeer(memberId, incarnation, bootId)
                && bootId != metadata.peerBootId(memberId)
                && bootId != lastStaleBootId) {
            lastStaleBootId = bootId;
            LOG.warn(
                    "member {} reported stale incarnation {} (highest seen: {}); check for a restored or"
                            + " emptied data directory, or a second process with the same member ID",
                    peers.describe(memberId),
                    incarnation,
                    metadata.peerIncarnation(memberId));
        }
    }

    private void checkOwnIncarnation(long memberId, long knownIncarnation, long knownBootId, long term, long nowNs) {
        if (lostIncarnation != 0 && knownIncarnation <= lostIncarnation) {
            unacknowledgedSinceNs = NEVER;
            return;
        }
        if (knownBootId == config.bootId()) {
            if (knownIncarnation > metadata.incarnation()) {
                throw new RollbackDetectedException("rollback of the running process detected (a restored VM?): member "
                        + peers.describe(memberId) + " has seen incarnation " + knownIncarnation
                        + ", and this process has "
                        + metadata.incarnation());
            }
            unacknowledgedSinceNs = NEVER;
            if (knownIncarnation == metadata.incarnation()) {
                acknowledgedBy.add(memberId);
                checkComplete(nowNs);
            }
            return;
        }
        acknowledgedBy.remove(memberId);
        if (knownIncarnation >= metadata.incarnation()) {
            onRollback(memberId, knownIncarnation, term);
        }
        if (unacknowledgedSinceNs == NEVER || withholdsIncarnation()) {
            unacknowledgedSinceNs = nowNs;
        }
        boolean isRefusedByAll = knownBootId != 0 && acknowledgedBy.isEmpty();
        if (isRefusedByAll && nowNs - unacknowledgedSinceNs >= UNACKNOWLEDGED_WARNING_NS) {
            unacknowledgedSinceNs = nowNs;
            LOG.error(
                    "member {} does not acknowledge this member, {}; check for a second process with the"
                            + " same member ID, or for UDP that is blocked in one direction",
                    peers.describe(memberId),
                    peers.describe(raft.memberId()));
        }
    }

    private void onRollback(long memberId, long knownIncarnation, long peerTerm) {
        LOG.error(
                "rollback detected: member {} has seen incarnation {} of this member, and the data"
                        + " directory has {}. It was restored or emptied, its disk is not mounted, or a second"
                        + " process has this member ID."
                        + " This member stays out of elections until it has caught up",
                peers.describe(memberId),
                knownIncarnation,
                metadata.incarnation());
        isComplete = false;
        knowsLaterLeader = false;
        acknowledgedBy.clear();
        long term = Math.max(peerTerm, raft.term()) + ABSTENTION_TERMS;
        log.abstainThrough(term);
        origins.onRecognizedBy(memberId);
        lostIncarnation = knownIncarnation;
        if (withholdsIncarnation()) {
            metadata.resetIncarnation();
        }
        replaceLostIncarnation();
    }
}
