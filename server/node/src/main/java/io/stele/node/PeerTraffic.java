package io.stele.node;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.RaftStatus;
import io.stele.node.diagnostics.Diagnostics;
import io.stele.node.diagnostics.LeadershipLog;
import io.stele.node.diagnostics.PeerMonitor;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.maintenance.CorruptionCheck;
import io.stele.node.maintenance.StateRepair;
import io.stele.node.peer.MessageReader;
import io.stele.node.peer.OldPeers;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.peer.ProvisionalPeers;
import io.stele.node.peer.RaftFrames;
import io.stele.node.peer.RoundTrips;
import io.stele.node.recovery.IncarnationHandshake;
import io.stele.node.recovery.PeerTimelines;
import io.stele.node.recovery.rules.PeerAdmission;
import io.stele.node.recovery.rules.PeerAdmission.Verdict;
import io.stele.node.request.RequestPipeline;
import io.stele.node.snapshot.SnapshotReceiver;
import io.stele.node.snapshot.SnapshotSenders;
import io.stele.node.state.StateView;
import io.stele.protocol.MalformedMessageException;
import io.stele.transport.peer.PeerHandler;
import io.stele.transport.peer.codec.DigestReplyDecoder;
import io.stele.transport.peer.codec.DigestVerdictDecoder;
import io.stele.transport.peer.codec.ForwardedReplyDecoder;
import io.stele.transport.peer.codec.ForwardedRequestDecoder;
import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.LeaderDigestDecoder;
import io.stele.transport.peer.codec.LogQueryDecoder;
import io.stele.transport.peer.codec.ProvisionalPeerDecoder;
import io.stele.transport.peer.codec.SnapshotAckDecoder;
import io.stele.transport.peer.codec.SnapshotChunkDecoder;
import io.stele.transport.peer.codec.StateRequestDecoder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Receives peer frames and dispatches them by message type. */
final class PeerTraffic implements PeerHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTraffic.class);

    /**
     * Datagrams polled in one cycle, about 1 MiB; bounds how long the other phases wait. A busy member's cycles are
     * long, so fewer would starve forwarded writes and appends beside the member's own clients. Several chunks of a
     * snapshot share a cycle and an acknowledgement too.
     */
    private static final int FRAMES_PER_CYCLE = 768;

    /**
     * How long a follower leaves appends in their stream while it waits for a WAL segment. The replies to its clients'
     * writes and keep-alives wait behind them, so it then drops the appends, and the leader sends them again later.
     */
    private static final long DEFERRAL_NS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int MALFORMED_PER_WARNING = 1000;
    private static final long REPEATED_LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    /** The parts that find and repair wrong or lost data. */
    record Repairs(CorruptionCheck corruptionCheck, StateRepair recovery) {}

    private final RaftSender sender;
    private final SnapshotSenders snapshots;
    private final SnapshotReceiver receiver;
    private final CorruptionCheck corruptionCheck;
    private final StateRepair recovery;
    private final IncarnationHandshake handshake;
    private final PeerTimelines peerTimelines;
    private final ProvisionalPeers provisionalPeers;
    private final ReplicatedLog log;
    private final RaftStatus raft;
    private final StateView state;
    private final PeerRegistry peers;
    private final RequestPipeline pipeline;
    private final NanoClock time;
    private final RoundTrips roundTrips;
    private final Diagnostics diagnostics;
    private final PeerMonitor monitor;
    private final LeadershipLog leadership;
    private final OldPeers oldPeers;
    private final MessageReader reader = new MessageReader();
    private final Message refusal = new Message();
    private final PeerHandler raftOnly = new RaftFrames(this);
    private long nextUnknownPeerLogNs;
    private long nextDuplicateLogNs;
    private long hadSegmentNs;
    private long malformedCount;
    private long leaderCommit = Long.MAX_VALUE;
    private boolean isDuplicate;
    private boolean areRepliesFirst;

    PeerTraffic(
            RaftSender sender,
            SnapshotSenders snapshots,
            SnapshotReceiver receiver,
            Repairs repairs,
            IncarnationHandshake handshake,
            ProvisionalPeers provisionalPeers,
            Owners owners) {
        this.sender = sender;
        this.snapshots = snapshots;
        this.receiver = receiver;
        corruptionCheck = repairs.corruptionCheck();
        recovery = repairs.recovery();
        this.handshake = handshake;
        peerTimelines = handshake.peerTimelines();
        this.provisionalPeers = provisionalPeers;
        log = owners.log();
        raft = log.status();
        state = owners.state();
        peers = owners.peers();
        oldPeers = new OldPeers(peers);
        pipeline = owners.pipeline();
        time = owners.time();
        roundTrips = owners.diagnostics().counters().roundTrips();
        diagnostics = owners.diagnostics();
        monitor = diagnostics.peerMonitor();
        leadership = owners.diagnostics().leadership();
        nextUnknownPeerLogNs = time.nanoTime();
        nextDuplicateLogNs = time.nanoTime();
        hadSegmentNs = time.nanoTime();
    }

    /** Polls frames, then continues queued appends and snapshot transfers. */
    int doWork(long nowNs) {
        if (!awaitsSegment()) {
            hadSegmentNs = nowNs;
        }
        boolean defersAppends = awaitsSegment() && nowNs - hadSegmentNs < DEFERRAL_NS_MAX;
        int workCount = defersAppends ? peers.pollUrgent(this, FRAMES_PER_CYCLE) : peers.poll(this, FRAMES_PER_CYCLE);
        int sentCount = sendWaiting(nowNs) + receiver.doWork(nowNs);
        return workCount + sentCount;
    }

    /**
     * Entries and snapshots share a stream with the replies to forwarded requests, and can fill it for as long as its
     * follower is behind. So the two take turns in being the first to use the capacity that a poll has freed.
     */
    private int sendWaiting(long nowNs) {
        int replyCount = areRepliesFirst ? pipeline.retryReplies() : 0;
        int replicationCount = sender.doWork(nowNs) + snapshots.doWork(nowNs);
        if (replyCount + replicationCount > 0) {
            areRepliesFirst = replicationCount > 0;
        }
        return replyCount + replicationCount;
    }

    private boolean awaitsSegment() {
        return !raft.isLeader() && log.awaitsSegment();
    }

    /** Polls heartbeats and votes only. Other urgent frames are dropped, and bulk frames stay queued. */
    void pollControlMessages() {
        peers.pollUrgent(raftOnly, FRAMES_PER_CYCLE);
    }

    /** Only decoding reports a malformed frame. Any other exception is a fault of this member, and stops it. */
    @Override
    public void onFrame(long memberId, DirectBuffer buffer, int offset, int length) {
        int templateId = reader.templateId(buffer, offset, length);
        if (oldPeers.refuses(memberId, templateId, buffer, offset, length, time.nanoTime())) {
            return;
        }
        if (!peerTimelines.isRefused(memberId)) {
            monitor.onFrame(memberId, time.nanoTime());
        }
        try {
            dispatch(memberId, templateId, buffer, offset, length, time.nanoTime());
        } catch (MalformedMessageException e) {
            if (malformedCount++ % MALFORMED_PER_WARNING == 0) {
                LOG.warn("dropped a malformed frame from member {}: {}", peers.describe(memberId), e.getMessage());
            }
        }
    }

    private void dispatch(long from, int templateId, DirectBuffer buffer, int offset, int length, long nowNs) {
        peerTimelines.observeSaved();
        if (MessageReader.isRaft(templateId)) {
            onMessage(checked(reader.read(from, raft.memberId(), buffer, offset, length)), nowNs);
            return;
        }
        if (!mayReceive(from, templateId)) {
            return;
        }
        switch (templateId) {
            case ForwardedRequestDecoder.TEMPLATE_ID -> {
                sender.onRequest(from);
                pipeline.onForwardedRequest(from, buffer, offset, length, nowNs);
            }
            case ForwardedReplyDecoder.TEMPLATE_ID -> pipeline.onForwardedReply(from, buffer, offset, length, nowNs);
            case SnapshotChunkDecoder.TEMPLATE_ID -> {
                recovery.onChunk(nowNs);
                receiver.onChunk(from, buffer, offset, length, nowNs);
            }
            case SnapshotAckDecoder.TEMPLATE_ID -> {
                monitor.onProgress(from, nowNs);
                snapshots.onAck(from, buffer, offset, length, nowNs);
            }
            case LeaderDigestDecoder.TEMPLATE_ID -> corruptionCheck.onLeaderDigest(from, buffer, offset, length);
            case DigestReplyDecoder.TEMPLATE_ID -> corruptionCheck.onReply(from, buffer, offset, length);
            case DigestVerdictDecoder.TEMPLATE_ID -> corruptionCheck.onVerdict(from, buffer, offset, length);
            case IntroductionDecoder.TEMPLATE_ID -> handshake.onHandshake(from, buffer, offset, length, nowNs);
            case ProvisionalPeerDecoder.TEMPLATE_ID -> provisionalPeers.onAnnouncement(from, buffer, offset, length);
            case LogQueryDecoder.TEMPLATE_ID -> {} // a member of release 0.10.0 without a leader, which needs no answer
            case StateRequestDecoder.TEMPLATE_ID -> recovery.onRequest(from, buffer, offset, length);
            default -> throw new MalformedMessageException("unknown message type");
        }
    }

    private boolean mayReceive(long from, int templateId) {
        return switch (templateId) {
            case IntroductionDecoder.TEMPLATE_ID -> true;
            case ProvisionalPeerDecoder.TEMPLATE_ID ->
                !peerTimelines.isRefused(from); // a moved member may need it for its handshake
            case SnapshotChunkDecoder.TEMPLATE_ID ->
                PeerAdmission.admitsSnapshot(handshake.self(), peerTimelines.reportOf(from));
            default -> peerTimelines.isAdmitted(from);
        };
    }

    private Message checked(Message message) {
        try {
            message.check(raft.memberId());
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException(e.getMessage());
        }
        return message;
    }

    private void onMessage(Message message, long nowNs) {
        handshake.onMessage(message);
        admit(message, nowNs);
    }

    private void admit(Message message, long nowNs) {
        long from = message.from();
        Verdict verdict =
                PeerAdmission.RULES.decide(handshake.self(), peerTimelines.reportOf(from), message, hasSpace());
        switch (verdict) {
            case STEP -> step(message, message.entryCount(), nowNs);
            case STEP_WITHOUT_ENTRIES -> step(message, 0, nowNs);
            case STEP_WITHOUT_COMMIT_INDEX -> step(message.commit(0), 0, nowNs);
            case ADOPT_TIMELINE_ID -> {
                peerTimelines.adoptFrom(from);
                admit(message, nowNs);
            }
            case REFUSE_PEER -> peerTimelines.onContradiction(from, message.term(), nowNs);
            case NOTIFY_REMOVED -> notifyRemovedMember(message, nowNs);
            case DROP -> {}
        }
    }

    private void step(Message message, int entryLimit, long nowNs) {
        if (message.type() == MessageType.HEARTBEAT_REPLY) {
            roundTrips.onReply(message.from(), message.term(), message.round(), nowNs);
        } else if (message.type() == MessageType.APPEND_REPLY) {
            sender.onAppendReply(message);
        } else if (message.type() == MessageType.READ) {
            sender.onRequest(message.from());
        }
        leadership.onMessage(message, nowNs);
        log.step(message, entryLimit);
        if (message.type() == MessageType.HEARTBEAT && message.from() == raft.leaderId()) {
            diagnostics.onHeartbeat(message.cannotCommit());
        } else if (message.type() == MessageType.APPEND && message.from() == raft.leaderId()) {
            leaderCommit = message.commit();
        }
    }

    /** A fenced member writes no checkpoints, so its WAL only grows. On a full disk it votes but accepts no entries. */
    private boolean hasSpace() {
        return !(state.isFenced() && state.isDiskFull())
                && !(awaitsSegment() && time.nanoTime() - hadSegmentNs >= DEFERRAL_NS_MAX);
    }

    /** A removed member campaigns until it learns that its removal is committed. The rejection carries that index. */
    private void notifyRemovedMember(Message campaign, long nowNs) {
        long commit = Math.min(raft.commitIndex(), campaign.logIndex());
        long commitTerm = log.termAt(commit);
        if (commitTerm >= 0) {
            refusal.reset(MessageType.PRE_VOTE_REPLY, raft.memberId(), campaign.from(), raft.term());
            sender.send(refusal.commit(commit).commitTerm(commitTerm).refused(true), nowNs);
        }
    }

    @Override
    public void onPeerRestarted(long memberId) {
        LOG.info("member {} connected", peers.describe(memberId));
        peers.onPeerRestarted(memberId);
        handshake.onPeerRestarted(memberId);
        sender.onPeerRestarted(memberId);
        pipeline.onPeerStopped(memberId);
        snapshots.onPeerRestarted(memberId);
        corruptionCheck.onPeerRestarted();
        monitor.onProgress(memberId, time.nanoTime());
        log.onPeerRestarted(memberId);
    }

    @Override
    public void onPeerStopped(long memberId) {
        monitor.onStopped(memberId, time.nanoTime());
        log.onPeerStopped(memberId);
        pipeline.onPeerStopped(memberId);
    }

    @Override
    public void onChallenged(long memberId) {
        handshake.resendHandshakes(memberId);
    }

    @Override
    public void onRejectedAsDuplicate(long memberId) {
        if (isDuplicate) {
            return;
        }
        isDuplicate = handshake.onRejectedAsDuplicate(memberId);
        if (isDuplicate || time.nanoTime() - nextDuplicateLogNs >= 0) {
            nextDuplicateLogNs = time.nanoTime() + REPEATED_LOG_INTERVAL_NS;
            LOG.error(
                    "duplicate member ID: member {} reaches another process at the peer URL of member {}; {}",
                    peers.describe(memberId),
                    peers.describe(raft.memberId()),
                    isDuplicate ? "stopping" : "a quorum reaches this process, so stop the other one");
        }
    }

    @Override
    public void onUnknownPeer(long memberId) {
        if (time.nanoTime() - nextUnknownPeerLogNs >= 0) {
            nextUnknownPeerLogNs = time.nanoTime() + REPEATED_LOG_INTERVAL_NS;
            LOG.warn("ignoring messages from unknown or removed member {}", Long.toHexString(memberId));
        }
    }

    /**
     * The leader's commit index, or {@code Long.MAX_VALUE} before its first append. A heartbeat does not tell it: that
     * commits only the entries which this member is known to have.
     */
    long leaderCommit() {
        return raft.isLeader() ? raft.commitIndex() : leaderCommit;
    }

    /** Whether a peer has reported another process with this member's ID, and no quorum reaches this one. */
    boolean isDuplicate() {
        return isDuplicate;
    }

    void close() {
        snapshots.close();
        receiver.close();
    }
}
