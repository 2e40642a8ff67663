package io.stele.node.maintenance;

import io.stele.consensus.RaftStatus;
import io.stele.membership.Membership;
import io.stele.node.peer.Peers;
import io.stele.node.state.RecentDigests;
import io.stele.node.state.StateIntegrity;
import io.stele.node.state.StateView;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.SendResult;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.DigestReplyDecoder;
import io.stele.transport.peer.codec.DigestReplyEncoder;
import io.stele.transport.peer.codec.DigestVerdictDecoder;
import io.stele.transport.peer.codec.DigestVerdictEncoder;
import io.stele.transport.peer.codec.LeaderDigestDecoder;
import io.stele.transport.peer.codec.LeaderDigestEncoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the members' state digests. While entries are applied, the leader requests the digest at its own applied
 * index once per heartbeat.
 *
 * <ol>
 *   <li>If a majority of the voters agrees, the leader sends the majority's digest to each member that differs. That
 *       member compares it with its own and fences itself.
 *   <li>If the reachable members differ and no majority agrees, the cluster is corrupt, and the next request says so.
 * </ol>
 *
 * A lagging member responds once it has applied the entry, and not at all if a snapshot took it past that entry. An
 * idle cluster whose members have agreed is not checked.
 *
 * <p>A request leaves with a heartbeat, and so its response usually leaves with the heartbeat's.
 */
