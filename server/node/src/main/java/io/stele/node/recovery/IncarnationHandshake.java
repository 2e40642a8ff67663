package io.stele.node.recovery;

import io.stele.consensus.Message;
import io.stele.consensus.RaftStatus;
import io.stele.membership.Membership;
import io.stele.node.log.MemberMetadata;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.AddressChange;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.peer.ProvisionalPeers;
import io.stele.node.recovery.rules.Incarnation;
import io.stele.node.recovery.rules.LocalMember;
import io.stele.node.state.StateView;
import io.stele.settings.Version;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.IntroductionDecoder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and receives the handshakes that detect a member which was started from an old copy of its data directory, and
 * so has forgotten votes and acknowledged entries. {@link Incarnation} has the rules.
 *
 * <ol>
 *   <li>A new process asks its peers which incarnation number they remember of it ({@link PeerIncarnations}). It
 *       exchanges no Raft message before one of them has answered.
 *   <li>A higher number than its own reveals a rollback. The member then gives up voting in far more terms than can
 *       have passed, and sets an unbounded vote floor. A read replica skips no term ({@link ReplicaProof}).
 *   <li>After their answers it saves the next number ({@link OwnIncarnation}). The peers save that too, and then
 *       acknowledge it.
 *   <li>The member neither votes nor campaigns until a quorum has acknowledged the number ({@link AcknowledgingPeers}).
 * </ol>
 */
public final class IncarnationHandshake {
    private static final Logger LOG = LoggerFactory.getLogger(IncarnationHandshake.class);
    private static final long SEND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long REPEAT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private final NodeConfig config;
    private final MemberMetadata metadata;
    private final ReplicatedLog log;
    private final StateView state;
    private final PeerRegistry peers;
    private final RaftStatus raft;
    private final ProvisionalPeers provisionalPeers;
    private final AddressChange address;
    private final AcknowledgingPeers acknowledgers;
    private final LocalMember self;
    private final PeerTimelines peerTimelines;
    private final OwnIncarnation own;
    private final PeerIncarnations remembered;
    private final ReplicaProof replicaProof = new ReplicaProof();
    private final HandshakeCodec codec = new HandshakeCodec();

