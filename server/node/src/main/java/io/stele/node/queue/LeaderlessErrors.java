package io.stele.node.queue;

import io.stele.machine.request.Route;
import io.stele.machine.request.Router;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.MemberChangeRequestDecoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderDecoder;

/** etcd's error for a request that has waited in vain for a leader, and has had no effect. */
public final class LeaderlessErrors {
    private final Responder responder;
    private final Router router = new Router();

    public LeaderlessErrors(Responder responder) {
        this.responder = responder;
    }

    public ApiError errorFor(Envelope request) {
        // etcd's Go client sends a request again after this error. Native clients know only the timeout.
        ApiError notProposed = responder.isLocal(request.connectionId()) ? ApiError.NOT_PROPOSED : ApiError.TIMEOUT;
        return switch (request.type()) {
            case LEASE_KEEP_ALIVE, LEASE_TIME_TO_LIVE -> ApiError.NO_LEADER;
            case MEMBER_CHANGE -> ofMemberChange(request);
            case AUTH_READ, ALARM -> notProposed; // etcd reads these through its log
            default -> isWrite(request) ? notProposed : ApiError.TIMEOUT;
        };
    }

    private boolean isWrite(Envelope request) {
        return router.route(request.type(), request.buffer(), request.offset(), request.length()) == Route.PROPOSE;
    }

    private static ApiError ofMemberChange(Envelope request) {
        MemberOperation operation = new MemberChangeRequestDecoder()
                .wrapAndApplyHeader(request.buffer(), request.offset(), new MessageHeaderDecoder())
                .operation();
        return switch (operation) {
            case ADD, ADD_LEARNER -> ApiError.UNHEALTHY;
            case PROMOTE -> ApiError.NO_LEADER;
            default -> ApiError.TIMEOUT;
        };
    }
}
