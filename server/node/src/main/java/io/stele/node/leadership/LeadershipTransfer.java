package io.stele.node.leadership;

import io.stele.consensus.Leadership;
import io.stele.consensus.WriteDelay;
import io.stele.node.diagnostics.LeadershipLog;
import io.stele.node.log.NodeConfig;
import io.stele.node.peer.Peers;
import io.stele.node.queue.Envelope;
import io.stele.node.state.StateView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out what the {@link SuccessorRule} decides.
 *
 * <p>No request fails in a planned transfer. The leader does this:
 *
 * <ol>
 *   <li>It stops proposing. Its own clients' writes wait, and forwarded ones go back to their followers, where they
 *       wait too.
 *   <li>It commits what it has proposed, so it can answer those requests itself, and then tells its successor to
 *       campaign.
 *   <li>Followers wait for the former leader's replies until it stops or has been silent for an election timeout. A
 *       leader that is shutting down stays for one more heartbeat interval, to return late requests.
 *   <li>A removed leader gets one heartbeat from its successor, and forwards its clients' writes until it exits. It
 *       serves no more linearizable reads.
 * </ol>
 */
public final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

    private final Leadership raft;
    private final StateView state;
    private final Peers peers;
    private final LeaderHealth health;
    private final Voters voters;
    private final LeadershipLog changes;
    private final long timeoutNs;
    private final long lingerNs;
    private final long tickNs;
    private volatile long shutdownTimeoutNs;
    private long lastNs;
    private long nextNs;
    private long lingerUntilNs;
    private long stepDownNs;
    private long transferCount;
    private boolean hasHandedOver;

    public LeadershipTransfer(
            Leadership raft,
            StateView state,
            Peers peers,
            LeaderHealth health,
            LeadershipLog changes,
            NodeConfig config,
            long nowNs) {
        this.raft = raft;
        this.state = state;
        this.peers = peers;
        this.health = health;
        voters = new Voters(raft, peers, config, nowNs);
        this.changes = changes;
        timeoutNs = config.electionTimeoutNs();
        lingerNs = config.heartbeatNs();
        tickNs = config.tickNs();
        shutdownTimeoutNs = 2 * timeoutNs;
        lingerUntilNs = nowNs;
        nextNs = nowNs;
        lastNs = nowNs;
        stepDownNs = nowNs + timeoutNs;
        raft.successorOnRemoval(this::successorOnRemoval);
    }

    /** Any thread. */
    public void request() {
        health.onStopping();
    }

    /**
     * Whether this member should not stop yet: it leads and has a possible successor, a transfer's election is
     * undecided, it sees no new leader after its transfer, or followers may still be forwarding requests to it.
     */
    public boolean isNeededAsLeader(long nowNs) {
        if (raft.isLeader()) {
            return voters.hasSuccessor(nowNs);
        }
        return raft.isTransferring()
                || (hasHandedOver && !peers.isConnected(raft.leaderId()))
                || nowNs - lingerUntilNs < 0;
    }

    /** How long a leader that is shutting down should wait for its successor; any thread. */
    public long shutdownTimeoutNs() {
        return shutdownTimeoutNs;
    }

    /** The number of leadership transfers for a fault of this member. */
    public long transferCount() {
        return transferCount;
    }

    public int doWork(long nowNs) {
        lastNs = nowNs;
        voters.observe(nowNs);
        if (!raft.isLeader() || !state.isFenced()) {
            stepDownNs = nowNs + timeoutNs;
        }
        if (!raft.isLeader()) {
            return 0;
        }
        lingerUntilNs = nowNs + lingerNs;
        hasHandedOver = health.isStopping();
        if (nowNs - stepDownNs >= 0) { // only a follower can be repaired
            changes.onTransfer(health.cause(), nowNs);
            raft.stepDown();
            return 1;
        }
        String cause = health.cause();
        long lastingMs = cause == null ? 0 : health.lastingDelayMs();
        if (raft.transferTarget() != 0 || (lastingMs == 0 && nowNs - nextNs < 0)) {
            return 0;
        }
        nextNs = nowNs + tickNs;
        SuccessorRule.Choice choice = voters.choose(lastingMs, nowNs);
        if (choice == null) {
            return 0;
        }
        long neededNs = 2 * raft.replyTimeoutTicks(choice.successorId()) * tickNs;
        shutdownTimeoutNs = Math.max(2 * timeoutNs, Math.min(neededNs, Envelope.TIMEOUT_NS));
        announce(choice, cause, nowNs);
        raft.transferLeadership(choice.successorId());
        return 1;
    }

    private void announce(SuccessorRule.Choice choice, String cause, long nowNs) {
        String successor = peers.describe(choice.successorId());
        if (choice.reason() == SuccessorRule.Reason.PRIORITY) {
            LOG.info("transferring leadership to member {}, which has a higher --leader-priority", successor);
            changes.onTransfer("another member has a higher leader priority", nowNs);
            return;
        }
        changes.onTransfer(cause, nowNs);
        if (!health.isStopping()) {
            transferCount++;
            LOG.warn("transferring leadership to member {}, because {}", successor, cause);
        }
    }

    private long successorOnRemoval() {
        SuccessorRule.Choice choice = voters.choose(WriteDelay.UNBOUNDED, lastNs);
        return choice == null ? 0 : choice.successorId();
    }
}
