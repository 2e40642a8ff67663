package io.stele.server.node.request;

import io.stele.consensus.RaftStatus;
import io.stele.server.machine.RequestLevel;
import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.member.Peers;
import io.stele.server.node.state.MemberLevel;
import io.stele.server.node.state.StateView;
import io.stele.transport.ApiError;
import java.util.StringJoiner;

/** Keeps requests that need a higher feature level than the cluster's out of the log. */
final class FeatureGate {
    private final RaftStatus raft;
    private final MemberLevel level;
    private final StateView state;
    private final Peers peers;
    private final HeldRequests held;
    private final Responder responder;

    FeatureGate(
            RaftStatus raft, MemberLevel level, StateView state, Peers peers, HeldRequests held, Responder responder) {
        this.raft = raft;
        this.level = level;
        this.state = state;
        this.peers = peers;
        this.held = held;
        this.responder = responder;
    }

    boolean allows(Envelope request) {
        return requiredLevel(request) <= state.machine().featureLevel();
    }

    /** Fails the request and names the members to upgrade, or holds it if the level is about to rise. */
    void holdOrFail(Envelope request, long nowNs) {
        int required = requiredLevel(request);
        StringJoiner obstacles = new StringJoiner("; ");
        for (long memberId : raft.membership().memberIds()) {
            String obstacle = obstacle(memberId, required);
            if (obstacle != null) {
                obstacles.add("member " + peers.describe(memberId) + obstacle);
            }
        }
        if (obstacles.length() == 0) {
            held.hold(request, ApiError.TOO_MANY_REQUESTS, nowNs);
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

    private String obstacle(long memberId, int required) {
        boolean isSelf = memberId == raft.memberId();
        if (!isSelf && (peers.version(memberId) == null || !peers.isConnected(memberId))) {
            // With the level on disk, this member may only be behind in applying it.
            return level.onDisk() >= required ? null : " is unreachable: start or remove it";
        }
        int offered = isSelf ? level.offered() : peers.featureLevel(memberId);
        return offered >= required ? null : " is at level " + offered + ": upgrade it, or lift its --feature-level-max";
    }

    private int requiredLevel(Envelope request) {
        return RequestLevel.of(request.type(), request.buffer(), request.offset(), request.length());
    }
}
