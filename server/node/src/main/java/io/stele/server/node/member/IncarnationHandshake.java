package io.stele.server.node.member;

import io.stele.consensus.Message;
import io.stele.consensus.RaftStatus;
import io.stele.machine.FeatureLevel;
import io.stele.membership.Membership;
import io.stele.server.config.Version;
import io.stele.server.node.identity.Incarnation;
import io.stele.server.node.identity.LocalMember;
import io.stele.server.node.identity.OriginRules;
import io.stele.server.node.identity.PeerOrigin;
import io.stele.server.node.log.ReplicatedLog;
import io.stele.server.node.metadata.MemberMetadata;
import io.stele.server.node.settings.NodeConfig;
import io.stele.server.node.state.StateView;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.IntroductionDecoder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a member that was started from an old copy of its data directory, and so has forgotten votes and acknowledged
 * entries. {@link Incarnation} has the rules.
 *
 * <ol>
 *   <li>A new process asks its peers which incarnation number they remember of it.
 *   <li>A higher number than its own reveals a rollback. The member then gives up voting in far more terms than can
 *       have passed, and sets an unbounded vote floor.
 *   <li>After their answers it saves the next number, which the peers save too before they acknowledge it.
 *   <li>The member neither votes nor campaigns until a quorum has acknowledged that number. A lagging member may use
 *       the newest configuration that its peers report ({@link PeerConfigurations}).
 *   <li>While it has a leader, it repeats the first three steps once a minute, so that an image of it ages too.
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
    private final LocalMember self;
    private final HandshakeCodec codec;

    /** The peers that have answered since the incarnation number became due to rise. */
    private final LongHashSet answeredBy = new LongHashSet();

    /**
     * The peers whose current process may be judged by a number from their provisional time. That holds
     * until the process ends, because it may catch up before an answer reaches it.
     */
    private final LongHashSet comparable = new LongHashSet();

    private long nextSendNs;
    private long nextRepeatNs;
    private long nextIncarnationNs;
    private long unacknowledgedSinceNs = NEVER;
    private long lastStaleBootId;
    private int announcedLevel;
    private boolean isComplete;
    private boolean isRiseDue = true;
    private boolean knowsLeader;
    private long usedIncarnation;
    private long stagedIncarnation;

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
        self = new RunningMember(metadata, log, peers, address, this::isComplete);
        origins = new OriginCheck(metadata, log, peers, self);
        codec = new HandshakeCodec(knowsOrigins());
        if (!knowsOrigins() && metadata.incarnation() == 0) {
            metadata.resetIncarnation();
        }
        usedIncarnation = metadata.incarnation();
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

    public LocalMember self() {
        return self;
    }

    /** Observes a Raft message, whether or not it is admitted. */
    public void onMessage(Message message) {
        if (isRiseDue && answeredBy.contains(message.from()) && origins.sharesOrigin(message.from())) {
            knowsLeader |= Incarnation.showsLeader(message, raft.term(), metadata.voteFloorTerm());
        }
    }

    /** The new process may have another disk. */
    public void onPeerRestarted(long memberId) {
        origins.onPeerRestarted(memberId);
        comparable.remove(memberId);
    }

    public int doWork(long nowNs) {
        if (isRiseDue) {
            raiseIncarnation(nowNs);
        }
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
        checkComplete();
        address.doWork(isComplete, nowNs);
        origins.expire(nowNs);
        scheduleRise(nowNs);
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
            if (repeats || peers.version(memberId) == null || (isRiseDue && !answeredBy.contains(memberId))) {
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

    private Incarnation incarnation() {
        return new Incarnation(metadata.incarnation(), usedIncarnation);
    }

    private void scheduleRise(long nowNs) {
        boolean isRising = isRiseDue || metadata.incarnation() < stagedIncarnation;
        // A wait for a leader is no service: the only peers that answer may have even older disks.
        boolean hasServed = nowNs - nextIncarnationNs >= 0 && raft.isLed();
        if (!isRising && (hasServed || lacksTag(metadata.incarnation())) && knownIds().length > 1) {
            askForRise(nowNs);
        }
    }

    private void askForRise(long nowNs) {
        isRiseDue = true;
        knowsLeader = false;
        answeredBy.clear();
        nextRepeatNs = nowNs;
    }

    private void raiseIncarnation(long nowNs) {
        boolean awaitsLeader = metadata.hasUnboundedVoteFloor() && knowsOrigins();
        if (Incarnation.mayRise(isQuorum(answeredBy), knowsLeader, awaitsLeader)) {
            stage(incarnation().next());
            isRiseDue = false;
            nextIncarnationNs = nowNs + INCARNATION_INTERVAL_NS;
        }
    }

    /** Call before the term of a {@code stele continue} is saved, so that the same save covers the number. */
    public void passGivenUpDisks() {
        stage(incarnation().pastGivenUpDisks());
    }

    private void stage(long number) {
        long next = Math.max(number, stagedIncarnation + 1);
        stagedIncarnation = lacksTag(next) ? metadata.origin().taggedAfter(next) : next;
        metadata.stageIncarnation(stagedIncarnation);
    }

    private boolean lacksTag(long number) {
        return OriginRules.usesTag(self) && !metadata.origin().isTagOf(number) && knownIds().length > 1;
    }

    /** All member IDs; for a member without state, those of its seed members. */
    private long[] knownIds() {
        Membership membership = raft.membership();
        return membership.isEmpty() ? peers.seedIds() : membership.memberIds();
    }

    /** If a silent leader's process has ended, its host rejects this datagram and the election starts early. */
    public void pingSilentLeader() {
        if (raft.leaderSilentTicks() > NodeConfig.TICKS_PER_HEARTBEAT) {
            sendHandshake(raft.leaderId(), true); // any other handshake would count as an answer
        }
    }

    /** For a peer that has not accepted this boot ID yet. */
    public void resendHandshakes(long memberId) {
        sendHandshake(memberId, true);
    }

    private void checkComplete() {
        isComplete = isComplete || isQuorum(acknowledgedBy);
    }

    /** Whether these peers and this member are enough to speak for the cluster. */
    private boolean isQuorum(LongHashSet peerIds) {
        if (address.isUnlisted()) {
            return address.isInEveryQuorum(peerIds::contains);
        }
        // A member without a state may have lost it, and must not vote before its peers have checked.
        long[] voters =
                raft.membership().isEmpty() ? knownIds() : raft.membership().voters();
        int count = 0;
        for (long memberId : voters) {
            count += peerIds.contains(memberId) ? 1 : 0;
        }
        return count >= voters.length / 2
                || configurations.isAcknowledgedByQuorum(
                        peerIds, state.machine().appliedIndex());
    }

    /** Of this member's configuration, if it is a voter in it. */
    private int voterCount() {
        Membership membership = state.machine().members().membership();
        return membership.isVoter(raft.memberId()) ? membership.voterCount() : 0;
    }

    private void sendHandshake(long memberId, boolean asks) {
        boolean tells = origins.mayTellIncarnation(memberId);
        boolean recalls = tells && isComparable(memberId);
        long number = knowsOrigins() ? incarnation().own() : metadata.incarnation();
        codec.write(tells ? number : 0, config.bootId(), log.level().onDisk())
                .knownIncarnation(recalls ? metadata.peerIncarnation(memberId) : 0)
                .knownBootId(recalls ? metadata.peerBootId(memberId) : 0)
                .term(raft.term())
                .asks((byte) (asks ? 1 : 0))
                .appliedIndex(state.machine().appliedIndex())
                .memberDigest(state.machine().members().digestLow())
                .voterCount(voterCount())
                .offeredLevel(log.level().offered())
                .clusterLevel(state.machine().featureLevel())
                .release(Version.NUMBER)
                .originId(metadata.origin().id())
                .originStatus((short) metadata.origin().status().code())
                .leads((byte) (raft.isLeader() ? 1 : 0))
                .lostTerm(isRiseDue && metadata.hasUnboundedVoteFloor() ? metadata.voteFloorTerm() : 0)
                .hasHistory((byte) (self.hasData() ? 1 : 0));
        peers.send(memberId, StreamKind.URGENT, codec.buffer(), 0, codec.length());
    }

    public void onHandshake(long memberId, DirectBuffer source, int offset, int length, long nowNs) {
        IntroductionDecoder handshake = codec.read(source, offset, length);
        boolean isAdmitted = origins.onReport(memberId, codec.origin(), handshake.term(), nowNs);
        if (isAdmitted) {
            // First, so that a member that is too old for its cluster stops before it writes anything.
            log.level().adopt("the cluster", codec.clusterLevel());
            peers.onVersion(memberId, codec.version(nowNs));
            peers.onBootId(memberId, handshake.bootId());
            recordPeer(memberId, handshake.incarnation(), handshake.bootId());
            if (codec.hasVoterCount()) {
                configurations.put(
                        memberId, handshake.appliedIndex(), handshake.memberDigest(), handshake.voterCount());
            }
            checkOwnIncarnation(memberId, handshake, nowNs);
        }
        if (handshake.asks() == 1) {
            sendHandshake(memberId, false); // also to a refused peer, so that it can report the mismatch too
        }
        if (isAdmitted && codec.hasState()) {
            provisionalPeers.onState(memberId, handshake.appliedIndex(), handshake.memberDigest());
        }
    }

    /** False only where the simulator runs this code as an older release, which always tells a number. */
    private boolean knowsOrigins() {
        return log.level().supports(FeatureLevel.CLUSTER_ORIGIN);
    }

    /** Whether the peer's current process may be judged by the number that this member remembers. */
    private boolean isComparable(long memberId) {
        return !metadata.wasPeerProvisional(memberId)
                || (origins.isAdmitted(memberId) && comparable.contains(memberId));
    }

    private void recordPeer(long memberId, long incarnation, long bootId) {
        PeerOrigin peer = origins.reportOf(memberId);
        boolean isRecordedProcess = bootId == metadata.peerBootId(memberId);
        if (isRecordedProcess || Incarnation.isComparableWithProvisional(peer, codec.lostTerm())) {
            comparable.add(memberId);
        }
        if (incarnation > (isComparable(memberId) ? metadata.peerIncarnation(memberId) : 0)) {
            metadata.recordPeer(memberId, incarnation, bootId, peer.origin().isProvisional());
        } else if (incarnation != 0 && !isRecordedProcess && bootId != lastStaleBootId) {
            lastStaleBootId = bootId;
            LOG.warn(
                    "member {} reported stale incarnation {} (highest seen: {}); check for a restored or"
                            + " emptied data directory, or a second process with the same member ID",
                    peers.describe(memberId),
                    incarnation,
                    metadata.peerIncarnation(memberId));
        }
    }

    private void checkOwnIncarnation(long memberId, IntroductionDecoder handshake, long nowNs) {
        long remembered = handshake.knownIncarnation();
        boolean isOfThisProcess = handshake.knownBootId() == config.bootId();
        switch (incarnation().compare(remembered, isOfThisProcess)) {
            case ACKNOWLEDGED -> {
                acknowledgedBy.add(memberId);
                checkComplete();
            }
            case EARLIER -> {
                if (!isOfThisProcess) {
                    acknowledgedBy.remove(memberId);
                }
            }
            case DISK_ROLLED_BACK -> onRollback(memberId, remembered, handshake.term(), nowNs);
            case PROCESS_ROLLED_BACK ->
                throw new RollbackDetectedException("rollback of the running process detected (a restored VM?): member "
                        + peers.describe(memberId) + " has seen incarnation " + remembered
                        + ", and this process has " + metadata.incarnation());
        }
        // Before it has heard from this member, a peer may withhold what it remembers.
        if (handshake.asks() == 0 && Incarnation.countsAnswer(self.lastTerm(), codec.lostTerm())) {
            answeredBy.add(memberId);
        }
        warnIfUnheard(memberId, handshake, nowNs);
    }

    /** A member that its peers neither answer nor acknowledge is unreachable, or has a duplicate. */
    private void warnIfUnheard(long memberId, IntroductionDecoder handshake, long nowNs) {
        if (!acknowledgedBy.isEmpty() || (incarnation().own() == 0 && handshake.asks() == 0)) {
            unacknowledgedSinceNs = NEVER;
        } else if (unacknowledgedSinceNs == NEVER) {
            unacknowledgedSinceNs = nowNs;
        } else if (handshake.knownBootId() != 0 && nowNs - unacknowledgedSinceNs >= UNACKNOWLEDGED_WARNING_NS) {
            unacknowledgedSinceNs = nowNs;
            LOG.error(
                    "member {} does not acknowledge this member, {}; check for a second process with the"
                            + " same member ID, or for UDP that is blocked in one direction",
                    peers.describe(memberId),
                    peers.describe(raft.memberId()));
        }
    }

    private void onRollback(long memberId, long knownIncarnation, long peerTerm, long nowNs) {
        LOG.error(
                "rollback detected: member {} has seen incarnation {} of this member, and the data"
                        + " directory has {}. It was restored or emptied, its disk is not mounted, or a second"
                        + " process has this member ID."
                        + " This member stays out of elections until it has caught up",
                peers.describe(memberId),
                knownIncarnation,
                metadata.incarnation());
        isComplete = false;
        acknowledgedBy.clear();
        log.abstainThrough(Incarnation.abstentionTerm(raft.term(), peerTerm));
        origins.onRecognizedBy(memberId);
        metadata.resetIncarnation();
        usedIncarnation = knownIncarnation;
        stagedIncarnation = 0;
        askForRise(nowNs);
    }
}
