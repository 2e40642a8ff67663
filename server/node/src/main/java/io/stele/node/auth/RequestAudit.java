package io.stele.node.auth;

import io.stele.machine.request.AuditRule;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.Route;
import io.stele.machine.request.Router;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.ReplyListener;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.FollowAction;
import io.stele.protocol.codec.FollowRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Selects what goes into the audit log: logins, denials and administrative calls of this member's clients. */
final class RequestAudit implements AutoCloseable {
    private final AuditLog log;
    private final StateView state;
    private final Router router = new Router();
    private final ReplyListener onlyDenial = this::recordDenial;

    RequestAudit(AuditLog log, StateView state) {
        this.state = state;
        this.log = log;
    }

    /** The line is written with the reply, because the leader or the state machine may still deny the request. */
    void onArrival(Envelope request) {
        if (request.type() == null || request.caller().isProbe()) {
            return;
        }
        boolean isLogin = request.type().auditRule() == AuditRule.LOGIN;
        if (!isLogin && !isAdministrative(request)) {
            request.listener(onlyDenial);
            return;
        }
        Map<String, String> details = details(request); // now: only the head of a proposed request is kept
        request.listener((done, outcome, reply, offset) -> {
            String error = outcome == ErrorCode.OK ? null : ReplyListener.errorText(outcome, reply, offset);
            String event = isDenial(outcome, error) || !done.wasAuthorized() ? "denied" : "admin";
            log.record(
                    isLogin ? "login" : event, done.caller(), done.principal().user(), details, error);
        });
    }

    @Override
    public void close() {
        log.close();
    }

    boolean isAdministrative(Envelope request) {
        RequestType type = request.type();
        if (type == null) {
            return false;
        }
        return switch (type.auditRule()) {
            case DENIALS, LOGIN -> false;
            case ADMIN -> true;
            case IF_PROPOSED ->
                router.route(type, request.buffer(), request.offset(), request.length()) == Route.PROPOSE;
            case BY_FOLLOW_ACTION -> {
                FollowAction action = new FollowRequestDecoder()
                        .wrapAndApplyHeader(request.buffer(), request.offset(), new MessageHeaderDecoder())
                        .action();
                yield action == FollowAction.ACCESS || action == FollowAction.SERVE;
            }
        };
    }

    private void recordDenial(Envelope request, ErrorCode outcome, DirectBuffer reply, int offset) {
        if (outcome != ErrorCode.OK) {
            String error = ReplyListener.errorText(outcome, reply, offset);
            if (isDenial(outcome, error)) {
                log.record("denied", request.caller(), request.principal().user(), details(request), error);
            }
        }
    }

    private static boolean isDenial(ErrorCode outcome, String error) {
        return outcome == ErrorCode.PERMISSION_DENIED || ApiError.needsNewToken(error);
    }

    /** Of a transaction that was denied only at apply, the head with the first key is all that is left. */
    private Map<String, String> details(Envelope request) {
        if (request.type() == RequestType.TXN) {
            boolean isWhole = request.availableLength() == request.length() && !state.isFenced();
            int denied = isWhole
                    ? state.machine()
                            .authorizer()
                            .deniedOperation(request.principal(), request.buffer(), request.offset(), request.length())
                    : -1;
            return AuditDetails.ofTxn(
                    request.buffer(), Math.max(request.offset(), denied), request.offset() + request.availableLength());
        }
        return AuditDetails.of(request.type(), request.buffer(), request.offset(), request.availableLength());
    }
}
