package io.stele.node.request;

import io.stele.consensus.RaftStatus;
import io.stele.machine.auth.Principal;
import io.stele.machine.request.Permission;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.Route;
import io.stele.machine.request.RouteRule;
import io.stele.machine.request.Router;
import io.stele.machine.request.Trait;
import io.stele.machine.request.Validator;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.Responder;
import io.stele.node.read.ReplicaLag;
import io.stele.node.state.StateView;
import io.stele.node.write.Proposals;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import org.agrona.collections.LongHashSet;

/** Decides from the request table whether this member accepts a request, and how it is routed. */
final class Admission {
    private final RaftStatus raft;
    private final StateView state;
    private final int requestBytesMax;
    private final Responder responder;
    private final ReplicaLag replica;
    private final CatchUp catchUp;
    private final Router router = new Router();

    /** The connections that have sent a {@code FollowRequest}. They may read what they copy from etcd. */
    private final LongHashSet copyingConnections = new LongHashSet();

    Admission(PipelineContext context, ReplicaLag replica, CatchUp catchUp) {
        this.catchUp = catchUp;
        this.replica = replica;
        requestBytesMax = context.config().server().maxRequestBytes();
        responder = context.responder();
        raft = context.log().status();
        state = context.state();
    }

    /** Why the request is refused, in etcd's order; null if it is accepted. */
    ApiError refusal(Envelope request) {
        ApiError error = unavailability(request);
        if (error != null || request.isValidated()) {
            return error;
        }
        error = state.machine().checks().validate(request.buffer(), request.offset(), request.length());
        if (error == null && request.type().validator() == Validator.TXN) {
            request.markValidated();
        }
        return error;
    }

    /** Fails a request with its {@link #refusal}, and logs the limit behind that, if it has one. */
    void refuse(Envelope request, ApiError refusal) {
        if (refusal == ApiError.TOO_MANY_REQUESTS) {
            responder.refuse(request, Limit.LEASES);
            return;
        }
        if (refusal == ApiError.REQUEST_TOO_LARGE) {
            responder.limits().onReached(request.length() > requestBytesMax ? Limit.REQUEST_LENGTH : Limit.KEY_LENGTH);
        } else if (refusal == ApiError.TOO_MANY_OPERATIONS) { // too deep a nesting does not reach the node
            responder.limits().onReached(Limit.TXN_OPERATIONS);
        }
        responder.fail(request, refusal);
    }

    /** Why this member does not serve the request's type now; null if it does. */
    ApiError unavailability(Envelope request) {
        if (request.type() == null || !isAllowedFrom(request)) {
            return request.origin() == Origin.PEER_PORT ? ApiError.NOT_ON_PEER_PORT : ApiError.UNIMPLEMENTED;
        }
        if (!state.serves() && !isServedDespiteCorruption(request)) {
            if (state.lostReason() != null) {
                return ApiError.DECLARED_LOST;
            }
            return state.isFenced() ? ApiError.UNHEALTHY : ApiError.CORRUPT;
        }
        if (catchUp.bars(request) || (state.areFilesLost() && !isServedWithoutFiles(request))) {
            return ApiError.UNHEALTHY;
        }
        if (request.origin() == Origin.CLIENT && state.machine().followsEtcd() && !isServedWhileFollowing(request)) {
            return ApiError.FOLLOWS_ETCD;
        }
        if (request.origin() == Origin.INTERNAL || servesAsFollower()) {
            return null;
        }
        if (replica.isReplica()) {
            return isServedWhileBehind(request) ? null : ApiError.REPLICA_BEHIND;
        }
        return isServedByLearner(request) ? null : ApiError.NOT_FOR_LEARNER;
    }

    /** Call it once the request is authorized. */
    void onFollowRequest(Envelope request) {
        if (request.origin() == Origin.CLIENT) {
            copyingConnections.add(request.connectionId());
        }
    }

    void onDisconnected(long connectionId) {
        copyingConnections.remove(connectionId);
    }

    /** False for an ordinary learner, and for a read replica that is behind. */
    boolean servesAsFollower() {
        return !raft.membership().isLearner(raft.memberId()) || (replica.isReplica() && !replica.isBehind());
    }

    Route route(Envelope request) {
        if (request.type().routeRule() == RouteRule.BY_LABEL_INDEX
                && !state.machine().indexes().covers(request.buffer(), request.offset(), request.length())) {
            return Route.READ_INDEX;
        }
        return tableRoute(request);
    }

    /** Whether a local read has asked to see all that this member knows to be committed, and would not yet. */
    boolean awaitsCommit(Envelope request) {
        return state.machine().appliedIndex() < raft.commitIndex()
                && router.awaitsCommit(request.buffer(), request.offset(), request.length());
    }

    private Route tableRoute(Envelope request) {
        return router.route(request.type(), request.buffer(), request.offset(), request.length());
    }

    private static boolean isAllowedFrom(Envelope request) {
        return switch (request.type().availability().source()) {
            case INTERNAL -> request.principal().kind() == Principal.Kind.INTERNAL;
            case CLIENT_PORT -> request.origin() != Origin.PEER_PORT;
            case ANY_PORT -> true;
            case PEER_PORT -> request.origin() == Origin.PEER_PORT;
        };
    }

    boolean isServedDespiteCorruption(Envelope request) {
        return switch (request.type().availability().onCorruption()) {
            case REFUSE -> false;
            case SERVE_UNLESS_FENCED -> !state.isFencedOrLost();
            case SERVE -> true;
        };
    }

    /**
     * A follower whose files are lost applies nothing more, so its clients should try another member. It still returns
     * forwarded requests. A leader is up to date, and {@link Proposals} decides on its writes.
     */
    private boolean isServedWithoutFiles(Envelope request) {
        Route route = tableRoute(request);
        return raft.isLeader()
                ? route != Route.RECONFIGURE
                : route == Route.LOCAL || request.origin() == Origin.FORWARDED;
    }

    /** The reply to any other request would wait behind the missing entries, so its client should move at once. */
    private boolean isServedWhileBehind(Envelope request) {
        return tableRoute(request) == Route.LOCAL && request.type().permission() != Permission.WATCH;
    }

    /** Operators and health checks are served, and nothing that concerns keys or leases. */
    private boolean isServedWhileFollowing(Envelope request) {
        RequestType type = request.type();
        if (type.has(Trait.SERVED_TO_MIRROR)) {
            return request.caller().isProbe() || copyingConnections.contains(request.connectionId());
        }
        return switch (type.permission()) {
            case KEYS, WATCH, LEASE_REVOKE, LEASE_KEEP_ALIVE, LEASE_TIME_TO_LIVE -> false;
            default -> true; // the leader refuses the other changes, by the AlarmRules
        };
    }

    private boolean isServedByLearner(Envelope request) {
        return switch (request.type().availability().onLearner()) {
            case REFUSE -> false;
            case SERVE_IF_LOCAL -> tableRoute(request) == Route.LOCAL;
            case SERVE -> true;
        };
    }
}