    private long nextSendNs;
    private long nextRepeatNs;
    private int announcedLevel;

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
        this.provisionalPeers = provisionalPeers;
        address = new AddressChange(config, metadata, state, peers, provisionalPeers, nowNs);
        acknowledgers = new AcknowledgingPeers(raft, state, peers, address);
        self = new RunningMember(metadata, log, peers, address, acknowledgers);
        peerTimelines = new PeerTimelines(metadata, log, peers, self);
        own = new OwnIncarnation(metadata, raft, self, acknowledgers, nowNs);
        remembered = new PeerIncarnations(metadata, peers, peerTimelines);
        nextSendNs = nowNs;
        nextRepeatNs = nowNs;
    }

    public PeerTimelines peerTimelines() {
        return peerTimelines;
    }

    public LocalMember self() {
        return self;
    }

    public boolean mayCampaign() {
        return acknowledgers.isAcknowledged() && !isOutdated();
    }

    /**
     * Whether a member has appeared whose addition is missing from this member's log, and no peer has answered yet.
     * Only a sole voter can lead in that state.
     */
    private boolean isOutdated() {
        return !peers.hasAnyAnswered() && peers.hasUnlisted() && !raft.isMembershipChangePending();
    }

    /** Observes a Raft message, whether or not it is admitted. */
    public void onMessage(Message message) {
        if (own.awaitsLeaderFrom(message.from()) && peerTimelines.sharesTimeline(message.from())) {
            own.onMessage(message);
        }
    }

    /** The new process may have another disk. */
    public void onPeerRestarted(long memberId) {
        peerTimelines.onPeerRestarted(memberId);
        remembered.onPeerRestarted(memberId);
    }

    /**
     * A peer has found another process with this member's ID. Returns whether this one is the duplicate. It is not
     * while a quorum takes it for the member, because that peer's member list may have an old address.
     */
    public boolean onRejectedAsDuplicate(long memberId) {
        acknowledgers.remove(memberId);
        return !acknowledgers.areHeard();
    }

    public int doWork(long nowNs) {
        if (isOutdated() && raft.isLeader()) {
            LOG.error(
                    "member {} belongs to this cluster, but this data directory has never added it; this member stops"
                            + " leading. Either this disk is an old image, or that member has joined a clone of this"
                            + " host. Follow 'A host was reverted to an old image' in docs/recovery.md",
                    peers.describe(peers.unlistedIds().min().orElseThrow()));
            log.forgetLeader();
        }
        own.riseIfAnswered(nowNs);
        if (peerTimelines.advance()) {
            nextSendNs = nowNs;
            nextRepeatNs = nowNs;
        }
        if (metadata.publishStaged()) {
            nextRepeatNs = nowNs; // this member's number may have risen, or a peer waits for its acknowledgement
        } else if (nowNs - nextSendNs < 0) {
            return 0;
        }
        nextSendNs = nowNs + SEND_INTERVAL_NS;
        acknowledgers.count();
        address.doWork(acknowledgers.isAcknowledged(), nowNs);
        peerTimelines.expire(nowNs);
        boolean repeats = own.scheduleRise(nowNs)
                || nowNs - nextRepeatNs >= 0
                || announcedLevel != log.level().onDisk();
        announcedLevel = log.level().onDisk();
        if (repeats) {
            nextRepeatNs = nowNs + REPEAT_INTERVAL_NS;
        }
        askPeers(repeats);
        return 0;
    }

    private void askPeers(boolean asksAll) {
        Membership membership = raft.membership();
        for (long memberId : membership.isEmpty() ? peers.seedIds() : membership.memberIds()) {
            if (memberId != raft.memberId() && (asksAll || isUnfinished(memberId))) {
                sendHandshake(memberId, true);
            }
        }
        // Until it hears from this process, a provisional peer encrypts its frames with the previous one's keys.
        for (int i = 0; i < provisionalPeers.count(); i++) {
            long memberId = provisionalPeers.memberId(i);
            if (asksAll || peers.version(memberId) == null || own.awaitsAnswerFrom(memberId)) {
                sendHandshake(memberId, true);
            }
        }
    }

    private boolean isUnfinished(long memberId) {
        return peerTimelines.isAdmitted(memberId)
                ? !peers.hasAcknowledged(memberId) || peerTimelines.isProvisional(memberId)
                : !peerTimelines.isRefused(memberId);
    }

    /** If a silent leader's process has ended, its host rejects this datagram and the election starts early. */
    public void pingSilentLeader() {
        if (raft.leaderSilentTicks() > NodeConfig.TICKS_PER_HEARTBEAT) {
            sendHandshake(raft.leaderId(), true); // the leader would take one that does not ask for an answer
        }
    }

    /** For a peer that has not accepted this boot ID yet. */
    public void resendHandshakes(long memberId) {
        sendHandshake(memberId, true);
    }

    private void sendHandshake(long memberId, boolean asks) {
        boolean recalls = remembered.isComparable(memberId);
        Membership applied = state.machine().members().membership();
        boolean vouches = state.machine().members().isReplica(memberId)
                && applied.isVoter(raft.memberId())
                && !applied.isJoint()
                && Incarnation.mayVouch(self, raft.isMembershipChangePending());
        codec.write()
                .incarnation(own.current().own())
                .bootId(config.bootId())
                .diskLevel(log.level().onDisk())
                .knownIncarnation(recalls ? metadata.peerIncarnation(memberId) : 0)
                .knownBootId(recalls ? metadata.peerBootId(memberId) : 0)
                .term(raft.term())
                .asks((byte) (asks ? 1 : 0))
                .appliedIndex(state.machine().appliedIndex())
                .memberDigest(state.machine().members().digestLow())
                .voterCount(applied.isVoter(raft.memberId()) ? applied.voterCount() : 0)
                .offeredLevel(log.level().offered())
                .clusterLevel(state.machine().featureLevel())
                .release(Version.NUMBER)
                .originId(metadata.timelineId().id())
                .originStatus((short) metadata.timelineId().status().code())
                .leads((byte) (raft.isLeader() ? 1 : 0))
                .lostTerm(own.lostTerm())
                .listsVoter((byte) (acknowledgers.isVoter(memberId) ? 1 : 0))
                .vouchedBootId(vouches ? peers.bootId(memberId) : 0)
                .hasHistory((byte) (self.hasData() ? 1 : 0));
        peers.send(memberId, StreamKind.URGENT, codec.buffer(), 0, codec.length());
    }

    public void onHandshake(long memberId, DirectBuffer source, int offset, int length, long nowNs) {
        IntroductionDecoder handshake = codec.read(source, offset, length);
        boolean isAdmitted = peerTimelines.onReport(memberId, codec.timeline(), handshake.term(), nowNs);
        if (isAdmitted) {
            // First, so that a member that is too old for its cluster stops before it writes anything.
            log.level().adopt("the cluster", handshake.clusterLevel());
            peers.onVersion(memberId, codec.version(nowNs));
            peers.onBootId(memberId, handshake.bootId());
            remembered.onReport(memberId, handshake.incarnation(), handshake.bootId(), handshake.lostTerm());
            acknowledgers
                    .configurations()
                    .put(memberId, handshake.appliedIndex(), handshake.memberDigest(), handshake.voterCount());
            checkOwnIncarnation(memberId, handshake, nowNs);
        }
        if (handshake.asks() == 1) {
            sendHandshake(memberId, false); // also to a refused peer, so that it can report the mismatch too
        }
        if (isAdmitted) {
            provisionalPeers.onState(memberId, handshake.appliedIndex(), handshake.memberDigest());
        }
    }

    private void checkOwnIncarnation(long memberId, IntroductionDecoder handshake, long nowNs) {
        long number = handshake.knownIncarnation();
        boolean isOfThisProcess = handshake.knownBootId() == config.bootId();
        switch (own.current().compare(number, isOfThisProcess)) {
            case ACKNOWLEDGED -> acknowledgers.add(memberId);
            case EARLIER -> {
                if (!isOfThisProcess) {
                    acknowledgers.remove(memberId);
                }
            }
            case DISK_ROLLED_BACK -> {
                logRollback(memberId, number);
                onRollback(memberId, number, handshake.term(), nowNs);
            }
            case PROCESS_ROLLED_BACK ->
                throw new RollbackDetectedException("rollback of the running process detected (a restored VM?): member "
                        + peers.describe(memberId) + " has seen incarnation " + number
                        + ", and this process has " + metadata.incarnation());
        }
        if (replicaProof.isAwaited() && !settlesReplica(memberId, handshake)) {
            peers.forgetAnswers();
            return;
        }
        if (wasAddedWithoutThisVoter(memberId)) {
            LOG.error(
                    "rollback detected: member {} was added to this cluster, although this data directory has this"
                            + " member as its only voter. {}",
                    peers.describe(memberId),
                    rollbackConsequence());
            onRollback(memberId, metadata.incarnation(), handshake.term(), nowNs);
        }
        // A peer's own question may have left before it heard from this process, and then withholds the number.
        boolean isAnswer = handshake.asks() == 0;
        if (isAnswer || peers.hasAcknowledged(memberId)) {
            peers.onAnswer();
        }
        if (isAnswer) {
            own.onAnswer(memberId, handshake.lostTerm());
        }
        acknowledgers.warnIfUnheard(
                memberId, isAnswer && own.current().own() == 0, handshake.knownBootId() != 0, nowNs);
    }

    /** By this member's own list, and by that of the peer whose handshake was read last. */
    private boolean mayBeReplica() {
        return !codec.listsVoter()
                && !raft.membership().isVoter(raft.memberId())
                && peers.replicaIds().contains(raft.memberId());
    }

    /** Returns whether the handshake has ended the wait of a rolled-back read replica. */
    private boolean settlesReplica(long memberId, IntroductionDecoder handshake) {
        if (!mayBeReplica()) {
            LOG.warn(
                    "member {} counts this member as a voter, so it stays out of elections until it has caught up",
                    peers.describe(memberId));
            log.abstainThrough(Incarnation.abstentionTerm(raft.term(), handshake.term(), false));
            replicaProof.await(false);
        } else if (codec.vouchesFor(config.bootId())) {
            if (handshake.term() > raft.term()) {
                log.abstainThrough(handshake.term()); // it may have been a voter until that term
            }
            replicaProof.onVouched(memberId, handshake.memberDigest(), handshake.voterCount());
        }
        return !replicaProof.isAwaited();
    }

    /**
     * A sole voter has appended every addition itself, so one that its log lacks was made on another disk. The peer's
     * number need not show that: the peer may never have met this member, or only a clone with a lower number.
     */
    private boolean wasAddedWithoutThisVoter(long memberId) {
        return raft.membership().isSoleVoter(raft.memberId())
                && !raft.membership().contains(memberId)
                && !raft.isMembershipChangePending()
                && !metadata.hasVoteFloor()
                && !state.isFenced()
                && peers.isUnknown(memberId)
                && peerTimelines.sharesTimeline(memberId);
    }

    private void logRollback(long memberId, long knownIncarnation) {
        LOG.error(
                "rollback detected: member {} has seen incarnation {} of this member, and the data"
                        + " directory has {}. It was restored or emptied, its disk is not mounted, or a second"
                        + " process has this member ID. {}",
                peers.describe(memberId),
                knownIncarnation,
                metadata.incarnation(),
                rollbackConsequence());
    }

    private String rollbackConsequence() {
        if (self.commitsAlone()) {
            return "That member may also have joined a clone, so this one stops serving and keeps its data";
        }
        return mayBeReplica()
                ? "This read replica catches up once it has reached a majority of the voters"
                : "This member stays out of elections until it has caught up";
    }

    private void onRollback(long memberId, long usedIncarnation, long peerTerm, long nowNs) {
        acknowledgers.clear();
        replicaProof.await(mayBeReplica());
        log.abstainThrough(Incarnation.abstentionTerm(raft.term(), peerTerm, replicaProof.isAwaited()));
        peerTimelines.onRecognizedBy(memberId);
        own.onRollback(usedIncarnation);
        nextRepeatNs = nowNs;
    }
}
