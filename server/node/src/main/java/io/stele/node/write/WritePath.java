package io.stele.node.write;

import io.stele.consensus.RaftStatus;
import io.stele.node.diagnostics.NodeCounters;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.RaftSetup;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.Peers;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.Responder;
import io.stele.node.read.LongReplies;
import io.stele.node.read.ReplicaLag;
import io.stele.node.read.SpaceDemand;
import io.stele.node.state.StateView;
import io.stele.transport.server.limit.HeldWriters;
import java.util.function.Consumer;

/** Connects the parts that a write passes, and runs their share of the duty cycle. Requests go to them directly. */
public final class WritePath {
    private final RaftStatus raft;
    private final PendingProposals pending = new PendingProposals(RaftSetup.PENDING_MAX);
    private final Backlogs backlogs;
    private final HeldRequests held;
    private final HeldRequests heldChanges;
    private final Proposals proposals;
    private final MemberRequests members;
    private final DelayedReplies delayed;
    private final SpaceNeeds spaceNeeds;
    private final Completions completions;
    private final ForwardedRequests forwarded;
    private final Consumer<Envelope> sendBack;

    /**
     * @param holdBack tells the client link whose writes it must not deliver
     * @param onArrival takes over a request that a follower has forwarded
     */
    public WritePath(
            PipelineContext context,
            LongReplies longReplies,
            ReplicaLag replica,
            NodeCounters counters,
            Consumer<HeldWriters> holdBack,
            Consumer<Envelope> onArrival) {
        NodeConfig config = context.config();
        ReplicatedLog log = context.log();
        StateView state = context.state();
        Peers peers = context.peers();
        Responder responder = context.responder();
        raft = log.status();

        // A write waits until the log has room for it.
        WriteWindow window = new WriteWindow(raft, pending, config);
        backlogs = new Backlogs(holdBack);
        held = new HeldRequests(raft, peers, window, backlogs, responder, context.submit());
        heldChanges = new HeldRequests(raft, peers, window, backlogs, responder, context.submit());

        // The leader proposes it.
        proposals = new Proposals(state, pending, window, held, responder, config, log, peers);
        members = new MemberRequests(
                config,
                log,
                state,
                peers,
                pending,
                responder,
                replica,
                context.time().nanoTime());

        // Its apply completes it.
        delayed = new DelayedReplies(state, responder, longReplies);
        spaceNeeds = new SpaceNeeds(state, proposals.quota(), delayed);
        completions = new Completions(raft, pending, window, held, members, delayed, responder, counters);

        // A follower has the leader do all that.
        forwarded =
                new ForwardedRequests(config, raft, peers, responder, onArrival, context.connections(), delayed, held);
        sendBack = forwarded::sendBack;
    }

    public HeldRequests held() {
        return held;
    }

    /** Administrative changes can wait for seconds under a healthy leader, and must not delay other requests. */
    public HeldRequests heldChanges() {
        return heldChanges;
    }

    public Proposals proposals() {
        return proposals;
    }

    public MemberRequests members() {
        return members;
    }

    public Completions completions() {
        return completions;
    }

    public ForwardedRequests forwarded() {
        return forwarded;
    }

    public SpaceDemand spaceDemand() {
        return spaceNeeds;
    }

    /** The proposals that wait for their apply. */
    public int pendingCount() {
        return pending.count();
    }

    /** Holds back the writes of the clients with too large a backlog. Call it before each poll. */
    public void holdBackWriters() {
        backlogs.holdBackWriters(held.isBackPressured() || heldChanges.isBackPressured());
    }

    /** Resubmits at most so many requests of each line. A member that cannot propose returns the forwarded ones. */
    public int resubmit(int limit, long nowNs) {
        int workCount = 0;
        if (!raft.isLeader() || raft.isTransferring()) {
            workCount += held.removeForwarded(sendBack) + heldChanges.removeForwarded(sendBack);
        }
        return workCount + held.doWork(limit, nowNs) + heldChanges.doWork(limit, nowNs);
    }

    /** Sends the replies that have waited for this member's state. */
    public int afterApply(long nowNs) {
        return delayed.doWork(nowNs);
    }

    public int expire(long nowNs) {
        return completions.expire(nowNs) + held.expire(nowNs) + heldChanges.expire(nowNs);
    }
}
