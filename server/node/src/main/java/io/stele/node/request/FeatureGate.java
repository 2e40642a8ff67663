package io.stele.node.request;

import io.stele.consensus.RaftStatus;
import io.stele.machine.RequestLevel;
import io.stele.node.log.MemberLevel;
import io.stele.node.peer.Peers;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.ReadBarrier;
import io.stele.node.queue.Responder;
import io.stele.node.state.StateView;
import io.stele.node.write.HeldRequests;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import java.util.StringJoiner;

/** Keeps requests that need a higher feature level than the cluster's out of the log. */
final class FeatureGate {
    private final RaftStatus raft;
    private final MemberLevel level;
    private final StateView state;
    private final Peers peers;
    private final HeldRequests held;
    private final Responder responder;
    private final ReadBarrier barrier;
    private boolean isBarrierPending;
    private boolean hasPassedBarrier;

    /** When the last successful barrier began. */
    private long passedBarrierNs;

    FeatureGate(PipelineContext context, HeldRequests held) {
        raft = context.log().status();
        level = context.log().level();
        state = context.state();
        peers = context.peers();
        this.held = held;
        responder = context.responder();
        barrier = new ReadBarrier(responder, context.submit());
    }

    boolean allows(Envelope request) {
        return requiredLevel(request) <= state.machine().featureLevel();
    }

    /** Fails the request and names the members to upgrade, or holds it if the level has risen or is about to. */
    void holdOrFail(Envelope request, long nowNs) {
        int required = requiredLevel(request);
        StringJoiner obstacles = new StringJoiner("; ");
        for (long memberId : raft.membership().memberIds()) {
            String obstacle = state.machine().members().isReplica(memberId) ? null : obstacle(memberId, required);
            if (obstacle != null) {
                obstacles.add("member " + peers.describe(memberId) + obstacle);
            }
        }
        // A level on disk may be committed and not yet applied here, or its upgrade may be waiting for a member.
        boolean mayBeBehind = level.onDisk() >= required && !isCaughtUpFor(request);
        if (obstacles.length() == 0 || mayBeBehind) {
            held.hold(request, ApiError.TOO_MANY_REQUESTS, nowNs);
            if (obstacles.length() > 0) {
                catchUp(nowNs);
            }
            return;
        }
        String detail = "level " + required + " is needed; " + obstacles;
        responder
                .beginReply()
                .error(
                        ApiError.FEATURE_LEVEL_TOO_LOW,
                        detail,
                        request.correlationId(),
                        state.machine().revision());
        responder.complete(request);
    }

    /** Whether this member has applied everything that was committed when the request arrived. */
    private boolean isCaughtUpFor(Envelope request) {
        return hasPassedBarrier && request.arrivedBefore(passedBarrierNs);
    }

    private void catchUp(long nowNs) {
        if (isBarrierPending) {
            return;
        }
        isBarrierPending = true;
        barrier.begin(nowNs, (done, outcome, reply, offset) -> {
            isBarrierPending = false;
            if (outcome == ErrorCode.OK) {
                hasPassedBarrier = true;
                passedBarrierNs = nowNs;
            }
        });
    }

    private String obstacle(long memberId, int required) {
        boolean isSelf = memberId == raft.memberId();
        if (!isSelf && (peers.version(memberId) == null || !peers.isConnected(memberId))) {
            return " is unreachable: start or remove it";
        }
        int offered = isSelf ? level.offered() : peers.featureLevel(memberId);
        return offered >= required ? null : " is at level " + offered + ": upgrade it, or lift its --feature-level-max";
    }

    private int requiredLevel(Envelope request) {
        return RequestLevel.of(request.type(), request.buffer(), request.offset(), request.length());
    }
}
