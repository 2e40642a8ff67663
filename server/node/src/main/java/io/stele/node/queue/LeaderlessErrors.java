package io.stele.node.queue;

import io.stele.machine.request.Router;
import io.stele.machine.request.Trait;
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
        return switch (router.route(request.type(), request.buffer(), request.offset(), request.length())) {
            case LEADER_READ_INDEX -> ApiError.NO_LEADER;
            case RECONFIGURE -> ofMemberChange(request);
            case PROPOSE -> notProposed;
            case LOCAL, READ_INDEX -> request.type().has(Trait.PROPOSED_IN_ETCD) ? notProposed : ApiError.TIMEOUT;
        };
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