public final class CorruptionCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptionCheck.class);

    /** The digest rules. A new version needs a new feature level, so that all members change at the same entry. */
    private static final short DIGEST_VERSION = 2;

    private static final long REPEAT_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    /** A member that did not respond is asked again after this time, even if nothing was applied. */
    private static final long REST_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long NEVER = -1;

    private final RaftStatus raft;
    private final StateView state;
    private final StateIntegrity integrity;
    private final RecentDigests digests;
    private final Peers peers;
    private final long intervalNs;
    private DigestRound round = new DigestRound();
    /** The last round in which members differed and no majority agreed; null once that is over. */
    private DigestRound dispute;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final LeaderDigestDecoder leaderDigest = new LeaderDigestDecoder();
    private final LeaderDigestEncoder leaderDigestEncoder = new LeaderDigestEncoder();
    private final DigestReplyDecoder reply = new DigestReplyDecoder();
    private final DigestReplyEncoder replyEncoder = new DigestReplyEncoder();
    private final DigestVerdictDecoder verdict = new DigestVerdictDecoder();
    private final DigestVerdictEncoder verdictEncoder = new DigestVerdictEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);
    private long beganNs;
    private long askedNs;
    private long agreedIndex = NEVER;
    private boolean agreedByAll;

    private long requestedIndex = NEVER;
    private long requestedTerm;
    private long requestedBy;

    /** @param intervalNs the least time between two rounds, since reads cause many more heartbeats */
    public CorruptionCheck(
            RaftStatus raft,
            StateView state,
            StateIntegrity integrity,
            RecentDigests digests,
            Peers peers,
            long intervalNs,
            long nowNs) {
        this.raft = raft;
        this.state = state;
        this.integrity = integrity;
        this.digests = digests;
        this.peers = peers;
        this.intervalNs = intervalNs;
        beganNs = nowNs;
    }

    public int doWork(long nowNs) {
        if (state.isFenced()) {
            requestedIndex = NEVER;
            round.close();
            return 0;
        }
        return raft.isLeader() ? ask(nowNs) : answer();
    }

    /** A restarted member's state has to be checked again. */
    public void onPeerRestarted() {
        agreedIndex = NEVER;
    }

    // The leader

    private int ask(long nowNs) {
        Membership membership = raft.membership();
        if (!membership.contains(raft.memberId())) {
            round.close(); // removed, but leading until the transfer ends
            return 0;
        }
        if (round.isOpen() && !round.isOf(membership, raft.term())) {
            round.close();
        }
        if (round.isOpen()) {
            return resume(nowNs);
        }
        if (membership.isSoleVoter(raft.memberId()) && !membership.hasLearners()) {
            integrity.corruptCluster(false, state.machine().appliedIndex());
        }
        return 0;
    }

    /** The leader has sent a heartbeat, which has yet to be flushed. */
    public void onHeartbeat(long nowNs) {
        Membership membership = raft.membership();
        boolean mayAsk = raft.isLeader() && !state.isFenced() && membership.contains(raft.memberId());
        if (!mayAsk || round.isOpen() || nowNs - beganNs < intervalNs || !isDue(nowNs)) {
            return;
        }
        beganNs = nowNs;
        long logIndex = state.machine().appliedIndex();
        round.open(membership, raft.term(), logIndex);
        round.answer(
                raft.memberId(), state.machine().digestLow(), state.machine().digestHigh());
        sendDigests(nowNs);
    }

    private boolean isDue(long nowNs) {
        return state.machine().appliedIndex() != agreedIndex || (!agreedByAll && nowNs - beganNs >= REST_NS);
    }

    private int resume(long nowNs) {
        boolean complete = round.isComplete();
        if (complete || nowNs - beganNs >= TIMEOUT_NS || lacksOnlyLateReplicas(nowNs)) {
            conclude(complete);
            return 1;
        }
        if (nowNs - askedNs >= REPEAT_NS) {
            sendDigests(nowNs);
        }
        return 0;
    }

    /** A read replica that is off or behind must not make the voters' checks rare. */
    private boolean lacksOnlyLateReplicas(long nowNs) {
        for (int i = 0; i < round.count(); i++) {
            long memberId = round.member(i);
            if (!round.isAnswered(i)
                    && !(state.machine().members().isReplica(memberId)
                            && (raft.isSilent(memberId) || nowNs - beganNs >= REPEAT_NS))) {
                return false;
            }
        }
        return true;
    }

    private void sendDigests(long nowNs) {
        askedNs = nowNs;
        int self = place(raft.memberId());
        leaderDigestEncoder
                .wrapAndApplyHeader(buffer, 0, headerEncoder)
                .term(raft.term())
                .logIndex(round.logIndex())
                .digestLow(round.low(self))
                .digestHigh(round.high(self))
                .digestVersion(DIGEST_VERSION)
                .corrupt((byte) (state.isClusterCorrupt() ? 1 : 0));
        for (int i = 0; i < round.count(); i++) {
            if (!round.isAnswered(i)) {
                send(round.member(i), LeaderDigestEncoder.BLOCK_LENGTH);
            }
        }
    }

    private int place(long memberId) {
        int place = 0;
        while (round.member(place) != memberId) {
            place++;
        }
        return place;
    }

    private void conclude(boolean complete) {
        DigestRound ended = round;
        ended.close();
        boolean hasMajority = ended.majority() >= 0;
        if (!hasMajority && ended.hasDifference(true)) {
            integrity.corruptCluster(true, ended.logIndex());
            dispute = ended;
            round = new DigestRound();
        } else if (hasMajority || (dispute != null && dispute.isSettled(raft.membership()))) {
            integrity.corruptCluster(false, ended.logIndex());
            dispute = null;
        }
        if (hasMajority && !ended.hasDifference(false)) {
            agreedIndex = ended.logIndex();
            agreedByAll = complete;
        }
    }

    /** Sends the majority's digest to the members that differ, as soon as there is a majority. */
    private void sendVerdicts() {
        int majority = round.majority();
        for (int i = 0; majority >= 0 && i < round.count(); i++) {
            if (!round.isAnswered(i) || round.agree(i, majority)) {
                continue;
            }
            LOG.error(
                    "corruption check: the digest of member {} at index {} differs from the majority's;"
                            + " fencing it",
                    peers.describe(round.member(i)),
                    round.logIndex());
            if (round.member(i) == raft.memberId()) {
                integrity.fenceDiverged(differing(round.logIndex()));
            } else {
                verdictEncoder
                        .wrapAndApplyHeader(buffer, 0, headerEncoder)
                        .term(raft.term())
                        .logIndex(round.logIndex())
                        .digestLow(round.low(majority))
                        .digestHigh(round.high(majority));
                send(round.member(i), DigestVerdictEncoder.BLOCK_LENGTH);
            }
        }
    }

    private static String differing(long logIndex) {
        return "its digest differs from the majority's at index " + logIndex;
    }

    public void onReply(long memberId, DirectBuffer source, int offset, int length) {
        int at = blockAt(source, offset, length, DigestReplyDecoder.BLOCK_LENGTH);
        reply.wrap(source, at, header.blockLength(), header.version());
        if (!round.isOpen()
                || !raft.isLeader()
                || reply.term() != raft.term()
                || reply.logIndex() != round.logIndex()
                || !round.answer(memberId, reply.digestLow(), reply.digestHigh())) {
            return;
        }
        if (round.hasDifference(false)) {
            sendVerdicts();
        }
    }

    // The follower

    public void onLeaderDigest(long memberId, DirectBuffer source, int offset, int length) {
        int at = blockAt(source, offset, length, LeaderDigestDecoder.BLOCK_LENGTH);
        leaderDigest.wrap(source, at, header.blockLength(), header.version());
        if (!isFromLeader(memberId, leaderDigest.term())) {
            return;
        }
        if (leaderDigest.digestVersion() > DIGEST_VERSION) {
            throw new UnsupportedVersionException(
                    "the leader's digest version", leaderDigest.digestVersion(), DIGEST_VERSION);
        }
        if (leaderDigest.digestVersion() < DIGEST_VERSION) {
            throw new MalformedMessageException("no release uses digest version " + leaderDigest.digestVersion());
        }
        integrity.corruptCluster(leaderDigest.corrupt() == 1, leaderDigest.logIndex());
        if (state.isFenced()) {
            return; // a fenced member's digest is known to be wrong
        }
        dispute = leaderDigest.corrupt() == 1 ? differenceFrom(memberId) : null;
        requestedIndex = leaderDigest.logIndex();
        requestedTerm = leaderDigest.term();
        requestedBy = memberId;
        answer();
    }

    /** The next leader has to know which members differed, to notice when an operator removes one of them. */
    private DigestRound differenceFrom(long leaderId) {
        boolean isKnown = digests.find(leaderDigest.logIndex());
        boolean differs =
                isKnown && (digests.low() != leaderDigest.digestLow() || digests.high() != leaderDigest.digestHigh());
        if (!differs) {
            return dispute; // not applied yet, or the difference is between other members
        }
        DigestRound difference = new DigestRound();
        difference.open(raft.membership(), leaderDigest.term(), leaderDigest.logIndex());
        difference.answer(raft.memberId(), digests.low(), digests.high());
        difference.answer(leaderId, leaderDigest.digestLow(), leaderDigest.digestHigh());
        difference.close();
        return difference;
    }

    private boolean isFromLeader(long memberId, long term) {
        return !raft.isLeader() && raft.leaderId() == memberId && raft.term() == term;
    }

    private int answer() {
        if (requestedIndex == NEVER || state.machine().appliedIndex() < requestedIndex) {
            return 0;
        }
        if (digests.find(requestedIndex)) {
            replyEncoder
                    .wrapAndApplyHeader(buffer, 0, headerEncoder)
                    .term(requestedTerm)
                    .logIndex(requestedIndex)
                    .digestLow(digests.low())
                    .digestHigh(digests.high());
            if (send(requestedBy, DigestReplyEncoder.BLOCK_LENGTH) == SendResult.BACK_PRESSURED) {
                return 0;
            }
        }
        requestedIndex = NEVER;
        return 1;
    }

    public void onVerdict(long memberId, DirectBuffer source, int offset, int length) {
        int at = blockAt(source, offset, length, DigestVerdictDecoder.BLOCK_LENGTH);
        verdict.wrap(source, at, header.blockLength(), header.version());
        if (!isFromLeader(memberId, verdict.term()) || !digests.find(verdict.logIndex())) {
            return;
        }
        if (digests.low() != verdict.digestLow() || digests.high() != verdict.digestHigh()) {
            integrity.fenceDiverged(differing(verdict.logIndex()));
        }
    }

    private int blockAt(DirectBuffer source, int offset, int length, int blockLength) {
        header.wrap(source, offset);
        if (length < MessageHeaderDecoder.ENCODED_LENGTH + blockLength || header.blockLength() < blockLength) {
            throw new MalformedMessageException("a digest message is truncated");
        }
        return offset + MessageHeaderDecoder.ENCODED_LENGTH;
    }

    private int send(long memberId, int blockLength) {
        return peers.send(memberId, StreamKind.URGENT, buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + blockLength);
    }
}
