package io.stele.node.diagnostics;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.RaftStatus;
import io.stele.node.peer.Peers;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each leader change with its cause, as far as this member has seen it. */
public final class LeadershipLog {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipLog.class);
    private static final int RECENT_MAX = 20;

    /** A leader that this member has seen elected. */
    record Change(long atNs, long term, long leaderId, String cause) {}

    private final RaftStatus raft;
    private final Peers peers;
    private final NodeCounters counters;
    private final long electionTimeoutNs;
    private final ArrayDeque<Change> recent = new ArrayDeque<>();
    private long leaderId;
    private long term;
    private long lostNs;
    private String cause = "first leader since this member started";

    /** An event that explains the loss of the leader, if that follows within two election timeouts. */
    private String evidence;

    private long evidenceNs;

    LeadershipLog(RaftStatus raft, Peers peers, NodeCounters counters, long electionTimeoutNs, long nowNs) {
        this.raft = raft;
        this.peers = peers;
        this.counters = counters;
        this.electionTimeoutNs = electionTimeoutNs;
        lostNs = nowNs;
    }

    /** This leader is about to give up its role. */
    public void onTransfer(String reason, long nowNs) {
        note("leadership transfer, because " + reason, nowNs);
    }

    /** Call before Raft steps the message. */
    public void onMessage(Message message, long nowNs) {
        if (raft.transferTarget() != 0 && hasEvidence(nowNs)) {
            evidenceNs = nowNs; // on slow disks a transfer takes many election timeouts
        }
        if (message.type() == MessageType.CAMPAIGN_NOW
                || (message.type() == MessageType.VOTE && message.byTransfer())) {
            note(causeOfTransfer(), nowNs);
        }
    }

    /** A transfer that this leader has begun by itself has its reason from {@link #onTransfer}. */
    private String causeOfTransfer() {
        if (!raft.isLeader()) {
            return "leadership transfer by the leader";
        }
        return raft.transferTarget() == 0
                ? "a member has followed an earlier leadership transfer late"
                : "leadership transfer requested by a client";
    }

    void onPeerStopped(long memberId, long nowNs) {
        if (memberId == leaderId) {
            note("the process of leader " + peers.describe(leaderId) + " stopped", nowNs);
        }
    }

    /** The role, the term or the leader has changed. */
    public void onChange(long nowNs) {
        long next = raft.leaderId();
        if (next == leaderId && (next == 0 || raft.term() == term)) {
            return;
        }
        if (leaderId != 0) {
            cause = causeOfLoss(nowNs);
            lostNs = nowNs;
        }
        if (next == 0) {
            LOG.info("lost leader {} of term {}: {}", peers.describe(leaderId), term, cause);
        } else {
            onLeader(next, nowNs);
        }
        evidence = null;
        leaderId = next;
        term = raft.term();
    }

    /** Newest first. */
    Iterable<Change> recent() {
        return recent;
    }

    private void onLeader(long next, long nowNs) {
        Change previous = recent.peekFirst();
        long gapMs = TimeUnit.NANOSECONDS.toMillis(nowNs - lostNs);
        if (previous != null && previous.term == raft.term()) {
            LOG.info("leader {} of term {} is reachable again after {} ms", peers.describe(next), raft.term(), gapMs);
            return;
        }
        if (previous == null || previous.leaderId != next) {
            counters.onLeaderChange();
        }
        recent.addFirst(new Change(nowNs, raft.term(), next, cause));
        if (recent.size() > RECENT_MAX) {
            recent.removeLast();
        }
        LOG.info(
                "{} {} is the leader in term {}, after {} ms without one; cause: {}",
                raft.isLeader() ? "this member" : "member",
                peers.describe(next),
                raft.term(),
                gapMs,
                cause);
    }

    private String causeOfLoss(long nowNs) {
        String leader = "leader " + peers.describe(leaderId);
        if (!raft.membership().isEmpty() && !raft.membership().isVoter(leaderId)) {
            return leader + (raft.membership().contains(leaderId) ? " was demoted" : " was removed from the cluster");
        }
        if (hasEvidence(nowNs)) {
            return evidence;
        }
        if (leaderId == raft.memberId() && raft.term() == term) {
            return leader + " stepped down: no quorum responded within the election timeout";
        }
        return raft.term() == term
                ? "no heartbeat from " + leader + " within the election timeout"
                : "another member lost contact with " + leader + " and started an election";
    }

    /** The first event is the most specific. */
    private void note(String event, long nowNs) {
        if (!hasEvidence(nowNs)) {
            evidence = event;
            evidenceNs = nowNs;
        }
    }

    private boolean hasEvidence(long nowNs) {
        return evidence != null && nowNs - evidenceNs <= 2 * electionTimeoutNs;
    }
}
